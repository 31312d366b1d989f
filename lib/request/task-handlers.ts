import { existsSync } from 'node:fs';
import type { Project } from '../job/job.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import { block } from '../model/flow/block.ts';
import { knownHandlers } from '../model/flow/pruning.ts';
import { handlerTasks } from '../model/flow/task-handler.ts';
import type { Task } from '../model/task.ts';
import { isTemplatedTask } from '../model/vars/templated-task.ts';
import { prepareRun } from '../run/prepare/prepare.ts';
import { plannedStepsOf } from '../run/prepare/steps/planned-step.ts';
import { previewOf } from '../run/prepare/steps/preview.ts';
import { playEnvironment } from '../run/prepare/vars/play-environment.ts';
import type { Procedures } from '../undo/restore/procedures.ts';
import { getOrInsert } from '../util/get-or-insert.ts';
import { processPath } from '../util/working-directory.ts';

/** Finds the handlers with tasks in the playbook of a run, without contacting a host. @throws PlayError `input` */
export async function findTaskHandlers(
  { request, options: given }: Project,
  own?: Project['playbook'],
): Promise<Procedures> {
  if (!own && !existsSync(processPath(request.playbook))) return () => undefined;
  const playbook = own ?? (await openPlaybook(request.playbook)).playbook;
  const { limit: _, ...unlimited } = given;
  const { plays, options } = await prepareRun(
    playbook,
    { ...unlimited, write: false, designOnly: true },
    true,
  );
  const found = new Map<string, { script: string; isCertain: boolean; tasks: readonly Task[] }[]>();
  for (const plannedStep of plays.flatMap((play) => plannedStepsOf(play, { options })))
    await previewOf(plannedStep, plannedStep.planned.hosts, 'check', {
      onHost({ host, tasks: all = [], missing }, { needsRun }) {
        for (const task of all)
          for (const handler of knownHandlers(task)) {
            const tasks = handlerTasks(handler);
            // A template needs the variables of its play.
            if (!tasks || tasks.some(isTemplatedTask)) continue;
            getOrInsert(found, `${task.options.on ?? host.name}\n${handler.name}`, () => []).push({
              script: handler.script.reveal(),
              isCertain: !missing && !needsRun,
              tasks: block({ tasks, env: playEnvironment(plannedStep.planned, host) }),
            });
          }
      },
    });
  return (host, { name, script }) => {
    const all = found.get(`${host}\n${name}`) ?? [];
    // The handler may have been corrected since the run.
    const isUnique = all.every((each) => each.isCertain && each.script === all[0]?.script);
    return (isUnique ? all[0] : all.find((each) => each.script === script))?.tasks;
  };
}

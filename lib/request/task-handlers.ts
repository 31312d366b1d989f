import { existsSync } from 'node:fs';
import { knownHandlers } from '../features/pruning/block.ts';
import { prepareRun } from '../features/run.ts';
import type { Procedures, Query } from '../features/undo/restore/procedures.ts';
import type { StoredHandler } from '../features/undo/store/format.ts';
import { factBook } from '../inventory/facts/book.ts';
import type { Project } from '../job/job.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import { parseQueried } from '../model/fact-failure.ts';
import { block } from '../model/flow/block.ts';
import { handlerTasks } from '../model/flow/task-handler.ts';
import type { Task } from '../model/task.ts';
import { isTemplatedTask } from '../model/templated-task.ts';
import { playEnvironment } from '../run/prepare/play-environment.ts';
import { type PlannedStep, plannedStepsOf } from '../run/prepare/steps/planned-step.ts';
import { previewOf } from '../run/prepare/steps/preview.ts';
import { TagBook } from '../run/prepare/steps/tag-book.ts';
import { processPath } from '../util/working-directory.ts';

/** By host and name. A handler is certain if its step needs nothing from the hosts. */
type Found = Map<string, { script: string; isCertain: boolean; tasks: readonly Task[] }[]>;

/** Finds the handlers with tasks in the playbook of a run. @throws PlayError `input` */
export async function findTaskHandlers(
  { request, options: given }: Project,
  own?: Project['playbook'],
): Promise<Procedures> {
  if (!own && !existsSync(processPath(request.playbook)))
    return { search: async () => {}, tasksOf: () => undefined };
  const playbook = own ?? (await openPlaybook(request.playbook)).playbook;
  const { limit: _, ...unlimited } = given;
  const { plays, options } = await prepareRun(
    playbook,
    { ...unlimited, write: false, designOnly: true },
    true,
  );
  // The templates of skipped tasks are not rendered, so they need no facts.
  const tags = new TagBook({ skipTags: ['all', 'always'] });
  const steps = plays.flatMap((play) => plannedStepsOf(play, { options, tags }));
  const withoutFacts = await handlersIn(steps);
  let withFacts: Found | undefined;
  const candidates = (host: string, name: string) =>
    [withoutFacts, withFacts].flatMap((found) => found?.get(`${host}\n${name}`) ?? []);
  const recorded = (host: string, { name, script }: StoredHandler) =>
    candidates(host, name).find((each) => each.script === script);
  return {
    async search(host, handlers, selected, query) {
      if (withFacts || handlers.every((each) => recorded(host, each))) return;
      const book = factBook();
      const unreadable = book.unreadable.length;
      book.missed.clear();
      const found = await handlersIn(steps, selected, completely(query));
      if (book.missed.size > 0) book.miss(book.missed, 'facts');
      withFacts = book.unreadable.length > unreadable ? new Map() : found;
    },
    tasksOf(host, handler) {
      const [first, ...others] = candidates(host, handler.name);
      // The handler may have been corrected since the run. With facts, a difference may also come from the host.
      const isUnique = first?.isCertain && others.every(({ script }) => script === first.script);
      const found = isUnique ? first : recorded(host, handler);
      // A function in its tasks may read the facts while the handler runs.
      if (found?.isCertain === false) factBook().of(host, 'facts');
      return found?.tasks;
    },
  };
}

async function handlersIn(
  steps: readonly PlannedStep[],
  selected?: ReadonlySet<string>,
  query?: Query,
): Promise<Found> {
  const found: Found = new Map();
  for (const step of steps) {
    const hosts = step.planned.hosts.filter(({ name }) => selected?.has(name) ?? true);
    await previewOf(step, hosts, 'check', {
      query,
      onHost({ host, tasks: all = [], missing }, { needsRun }) {
        // Without its facts, a variable may have a default that the run did not use.
        if (missing || (needsRun && !query)) return;
        for (const task of all)
          for (const handler of knownHandlers(task)) {
            const tasks = handlerTasks(handler);
            // A template needs the variables of its play.
            if (!tasks || tasks.some(isTemplatedTask)) continue;
            found
              .getOrInsertComputed(`${task.options.on ?? host.name}\n${handler.name}`, () => [])
              .push({
                script: handler.script.reveal(),
                isCertain: !query,
                tasks: block({ tasks, env: playEnvironment(step.planned, host) }),
              });
          }
      },
    });
  }
  return found;
}

/** A query that lacks an answer fails its own step, and not the host: another step may ask the service that the run has broken. */
function completely(query: Query): Query {
  return async (hosts, fact) => {
    const replies = await query(hosts, { ...fact, exitCodes: undefined, parse: (reply) => reply });
    const fail = (text: string) => {
      throw new Error(text);
    };
    if (hosts.some(({ name }) => !replies.has(name))) fail(`the result of "${fact.name}" lacks a host`);
    return new Map([...replies].map(([name, reply]) => [name, parseQueried(fact, reply, fail)]));
  };
}

// The entry point for restoring: `ts-play undo` is an ordinary playbook.
import { HOST_PRIORITY, type PrioritizedPlay } from '../../../model/flow/host-priority.ts';
import { playSteps } from '../../../model/operation.ts';
import type { Play, Playbook } from '../../../model/play.ts';
import type { Task } from '../../../model/task.ts';
import { confirmed } from '../../../tasks/commands/confirmed.ts';
import { inputError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import type { Attempt } from './attempts.ts';
import type { RollbackOptions } from './options.ts';
import type { Procedures } from './procedures.ts';
import type { Context } from './recorded-runs.ts';
import { Rollback } from './rollback.ts';

/** The hosts on which a run has changed something as one user. */
export type Target = Pick<Play, 'hosts' | 'become'>;

type TasksByHost = ReadonlyMap<string, readonly Task[]>;

/**
 * One play for each target. The records of the later targets are loaded first, because each plan depends on all records of its host.
 * @param attempts from the journals, if the run has them
 * @throws PlayError `input` for an invalid `serial`, `within` or `login`
 */
export function undoPlays(
  targets: readonly Target[],
  options: RollbackOptions,
  attempts: readonly Attempt[] = [],
  procedures?: Procedures,
): Playbook {
  confirmed({ tasks: [], within: options.within, login: options.login });
  const { serial } = options;
  if (serial !== undefined && !(Number.isInteger(serial) && serial > 0))
    throw inputError(`serial of undo must be a positive whole number, not ${JSON.stringify(serial)}`, {
      next: 'give the number of hosts to roll back at a time, as in --serial 1',
    });
  const rollback = perRun(() => new Rollback(options, attempts, procedures));
  // A rollback in batches must not begin while one of its hosts is down.
  const reading = (name: string, target: Target, read: (context: Context) => Promise<unknown>): Play => ({
    ...playOf(name, 'undo-records', target, (context) => read(context).then(() => new Map())),
    ...(serial !== undefined && { maxFailed: 0 }),
  });
  const readingPlays = targets.map((target, i) =>
    reading(`read records ${i + 1}`, target, (context) => rollback().load(i, context)),
  );
  const plays = targets.flatMap((target, i) => {
    const name = i === 0 ? 'undo' : `undo ${i + 1}`;
    const prepare = (context: Context) => rollback().prepare(i, context);
    const restore = (context: Context) => rollback().tasks(i, context);
    if (serial === undefined)
      return playOf(name, 'undo', target, (context) => prepare(context).then(() => restore(context)));
    // The choice of the run and the approval concern all hosts, so they come before the first batch.
    const batches: PrioritizedPlay = {
      ...playOf(name, 'undo', target, restore),
      serial,
      order: 'sorted',
      anyErrorsFatal: true,
      [HOST_PRIORITY]: (host) => rollback().urgency.get(host) ?? 0,
    };
    return [reading(`prepare ${name}`, target, prepare), batches];
  });
  return { name: 'undo', plays: [...readingPlays.slice(1), ...plays] };
}

/** A play with one step that returns the tasks of each host. */
export function playOf(
  name: string,
  roleName: string,
  target: Target,
  step: (context: Context) => Promise<TasksByHost>,
): Play {
  const role = playSteps(
    roleName,
    [
      async (context) => {
        const tasks = await step(context);
        return (host) => tasks.get(host.name) ?? [];
      },
    ],
    // The step asks the operator and keeps state, so it must be called only in its turn.
    { allow: ['incomplete-query', 'early-error'] },
  );
  return {
    name,
    ...target,
    roles: [role],
    allow: ['failed-play', 'change-after-failure', 'failed-host-later'],
  };
}

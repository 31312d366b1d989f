// The entry point for restoring: `ts-play undo` is an ordinary playbook.
import { playSteps } from '../../model/operation.ts';
import type { Play, Playbook } from '../../model/play.ts';
import type { Task } from '../../model/task.ts';
import { confirmed } from '../../tasks/commands/confirmed.ts';
import { perRun } from '../../util/run-scope.ts';
import type { Attempt } from './attempts.ts';
import type { UndoOptions } from './options.ts';
import { Rollback } from './rollback.ts';
import type { Context } from './survey.ts';

/** The hosts on which a run has changed something as one user. */
export type Target = Pick<Play, 'hosts' | 'become'>;

type TasksByHost = ReadonlyMap<string, readonly Task[]>;

/**
 * One play for each target. The records of the later targets are loaded first, because each plan depends on all records of its host.
 * @param attempts from the journals, if the run has them
 * @throws PlayError `input` for an invalid `within` or `login`
 */
export function undoPlays(
  targets: readonly Target[],
  options: UndoOptions,
  attempts: readonly Attempt[] = [],
): Playbook {
  confirmed({ tasks: [], within: options.within, login: options.login });
  const rollback = perRun(() => new Rollback(options, attempts));
  const surveys = targets.map((target, i) =>
    playOf(`read records ${i + 1}`, target, (context) =>
      rollback()
        .load(i, context)
        .then(() => new Map()),
    ),
  );
  const plays = targets.map((target, i) =>
    playOf(i === 0 ? 'undo' : `undo ${i + 1}`, target, (context) => rollback().tasks(i, context)),
  );
  return { name: 'undo', plays: [...surveys.slice(1), ...plays] };
}

function playOf(name: string, target: Target, step: (context: Context) => Promise<TasksByHost>): Play {
  const role = playSteps(
    'undo',
    [
      async (context) => {
        const tasks = await step(context);
        return (host) => tasks.get(host.name) ?? [];
      },
    ],
    { allow: ['incomplete-query'] },
  );
  return { name, ...target, roles: [role] };
}

import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { Case } from './case.ts';
import { ROOT } from './world.ts';

type TaskEvent = Extract<RunEvent, { type: 'task' }>;

const GUARDED = /^(?:command|check that|wait until) /;

const apartFromContents = ({ task, changes, diff }: TaskEvent) =>
  JSON.stringify([task, diff, changes.filter(({ what }) => what !== 'contents')]);

/** A deviation that no check mode can avoid. docs/guide/running.md has the same list. */
interface Inherent {
  readonly title: string;
  readonly reason: string;
  /** Undefined if random cases don't contain it: their tasks would contradict each other. */
  is?(predicted: TaskEvent, made: TaskEvent, given: Case): boolean;
}

export const inherent: readonly Inherent[] = [
  {
    title: 'a task is `unknown` if it can be done only after an earlier change',
    reason: 'its probe fails, and the earlier change might fix that',
    is: ({ status, reason }) => status === 'unknown' && /it may depend on "|^it runs if "/.test(reason ?? ''),
  },
  {
    title:
      'a task that needs no change now is `unknown` after a package installation or script that may affect it',
    reason: 'their effects are known only after they run',
    is: ({ status, reason }) => status === 'unknown' && /^nothing differs now/.test(reason ?? ''),
  },
  {
    title: '`until` is `unknown` while its condition is false',
    reason: 'the condition may become true later',
    is: ({ status, reason }) => status === 'unknown' && /^it would wait for/.test(reason ?? ''),
  },
  {
    title: 'the script of a `command`, an `action` or a handler can fail',
    reason: 'check mode does not run scripts',
    is: ({ status, task }, made) =>
      status === 'would change' &&
      made.status === 'failed' &&
      /^(?:command|write|restart|reload) /.test(task),
  },
  {
    title: "guards and conditions don't see what earlier scripts would change",
    reason:
      '`unless`, `check` and `until` read the host as it is now; only the paths of other tasks are known',
    is: ({ task }, _, { tasks }) =>
      tasks.some(({ type }) => /command|action/.test(type)) &&
      // Such a task decides whether its handlers run.
      (GUARDED.test(task) || tasks.some(({ type, notify }) => type === 'command' && notify?.includes(task))),
  },
  {
    title: 'an account is assumed to exist if an earlier package or script may create it',
    reason: 'what a package does when it is installed is unknown',
    is: ({ status }, { error }) =>
      status === 'would change' && /invalid (?:user|group)/.test(error?.why ?? ''),
  },
  {
    title: 'a uid or gid may belong to another account',
    reason: 'only `useradd` and `groupadd` detect the conflict',
    is: ({ status }, { error }) =>
      status === 'would change' && /[UG]ID '?\d+'? (?:already exists|is not unique)/i.test(error?.why ?? ''),
  },
  {
    title: '`service` predicts a reload of its unit file even if an earlier handler would reload the file',
    reason: 'check mode does not know what a handler does',
    is: ({ task, changes, status }, made) =>
      /^service /.test(task) &&
      status === 'would change' &&
      made.status !== 'failed' &&
      changes.filter(({ what }) => what !== 'unit file').length === made.changes.length,
  },
  {
    title: '`directory` reports only its current contents',
    reason: 'earlier tasks may add or remove files in the directory',
    is: (predicted, made, { tasks }) =>
      tasks.length > 1 &&
      predicted.status === 'would change' &&
      made.status === 'changed' &&
      apartFromContents(predicted) === apartFromContents(made),
  },
  {
    title: 'two paths to the same file are treated as two files',
    reason: "one task's path can be a symbolic link to another task's path",
    is: ({ task }, _, { start, tasks }) => {
      const linked = new Set(
        tasks
          .map(({ want }) => String(want['path']))
          .filter((path) =>
            start.some((line) => line.startsWith(`ln -s ${ROOT}-`) && line.endsWith(` ${path}`)),
          ),
      );
      return linked.size > 1 && [...linked].some((path) => task.includes(path));
    },
  },
  {
    title: 'a second run changes something if two plays require different states of one resource',
    reason: 'conflicts are detected only within a play, and not between overlapping `line` patterns',
  },
  {
    title: 'a second run sets the mode of a file that a later task has created',
    reason: 'put the task that creates the file first',
  },
  {
    title: 'a second run reloads a unit file that was written after the `service` task',
    reason: 'put the file before the service, or let it notify a restart',
  },
];

/** The title of the inherent deviation that explains this one; undefined for a fault. */
export function explain(predicted: TaskEvent, made: TaskEvent, given: Case): string | undefined {
  return inherent.find(({ is }) => is?.(predicted, made, given))?.title;
}

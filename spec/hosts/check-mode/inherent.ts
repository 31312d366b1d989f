import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { Case } from './case.ts';
import { ROOT } from './world.ts';

type TaskEvent = Extract<RunEvent, { type: 'task' }>;

const GUARDED = /^(?:command|check that|wait until) /;

const apartFromContents = ({ task, changes, diff }: TaskEvent) =>
  JSON.stringify([task, diff, changes.filter(({ what }) => what !== 'contents')]);

/** A deviation that no check mode can avoid. docs/guide/dry-runs.md has the same list. */
interface Inherent {
  readonly title: string;
  readonly reason: string;
  is(predicted: TaskEvent, made: TaskEvent, given: Case): boolean;
}

export const inherent: readonly Inherent[] = [
  {
    title: 'a task that depends on an earlier change can be `unknown`',
    reason: 'its probe fails until that change is made',
    is: ({ status, reason }) =>
      status === 'unknown' && /it may depend on "|^for the same reason as "|^it runs if "/.test(reason ?? ''),
  },
  {
    title: 'a task that is `ok` can need a change in the real run',
    reason: 'an earlier package installation or script may affect it',
    is: ({ dependsOn }) => dependsOn !== undefined,
  },
  {
    title: 'an `until` task is `unknown` while its condition is false',
    reason: 'the condition may become true later',
    is: ({ status, reason }) => status === 'unknown' && /^it would wait for/.test(reason ?? ''),
  },
  {
    title: 'a `command`, an `action` or a handler can fail in the real run',
    reason: 'check mode does not run scripts',
    is: ({ status, task }, made) =>
      status === 'would change' &&
      made.status === 'failed' &&
      /^(?:command|write|restart|reload) /.test(task),
  },
  {
    title: '`unless`, `check` and `until` can give a different result in the real run',
    reason: 'check mode tests them before earlier scripts have changed the host',
    is: ({ task }, _, { tasks }) =>
      tasks.some(({ type }) => /command|action/.test(type)) &&
      // Such a task decides whether its handlers run.
      (GUARDED.test(task) || tasks.some(({ type, notify }) => type === 'command' && notify?.includes(task))),
  },
  {
    title: 'a missing user or group may go unnoticed',
    reason: 'check mode assumes that an earlier package or script creates it',
    is: ({ status }, { error }) =>
      status === 'would change' && /invalid (?:user|group)/.test(error?.why ?? ''),
  },
  {
    title: 'a uid or gid that is already taken goes unnoticed',
    reason: 'only `useradd` and `groupadd` detect the conflict',
    is: ({ status }, { error }) =>
      status === 'would change' && /[UG]ID '?\d+'? (?:already exists|is not unique)/i.test(error?.why ?? ''),
  },
  {
    title: '`service` can predict a `daemon-reload` that the real run does not need',
    reason: 'an earlier task or handler may already have reloaded systemd',
    is: ({ task, changes, status }, made) =>
      /^service /.test(task) &&
      status === 'would change' &&
      made.status !== 'failed' &&
      changes.filter(({ what }) => what !== 'unit file').length === made.changes.length,
  },
  {
    title: '`directory` can report different contents in the real run',
    reason: 'earlier tasks may add or remove files in the directory',
    is: (predicted, made, { tasks }) =>
      tasks.length > 1 &&
      predicted.status === 'would change' &&
      made.status === 'changed' &&
      apartFromContents(predicted) === apartFromContents(made),
  },
  {
    title: 'a change made through a symbolic link is not predicted for other paths to that file',
    reason: 'check mode treats each path as a separate file',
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
];

/** The title of the inherent deviation that explains this one; undefined for a fault. */
export function explain(predicted: TaskEvent, made: TaskEvent, given: Case): string | undefined {
  return inherent.find(({ is }) => is(predicted, made, given))?.title;
}

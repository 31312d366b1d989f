import { isPromise } from 'node:util/types';
import { isUnmade } from '../../model/flow/renewal.ts';
import { flatTasks, isNoTask, type TaskList } from '../../model/flow/task-list.ts';
import type { Playbook } from '../../model/play.ts';
import { isRoleUse } from '../../model/role.ts';
import type { Layout } from '../../model/step.ts';
import type { Task } from '../../model/task.ts';
import { versionOfOtherCopy } from '../../util/brand.ts';
import { failedError, inputError, type PlayError } from '../../util/errors.ts';
import { version } from '../../util/package.ts';
import { Script } from '../../util/sh.ts';
import type { CheckedVars } from '../../validation/schema/schema.ts';

const LIST =
  'a list has calls such as file({ … }), other lists, and false for no task: (host) => [Boolean(name) && file({ … })]';

/**
 * Refuses a playbook in which a play, role or task has the wrong type. The type checker can't find this in JavaScript, after a
 * cast, or if an imported name is undefined.
 * @throws PlayError `input` with the play's name and the position
 */
export function refuseMalformed(playbook: Playbook): void {
  const { plays }: { readonly plays: unknown } = playbook;
  if (!Array.isArray(plays))
    throw inputError(`a playbook needs a list of plays, not ${kindOf(plays)}`, {
      next: "write plays: [{ name: 'web', hosts: 'web', tasks: [ … ] }]",
    });
  if (plays.length === 0) {
    throw inputError('nothing to do: the playbook has no plays', {
      next: "write at least one: plays: [{ name: 'web', hosts: 'web', tasks: [ … ] }]",
    });
  }
  for (const [index, play] of plays.entries()) {
    if (Array.isArray(play)) throw inputError(`plays[${index}] is a list: insert its plays with ...`);
    if (typeof play !== 'object' || play === null)
      throw inputError(`plays[${index}] is ${kindOf(play)}, not a play`);
    refusePlay(play, `play "${play.name || `play ${index + 1}`}"`);
  }
}

/** Checks what a step returned. @throws PlayError `failed` if it is neither a function nor nothing */
export function asLayout(layout: unknown, step: string): Layout<CheckedVars> {
  if (layout === undefined) return () => [];
  if (typeof layout === 'function') return layout as Layout<CheckedVars>;
  throw malformed(`${step} returns ${kindOf(layout)}, not a function that returns a host's tasks`);
}

/** Checks the tasks for a host. @throws PlayError `failed` if they are not a list of tasks */
export function asTasks(tasks: unknown, step: string): readonly Task[] {
  const why = isNoTask(tasks) ? undefined : notTasks(tasks);
  if (why === undefined) return flatTasks(tasks as TaskList);
  throw malformed(`${step} returns ${why}`, Array.isArray(tasks) ? LIST : undefined);
}

function refusePlay(play: Readonly<Record<string, unknown>>, where: string): void {
  const { hosts, roles = [], preTasks = [], tasks = [], undo = [] } = play;
  if (typeof hosts !== 'string') {
    throw inputError(`hosts of ${where} is ${kindOf(hosts)}, not a pattern`, {
      next: "name groups or hosts, as in hosts: 'web'",
    });
  }
  if (!Array.isArray(roles)) throw inputError(`roles of ${where} is ${kindOf(roles)}, not a list of roles`);
  for (const [index, role] of roles.entries()) refuseRole(role, `roles[${index}] of ${where}`);
  for (const [name, value] of Object.entries({ preTasks, tasks, undo })) {
    const why = typeof value === 'function' ? undefined : notTasks(value);
    if (why !== undefined) throw inputError(`${name} of ${where} is ${why}`, { next: LIST });
  }
}

function refuseRole(role: unknown, where: string): void {
  if (typeof role === 'function') {
    const { definition } = role as { readonly definition?: { readonly name?: unknown } };
    const name = typeof definition?.name === 'string' ? `the role ${definition.name}` : 'a role';
    throw inputError(`${where} is ${name}, but it was not called`, {
      next: 'call it: roles: [motd()] instead of roles: [motd]; its variables, if any, go in the parentheses',
    });
  }
  if (typeof role !== 'object' || role === null || !('steps' in role) || !('schema' in role)) {
    throw inputError(`${where} is ${kindOf(role)}, not a role`, {
      why: role === undefined ? 'an imported name is undefined if its module does not export it' : undefined,
      next: 'use the return value of a role that defineRole created: roles: [motd()]',
    });
  }
  const otherVersion = versionOfOtherCopy(role, 'role');
  if (otherVersion !== undefined) {
    throw inputError(
      /* verbatim */ `${where} was made with ts-play ${otherVersion}, which is incompatible with this version, ${version()}`,
      {
        next: "update the role's package, or install the version of ts-play that it needs: see npm ls ts-play",
      },
    );
  }
  if (!isRoleUse(role)) {
    throw inputError(`${where} was not created by defineRole`, {
      why: 'it has the properties of a role, but it is only a similar object or a copy',
      next: 'use the return value of a role that defineRole created: roles: [motd()]',
    });
  }
  const { steps }: { readonly steps: unknown } = role;
  if (!Array.isArray(steps)) throw inputError(`steps of ${where} is ${kindOf(steps)}, not a list of steps`);
  for (const [index, step] of steps.entries()) {
    if (typeof step !== 'function')
      throw inputError(`steps[${index}] of ${where} is ${kindOf(step)}, not a step`);
  }
}

/** Describes a value that is not a list of tasks; undefined if it is one. */
function notTasks(tasks: unknown): string | undefined {
  if (!Array.isArray(tasks)) return `${kindOf(tasks)}, not a list of tasks`;
  const index = tasks.findIndex((task) =>
    Array.isArray(task)
      ? notTasks(task)
      : !isNoTask(task) && !isUnmade(task) && !(task?.probe?.script instanceof Script),
  );
  if (index < 0) return undefined;
  if (Array.isArray(tasks[index])) return `a list whose item ${index + 1} is ${notTasks(tasks[index])}`;
  const otherVersion = versionOfOtherCopy(tasks[index]?.probe?.script, 'script');
  return otherVersion === undefined
    ? `a list whose item ${index + 1} is ${kindOf(tasks[index])}, not a task`
    : /* verbatim */ `a list whose item ${index + 1} is a task of ts-play ${otherVersion}, which is incompatible with this version, ${version()}`;
}

/** Describes the type of a value, without its content, which may be secret. */
function kindOf(value: unknown): string {
  if (value === null || value === undefined || typeof value === 'boolean') return String(value);
  if (Array.isArray(value)) return 'a list';
  if (isPromise(value)) return 'a promise';
  if (typeof value === 'string') return 'a string';
  return `${typeof value === 'object' ? 'an' : 'a'} ${typeof value}`;
}

function malformed(what: string, next = 'a step is: async (context) => (host) => [ … tasks … ]'): PlayError {
  return failedError(what, { next });
}

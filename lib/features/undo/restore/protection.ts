// A risky undo runs inside `confirmed`: if it fails, the host returns to the state before the undo.
import { parentsOf, type Resource } from '../../../model/resources/resource.ts';
import type { Restorable, Undo } from '../../../model/resources/undo.ts';
import { pathResource } from '../../../tasks/support/path-resource.ts';
import { sh } from '../../../util/sh.ts';
import { canRollbackAffectLogin } from '../confirmed/login-risk.ts';
import { typeOf } from '../store/parse-snapshot.ts';
import type { Action } from './actions.ts';
import type { ValueEdit } from './history.ts';
import type { Plan } from './plan.ts';
import { repeatsAfter } from './rules/consistent.ts';
import { pathsIn } from './rules/rule.ts';

const SECONDS = { login: 60, restart: 600, perPath: 0.1, perFurtherHandler: 30 };

const RUNNING_ZONES: Restorable = {
  name: 'running zones of firewalld',
  read: sh`! systemctl -q is-active firewalld || firewall-cmd --list-all-zones`,
  restore: sh`! systemctl -q is-active firewalld || firewall-cmd --reload`,
};

/** The default timeout of the timer, in seconds; undefined if the rollback needs no timer. */
export function timerSeconds(plan: Plan, actions: readonly Action[], force: boolean): number | undefined {
  const wasConfirmed = plan.restored.some(({ tasks }) => tasks.some(({ entry }) => entry.about.isConfirmed));
  const further = Math.max(0, new Set(actions.flatMap(({ handlers }) => handlers)).size - 1);
  const work = Math.floor(plan.restored.length * SECONDS.perPath) + further * SECONDS.perFurtherHandler;
  if (wasConfirmed || actions.some(canAffectLogin)) return SECONDS.login + work;
  return !force && restartsWithMixedFiles(plan) ? SECONDS.restart + work : undefined;
}

function canAffectLogin({ paths, values, handlers }: Action): boolean {
  return (
    [...paths, ...values].some(({ name }) => canRollbackAffectLogin(name)) ||
    handlers.some(({ name, script }) => canRollbackAffectLogin(name, script))
  );
}

/** Whether a restart task is repeated although only some of the files before it are restored. */
export function restartsWithMixedFiles({ restored, kept, history }: Plan): boolean {
  const files = pathsIn([...kept.keys()]).filter(({ now }) => typeOf(now) !== 'directory');
  return [restored, files].every((some) => some.some((each) => repeatsAfter(each, history).length > 0));
}

/** What the timer records before an action. */
export function footprintOfAction({ paths, values }: Action): Undo {
  const replaced = new Set(paths.flatMap(({ path, isReplaced }) => (isReplaced ? path : [])));
  const outermost = paths.filter(({ path }) => !parentsOf(path).some((parent) => replaced.has(parent)));
  return {
    files: [
      ...outermost.map(({ path, isReplaced }) => (isReplaced ? withContents(path) : pathResource(path, {}))),
      ...(values.some(isFirewalld) ? [withContents('/etc/firewalld/zones')] : []),
    ],
    values: values.map((value) => {
      const { name, read = ':', restore = ':' } = value;
      return isFirewalld(value)
        ? RUNNING_ZONES
        : { name, read: sh`eval ${read}`, restore: sh`eval ${restore}` };
    }),
  };
}

function withContents(path: string): Resource {
  return pathResource(path, { exists: false });
}

/** Its `restore` is a fixed list of edits, which can't redo the change. The timer reloads the zone files instead. */
function isFirewalld({ name }: ValueEdit): boolean {
  return name.startsWith('rules of firewalld');
}

import { argumentsOf } from '../../model/arguments-of.ts';
import { defineTask } from '../../model/define-task.ts';
import { storedOptions } from '../../model/stored-handler.ts';
import type { Handler, Task, WrittenTaskOptions } from '../../model/task.ts';
import { authorizedKey } from '../../tasks/accounts/authorized-key.ts';
import { removeMember } from '../../tasks/accounts/membership.ts';
import { cron } from '../../tasks/cron/cron.ts';
import { line } from '../../tasks/edits/line.ts';
import { textBlock } from '../../tasks/edits/text-block.ts';
import { reload, restart } from '../../tasks/services/handlers.ts';
import { service } from '../../tasks/services/service.ts';
import { NO_STATE } from '../../tasks/support/no-state.ts';
import { ruleRemovalType } from '../../tasks/system/firewall.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { PruneContext, PrunedBlock } from './block.ts';
import { knownItemsOf, removalOf } from './items.ts';
import type { PrunedRecord, Recorded } from './record.ts';
import { removeGroup, removeUser } from './remove-account.ts';
import { isOnlyUnitFile, removePath, unitOf } from './remove-path.ts';

/**
 * The tasks that remove these resources, with the files of their records.
 * @param known the handlers of the step, which replace stored handlers with the same name
 * @param tasks all tasks of the host
 * @throws Error if the run would remove its login user, or a handler with tasks is no longer known
 */
export async function removalTasks(
  removed: readonly Recorded[],
  block: PrunedBlock,
  known: readonly Handler[],
  tasks: readonly Task[],
  { query, predicted, loginUser }: PruneContext,
): Promise<readonly (readonly [file: string, task: Task])[]> {
  const records = removed.map(([, record]) => record);
  if (records.some(({ type, want }) => type === 'user' && want['name'] === loginUser))
    throw new Error(
      `nothing is removed, because the run logs in as ${loginUser}, who has left the list: log in as another user, or move the tasks of ${loginUser} outside the block`,
    );
  const userOf = ({ as, type, want }: PrunedRecord) =>
    String((type === 'service' && want['user']) || as || 'root');
  const units = records.flatMap(
    ({ want }) => (want['kind'] === 'file' && unitOf(String(want['path']))) || [],
  );
  const users = [...new Set(records.map(userOf))].filter((name) => name !== 'root');
  const script = lines(
    // An interrupted run may already have removed the user that a removal needs.
    sh`for name in ${users}; do id "$name" >/dev/null 2>&1 || echo "$name"; done`,
    ...units.map((unit) => sh`if ${isOnlyUnitFile(unit)}; then echo unit ${unit}; fi`),
  );
  const gone =
    users.length + units.length === 0
      ? []
      : await query({ name: 'missing users', script, parse: ({ stdout }) => stdout.split('\n') });
  const needless = units.flatMap((unit) =>
    gone.includes(`unit ${unit}`) ? [restart(unit), reload(unit)] : [],
  );
  const isNeeded = ({ name, script: text }: PrunedRecord['handlers'][number]) =>
    !needless.some((each) => each.name === name && text?.endsWith((each.afterUndo ?? each.script).reveal()));
  const locks = removed.flatMap(([file, record]) =>
    record.want['lock'] && !gone.includes(userOf(record))
      ? [[file, lockTask(record, predicted !== undefined)] as const]
      : [],
  );
  const removals = removed.flatMap(([file, record]) => {
    const isUserGone = gone.includes(userOf(record));
    if (isUserGone && !record.want['path']) return [];
    const notify = record.handlers.filter(isNeeded).map((each) => handlerOf(each, record, known));
    const own = isUserGone ? { ...record, as: undefined } : record;
    return [[file, removalTask(own, block, notify, predicted !== undefined, tasks)] as const];
  });
  return [...locks, ...removals];
}

/** It never fails, so that all accounts are locked before a removal can fail the host. */
function lockTask(record: PrunedRecord, isCheck: boolean): Task {
  const script = sh`set +e; (set -e; ${codeOf(record.want['lock'], record)})
[ $? = 0 ] || echo ${`warning: can't lock ${record.label}`}`;
  const own = { ...record, want: { script: script.reveal(), result: 'locked' } };
  return scriptTask(own, 'locked', isCheck, record.as === undefined ? {} : { as: record.as });
}

function scriptTask(
  record: PrunedRecord,
  state: string,
  isCheck: boolean,
  options: WrittenTaskOptions,
  claims: readonly string[] = [],
): Task {
  const { label, want: stored } = record;
  return defineTask({
    name: 'removal',
    // The script has no probe. `drift` would skip an action.
    ...(!isCheck && { always: true }),
    title: () => `${label} ${state}`,
    fact: () => NO_STATE,
    diff: () => [{ what: 'resource', from: 'present', to: String(stored['result'] ?? 'absent') }],
    apply: () => ({
      script: lines(claims.length > 0 && sh`set -- ${claims}`, codeOf(stored['script'], record)),
      report: (stdout) => ({ changes: [], warnings: stdout.match(/(?<=^warning: ).+/gm) ?? [] }),
    }),
  })({ script: hidden(stored['script'], record) }, options);
}

/** The task that removes a recorded resource. */
export function removalTask(
  record: PrunedRecord,
  block: Pick<PrunedBlock, 'name' | 'force'>,
  notify: readonly Handler[],
  isCheck: boolean,
  tasks: readonly Task[],
): Task {
  const { type, label, as, want: stored } = record;
  const options = { ...(notify.length > 0 && { notify }), ...(as !== undefined && { as }) };
  if (type === 'firewall') {
    const listed = tasks.filter((task) => !task.options.on && knownItemsOf(task)?.[0]?.type === type);
    return defineTask(ruleRemovalType)({ label, rule: stored, listed: listed.map(argumentsOf) }, options);
  }
  if (type === 'member') {
    const [user, group] = [String(stored['user']), String(stored['group'])];
    const listed = tasks
      .flatMap((task) => (!task.options.on && knownItemsOf(task)) || [])
      .flatMap((item) =>
        item.type === type && item.want['user'] === user ? String(item.want['group']) : [],
      );
    return removeMember({ user, group, listed }, options);
  }
  // An account may stay locked.
  const state = String((stored['lock'] && stored['result']) ?? 'absent');
  if (type === 'script') return scriptTask(record, state, isCheck, options, claimsOn(record, tasks));
  const want = {
    ...(type !== 'service' && { state: 'absent' }),
    ...stored,
    ...(type === 'user' && block.force && { force: true }),
    ...(type === 'line' && { line: hidden(stored['line'], record) }),
    ...('validate' in stored && { validate: () => codeOf(stored['validate'], record) }),
  };
  const accounts = { user: removeUser(block.name), group: removeGroup, key: authorizedKey };
  // Each function checks its arguments.
  return { ...accounts, path: removePath, line, textBlock, cron, service }[type](want as never, options);
}

/** What the remaining tasks manage of the record's kind. */
function claimsOn({ want }: PrunedRecord, tasks: readonly Task[]): readonly string[] {
  return tasks.flatMap((task) => {
    const removal = task.options.on === undefined ? orUndefined(() => removalOf(task)) : undefined;
    return removal?.claim !== undefined && removal.kind === want['customKind'] ? removal.claim : [];
  });
}

function handlerOf(
  { name, script, ...rest }: PrunedRecord['handlers'][number],
  record: PrunedRecord,
  known: readonly Handler[],
): Handler {
  const handler =
    known.find((each) => each.name === name) ??
    (script !== undefined && { name, ...storedOptions(rest), script: codeOf(script, record) });
  if (handler) return handler;
  throw new Error(
    `the removal of ${record.label} needs the handler "${name}": add it to pruned({ handlers: [ … ] })`,
  );
}

function hidden(text: unknown, { hasSecrets }: PrunedRecord): string | Secret {
  return hasSecrets ? new Secret(String(text)) : String(text);
}

function codeOf(text: unknown, record: PrunedRecord): Script {
  return sh`eval ${hidden(text, record)}`;
}

import { factBook } from '../../inventory/facts/book.ts';
import type { InventoryHost, Vars } from '../../inventory/inventory.ts';
import { knownPart } from '../../inventory/unparsed.ts';
import { recordCredentials } from '../../inventory/vars/credentials.ts';
import { hasTemplates, withoutTemplates, writtenVar } from '../../inventory/vars/templates.ts';
import { renewed } from '../../model/flow/renewal.ts';
import { flatTasks } from '../../model/flow/task-list.ts';
import type { Playbook } from '../../model/play.ts';
import type { Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import { deferredSecrets, hasDeferredSecrets } from '../../util/secrets/deferred-secret.ts';
import { loadSecretsOf } from '../../util/secrets/slow-secrets.ts';
import { isRoleSelected } from '../../variables/selection.ts';
import { acceptedNames } from '../../variables/vars.ts';
import { VaultedSecret } from '../../vault/current.ts';
import type { RunOptions } from '../options.ts';
import { playHosts, withinLimit } from './hosts-of.ts';
import { refuseMalformed } from './well-formed.ts';

/**
 * Reads the secrets that the plays use on their hosts, all at the same time. Reading each one when it is first used would
 * also work, but it would take longer: decrypting one takes milliseconds, and a command may take seconds.
 */
export async function loadUsedSecrets(playbook: Playbook, options: RunOptions): Promise<void> {
  refuseMalformed(playbook);
  recordPlainCredentials(playbook, options);
  if (!hasDeferredSecrets()) return;
  const reads: (() => unknown)[] = staticTasks(playbook).map((task) => () => renewed(task));
  const used: unknown[] = [];
  for (const play of playbook.plays) {
    const uses = (play.roles ?? []).filter((use) => isRoleSelected(use, options.roles));
    const schemas = [...uses.map(({ schema }) => schema), ...(play.vars === undefined ? [] : [play.vars])];
    const names = new Set(schemas.flatMap(acceptedNames));
    used.push(...uses.map(({ given }) => given));
    const isUsed = (name: string) => names.has(name) || name.startsWith('ansible_');
    for (const { vars } of hostsOf(play.hosts, options)) {
      // A template may use any encrypted value, and the secret of a command.
      const isTemplated = hasTemplates(vars);
      for (const [name, value] of Object.entries(withoutTemplates(vars)))
        if (isUsed(name) || (isTemplated && value instanceof VaultedSecret)) used.push(value);
      for (const name of isTemplated ? Object.keys(vars).filter(isUsed) : [])
        reads.push(() => factBook().attempt(() => vars[name]));
    }
  }
  await Promise.all([...deferredSecrets(used)].map((secret) => secret.load()));
  await loadSecretsOf(reads);
}

/** A host may print a credential that the run does not read, so all are masked from the start. */
function recordPlainCredentials({ plays }: Playbook, { inventory, extraVars }: RunOptions): void {
  const given = plays.flatMap(({ roles = [] }) => roles.map((use) => use.given as Vars));
  for (const vars of [
    extraVars?.vars ?? {},
    ...given,
    ...inventory.hosts.values().map((host) => knownPart(host).vars),
  ])
    for (const name of Object.keys(vars)) recordCredentials(name, writtenVar(vars, name).value);
}

/** The tasks that the plays have as lists, and not as functions. */
export function staticTasks({ plays }: Playbook): readonly Task[] {
  const all = plays.flatMap(({ preTasks, tasks, undo }) => [preTasks, tasks, undo]);
  return all.flatMap((each) => (typeof each === 'object' ? flatTasks(each) : []));
}

/** The planning reports mistakes; here they only mean that there is nothing to load. */
function hostsOf(pattern: string, { inventory, limit }: RunOptions): readonly InventoryHost[] {
  try {
    return withinLimit(playHosts('', pattern, inventory, () => {}).hosts, limit, inventory);
  } catch (error) {
    if (error instanceof PlayError) return [];
    throw error;
  }
}

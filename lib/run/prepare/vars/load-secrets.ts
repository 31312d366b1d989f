import { factBook } from '../../../inventory/facts/book.ts';
import type { Inventory, InventoryHost } from '../../../inventory/inventory.ts';
import { limitHosts } from '../../../inventory/patterns/patterns.ts';
import { hasTemplates, withoutTemplates } from '../../../inventory/vars/templates.ts';
import { renewed } from '../../../model/flow/renewal.ts';
import { flatTasks } from '../../../model/flow/task-list.ts';
import type { Playbook } from '../../../model/play.ts';
import type { Task } from '../../../model/task.ts';
import { PlayError } from '../../../util/errors.ts';
import { deferredSecrets, hasDeferredSecrets } from '../../../util/secrets/deferred-secret.ts';
import { loadSecretsOf } from '../../../util/secrets/slow-secrets.ts';
import { VaultedSecret } from '../../../vault/current.ts';
import type { Selection } from '../../options.ts';
import { playHosts } from '../hosts-of.ts';
import { isRoleSelected } from '../selection.ts';
import { refuseMalformed } from '../well-formed.ts';
import { acceptedNames } from './vars.ts';

/**
 * Reads the secrets that the plays use on their hosts, all at the same time. Reading each one when it is first used would
 * also work, but it would take longer: decrypting one takes milliseconds, and a command may take seconds.
 */
export async function loadUsedSecrets(
  playbook: Playbook,
  inventory: Inventory,
  selection: Selection,
): Promise<void> {
  if (!hasDeferredSecrets()) return;
  refuseMalformed(playbook);
  const reads: (() => unknown)[] = staticTasks(playbook).map((task) => () => renewed(task));
  const used: unknown[] = [];
  for (const play of playbook.plays) {
    const uses = (play.roles ?? []).filter((use) => isRoleSelected(use, selection.roles));
    const schemas = [...uses.map(({ schema }) => schema), ...(play.vars === undefined ? [] : [play.vars])];
    const names = new Set(schemas.flatMap(acceptedNames));
    used.push(...uses.map(({ given }) => given));
    for (const host of hostsOf(play.hosts, inventory, selection)) {
      used.push(...usedOn(host, names));
      reads.push(...templatesOn(host, names));
    }
  }
  await Promise.all([...deferredSecrets(used)].map((secret) => secret.load()));
  await loadSecretsOf(reads);
}

/** The tasks that the plays have as lists, and not as functions. */
export function staticTasks({ plays }: Playbook): readonly Task[] {
  const all = plays.flatMap(({ tasks, undo }) => [tasks, undo]);
  return all.flatMap((each) => (typeof each === 'object' ? flatTasks(each) : []));
}

/** The planning reports mistakes; here they only mean that there is nothing to load. */
function hostsOf(pattern: string, inventory: Inventory, { limit }: Selection): readonly InventoryHost[] {
  try {
    const { hosts } = playHosts('', pattern, inventory, () => {});
    if (limit === undefined) return hosts;
    const all = hosts.map(({ name }) => name);
    const names = new Set(limitHosts(all, limit, inventory, undefined, () => {}));
    return hosts.filter(({ name }) => names.has(name));
  } catch (error) {
    if (error instanceof PlayError) return [];
    throw error;
  }
}

/** The values of these variables and of those of the connection. A template may use any encrypted value. */
function usedOn({ vars }: InventoryHost, names: ReadonlySet<string>): readonly unknown[] {
  const mayUseAll = hasTemplates(vars);
  return Object.entries(withoutTemplates(vars)).flatMap(([name, value]) =>
    names.has(name) || name.startsWith('ansible_') || (mayUseAll && value instanceof VaultedSecret)
      ? [value]
      : [],
  );
}

/** Functions that evaluate these variables and those of the connection: a template may use the secret of a command. */
function templatesOn({ vars }: InventoryHost, names: ReadonlySet<string>): readonly (() => unknown)[] {
  const used = hasTemplates(vars)
    ? Object.keys(vars).filter((name) => names.has(name) || name.startsWith('ansible_'))
    : [];
  return used.map((name) => () => factBook().attempt(() => vars[name]));
}

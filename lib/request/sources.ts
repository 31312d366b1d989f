import { existsSync } from 'node:fs';
import type { Inventory, Vars } from '../inventory/inventory.ts';
import { publicVars } from '../inventory/vars/decrypted-strings.ts';
import { type ExtraVars, parseExtraVars } from '../inventory/vars/extra-vars.ts';
import { duplicateKeys } from '../inventory/yaml/duplicate-keys.ts';
import type { RequestContext } from '../job/check-request.ts';
import { isHidden } from '../job/hidden.ts';
import { isLoaded, vaultOf, withSettings } from '../job/options.ts';
import { projectSettings } from '../load/configuration.ts';
import { isAnsiblePlaybook, playbookFolder } from '../load/find-playbook.ts';
import { warnOnce } from '../load/loader.ts';
import { noInventory, openInventory } from '../load/open-inventory.ts';
import { useTypeCheck } from '../load/type-check-switch.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { inputError } from '../util/errors.ts';
import { requestedInventory } from '../util/inventory-option.ts';
import { readAll } from '../util/mistakes.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { useRunPasswords } from '../vault/current.ts';
import type { VaultOptions } from '../vault/identities.ts';

const ANSIBLE_HOSTS = '/etc/ansible/hosts';

/** A request with the settings of its project. */
export interface Settled {
  readonly request: RunRequest;
  readonly settings: Awaited<ReturnType<typeof projectSettings>>;
}

/** The inventory, and the variables of `-e`. */
export interface Sources {
  readonly inventory: Inventory;
  readonly extra: ExtraVars;
}

/**
 * Completes a request with the settings of its project, and gives the current run its vault passwords.
 * @param vault replaces those of the request
 * @throws PlayError `input`
 */
export async function settle(asked: RunRequest, vault?: VaultOptions): Promise<Settled> {
  useTypeCheck(asked.typeCheck);
  const settings = await projectSettings(playbookFolder(asked.playbook));
  for (const name of settings.publicVars ?? []) publicVars().add(name);
  const request = withSettings(asked, settings);
  await useRunPasswords(vault ?? vaultOf(request), isAnsiblePlaybook(request.playbook));
  return { request, settings };
}

/** Reads the inventory and the variables of `-e`. @param usage what to type before `-i` @throws PlayError `input` */
export async function readSources(
  { request, settings }: Settled,
  usage: string,
  own?: RequestContext['inventory'],
): Promise<Sources> {
  if (request.ownInventory && own === undefined)
    throw inputError('the inventory of this request came from a program, and is not stored', {
      next: `pass it again in the argument after the request, as { inventory }; or name another one: ${usage} -i inventory.yml`,
    });
  const source = own ?? request.inventory ?? emptyInventory(request.playbook, usage);
  requestedInventory().sources = own === undefined ? [request.inventory ?? []].flat() : [];
  duplicateKeys().areAllowed = isAnsiblePlaybook(request.playbook);
  const [inventory, extra] = await readAll([
    isLoaded(source) ? source : openInventory(source, request.playbook, request.user),
    parseExtraVars(request.extraVars ?? [], workingDirectory(), settings),
  ]);
  return { inventory, extra };
}

/** A YAML playbook needs no inventory, unless Ansible would read its default inventory. @throws PlayError `input` */
function emptyInventory(playbook: string, usage: string): readonly string[] {
  if (!isAnsiblePlaybook(playbook)) throw noInventory(`${usage} -i inventory.yml`);
  if (existsSync(ANSIBLE_HOSTS)) throw noInventory(`${usage} -i ${ANSIBLE_HOSTS}`);
  warnOnce(`no inventory given, so only localhost is available; for other hosts: ${usage} -i inventory.yml`);
  return [];
}

/**
 * The literal variables of a request, without the redacted ones that `-e` gives again.
 * @param origin where the request was stored
 * @throws PlayError `input` if a secret is still missing: hosts would get `***`
 */
export function restoredVars(
  { vars = {}, redacted }: RunRequest,
  { definitions }: ExtraVars,
  origin: string,
  usage: string,
): Vars {
  if (!redacted) return vars;
  const kept = Object.entries(vars).filter(([name, value]) => !(isHidden(value) && definitions?.has(name)));
  const last = [...(definitions ?? [])].map(([name, all]) => [name, all.at(-1)?.value] as const);
  const missing = [...new Map<string, unknown>([...last, ...kept])].flatMap(([name, value]) =>
    isHidden(value) ? name : [],
  );
  if (missing.length === 0) return Object.fromEntries(kept);
  throw inputError(`${origin} does not contain the secrets of its command line: ${missing.join(', ')}`, {
    next: `give them again: ${usage} ${missing.map((name) => `-e ${name}=…`).join(' ')}`,
  });
}

import { existsSync } from 'node:fs';
import type { Vars } from '../inventory/inventory.ts';
import { type ExtraVars, parseExtraVars } from '../inventory/vars/extra-vars.ts';
import { duplicateKeys } from '../inventory/yaml/duplicate-keys.ts';
import type { RequestContext } from '../job/check-request.ts';
import { isHidden } from '../job/hidden.ts';
import { applyDefaults, type Defaults, type Settled, type Sources } from '../job/open.ts';
import { isLoaded } from '../job/options.ts';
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
import type { VaultOptions } from '../vault/identities.ts';

const ANSIBLE_HOSTS = '/etc/ansible/hosts';

/** The defaults of a request's project. @throws PlayError `input` */
export async function projectDefaults(
  { playbook, typeCheck }: RunRequest,
  vault?: VaultOptions,
): Promise<Defaults> {
  useTypeCheck(typeCheck);
  return {
    settings: await projectSettings(playbookFolder(playbook)),
    vault,
    readsStdin: isAnsiblePlaybook(playbook),
  };
}

/** For commands that need no playbook: see {@link applyDefaults}. @throws PlayError `input` */
export async function settle(asked: RunRequest): Promise<Settled> {
  return applyDefaults(asked, await projectDefaults(asked));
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
    isLoaded(source) ? source : openInventory(source, request.playbook, request.user, Boolean(request.limit)),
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

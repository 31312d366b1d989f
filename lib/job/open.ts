// The one way from a request to a job, for `run`, `runRequest` and the command line.
import type { AnsibleSettings } from '../inventory/ansible-cfg/config.ts';
import type { Inventory } from '../inventory/inventory.ts';
import { publicVars } from '../inventory/vars/decrypted-strings.ts';
import type { ExtraVars } from '../inventory/vars/extra-vars.ts';
import type { ProjectConfig } from '../model/config.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import type { RunOptions } from '../run/options.ts';
import { useRunPasswords } from '../vault/current.ts';
import type { VaultOptions } from '../vault/identities.ts';
import type { Job } from './job.ts';
import { namesPasswords, optionsOf, vaultOf, withSettings, withVars } from './options.ts';

/** A request with the settings of its project. */
export interface Settled {
  readonly request: RunRequest;
  readonly settings: ProjectConfig & Omit<AnsibleSettings, keyof ProjectConfig>;
}

/** The inventory, and the variables of `-e`. */
export interface Sources {
  readonly inventory: Inventory;
  readonly extra: ExtraVars;
}

/** Where the defaults and the vault passwords of a request come from. */
export interface Defaults {
  /** Undefined for a loaded inventory, which brings its own settings and passwords. */
  readonly settings: Settled['settings'] | undefined;
  /** Replaces the passwords of the request. */
  readonly vault?: VaultOptions | undefined;
  /** Whether a password may be a line of standard input. */
  readonly readsStdin?: boolean;
}

/** What a request names, loaded. */
export interface Loaded extends Sources, Pick<Job, 'playbook'> {
  /** They override those of the request. */
  readonly options?: Partial<RunOptions>;
  readonly vars: RunRequest['vars'];
}

/** Completes a request with its settings, and gives the current run its vault passwords. @throws PlayError `input` */
export async function applyDefaults(
  asked: RunRequest,
  { settings, vault, readsStdin }: Defaults,
): Promise<Settled> {
  for (const name of settings?.publicVars ?? []) publicVars().add(name);
  const request = withSettings(asked, settings);
  if (vault || settings || namesPasswords(request))
    await useRunPasswords(vault ?? vaultOf(request), readsStdin);
  return { request, settings: settings ?? {} };
}

/** Opens a request within the current run. @throws PlayError `input` */
export async function openRun(
  asked: RunRequest,
  defaults: Defaults,
  load: (settled: Settled) => Promise<Loaded>,
): Promise<Job> {
  const settled = await applyDefaults(asked, defaults);
  const { request, settings } = settled;
  const { playbook, inventory, extra, vars = {}, options } = await load(settled);
  const extraVars = withVars(extra, vars, playbook);
  return {
    asked,
    request,
    playbook,
    options: { ...optionsOf(request, settings), ...options, inventory, extraVars },
  };
}

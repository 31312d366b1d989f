// Converts the fields of a request to the options of a run.

import type { Inventory, Vars } from '../inventory/inventory.ts';
import type { ExtraVars } from '../inventory/vars/extra-vars.ts';
import { overlay } from '../inventory/vars/templates.ts';
import type { ProjectConfig } from '../model/config.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { defaultCacheDir, type RunOptions } from '../run/options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { withoutUndefined } from '../util/with-undefined.ts';
import type { VaultOptions } from '../vault/identities.ts';
import { fieldsIn } from './check-request.ts';

/** Whether a request says where vault passwords come from. */
export function namesPasswords({ vaultId, vaultPasswordFile, askVaultPass }: Partial<RunRequest>): boolean {
  return Boolean(vaultId ?? vaultPasswordFile ?? askVaultPass);
}

/** Completes a request with the settings of its project. */
export function withSettings(asked: RunRequest, settings: object = {}): RunRequest {
  const defaults = fieldsIn({
    ...settings,
    ...(namesPasswords(asked) && { vaultId: undefined }),
    ...(asked.ownInventory && { inventory: undefined }),
  });
  const vars = asked.vars && withoutUndefined(asked.vars);
  return { playbook: asked.playbook, ...defaults, ...fieldsIn({ ...asked, vars }) };
}

/** The options that the engine shares with a request or with the settings keep their names. The caller loads the inventory and `-e`. */
export function optionsOf(request: RunRequest, settings: ProjectConfig = {}): Partial<RunOptions> {
  const { drift } = request;
  const options = {
    ...settings,
    ...request,
    inventory: undefined,
    extraVars: undefined,
    playbookName: request.playbook,
    check: drift || request.check,
    write: drift ? false : request.write,
    // The page shows diffs in any case.
    diff: request.diff || request.report !== undefined,
    become: request.become ? (request.becomeUser ?? true) : undefined,
    privateKeyFile: request.privateKey,
    cacheDir: defaultCacheDir(),
  } satisfies { [K in keyof RunOptions]?: RunOptions[K] | undefined };
  return pick(options, OPTION_SHAPES.RunOptions.fields);
}

/** The values that are set and that `fields` has a key for. */
export function pick(values: object, fields: object): object {
  return Object.fromEntries(
    Object.entries(values).filter(([name, value]) => name in fields && value !== undefined),
  );
}

export function vaultOf({
  vaultId = [],
  vaultPasswordFile = [],
  askVaultPass = false,
}: RunRequest): VaultOptions {
  return { vaultIds: [vaultId].flat(), passwordFiles: [vaultPasswordFile].flat(), ask: askVaultPass };
}

export function isLoaded(source: object | string): source is Inventory {
  return typeof source === 'object' && 'hosts' in source && source.hosts instanceof Map;
}

/** The variables of `-e`, overridden by literal ones. Errors name a parameter by its option. */
export function withVars(extra: ExtraVars, vars: Vars, playbook: Playbook | ParametricPlaybook): ExtraVars {
  const names = Object.keys(vars);
  if (names.length === 0) return extra;
  const isParam = (name: string) => 'make' in playbook && Object.hasOwn(playbook.params.properties, name);
  return {
    ...extra,
    vars: overlay(extra.vars, vars),
    loose: new Set([...extra.loose].filter((name) => !names.includes(name))),
    flags: new Map(names.map((name) => [name, isParam(name) ? `--${name.replaceAll('_', '-')}` : 'vars'])),
  };
}

import { isPromise } from 'node:util/types';
import { readAnsibleConfig, withLoginUser } from '../inventory/ansible-cfg/config.ts';
import type { WithRows } from '../inventory/define-inventory.ts';
import type { Inventory } from '../inventory/inventory.ts';
import { type InventorySource, loadInventory } from '../inventory/load.ts';
import { type ExtraVars, noExtraVars, parseExtraVars } from '../inventory/vars/extra-vars.ts';
import { inPlaybook } from '../inventory/vars/templates.ts';
import { originOf } from '../model/mistakes/unknown-keys.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { asRun } from '../run/as-run.ts';
import { RUN_OPTIONS } from '../run/option-table.ts';
import type { Offered, RunOptions } from '../run/options.ts';
import { execute, type RunResult } from '../run/run.ts';
import { runCall } from '../run/schedule/hosts/playbook-source.ts';
import { currentStack } from '../util/caller.ts';
import { inputError } from '../util/errors.ts';
import { callback, checkKinds, either, type Kinds, object, someFilled, texts } from '../util/kinds.ts';
import { type WithUndefined, withoutUndefined } from '../util/with-undefined.ts';
import { useWorkingDirectory, workingDirectory } from '../util/working-directory.ts';
import { useRunPasswords } from '../vault/current.ts';
import { CONTEXT, FIELDS, fieldsIn, type RequestContext } from './check-request.ts';
import type { Job } from './job.ts';
import { isLoaded, namesPasswords, optionsOf, pick, vaultOf, withSettings, withVars } from './options.ts';
import { performOpened } from './perform.ts';
import type { Recorded } from './records.ts';

/** The fields of a request that the engine has no option for. */
const REQUEST_FIELDS = [
  'vars',
  'privateKey',
  'becomeUser',
  'vaultId',
  'vaultPasswordFile',
  'askVaultPass',
  'journal',
  'report',
  'junit',
] as const;

/** What `run` accepts: the options of a run, and the options of `runRequest` that do not concern a playbook file. */
export interface RunInput
  extends Omit<RunOptions, 'inventory' | 'extraVars'>,
    Pick<RunRequest, (typeof REQUEST_FIELDS)[number]>,
    Pick<RequestContext, 'cwd' | 'reporters' | 'executor'> {
  /** A loaded inventory is used unchanged. Paths and data get the `group_vars` and the `ansible.cfg` of the working directory. */
  readonly inventory: Inventory | InventorySource | readonly string[];
  /** The arguments of `-e`, or the result of `parseExtraVars`. Pass untrusted input in `vars` instead. */
  readonly extraVars?: ExtraVars | readonly string[];
}

const [isInventory] = either(someFilled, either(object, callback));
const INPUT: Kinds<RunOptions> = {
  ...RUN_OPTIONS,
  ...Object.fromEntries(REQUEST_FIELDS.map((name) => [name, FIELDS[name]])),
  ...{ cwd: CONTEXT.cwd, reporters: CONTEXT.reporters, executor: CONTEXT.executor },
  inventory: [
    (value) => isInventory(value) && !isPromise(value),
    'the result of await loadInventory(…), a path, or inventory data',
  ],
  extraVars: either(RUN_OPTIONS.extraVars, FIELDS.extraVars),
};

/**
 * Runs a playbook on the hosts of an inventory. Both can be used again, also by runs at the same time.
 * @throws PlayError `input` for mistakes that are found before any host is contacted; later errors are in the result and in
 * the events
 */
export function run(
  playbook: WithUndefined<Playbook | ParametricPlaybook>,
  options: Offered<WithRows<RunInput>>,
): Promise<RunResult & Partial<Recorded>> {
  const call = currentStack();
  return asRun(async () => {
    const own = playbook as Playbook | ParametricPlaybook;
    const input = withoutUndefined<RunInput>(options as RunInput);
    checkKinds(input, 'a run', INPUT, 'inventory');
    useWorkingDirectory(input.cwd);
    runCall().given = { call, definition: originOf(own), label: input.playbookName, isNamed: !!own?.name };
    if (needsNoJob(input)) return execute(own, input);
    const name = input.playbookName ?? playbook?.name ?? 'playbook';
    return performOpened(name, () => jobOf(name, own, input), pick(input, CONTEXT));
  });
}

/** The inventory and the variables that `run` would use for this input. @throws PlayError `input` */
export function loadInput(playbook: Playbook, input: RunInput): Promise<RunOptions> {
  return asRun(async () => {
    checkKinds(input, 'a run', INPUT, 'inventory');
    useWorkingDirectory(input.cwd);
    return needsNoJob(input) ? input : (await jobOf('playbook', playbook, input)).options;
  });
}

function needsNoJob(input: RunInput): input is RunOptions {
  const hasOnlyOptions = Object.keys(input).every((name) => name in RUN_OPTIONS);
  return hasOnlyOptions && RUN_OPTIONS.inventory[0](input.inventory) && !Array.isArray(input.extraVars);
}

function isTextList(value: unknown): value is readonly string[] {
  return texts[0](value);
}

async function jobOf(name: string, playbook: Playbook | ParametricPlaybook, input: RunInput): Promise<Job> {
  const { inventory: source, extraVars = noExtraVars, become, becomeUser, vault, ...others } = input;
  if (becomeUser !== undefined && become !== true)
    throw inputError('becomeUser needs become: true', { next: `write become: '${becomeUser}' instead` });
  const asked: RunRequest = {
    playbook: name,
    journal: false,
    ...fieldsIn({
      privateKey: input.privateKeyFile,
      ...others,
      ...(isTextList([source].flat()) ? { inventory: source } : { ownInventory: true }),
      ...(isTextList(extraVars) && { extraVars }),
      ...(typeof become === 'string' ? { become: true, becomeUser: become } : { become, becomeUser }),
    }),
  };
  const ansible = isLoaded(source) ? undefined : readAnsibleConfig();
  const request = withSettings(asked, ansible?.settings);
  // A loaded inventory brings its own passwords.
  if (vault || ansible || namesPasswords(request)) await useRunPasswords(vault ?? vaultOf(request));
  const cwd = workingDirectory();
  const inventory = isLoaded(source)
    ? source
    : inPlaybook(
        await loadInventory(source, {
          ansible: ansible && withLoginUser(ansible, request.user),
          playbookFolder: cwd,
        }),
        cwd,
      );
  const extra = isTextList(extraVars) ? await parseExtraVars(extraVars, cwd, ansible?.settings) : extraVars;
  const options: RunOptions = {
    ...optionsOf(request),
    ...pick(others, RUN_OPTIONS),
    inventory,
    extraVars: withVars(extra, request.vars ?? {}, playbook),
  };
  return { asked, request, playbook, options };
}

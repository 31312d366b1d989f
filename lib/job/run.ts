import { execute } from '../features/run.ts';
import { readAnsibleConfig, withLoginUser } from '../inventory/ansible-cfg/config.ts';
import type { InventoryData, InventoryFunction, WithRows } from '../inventory/define-inventory.ts';
import type { Inventory } from '../inventory/inventory.ts';
import { loadInventory } from '../inventory/load.ts';
import { type ExtraVars, noExtraVars, parseExtraVars } from '../inventory/vars/extra-vars.ts';
import { inPlaybook } from '../inventory/vars/templates.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import type { Offered, RunOptions } from '../run/options.ts';
import type { RunResult } from '../run/run.ts';
import { runCall } from '../run/schedule/hosts/playbook-source.ts';
import { asRun } from '../util/as-run.ts';
import { currentStack } from '../util/caller.ts';
import { inputError } from '../util/errors.ts';
import { checkOptions, hasShape, type ShapeOf } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import type { NonEmptyStrings } from '../util/shapes/scalars.ts';
import { type WithUndefined, withoutUndefined } from '../util/with-undefined.ts';
import { useWorkingDirectory, workingDirectory } from '../util/working-directory.ts';
import { originOf } from '../validation/mistakes/unknown-keys.ts';
import { fieldsIn, type RequestContext } from './check-request.ts';
import type { Job } from './job.ts';
import { openRun } from './open.ts';
import { isLoaded, pick } from './options.ts';
import { performOpened } from './perform.ts';
import type { Recorded } from './records.ts';

/** The fields of a request and of its context that need a playbook file, a terminal or a stored request. */
const NOT_IN_RUN = [
  'version',
  'playbook',
  'ownInventory',
  'redacted',
  'ansibleArgs',
  'resume',
  'typeCheck',
  'askPass',
  'askBecomePass',
] as const;

/** What `run` accepts: the options of a run, and the options of `runRequest` that do not concern a playbook file. */
export interface RunInput
  extends RunSources,
    Omit<RunOptions, keyof RunSources>,
    Omit<RunRequest & RequestContext, keyof RunOptions | (typeof NOT_IN_RUN)[number]> {}

interface RunSources {
  /** A loaded inventory is used unchanged. Paths and data get the `group_vars` and the `ansible.cfg` of the working directory. */
  readonly inventory: Inventory | NonEmptyStrings | InventoryData | InventoryFunction;
  /** The arguments of `-e`, or the result of `parseExtraVars`. Pass untrusted input in `vars` instead. */
  readonly extraVars?: ExtraVars | readonly string[];
}

/** @throws PlayError `input` */
function checkInput(input: RunInput): void {
  const { RunRequest, RequestContext, RunOptions, RunSources } = OPTION_SHAPES;
  const all: ShapeOf<RunInput>['fields'] = {
    ...RunRequest.fields,
    ...RequestContext.fields,
    ...RunOptions.fields,
    ...RunSources.fields,
  };
  const fields = Object.entries(all).filter(([name]) => !NOT_IN_RUN.some((each) => each === name));
  checkOptions<object>(input, 'a run', { ...RunOptions, fields: Object.fromEntries(fields) });
}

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
    checkInput(input);
    useWorkingDirectory(input.cwd);
    runCall().given = { call, definition: originOf(own), label: input.playbookName, isNamed: !!own?.name };
    if (isOpen(input)) return execute(own, input);
    const name = input.playbookName ?? playbook?.name ?? 'playbook';
    return performOpened(
      name,
      () => jobOf(name, own, input),
      pick(input, OPTION_SHAPES.RequestContext.fields),
    );
  });
}

/** The inventory and the variables that `run` would use for this input. @throws PlayError `input` */
export function loadInput(playbook: Playbook, input: RunInput): Promise<RunOptions> {
  return asRun(async () => {
    checkInput(input);
    useWorkingDirectory(input.cwd);
    return isOpen(input) ? input : (await jobOf('playbook', playbook, input)).options;
  });
}

/** Whether the input is what opening a run would return, such as the options from `loadProject`. */
function isOpen(input: RunInput): input is RunOptions {
  const hasOnlyOptions = Object.keys(input).every((name) => name in OPTION_SHAPES.RunOptions.fields);
  return hasOnlyOptions && hasShape(input.inventory, ['Inventory']) && !Array.isArray(input.extraVars);
}

function isTextList(value: unknown): value is readonly string[] {
  return hasShape(value, [{ items: ['string'] }]);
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
  return openRun(asked, { settings: ansible?.settings, vault }, async ({ request }) => {
    const cwd = workingDirectory();
    const loading = { ansible: ansible && withLoginUser(ansible, request.user), playbookFolder: cwd };
    const inventory = isLoaded(source) ? source : inPlaybook(await loadInventory(source, loading), cwd);
    const extra = isTextList(extraVars) ? await parseExtraVars(extraVars, cwd, ansible?.settings) : extraVars;
    return {
      playbook,
      inventory,
      extra,
      vars: request.vars,
      options: pick(others, OPTION_SHAPES.RunOptions.fields),
    };
  });
}

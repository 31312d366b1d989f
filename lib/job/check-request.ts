import { BECOME_METHODS } from '../connection/become/become-user.ts';
import type { InventoryData, InventoryFunction, Row, WithRows } from '../inventory/define-inventory.ts';
import type { Inventory } from '../inventory/inventory.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import type { Reporter } from '../report/options.ts';
import type { RunOptions } from '../run/options.ts';
import { inputError } from '../util/errors.ts';
import { checkOptions } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import type { NonEmptyString } from '../util/shapes/scalars.ts';
import type { WithUndefined } from '../util/with-undefined.ts';

/**
 * Does the work of a run, here or elsewhere. It passes all events to `options.onEvent`, from `run` to `recap`, and stops when
 * `options.signal` aborts. Result, view, journal and reports are made from these events.
 * @param request has the project's settings and no secrets, and has passed the checks of `prepare`
 */
export type Executor = (
  playbook: Playbook | ParametricPlaybook,
  options: RunOptions,
  request: RunRequest,
) => Promise<unknown>;

/** What a run needs beside its request. None of it is stored. */
export interface RequestContext
  extends Pick<
    RunOptions,
    | 'signal'
    | 'onEvent'
    | 'vault'
    | 'password'
    | 'becomePassword'
    | 'ask'
    | 'confirm'
    | 'connections'
    | 'connect'
  > {
  /** The directory in which relative paths start, and in which `ansible.cfg` is found. Default: the directory of the process. */
  readonly cwd?: NonEmptyString | undefined;
  /** They get all events, and are ended with the run. */
  readonly reporters?: readonly Reporter[] | undefined;
  /** A playbook that the program has made. The `playbook` of the request is then only its name. */
  readonly playbook?: Playbook | ParametricPlaybook | undefined;
  /** An inventory that the program has loaded, or its data. The `inventory` of the request is then only its name. */
  readonly inventory?: Inventory | InventoryData | InventoryFunction | undefined;
  /** Default: this process. */
  readonly executor?: Executor | undefined;
}

/** A request or a part of one, as a public function accepts it. */
export type Given<T> = WithUndefined<T, Row>;
export type GivenContext = WithUndefined<WithRows<RequestContext>>;

const ADVICE = {
  version: 'this is the only version that this ts-play reads',
  inventory: 'an inventory from data goes into the argument after the request',
  extraVars: "write a list such as ['name=value']; vars takes an object",
};

/** @throws PlayError `input` for unknown fields and wrong values */
export function checkRequest(request: RunRequest): void {
  checkOptions(request, 'a request', OPTION_SHAPES.RunRequest, ADVICE);
  if (![undefined, ...BECOME_METHODS].some((each) => each === request.becomeMethod))
    throw inputError(`the option becomeMethod of a request must be ${BECOME_METHODS.join(' or ')}`);
}

/** Reads a request from a journal, a plan or a Temporal history. @throws PlayError `input` */
export function storedRequest(stored: RunRequest & { readonly strict?: unknown }): RunRequest {
  // Releases before 0.6.0 stored this setting.
  const { strict: _, ...request } = stored;
  checkRequest(request);
  return request;
}

/** @throws PlayError `input` for unknown fields and wrong values */
export function checkContext(context: GivenContext): void {
  checkOptions(context, "a request's context", OPTION_SHAPES.RequestContext);
}

/** The values of flags or settings that are fields of a request, without those that are not set. */
export function fieldsIn(values: object): Partial<RunRequest> {
  return Object.fromEntries(
    Object.entries(values).filter(
      ([key, value]) =>
        Object.hasOwn(OPTION_SHAPES.RunRequest.fields, key) &&
        value !== undefined &&
        !(Array.isArray(value) && value.length === 0),
    ),
  );
}

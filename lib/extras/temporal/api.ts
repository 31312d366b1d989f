import { checkContext, type Given, type RequestContext } from '../../job/check-request.ts';
import { perform, performOpened, type RequestResult } from '../../job/perform.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import { asRun } from '../../util/as-run.ts';
import { inputError } from '../../util/errors.ts';
import { interruptible } from '../../util/interrupt.ts';
import type { ShapeOf } from '../../util/shapes/check-options.ts';
import { openForWorkers } from './client/open.ts';
import { attachedJob, detach, executorOn, type Records } from './client/runs.ts';
import { TEMPORAL_SHAPES } from './option-shapes.ts';
import { checkTemporalOptions, type FleetOptions, type TemporalOptions } from './options.ts';

export type { PlaybookSummary } from './summary.ts';
export type { ActivityOptions, PlaybookActivities } from './worker/run-playbook.ts';
export { createActivities } from './worker/run-playbook.ts';
export { runWorker, type WorkerOptions } from './worker/serve.ts';
export type { FleetOptions, TemporalOptions };

/** What stays in this process. `signal` cancels the run, and `vault` is for the checks before it is sent. */
export type FleetContext = Pick<RequestContext, 'reporters' | 'onEvent' | 'signal' | 'vault'>;

/**
 * Runs a request through workers, like `ts-play PLAYBOOK --temporal ADDRESS`. The working directory is the project.
 * @throws PlayError `input` for mistakes that are found before any host is contacted, and if the server or a worker is missing
 */
export function runOnTemporal(
  request: Given<RunRequest>,
  options?: FleetOptions,
  context?: Given<FleetContext>,
): Promise<RequestResult>;
/** The exact types come last, because `Parameters` reads this signature. */
export function runOnTemporal(
  request: RunRequest,
  options?: FleetOptions,
  context?: FleetContext,
): Promise<RequestResult>;
export function runOnTemporal(
  request: Given<RunRequest>,
  options: FleetOptions = {},
  context: Given<FleetContext> = {},
): Promise<RequestResult> {
  return asRun(async () => {
    check(options, TEMPORAL_SHAPES.FleetOptions, context);
    const open = () => openForWorkers(request as RunRequest, context, options);
    return performOpened(request?.playbook, open, { ...context, executor: executorOn(options) });
  });
}

/**
 * Starts a run without waiting for it, like `--detach`. @returns the id of the run, when the workers have accepted it
 * @throws PlayError `input`
 */
export function startOnTemporal(
  request: Given<RunRequest>,
  options?: FleetOptions,
  context?: Given<Pick<FleetContext, 'signal' | 'vault'>>,
): Promise<string>;
/** The exact types come last, because `Parameters` reads this signature. */
export function startOnTemporal(
  request: RunRequest,
  options?: FleetOptions,
  context?: Pick<FleetContext, 'signal' | 'vault'>,
): Promise<string>;
export function startOnTemporal(
  request: Given<RunRequest>,
  options: FleetOptions = {},
  context: Given<Pick<FleetContext, 'signal' | 'vault'>> = {},
): Promise<string> {
  return asRun(async () => {
    check(options, TEMPORAL_SHAPES.FleetOptions, context);
    return detach(
      await interruptible(context.signal, () => openForWorkers(request as RunRequest, context, options)),
      options,
      context.signal,
    );
  });
}

type AttachOptions = TemporalOptions & Records;

/** Like `ts-play attach`: follows an active or finished run from its first event. @throws PlayError `input` */
export function attachRun(
  id: string,
  options: Given<AttachOptions> = {},
  context: Given<FleetContext> = {},
): Promise<RequestResult> {
  return asRun(async () => {
    check(options, TEMPORAL_SHAPES.AttachOptions, context);
    const { address, namespace, queue: _queue, ...records } = options;
    return perform(await attachedJob(id, { address, namespace }, records as Records), context);
  });
}

function check<T extends FleetOptions>(
  options: T,
  shape: ShapeOf<NoInfer<T>>,
  context: object,
): asserts context is FleetContext {
  checkTemporalOptions(options, 'a run on Temporal', shape);
  checkContext(context);
  const local = Object.entries(context).find(
    ([name, value]) => value !== undefined && !['reporters', 'onEvent', 'signal', 'vault'].includes(name),
  );
  if (local)
    throw inputError(`${local[0]} can't be sent to workers`, {
      next: 'write it into the playbook or the inventory of the project',
    });
}

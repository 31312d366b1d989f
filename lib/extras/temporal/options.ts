import { inputError } from '../../util/errors.ts';
import { checkOptions, type ShapeOf } from '../../util/shapes/check-options.ts';
import type { Count } from '../../util/shapes/scalars.ts';

/** A server and a task queue. TLS and an API key come from Temporal's variables of the environment, or from its profile. */
export interface TemporalOptions {
  /** `HOST:PORT`. Default: `TEMPORAL_ADDRESS`, the profile's, or `localhost:7233`. */
  readonly address?: string | undefined;
  /** Default: `TEMPORAL_NAMESPACE`, the profile's, or `default`. */
  readonly namespace?: string | undefined;
  /** The task queue of a worker, or of hosts without the variable `ts_play_queue`. Default `ts-play`. */
  readonly queue?: string | undefined;
}

/** How a run is spread over workers. */
export interface FleetOptions extends TemporalOptions {
  /** The hosts of one activity. Default: the forks, or about 100 for a large inventory. */
  readonly slice?: Count | undefined;
  /** After so many seconds without a heartbeat, another worker continues a slice. Default 20. */
  readonly workerTimeout?: number | undefined;
}

export const QUEUE_NAME = 'a name of letters, digits and . : @ / - _';

/** Whether commands can show the name without quotes. */
export function isQueueName(name: string): boolean {
  return /^\w[\w.:@/-]{0,199}$/.test(name);
}

/** Like {@link checkOptions}, with the rules that the types do not state. @throws PlayError `input` */
export function checkTemporalOptions<T extends FleetOptions>(
  given: T,
  owner: string,
  shape: ShapeOf<NoInfer<T>>,
): void {
  checkOptions(given, owner, shape);
  const { queue, workerTimeout = Infinity } = given;
  if (queue !== undefined && !isQueueName(queue))
    throw inputError(`the option queue of ${owner} must be ${QUEUE_NAME}`);
  if (workerTimeout < 3) throw inputError(`the option workerTimeout of ${owner} must be at least 3 seconds`);
}

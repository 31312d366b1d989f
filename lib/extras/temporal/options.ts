import { count, type Kind, type Kinds, text } from '../../util/kinds.ts';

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
  readonly slice?: number | undefined;
  /** After so many seconds without a heartbeat, another worker continues a slice. Default 20. */
  readonly workerTimeout?: number | undefined;
}

/** A name that commands can show without quotes. */
export const queueName: Kind = [
  (value) => typeof value === 'string' && /^\w[\w.:@/-]{0,199}$/.test(value),
  'a name of letters, digits and . : @ / - _',
];

export const TEMPORAL_OPTIONS: Kinds<TemporalOptions> = { address: text, namespace: text, queue: queueName };

export const FLEET_OPTIONS: Kinds<FleetOptions> = {
  ...TEMPORAL_OPTIONS,
  slice: count,
  workerTimeout: [(value) => typeof value === 'number' && value >= 3, 'at least 3 seconds'],
};

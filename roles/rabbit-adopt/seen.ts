import type { HostView } from '../../lib/index.ts';
import type { Health } from '../domain/rabbitmq/health/health.ts';
import type { Installed } from '../domain/rabbitmq/install/installed.ts';
import type { PinState } from '../domain/rabbitmq/install/series-pin.ts';
import type { Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import type { Contents } from './entities/express.ts';
import type { Installation } from './installation.ts';
import type { Fronts } from './proxies/facts.ts';

/** What was read. Hosts that did not answer are missing in the maps. */
export interface Seen {
  readonly hosts: readonly Pick<HostView, 'name' | 'inventoryVars'>[];
  readonly brokers: ReadonlyMap<string, Snapshot>;
  /** Undefined for a broker that does not answer. */
  readonly health: ReadonlyMap<string, Health | undefined>;
  readonly installations: ReadonlyMap<string, Installation>;
  readonly software: ReadonlyMap<string, Installed>;
  readonly pins?: ReadonlyMap<string, PinState>;
  /** What the cluster contains; undefined if no broker could list it. */
  readonly contents?: Contents | undefined;
  readonly fronts: ReadonlyMap<string, Fronts>;
}

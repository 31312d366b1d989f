import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import type { PartitionFiles } from './partition-files.ts';
import { ADVANCED } from './paths.ts';

/** The values that we set on a running broker and in our drop-in file. */
export type Handling = 'ignore' | 'pause_minority' | 'autoheal';

/** With three brokers a majority is left when one is cut off. With two, both would pause. */
export const MIN_FOR_PAUSE = 3;

/** What the decision about one broker depends on. */
export interface PartitionView {
  readonly name: string;
  /** Undefined for a host that is not part of this run. It is not changed. */
  readonly own: Vars | undefined;
  /** The value in the variables; undefined without one, and for `keep`. */
  readonly configured: string | undefined;
  /** Undefined for a host that doesn't answer. */
  readonly configFiles: PartitionFiles | undefined;
}

/** The changes on one host. A missing property means no change. */
export interface PartitionPlan {
  /** The value in our drop-in file. */
  readonly dropIn?: Handling | 'absent';
  /** The value to set in the running broker. */
  readonly running?: Handling;
  /** A drop-in file is needed, but the broker would not read it. */
  readonly unread?: true;
  /** Whether the broker has `pause_minority` afterwards; undefined if its handling is not managed. */
  readonly pauses?: boolean;
}

/**
 * Plans the partition handling of each broker in a cluster. Brokers without a value in the inventory get that of their peers.
 * If no broker has one, three or more brokers get `pause_minority`.
 * @param count all brokers of the cluster, including those that are not part of this run
 */
export function plans(views: readonly PartitionView[], count: number): ReadonlyMap<string, PartitionPlan> {
  const values = [...new Set(views.flatMap((view) => explicitValue(view) ?? []))];
  return new Map(views.map((view) => [view.name, plan(view, values, count)]));
}

function plan(view: PartitionView, values: readonly string[], count: number): PartitionPlan {
  const { own, configFiles } = view;
  if (own === undefined || own.rabbit_config_partition_handling === 'keep') return {};
  const hasOurs = configFiles?.ours !== undefined;
  const removal: PartitionPlan = hasOurs ? { dropIn: 'absent' } : {};
  const explicit = explicitValue(view);
  if (explicit !== undefined) {
    const running = handling(explicit);
    return running ? { ...removal, running } : removal;
  }
  if (values.length > 1) return {};
  const wanted = handling(values[0] ?? (count >= MIN_FOR_PAUSE ? 'pause_minority' : 'ignore'));
  if (wanted === undefined) return {};
  // RabbitMQ's default needs no file.
  if (wanted === 'ignore') return hasOurs ? { ...removal, running: wanted } : {};
  return configFiles?.elsewhere === undefined ? { dropIn: wanted, running: wanted } : { unread: true };
}

/** Adds `pauses` to the plan of a broker. */
export function withOutcome(view: PartitionView, planned: PartitionPlan): PartitionPlan {
  if (view.own === undefined || view.own.rabbit_config_partition_handling === 'keep') return planned;
  const value = planned.running ?? explicitValue(view) ?? view.configFiles?.ours;
  return { ...planned, pauses: value === 'pause_minority' };
}

/** The inventory's value for a broker, which may be in `rabbit_config_advanced`. The files of others do not count. */
export function explicitValue({ configured, configFiles }: PartitionView): string | undefined {
  if (configured !== undefined || !configFiles?.written?.includes(ADVANCED)) return configured;
  return configFiles.files.find(({ path }) => path === ADVANCED)?.value;
}

function handling(value: string): Handling | undefined {
  return value === 'ignore' || value === 'pause_minority' || value === 'autoheal' ? value : undefined;
}

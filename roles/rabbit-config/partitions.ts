import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { isConfWritten } from './emptied.ts';
import type { PartitionFiles } from './partition-files.ts';
import { CONF } from './paths.ts';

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
  /** The value in the running broker; undefined for a stopped one. */
  readonly runsWith: string | undefined;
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

/** A value that somebody set explicitly, and where. */
export interface ExplicitValue {
  readonly host: string;
  readonly value: string;
  readonly where: string;
}

export const INVENTORY = 'the inventory';

/**
 * Plans the partition handling of each broker in a cluster. An explicit value is kept. Brokers without one get the value
 * of their peers. If no broker has one, three or more brokers get `pause_minority`.
 * @param count all brokers of the cluster, including those that are not part of this run
 */
export function plans(views: readonly PartitionView[], count: number): ReadonlyMap<string, PartitionPlan> {
  const explicitByHost = new Map(views.map((view) => [view.name, explicitValue(view)]));
  const values = [...new Set([...explicitByHost.values()].flatMap((explicit) => explicit?.value ?? []))];
  return new Map(views.map((view) => [view.name, plan(view, explicitByHost.get(view.name), values, count)]));
}

function plan(
  { own, configFiles }: PartitionView,
  explicit: ExplicitValue | undefined,
  values: readonly string[],
  count: number,
): PartitionPlan {
  if (own === undefined || own.rabbit_config_partition_handling === 'keep') return {};
  const hasOurs = configFiles?.ours !== undefined;
  const removal: PartitionPlan = hasOurs ? { dropIn: 'absent' } : {};
  if (explicit !== undefined) {
    const running = handling(explicit.value);
    // An operator's own file takes effect at the next restart. If our drop-in file overrode it until now, it applies at
    // once.
    return running && (explicit.where === INVENTORY || hasOurs) ? { ...removal, running } : removal;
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
  const value = planned.running ?? explicitValue(view)?.value ?? view.configFiles?.ours;
  return { ...planned, pauses: value === 'pause_minority' };
}

/** The explicit value for a broker: from the inventory, from a file that is not ours, or set in the running broker. */
export function explicitValue({
  name,
  own,
  configured,
  configFiles,
  runsWith,
}: PartitionView): ExplicitValue | undefined {
  if (configured !== undefined) return { host: name, value: configured, where: INVENTORY };
  const files = configFiles?.files ?? [];
  const last = files.filter(({ path }) => path !== CONF || !isRewritten(own, configFiles)).at(-1);
  if (last !== undefined) return { host: name, value: last.value, where: last.path };
  const explained = [configFiles?.ours, 'ignore', ...files.map(({ value }) => value)];
  if (runsWith === undefined || explained.includes(runsWith)) return undefined;
  return { host: name, value: runsWith, where: 'the running broker' };
}

/** Whether the role replaces rabbitmq.conf, and with it the values that were there before. */
export function isRewritten(own: Vars | undefined, files: PartitionFiles | undefined): boolean {
  return own !== undefined && isConfWritten(own, files);
}

function handling(value: string): Handling | undefined {
  return value === 'ignore' || value === 'pause_minority' || value === 'autoheal' ? value : undefined;
}

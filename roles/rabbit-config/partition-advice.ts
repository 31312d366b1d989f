import { withHosts } from '../domain/per-host.ts';
import { KEY } from './partition-files.ts';
import {
  type ExplicitValue,
  explicitValue,
  INVENTORY,
  isRewritten,
  MIN_FOR_PAUSE,
  type PartitionPlan,
  type PartitionView,
} from './partitions.ts';
import { CONF, DROP_INS } from './paths.ts';

const VARIABLE = 'rabbit_config_partition_handling in the inventory';

/** Messages about the partition handling of the brokers. */
export interface PartitionAdvice {
  readonly warnings: readonly string[];
  /** Settings made outside of this role that are kept, one line each. */
  readonly notes: readonly string[];
}

export function adviceOf(
  views: readonly PartitionView[],
  plans: ReadonlyMap<string, PartitionPlan>,
  count: number,
): PartitionAdvice {
  const explicit = views.flatMap((view) => explicitValue(view) ?? []);
  const warnings = views.flatMap((view) => ofHost(view, plans.get(view.name) ?? {}));
  if (new Set(explicit.map(({ value }) => value)).size > 1) {
    const all = grouped(explicit).join('; ');
    const differing = `the brokers of one cluster have different settings for network partitions, and none was changed: ${all}; set one for all of them: ${VARIABLE}`;
    return { warnings: [differing, ...warnings], notes: [] };
  }
  const found = explicit.filter(({ where }) => where !== INVENTORY);
  const ignored = found.filter(({ value }) => value === 'ignore');
  const withIgnore =
    ignored.length > 0 && count >= MIN_FOR_PAUSE
      ? [
          `${grouped(ignored).join('; ')}. It was not changed, but with this setting a cluster does not recover from a network partition: remove it and run this again to set pause_minority, or set ${VARIABLE}`,
        ]
      : [];
  const notes = grouped(found.filter(({ value }) => value !== 'ignore' && value !== 'pause_minority'));
  return { warnings: [...withIgnore, ...warnings], notes };
}

function ofHost(view: PartitionView, plan: PartitionPlan): readonly string[] {
  const { name, own, configFiles } = view;
  if (plan.unread) {
    return [
      `${name} reads ${configFiles?.elsewhere} instead of ${DROP_INS}, so its partition handling was not changed: set ${KEY} there, or set ${VARIABLE}`,
    ];
  }
  const lost = isRewritten(own, configFiles)
    ? configFiles?.files.find(({ path }) => path === CONF)?.value
    : undefined;
  const from = plan.running ?? 'ignore';
  if (lost === undefined || lost === from || explicitValue(view) !== undefined) return [];
  return [
    `${CONF} of ${name} has ${KEY} = ${lost}, which is lost because the whole file is replaced: the new value is ${from}; to keep the old one, set ${VARIABLE}`,
  ];
}

/**
 * Hosts grouped by setting: `hadoop001, hadoop002: cluster_partition_handling = autoheal in
 * /etc/rabbitmq/rabbitmq.conf`.
 */
function grouped(explicit: readonly ExplicitValue[]): readonly string[] {
  return withHosts(explicit.map(({ host, value, where }) => [host, `${KEY} = ${value} in ${where}`]));
}

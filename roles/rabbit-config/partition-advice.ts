import { withHosts } from '../domain/per-host.ts';
import { isConfManaged } from './conf.ts';
import { KEY } from './partition-files.ts';
import { explicitValue, type PartitionPlan, type PartitionView } from './partitions.ts';
import { CONF, DROP_INS } from './paths.ts';

const VARIABLE = 'rabbit_config_partition_handling in the inventory';

/** Warnings about the partition handling of the brokers. */
export function adviceOf(
  views: readonly PartitionView[],
  plans: ReadonlyMap<string, PartitionPlan>,
): readonly string[] {
  const warnings = views.flatMap((view) => ofHost(view, plans.get(view.name) ?? {}));
  const explicit = views.flatMap((view) => {
    const value = explicitValue(view);
    return value === undefined ? [] : [[view.name, `${KEY} = ${value}`] as const];
  });
  const values = withHosts(explicit);
  if (values.length <= 1) return warnings;
  return [
    `the brokers of one cluster have different settings for network partitions: ${values.join('; ')}; set one for all of them: ${VARIABLE}`,
    ...warnings,
  ];
}

function ofHost(view: PartitionView, plan: PartitionPlan): readonly string[] {
  const { name, own, configFiles } = view;
  if (plan.unread) {
    return [
      `${name} reads ${configFiles?.elsewhere} instead of ${DROP_INS}, so its partition handling was not changed: set ${KEY} there, or set ${VARIABLE}`,
    ];
  }
  const lost =
    own && isConfManaged(own) ? configFiles?.files.find(({ path }) => path === CONF)?.value : undefined;
  const from = plan.running ?? 'ignore';
  if (lost === undefined || lost === from || explicitValue(view) !== undefined) return [];
  return [
    `${CONF} of ${name} has ${KEY} = ${lost}, which is lost because the whole file is replaced: the new value is ${from}; to keep the old one, set ${VARIABLE}`,
  ];
}

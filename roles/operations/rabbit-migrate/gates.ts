import type { Gate } from '../../../lib/index.ts';
import { progressOf } from '../../domain/migration/progress/progress.ts';
import { describeUnderway } from '../../domain/migration/progress/unfinished.ts';
import { brokersOf } from '../../domain/rabbitmq/membership/founding-node.ts';
import { PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { compareVersions } from '../../domain/versions.ts';

/** The first version with policies for one type of queues, and with a default queue type that can change. */
const SINCE = '3.12';

/** Why brokers of these versions can't migrate in place; none if they can. */
function versionProblems(versions: readonly string[]): readonly string[] {
  const [oldest, ...others] = [...new Set(versions)].sort(compareVersions);
  if (oldest === undefined) return ['no broker runs: ts-play start-cluster.ts -i INVENTORY'];
  if (compareVersions(oldest, SINCE) < 0) {
    return [
      `RabbitMQ ${oldest} can't migrate in place, which needs ${SINCE} or later: its clients could not declare their queues any more. Move to a new cluster with blue-green.ts`,
    ];
  }
  return others.length === 0
    ? []
    : [
        `the brokers run ${[oldest, ...others].join(' and ')}: finish the upgrade with upgrade-rolling.ts first`,
      ];
}

export const canMigrate: Gate = {
  name: 'the cluster can migrate its queues in place',
  allow: PARTIAL_CLUSTER,
  at: ['preflight'],
  async check(context) {
    const { playHosts, next } = context;
    const [nodes, progress] = await Promise.all([brokersOf(context), progressOf(context, playHosts)]);
    if (progress && progress.way !== 'migrate-queues') return describeUnderway({ progress, vhosts: [] });
    const left = playHosts.filter(({ name }) => nodes.has(name) && !next.some((host) => host.name === name));
    return [
      ...versionProblems([...nodes.values()].flatMap(({ live }) => (live?.running && live.version) || [])),
      ...(left.length > 0 ? ['queues belong to the whole cluster: omit --limit, and use --vhost'] : []),
    ];
  },
};

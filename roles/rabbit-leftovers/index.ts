import { defineRole, type Gate, type StepBody, step } from '../../lib/index.ts';
import { askProxyServices } from '../domain/former-proxies/fact.ts';
import { askMade, HOST_RECORD } from '../domain/ownership/on-host.ts';
import { removesLeftovers } from '../domain/ownership/recording.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { leftoversSettings, type Vars } from '../domain/settings/leftovers.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { inCluster } from './cluster.ts';
import { onHosts } from './hosts.ts';
import { nonProxies } from './scope.ts';

/** In the preflight, this shares a round trip with other gates. A run without changes then needs none for the role. */
const readableRecords: Gate = {
  name: 'the records of what ts-play made can be read',
  at: ['preflight'],
  async check({ next, query }) {
    const hosts = next.filter(removesLeftovers);
    const [records] = await Promise.all([query(hosts, askMade), query(nonProxies(hosts), askProxyServices)]);
    return [...records]
      .filter(([, { hasOthers }]) => hasOthers)
      .map(
        ([host]) =>
          `${HOST_RECORD} on ${host} has lines that this ts-play can't read: use the newer version that wrote them, or remove them`,
      );
  },
};

/** One host is enough to say that nothing is removed. */
function unlessKept(body: StepBody<Vars>): StepBody<Vars> {
  return (context) => (context.playHosts.every(removesLeftovers) ? body(context) : undefined);
}

/**
 * Removes resources that ts-play created and the inventory no longer lists. Belongs in the last play, on brokers and
 * proxies: until then, a proxy may need the old plugin or port of a broker.
 */
export const rabbitLeftovers = defineRole({
  ...leftoversSettings,
  ...CLUSTER_ROLE,
  description: 'Removes resources that ts-play created and the inventory no longer lists.',
  validate([first], { group }) {
    if (first === undefined) return;
    const { rabbit_leftovers_broker_group: brokers, rabbit_leftovers_proxy_group: proxies } = first.vars;
    if (group(brokers).length + group(proxies).length === 0)
      throw new Error(
        `the groups ${brokers} and ${proxies} have no hosts: set rabbit_leftovers_broker_group or rabbit_leftovers_proxy_group`,
      );
  },
  gates: [readableRecords, sharedSettings],
  // An exchange or a shovel needs its plugin until it is removed.
  steps: [step('tidy the cluster', unlessKept(inCluster)), step('tidy the hosts', unlessKept(onHosts))],
});

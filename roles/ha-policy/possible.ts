import type { Gate } from '../../lib/index.ts';
import { brokersOf } from '../domain/rabbitmq/brokers.ts';
import { actingHost } from '../domain/rabbitmq/rules/founding-node.ts';
import { policySettings, type Vars } from '../domain/rabbitmq/settings/policy.ts';
import { varsOf } from '../domain/vars-of.ts';
import { asMigrated } from './definition.ts';
import { keepsAll } from './intent.ts';
import { refuse } from './refuse.ts';

/** A running cluster supports the policy. Without one, the role checks this when the brokers run. */
export const possiblePolicy: Gate = {
  name: 'the brokers support the policy',
  at: ['preflight'],
  async check(context) {
    const { next, playHosts } = context;
    const hosts = next.map((host) => ({ ...host, vars: varsOf<Vars>(host, policySettings) }));
    if (keepsAll(hosts)) return [];
    const nodes = await brokersOf(context);
    const actor = actingHost(
      nodes,
      hosts.map(({ name }) => name),
    );
    const own = hosts.find(({ name }) => name === actor)?.vars;
    const live = nodes.get(actor ?? '')?.live;
    if (own && live?.version) refuse(asMigrated(own, live), playHosts.length, live.version);
    return [];
  },
};

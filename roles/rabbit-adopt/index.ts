import { defineRole, step } from '../../lib/index.ts';
import { askEntities } from '../domain/rabbitmq/entities/entity.ts';
import { askHealth } from '../domain/rabbitmq/health/health.ts';
import { askInstalled } from '../domain/rabbitmq/install/installed.ts';
import { askPin } from '../domain/rabbitmq/install/series-pin.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { askBroker } from '../domain/rabbitmq/node/snapshot.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { adopt, sourceOf } from './adopt.ts';
import { askTopology, lookupsFor } from './entities/topology.ts';
import { askInstallation } from './installation.ts';
import { askFronts } from './proxies/facts.ts';
import { render } from './render.ts';

/** Generates an inventory for an existing cluster. Changes nothing itself. */
export const rabbitAdopt = defineRole({
  name: 'rabbit-adopt',
  ...CLUSTER_ROLE,
  description: 'Writes the inventory of a cluster that ts-play did not build. Changes nothing.',
  prefix: 'rabbit_adopt_',
  vars: { type: 'object', additionalProperties: false, properties: {} },
  steps: [
    step('read the cluster', async ({ hosts, query, report }) => {
      // At once, so that all facts arrive in one round trip.
      const [brokers, health, installations, software, fronts, pins] = await Promise.all([
        query(hosts, askBroker),
        query(hosts, askHealth),
        query(hosts, askInstallation),
        query(hosts, askInstalled(BROKER_SERVICE)),
        query(hosts, askFronts),
        query(hosts, askPin),
      ]);
      const source = hosts.filter(({ name }) => name === sourceOf({ brokers }).source);
      const [topology] = (await query(source, askTopology)).values();
      const [state] = topology ? (await query(source, askEntities([lookupsFor(topology)]))).values() : [];
      const contents = topology && state && { topology, state };
      const adopted = adopt({ hosts, brokers, health, installations, software, fronts, pins, contents });
      report({ title: 'INVENTORY', text: render(adopted), data: adopted });
    }),
  ],
});

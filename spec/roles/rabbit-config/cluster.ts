import { parseInventory } from '../../../lib/inventory/load.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { HostViews } from '../../../lib/variables/host-views.ts';
import { configSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { type Facts, scene } from '../scene.ts';

/** Three stopped brokers from an inventory with these variables, so that they have the defaults of a cluster. */
export function cluster(vars: object = {}, facts: Facts = {}) {
  const hosts = Object.fromEntries(
    [...'abc'].map((name, index) => [name, { rabbit_cluster_address: `10.0.0.${index + 1}` }]),
  );
  const inventory = parseInventory(JSON.stringify({ brokers: { hosts, vars } }), 'hosts.yml');
  const brokers = new HostViews(inventory, noExtraVars)
    .group('brokers')
    .map((host) => ({ ...host, vars: varsOf<Vars>(host, configSettings) }));
  return scene(brokers, { 'state of the broker': (host) => `node=rabbit@${host}\nunit=inactive`, ...facts });
}

/** The tasks for hosts entries and private ports have their own spec. */
export const isNotForAddresses = (title: string) => !/\/etc\/hosts|resolves$|epmd/i.test(title);

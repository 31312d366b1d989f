import { action, defineParametricPlaybook } from 'ts-play';
import { rollOver } from 'ts-play/operations/rabbit-restart';
import {
  canUpgrade,
  featureFlags,
  onlyErlang,
  rabbitUpgrade,
  repositoryTasks,
  updateLists,
  upstreamRepositories,
} from 'ts-play/operations/rabbit-upgrade';

/** Upgrades the brokers one at a time. */
export default defineParametricPlaybook({
  name: 'upgrade-rolling',
  description:
    'Upgrades the brokers one at a time. Each broker is drained first. If the run is interrupted, run it again to continue.',
  examples: [
    '-i inventory.yml --check',
    '-i inventory.yml --version 4.1.8',
    '-i inventory.yml --erlang --refresh',
  ],
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      ...rabbitUpgrade.params.properties,
      erlang: {
        type: 'boolean',
        default: false,
        description: 'Update only Erlang, and keep the installed RabbitMQ.',
      },
      refresh: { type: 'boolean', default: false, description: 'Update the package lists first.' },
    },
  },
  make({ params: { refresh, erlang, ...given }, inventory }) {
    const params = erlang ? { ...given, ...onlyErlang(given) } : given;
    return rollOver(inventory, {
      first: {
        roles: [upstreamRepositories(params.version)],
        tasks: (host) => [
          ...repositoryTasks(host),
          ...(refresh ? [action({ title: 'update the package lists', run: updateLists })] : []),
        ],
      },
      gates: [canUpgrade(params.packages, params.version)],
      roles: [rabbitUpgrade(params)],
      last: { tasks: [featureFlags({}, { once: true })] },
      proxyGroup: params.proxy_group,
    });
  },
});

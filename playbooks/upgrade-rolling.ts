import { action, defineParametricPlaybook } from 'ts-play';
import { rollOver } from 'ts-play/operations/rabbit-restart';
import {
  brokerPackage,
  canUpgrade,
  featureFlags,
  rabbitUpgrade,
  repositoryTasks,
  updateLists,
  upstreamRepositories,
} from 'ts-play/operations/rabbit-upgrade';

/**
 * Upgrades the brokers one at a time. Each broker first loses the virtual IP and its clients. An interrupted run can be
 * repeated: it continues with the remaining brokers.
 */
export default defineParametricPlaybook({
  name: 'upgrade-rolling',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      ...rabbitUpgrade.params.properties,
      refresh: { type: 'boolean', default: false, description: 'Update the package lists first.' },
    },
  },
  make: ({ params: { refresh, ...params }, inventory }) =>
    rollOver(inventory, {
      first: {
        roles: [upstreamRepositories(params.version)],
        tasks: (host) => [
          ...repositoryTasks(host),
          ...(refresh ? [action({ title: 'update the package lists', run: updateLists })] : []),
        ],
      },
      gates: [canUpgrade(brokerPackage(params.packages), params.version)],
      roles: [rabbitUpgrade(params)],
      last: { tasks: [featureFlags({}, { once: true })] },
      proxyGroup: params.proxy_group,
    }),
});

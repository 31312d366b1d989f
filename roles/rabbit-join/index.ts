import { defineRole, step } from '../../lib/index.ts';
import { ownClusterAddress } from '../domain/cluster-address/gate.ts';
import { recordAddresses } from '../domain/cluster-address/record-step.ts';
import { managesFirewall } from '../domain/firewall/step.ts';
import { formerEntries } from '../domain/host-names/former-entries.ts';
import { writesTemplate } from '../domain/host-names/hosts-file.ts';
import { reachesPrivatePorts } from '../domain/host-names/private-ports.ts';
import { excludeFromUpdates } from '../domain/ownership/automatic-updates.ts';
import { brokerPlatforms } from '../domain/platforms/gates.ts';
import { canInstall, compatibleVersions } from '../domain/rabbitmq/install/gate.ts';
import { ownUnit } from '../domain/rabbitmq/install/tarball.ts';
import { keepsData } from '../domain/rabbitmq/location/index.ts';
import { oneCluster } from '../domain/rabbitmq/membership/one-cluster.ts';
import { unpackagedExpected } from '../domain/rabbitmq/node/unpackaged-gates.ts';
import { restartSteps } from '../domain/rolling/brokers/restart-steps.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { together } from '../domain/together.ts';
import { sameAdministrator } from './administrator.ts';
import { canConnect } from './connected.ts';
import { limitFile } from './limit.ts';
import { lintCluster } from './lint.ts';
import { spreadRecord } from './record.ts';
import { enablePlugins, hostNames, install, join, nameAndUsers, openPorts, start } from './steps.ts';
import { validate } from './validate.ts';

export { withOptionalProxies } from '../domain/cluster-groups.ts';

/** Starts brokers and joins them to one cluster. */
export const rabbitJoin = defineRole({
  ...joinSettings,
  ...CLUSTER_ROLE,
  description:
    'Installs the brokers, joins them into one cluster, creates an administrator and removes the guest user.',
  validate,
  lint: lintCluster,
  gates: [
    unpackagedExpected,
    keepsData,
    canInstall,
    brokerPlatforms,
    compatibleVersions,
    ownUnit,
    ...oneCluster,
    ownClusterAddress,
    reachesPrivatePorts,
    canConnect,
    sameAdministrator,
    sharedSettings,
  ],
  steps: [
    step(
      'install and start RabbitMQ',
      together(openPorts, install, excludeFromUpdates('rabbitmq'), recordAddresses, hostNames, start),
    ),
    // When all brokers run: one that starts with the new limit of open files needs no restart.
    ...restartSteps(limitFile),
    step('join the cluster', join),
    step('set the plugins, cluster name and users', together(enablePlugins, nameAndUsers)),
    step('record the password on every member', spreadRecord),
  ],
});

/** Updates firewall rules, SELinux port labels and cloud-init's hosts template; use it in playbooks that add or remove brokers. */
export const rabbitPorts = defineRole({
  ...joinSettings,
  ...CLUSTER_ROLE,
  name: 'rabbit-ports',
  description: 'Opens the ports of the brokers to their current peers.',
  appliesTo: (host) => managesFirewall(host) || writesTemplate(host),
  steps: [
    step(
      'open the ports',
      together(
        (context) => openPorts({ ...context, hosts: context.hosts.filter(managesFirewall) }),
        formerEntries,
      ),
    ),
  ],
});

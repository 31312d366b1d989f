import { defineRole, type HostView, type RoleHost, step, validateAll } from '../../lib/index.ts';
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
import { validateInstallation } from '../domain/rabbitmq/install/tasks.ts';
import { keepsData } from '../domain/rabbitmq/location/index.ts';
import { oneCluster } from '../domain/rabbitmq/membership/one-cluster.ts';
import { unpackagedExpected } from '../domain/rabbitmq/node/unpackaged-gates.ts';
import { restartSteps } from '../domain/rolling/brokers/restart-steps.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { joinSettings, type Vars } from '../domain/settings/rabbitmq/join.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { together } from '../domain/together.ts';
import { sameAdministrator } from './administrator.ts';
import { canConnect } from './connected.ts';
import { limitFile } from './limit.ts';
import { lintCluster } from './lint.ts';
import { spreadRecord } from './record.ts';
import { enablePlugins, hostNames, install, join, nameAndUsers, openPorts, start } from './steps.ts';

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

type Hosts = readonly RoleHost<Vars>[];

/** Checks the variables of all brokers together, before any host is contacted. @throws Error */
export function validate(hosts: Hosts, { playHosts }: { readonly playHosts: readonly HostView[] }): void {
  validateAll([
    ...hosts.map((host) => () => validateInstallation(host, host.vars.rabbit_packages)),
    ...[validateTypes, validateNames, validatePassword].map((check) => () => check(hosts, playHosts)),
  ]);
}

function validateTypes(hosts: Hosts, playHosts: readonly HostView[]): void {
  if (hosts.length === playHosts.length && hosts.every((host) => host.vars.rabbit_node_type === 'ram')) {
    throw new Error(
      'every node is a ram node: at least one must be a disc node, or a restart loses everything',
    );
  }
}

function validateNames(hosts: Hosts, playHosts: readonly HostView[]): void {
  const [first] = hosts;
  const { rabbit_seed: seed, rabbit_allow_data_loss: allowed = [] } = first?.vars ?? {};
  for (const name of [...allowed, ...(seed === undefined ? [] : [seed])]) {
    if (!playHosts.some((host) => host.name === name)) throw new Error(`${name} is not a host of this play`);
  }
  if (hosts.find(({ name }) => name === seed)?.vars.rabbit_node_type === 'ram') {
    throw new Error(`rabbit_seed is ${seed}, a ram node: only a disc node can be the seed node`);
  }
}

function validatePassword(hosts: Hosts): void {
  if (hosts.some(({ vars }) => /^\s|\s$|[\r\n]/.test(vars.rabbit_admin_password.reveal()))) {
    throw new Error(
      'rabbit_admin_password begins or ends with whitespace, or has several lines: remove the whitespace, such as the newline that ends a YAML block',
    );
  }
}

import { defineRole, step } from '../../lib/index.ts';
import { packagesAvailable } from '../domain/build/available.ts';
import { keepingInstallation } from '../domain/build/kept.ts';
import { ownClusterAddress } from '../domain/cluster-address/gate.ts';
import { recordOnProxies } from '../domain/cluster-address/record-step.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { proxyConsent } from '../domain/consent/gate.ts';
import { switchedTo } from '../domain/haproxy/tasks/held.ts';
import { versionedVars } from '../domain/haproxy/versions.ts';
import { noSwitch } from '../domain/migration/progress/switch.ts';
import { proxyPlatforms } from '../domain/platforms/gates.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { type HaproxyVars, haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { together } from '../domain/together.ts';
import { keepsCertificate } from './certificate.ts';
import { positionOf } from './hard-stop.ts';
import { keepsBrokers } from './keeps-brokers.ts';
import { lintHaproxy } from './lint.ts';
import { withPrivatePorts } from './monitor.ts';
import { ownConfig, ownFiles } from './own-files.ts';
import { freeAmqpPort } from './ports.ts';
import { haproxyOrigin } from './recipe.ts';
import { admitClients, build, checkAnswers, onExisting, rolling } from './steps.ts';
import { configTask } from './tasks.ts';
import { keepsNamesInSwitch } from './tls-switch.ts';
import { validateHaproxy } from './validate.ts';

export type { AdminState } from '../domain/haproxy/facts/servers.ts';
export { serverState, sessionsFact } from '../domain/haproxy/tasks/server-state.ts';

const kept = keepingInstallation<HaproxyVars>(haproxySettings);
const available = packagesAvailable(haproxySettings, haproxyOrigin, managesHaproxy);

/** Installs and configures HAProxy in front of the brokers. A new configuration or version needs only a reload. */
export const haproxyBuild = defineRole({
  ...haproxySettings,
  ...CLUSTER_ROLE,
  description: 'Installs HAProxy in front of the brokers, built from source or as a package.',
  appliesTo: managesHaproxy,
  validate: validateHaproxy,
  lint: lintHaproxy,
  gates: [
    available,
    ownFiles,
    ownConfig,
    ownClusterAddress,
    proxyConsent,
    keepsBrokers,
    freeAmqpPort,
    proxyPlatforms,
    noSwitch((proxy) => proxy.setting(haproxySettings, 'haproxy_backend_group')),
    keepsCertificate,
    keepsNamesInSwitch,
    sharedSettings,
  ],
  steps: [
    step('download and compile', build.make),
    step('install, configure and start', rolling.changeStandby),
    step('change the active proxies', rolling.changeActive),
    // After the handlers, so these see the reloaded HAProxy.
    step('send clients to the ready brokers', together(rolling.resume, admitClients, recordOnProxies)),
    step('watch the virtual IPs', rolling.commit),
    step('check the health port', checkAnswers),
  ].map(kept),
});

/**
 * Compiles HAProxy if no host has the build yet, but does not install it. A playbook can do this side by side with
 * other plays, and install HAProxy later with {@link haproxyBuild}.
 */
export const haproxySource = defineRole({
  ...haproxySettings,
  ...CLUSTER_ROLE,
  description: 'Compiles HAProxy for the role haproxy-build.',
  appliesTo: managesHaproxy,
  steps: [kept(step('download and compile', build.make))],
});

/** Like `haproxyBuild`, but only updates existing HAProxy installations. */
export const haproxyUpdate = defineRole({
  ...haproxyBuild.definition,
  ...CLUSTER_ROLE,
  description: 'Updates the proxies that have HAProxy already.',
  gates: (haproxyBuild.definition.gates ?? []).flatMap((gate) => {
    if (gate !== proxyPlatforms) return gate === available ? [] : gate;
    // It installs no package, so an old one is only a warning.
    return { ...gate, check: (context) => gate.check({ ...context, followsOwnTasks: () => true }) };
  }),
  steps: haproxyBuild.definition.steps.map(onExisting),
});

/**
 * Only haproxy.cfg, for the operation rabbit-blue-green: it names the group of the backends, and reloads the proxies when all of them
 * have the file.
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export const haproxySwitch = defineRole({
  ...haproxySettings,
  ...CLUSTER_ROLE,
  description: 'Writes the configuration for another cluster.',
  appliesTo: managesHaproxy,
  steps: [
    step<HaproxyVars>('write the configuration', async (context) => {
      const group = await context.received(switchedTo, () => undefined);
      if (group === undefined) return;
      const versioned = await versionedVars(context);
      const addressed = await clusterAddresses(context, [...context.group(group), ...context.hosts]);
      return (host) => {
        const vars = withPrivatePorts(versioned.get(host.name) ?? host.vars, addressed(host));
        return [
          configTask(vars, context.group(group).map(addressed), positionOf(host.name, context.playHosts)),
        ];
      };
    }),
  ].map(kept),
});

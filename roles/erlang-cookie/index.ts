import { defineRole, file, type Secret, step, type Task } from '../../lib/index.ts';
import { createdOnHost } from '../domain/ownership/on-host.ts';
import { brokerPlatforms } from '../domain/platforms/gates.ts';
import { ableToBoot } from '../domain/rabbitmq/boot/able-to-boot.ts';
import { canInstall, compatibleVersions } from '../domain/rabbitmq/install/gate.ts';
import { brokerMissing } from '../domain/rabbitmq/install/installed.ts';
import { ownUnit } from '../domain/rabbitmq/install/tarball.ts';
import { installation, validateInstallation } from '../domain/rabbitmq/install/tasks.ts';
import { keepsData, locationTasks } from '../domain/rabbitmq/location/index.ts';
import { isUnused, newCluster } from '../domain/rabbitmq/membership/new-cluster.ts';
import { oneCluster } from '../domain/rabbitmq/membership/one-cluster.ts';
import { askBroker } from '../domain/rabbitmq/node/snapshot.ts';
import { unpackagedExpected } from '../domain/rabbitmq/node/unpackaged-gates.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { cookieSettings } from '../domain/settings/rabbitmq/cookie.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { withMembers } from '../domain/with-members.ts';
import { cookie, earlyCookie } from './cookie.ts';
import { isStartDeferred, withoutStart } from './deferred-start.ts';
import { earlyEpmd } from './early-epmd.ts';
import { lintCookie } from './lint.ts';
import { reachesAllMembers } from './live-change.ts';
import { replacementTasks } from './replaced.ts';
import { sharedCookie } from './shared.ts';

/** Sets the same Erlang cookie on every node. */
export const erlangCookie = defineRole({
  ...cookieSettings,
  ...CLUSTER_ROLE,
  description: 'Installs RabbitMQ, and sets the same Erlang cookie on all nodes of the cluster.',
  validate(hosts, { playHosts }) {
    for (const host of hosts) validateInstallation(host, host.vars.erlang_packages);
    for (const seed of hosts.flatMap(({ vars }) => vars.erlang_cookie_seed ?? []))
      if (!playHosts.some(({ name }) => name === seed))
        throw new Error(`erlang_cookie_seed is ${seed}, which is not a host of this play`);
  },
  lint: lintCookie,
  gates: [
    unpackagedExpected,
    keepsData,
    canInstall,
    brokerPlatforms,
    compatibleVersions,
    ownUnit,
    ...oneCluster,
    reachesAllMembers,
    sharedSettings,
  ],
  steps: [
    step('install RabbitMQ and set the cookie', async (context) => {
      const [shared, missing, install, nodes, location, forget] = await Promise.all([
        sharedCookie(context),
        context.query(context.hosts, brokerMissing),
        installation(
          context,
          ({ vars }) => vars.erlang_packages,
          ({ vars }) => vars.erlang_install,
        ),
        context.query(context.hosts, askBroker),
        locationTasks(context, context.hosts),
        replacementTasks(context),
      ]);
      context.handOff(
        newCluster,
        context.playHosts.every(({ name }) => isUnused(nodes.get(name))),
      );
      const epmd = await earlyEpmd(
        context,
        context.hosts.filter(({ name }) => missing.get(name)),
      );
      return (host) => {
        const { name, vars } = host;
        const unpackaged = nodes.get(name)?.foreign;
        const installs = vars.erlang_install && !unpackaged;
        const packages = installs ? install(host) : [];
        return [
          ...forget(name),
          ...location(name),
          // The cookie belongs to the broker's account, which the package creates.
          ...(installs && missing.get(name)
            ? [earlyCookie(shared), ...epmd(host), ...withoutStart(host, packages)]
            : packages),
          cookie({ ...shared, foreign: unpackaged }),
          ...(vars.erlang_cookie_root && unpackaged?.home !== '/root'
            ? createdOnHost(host, [rootCookie(shared.cookie)], /^/)
            : []),
        ];
      };
    }),
    // After the cookie is correct, because a wrong cookie can prevent the boot.
    step('repair brokers that cannot boot', async (context) => {
      // Invalid settings may have failed a deferred start. The role rabbit-join repairs the broker after their correction.
      const hosts = context.hosts.filter((host) => !isStartDeferred(host));
      const repair = await ableToBoot(withMembers(context, { hosts }));
      return ({ name }) => repair(name);
    }),
  ],
});

/** The copy with which root can use rabbitmqctl. */
function rootCookie(content: Secret): Task {
  return file({ path: '/root/.erlang.cookie', content, owner: 'root', group: 'root', mode: '0400' });
}

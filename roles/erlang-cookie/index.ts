import { defineRole, file } from '../../lib/index.ts';
import { askBroker } from '../domain/rabbitmq/facts/snapshot.ts';
import { foreignExpected } from '../domain/rabbitmq/gates/foreign.ts';
import { oneCluster } from '../domain/rabbitmq/gates/one-cluster.ts';
import { canInstall } from '../domain/rabbitmq/install/gate.ts';
import { ownUnit } from '../domain/rabbitmq/install/tarball.ts';
import { installation, validateInstallation } from '../domain/rabbitmq/install/tasks.ts';
import { cookieSettings } from '../domain/rabbitmq/settings/cookie.ts';
import { ableToBoot } from '../domain/rabbitmq/tasks/able-to-boot.ts';
import { cookie } from './cookie.ts';
import { brokerMissing, earlyCookie } from './early.ts';
import { lintCookie } from './lint.ts';
import { reachesAllMembers } from './live-change.ts';
import { sharedCookie } from './shared.ts';

/** Sets the same Erlang cookie on every node. */
export const erlangCookie = defineRole({
  ...cookieSettings,
  description: 'Sets the same Erlang cookie on all nodes of the cluster.',
  validate(hosts, { playHosts }) {
    for (const host of hosts) validateInstallation(host, host.vars.erlang_packages);
    for (const {
      vars: { erlang_cookie_seed: seed },
    } of hosts) {
      if (seed !== undefined && !playHosts.some(({ name }) => name === seed)) {
        throw new Error(`erlang_cookie_seed is ${seed}, which is not a host of this play`);
      }
    }
  },
  lint: lintCookie,
  gates: [foreignExpected, canInstall, ownUnit, ...oneCluster, reachesAllMembers],
  steps: [
    async (context) => {
      const { hosts, query } = context;
      const [shared, missing, install, nodes] = await Promise.all([
        sharedCookie(context),
        query(hosts, brokerMissing),
        installation(context, ({ vars }) => vars.erlang_packages),
        query(hosts, askBroker),
      ]);
      const foreign = (host: string) => nodes.get(host)?.foreign;
      return (host) => [
        // The cookie belongs to the broker's account, which the package creates.
        ...(host.vars.erlang_install && !foreign(host.name)
          ? [...(missing.get(host.name) ? [earlyCookie(shared)] : []), ...install(host)]
          : []),
        cookie({
          ...shared,
          keepAccess: host.vars.erlang_cookie_access === 'keep',
          foreign: foreign(host.name),
        }),
        ...(host.vars.erlang_cookie_root && foreign(host.name)?.home !== '/root'
          ? [
              file({
                path: '/root/.erlang.cookie',
                content: shared.cookie,
                owner: 'root',
                group: 'root',
                mode: '0400',
              }),
            ]
          : []),
      ];
    },
    // After the cookie is correct, because a wrong cookie can prevent the boot.
    async (context) => {
      const first = await ableToBoot(context);
      return ({ name }) => first(name);
    },
  ],
});

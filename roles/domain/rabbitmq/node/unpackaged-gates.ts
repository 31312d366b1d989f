import { defineFact, type Gate, sh } from '../../../../lib/index.ts';
import { PARTIAL_CLUSTER } from '../../self-contained-steps.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { BROKER_SERVICE, BROKER_USER, findBroker } from './process.ts';
import { askBroker } from './snapshot.ts';
import { printUnpackaged, unpackagedIn, unpackagedText } from './unpackaged.ts';

/** Any user can start a broker. It gets the cookie of the cluster only if the inventory expects one that was started by hand. */
export const unpackagedExpected: Gate = {
  name: 'the variables fit the brokers that were started by hand',
  at: ['preflight'],
  async check({ next, query }) {
    const nodes = await query(next, askBroker);
    return next.flatMap((host) => {
      const { foreign: unpackaged, unit } = nodes.get(host.name) ?? {};
      if (unpackaged === undefined) return [];
      const isTrusted =
        ['root', BROKER_USER].includes(unpackaged.user) ||
        host.setting(joinSettings, 'rabbit_service') === 'keep';
      return [
        ...(isTrusted ? [] : ['if this is the intended broker, set rabbit_service: keep; otherwise stop it']),
        ...(unit === 'active' || host.setting(joinSettings, 'rabbit_nofile') === undefined
          ? []
          : ['remove rabbit_nofile, which is a setting of the service']),
      ].map((next) => `${host.name}: a broker ${unpackagedText(unpackaged)}: ${next}`);
    });
  },
};

const askWithoutUnit = defineFact({
  name: 'whether the broker was started by hand',
  script: sh`${findBroker}
systemctl is-active -q ${BROKER_SERVICE} || ${printUnpackaged}`,
  parse: ({ stdout }) => unpackagedIn(stdout).foreign,
});

/** For playbooks that stop brokers. @param only the one host whose broker they stop */
export function restartable(only?: string): Gate {
  return {
    name: `the service ${BROKER_SERVICE} can stop and start the brokers`,
    allow: PARTIAL_CLUSTER,
    at: ['preflight'],
    async check({ next, query }) {
      const found = await query(only === undefined ? next : [{ name: only }], askWithoutUnit);
      return [...found].flatMap(([host, unpackaged]) =>
        unpackaged
          ? [
              `${host}: the broker ${unpackagedText(unpackaged)}, without the service: use ${unpackaged.tools}/rabbitmqctl, or start it with a unit ${BROKER_SERVICE}.service`,
            ]
          : [],
      );
    },
  };
}

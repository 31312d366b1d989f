import { defineFact, type Fact, type Gate, sh, type Task, until } from '../../../../lib/index.ts';
import {
  askServers,
  askServersOf,
  type Broker,
  brokerNamed,
  type Server,
} from '../../haproxy/facts/servers.ts';
import { serversIn } from './server.ts';

const SEPARATOR = 'servers of the broker';

const NEXT =
  'to see why the proxy does not use the other brokers, run: ts-play status.ts. If a changed setting has cut them off, revert it and run: ts-play site.ts. If the proxies have the old settings, run: ts-play site.ts --role haproxy-build';

const isUsable = ({ up, state }: Server) => up && state === 'ready';

/**
 * Why a proxy needs this broker; undefined if it does not. A backend without another server has no choice, and a HAProxy that does not
 * answer has no clients.
 */
function askNeed(broker: Broker): Fact<string | undefined> {
  return defineFact({
    name: `whether HAProxy needs ${broker.name}`,
    fresh: true,
    script: sh`( ${askServers()} ) 2>/dev/null || :
echo ${SEPARATOR}
( ${askServersOf(broker)} ) 2>/dev/null || :`,
    parse({ stdout }) {
      const [all = [], own = []] = stdout.includes('srv_admin_state')
        ? stdout.split(SEPARATOR).map(serversIn)
        : [];
      for (const { backend } of own.filter(isUsable)) {
        const isOwn = ({ name }: Server) =>
          own.some((each) => each.backend === backend && each.name === name);
        const others = all.filter((server) => server.backend === backend && !isOwn(server));
        if (others.length === 0 || others.some(isUsable)) continue;
        const states = others.map(
          ({ name, state }) => `${name} is ${state === 'ready' ? 'down' : `in state ${state}`}`,
        );
        return `${broker.name} is the last broker that gets clients in ${backend}: ${states.join(', ')}`;
      }
      return undefined;
    },
  });
}

/** Waits until each proxy has another broker for its clients. */
export function othersServe(broker: Broker, proxies: readonly string[]): readonly Task[] {
  const { script: probe, parse } = askNeed(broker);
  return proxies.map((on) =>
    until(
      {
        that: `the HAProxy of ${on} can do without ${broker.name}`,
        probe,
        holds: (reply) => parse(reply) ?? true,
        within: 20,
        next: NEXT,
      },
      { on },
    ),
  );
}

/** The same for a broker that leaves the cluster. If its host is a proxy, too, that leaves with it. */
export function notTheLastServer(host: string, proxyGroup: string): Gate {
  return {
    name: `the proxies can do without ${host}`,
    at: ['preflight'],
    async check(context) {
      const proxies = context.group(proxyGroup).filter(({ name }) => name !== host);
      const needs = await context.query(proxies, askNeed(brokerNamed(context, host)));
      const reasons = [...needs].flatMap(([proxy, why]) => (why ? [`HAProxy of ${proxy}: ${why}`] : []));
      return reasons.length === 0 ? [] : [...reasons, NEXT];
    },
  };
}

import { defineFact, type Gate, sh } from '../../../lib/index.ts';
import { virtualAddresses } from '../../domain/keepalived/instances.ts';
import { keepsDeadLetters } from '../../domain/rabbitmq/dead-letters/gate.ts';
import { brokerWord } from '../../domain/rabbitmq/erlang/call.ts';
import { askHealth } from '../../domain/rabbitmq/health/health.ts';
import { risksOfDrain } from '../../domain/rabbitmq/health/safety.ts';
import { restartable } from '../../domain/rabbitmq/node/unpackaged-gates.ts';
import { sentenceOf } from '../../domain/rabbitmq/states/explain.ts';
import { readStates, stateRefusals } from '../../domain/rabbitmq/states/read.ts';
import { notTheLastServer } from '../../domain/rolling/brokers/last-server.ts';
import { isOnlyProxy } from '../../domain/rolling/brokers/proxies.ts';
import { proxyGates } from '../support/proxy-gates.ts';

/** Seconds for mirrors and a standby to become ready, for example directly after undrain.ts for another host. */
const WITHIN = 15;

/** The conditions under which clients can do without the host for a long time. */
export function drainGates(node: string, proxyGroup: string): readonly Gate[] {
  const forBroker = (gate: Gate): Gate => ({
    ...gate,
    check: (context) =>
      context.next.every((host) => isOnlyProxy(host, proxyGroup)) ? [] : gate.check(context),
  });
  return [
    canHandOver(node, proxyGroup),
    ...proxyGates(proxyGroup, WITHIN),
    ...[
      restartable(),
      hasMaintenanceMode(node),
      keepsDeadLetters,
      notTheLastServer(node, proxyGroup),
      clusterSurvives(node),
    ].map(forBroker),
  ];
}

function canHandOver(node: string, proxyGroup: string): Gate {
  return {
    name: 'clients can move to another proxy',
    at: ['preflight'],
    check({ group }) {
      const proxies = group(proxyGroup);
      const own = proxies.find(({ name }) => name === node);
      if (own === undefined) return [];
      if (proxies.length === 1)
        return [
          `${node} is the only proxy: add another host to the group ${proxyGroup}, and run ts-play site.ts first`,
        ];
      return isOnlyProxy(own, proxyGroup) && virtualAddresses([own]).length === 0
        ? [
            `${node} has no virtual IP to move: take it out of the load balancer or the DNS record that sends clients to it`,
          ]
        : [];
    },
  };
}

function clusterSurvives(node: string): Gate {
  return {
    name: `the cluster can do without ${node}`,
    at: ['before'],
    within: WITHIN,
    async check({ query, group }) {
      const members = [...new Set([node, ...group('brokers').map(({ name }) => name)])].map((name) => ({
        name,
      }));
      const brokers = await readStates({ query }, members);
      const refused = stateRefusals(brokers, (host) => (host === node ? 'drain --node' : 'drain'));
      if (refused.length > 0) return refused;
      const own = brokers.get(node);
      const name = own?.snapshot?.node;
      if (name === undefined) return ['the broker does not answer'];
      const remaining = members.filter(
        (each) => each.name !== node && brokers.get(each.name)?.snapshot?.live?.running,
      );
      const [view] = (
        await query(remaining.length > 0 ? remaining.slice(0, 1) : [{ name: node }], askHealth)
      ).values();
      // Its dead letters can't be handed over.
      if (own?.state === 'silent' && view?.up.includes(name))
        return [`${name} runs in the cluster, but does not answer on ${node}: run ts-play status.ts`];
      const risks = risksOfDrain(
        view,
        name,
        group('all').map((host) => host.name),
      );
      // undrain.ts does not end a maintenance mode that someone else has started.
      const manual = [...brokers].filter(([host, { state }]) => host !== node && state === 'maintenance');
      return risks.length > 0 && manual.length > 0 ? manual.map((each) => sentenceOf(...each)) : risks;
    },
  };
}

/** undrain.ts starts the broker. */
export function mayReturn(node: string): Gate {
  return {
    name: `the broker of ${node} may start`,
    at: ['before'],
    async check(context) {
      const brokers = context.group('brokers');
      if (!brokers.some(({ name }) => name === node)) return [];
      return stateRefusals(await readStates(context, brokers), (host) =>
        host === node ? 'undrain --node' : 'undrain',
      );
    },
  };
}

/** Only maintenance mode closes the broker's connections. Another gate rejects a broker that does not answer. */
function hasMaintenanceMode(node: string): Gate {
  const askSupport = defineFact({
    name: 'support for maintenance mode',
    script: sh`${brokerWord<[]>('words:maintenance_support')()}
echo "$answer"`,
    parse: ({ stdout }) => stdout.trim(),
  });
  return {
    name: 'the broker has maintenance mode',
    at: ['before'],
    async check({ query }) {
      const support = (await query([{ name: node }], askSupport)).get(node);
      if (support === 'disabled')
        return [
          `maintenance mode is disabled: run rabbitmqctl enable_feature_flag maintenance_mode_status on ${node} first`,
        ];
      return support === 'missing'
        ? [
            `RabbitMQ on ${node} has no working maintenance mode: upgrade it with ts-play upgrade-rolling.ts, or use ts-play reboot-rolling.ts instead`,
          ]
        : [];
    },
  };
}

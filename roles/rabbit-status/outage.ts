import { serverName } from '../domain/haproxy/names.ts';
import { knownMembers } from '../domain/rabbitmq/node/snapshot.ts';
import { explain, START } from '../domain/rabbitmq/states/explain.ts';
import type { BrokerState } from '../domain/rabbitmq/states/state.ts';
import type { Problem, Subject } from './causes.ts';
import { nodeOn } from './nodes.ts';
import type { Seen } from './seen.ts';

/** The one cause of all problems while no majority of the brokers runs together. */
export function outageProblems(seen: Seen): readonly Problem[] {
  const all = [...seen.states];
  const hostsIn = (...states: readonly BrokerState[]) =>
    all.flatMap(([host, { state }]) => (states.includes(state) ? host : []));
  if (hostsIn('serving', 'alarmed', 'drained', 'maintenance', 'disconnected', 'stale').length > 0) return [];
  const everything: readonly Subject[] = ['cluster', 'brokers', 'proxies', 'address', 'links'];
  const ofBrokers = (hosts: readonly string[]) =>
    hosts.flatMap((host): Subject[] => [
      `state ${host}`,
      `link ${host}`,
      `broker ${serverName(host)}`,
      `node ${nodeOn(host, seen)}`,
    ]);
  const expired = all.find(([, { expiry }]) => expiry);
  if (expired) {
    const hosts = all.flatMap(([host, { expiry }]) => (expiry ? host : []));
    const text = `on ${hosts.join(', ')}, ${expired[1].expiry}`;
    return [{ text, next: explain(...expired).next, explains: [...everything, ...ofBrokers(hosts)] }];
  }
  const cutOff = all.find(([, { state }]) => state === 'paused' || state === 'isolated');
  if (cutOff) {
    const explains = [...everything, ...ofBrokers(hostsIn('paused', 'isolated', 'unreachable'))];
    return [{ ...explain(...cutOff), explains }];
  }
  const [waiting, stopped] = [
    hostsIn('minority'),
    hostsIn('stopped').filter((host) => !seen.unmounted?.has(host)),
  ];
  const size = Math.max(...all.map(([, { snapshot }]) => (snapshot ? knownMembers(snapshot).length : 0)));
  const states = all
    .filter(([host]) => waiting.includes(host))
    .map(([host, broker]) => explain(host, broker).text);
  if (size > 1 && stopped.length > 0 && (waiting.length + stopped.length) * 2 > size) {
    const text = [`no majority of the brokers runs (stopped: ${stopped.join(', ')})`, ...states].join('; ');
    return [{ text, next: START, explains: [...everything, ...ofBrokers([...waiting, ...stopped])] }];
  }
  if (waiting.length === 0) return [];
  // A start is not enough, so the cause is the fault of another broker.
  return [
    {
      text: states.join('; '),
      next: 'start the missing brokers, or restore the network; ts-play start-cluster.ts shows the options',
      follows: ['majority'],
      explains: [...everything, ...ofBrokers(waiting)],
    },
  ];
}

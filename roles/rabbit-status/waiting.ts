import type { StepContext } from '../../lib/index.ts';
import { blockedBy } from '../domain/rabbitmq/boot/blocked.ts';
import { askEvidence, type Evidence } from '../domain/rabbitmq/boot/evidence.ts';
import { canForce, forcedStart, reasonToWait } from '../domain/rabbitmq/boot/waiting.ts';
import { isOnHost } from '../domain/rabbitmq/node/names.ts';
import type { Problem } from './causes.ts';
import type { Seen } from './seen.ts';

/** The disks of the brokers if the whole cluster is down. A frozen broker may still run, and must not be asked. */
export async function disksIfDown(
  { query, playHosts }: Pick<StepContext<unknown>, 'query' | 'playHosts'>,
  { health, unready }: Pick<Seen, 'health' | 'unready'>,
): Promise<ReadonlyMap<string, Evidence>> {
  const mayRun = playHosts.some(
    ({ name }) => health.get(name)?.running || unready.get(name)?.state === 'frozen',
  );
  return mayRun ? new Map() : query(playHosts, askEvidence);
}

/** The brokers that the others wait for: on missing hosts, or else stopped. */
export function waitingProblems({ disks = new Map(), brokers, states }: Seen): readonly Problem[] {
  if (states.values().some(({ expiry }) => expiry)) return [];
  if (disks.values().some(({ silent }) => silent !== undefined)) return [];
  const forMissing = blockedBy(disks);
  const blocked =
    forMissing ?? blockedBy(new Map([...disks].filter(([, { unit }]) => unit === 'activating')));
  if (blocked === undefined) return [];
  const hostOf = (node: string) =>
    [...disks].find(([, disk]) => disk.node === node)?.[0] ??
    brokers.find((host) => isOnHost(node, host)) ??
    node;
  const hosts = blocked.lost.map(hostOf).join(', ');
  const otherwise = canForce(blocked) ? forcedStart(blocked) : 'ts-play start-cluster.ts shows the options';
  return [
    {
      text: `the brokers wait for ${hosts}: ${reasonToWait(blocked)}`,
      next: forMissing
        ? `start ${hosts}, then run ts-play start-cluster.ts. If that is impossible, ${otherwise}`
        : 'run ts-play start-cluster.ts',
      explains: ['cluster', 'brokers', 'proxies', ...brokers.map((host) => `state ${host}` as const)],
    },
  ];
}

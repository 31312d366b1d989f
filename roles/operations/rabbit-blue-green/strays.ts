import { setTimeout as sleep } from 'node:timers/promises';
import { action, type Task } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import type { ObservedClient } from '../../domain/migration/report/cluster-state.ts';
import { isOffered } from '../../domain/migration/report/rules/clients.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { CONTINUE } from './stage.ts';

const disconnect = brokerWriter<[null]>('switching:disconnect');

export const disconnected = (): Task =>
  action({ title: 'close the connections to the old cluster', run: disconnect(null) });

/** As in `billing from 192.0.2.7 (STOMP)`, each once. */
export const namesOfClients = (clients: readonly ObservedClient[]): readonly string[] => [
  ...new Set(
    clients.map(({ user, peer, protocol }) => `${user} from ${peer}${protocol ? ` (${protocol})` : ''}`),
  ),
];

/**
 * The clients that the switch does not reach. The proxies switch only what they have a port for, and shovels and federation move with their definitions.
 * @param proxies their addresses; undefined if brokers don't see them
 * @param services what they offer besides AMQP
 */
export function straysAmong(
  clients: readonly ObservedClient[],
  proxies: readonly string[] | undefined,
  services?: readonly string[],
) {
  return namesOfClients(
    clients.filter(
      ({ peer, protocol = 'AMQP' }) =>
        protocol !== 'Direct' && (!isOffered(protocol, services) || proxies?.includes(peer) === false),
    ),
  );
}

/** How long clients get to reconnect to the old cluster, so that the run sees them. */
const RECONNECT_SECONDS = 15;

/** Waits until a client is back at the old cluster, or none is likely to come. */
export async function reconnects(
  clientsNow: () => Promise<readonly ObservedClient[]>,
  pause: (ms: number) => Promise<unknown> = sleep,
): Promise<void> {
  for (let waited = 0; waited < RECONNECT_SECONDS && (await clientsNow()).length === 0; waited += 3)
    await pause(3000);
}

/** @throws PlayError if the old cluster has clients: it would confirm messages that nothing moves */
export function refuseClients(clients: readonly ObservedClient[]): void {
  if (clients.length === 0) return;
  throw failedError(
    `clients still use the old cluster, and nothing moves their messages: ${few(namesOfClients(clients))}`,
    {
      next: `keep the old cluster running; stop these clients or point them at the new cluster, and ${CONTINUE}`,
    },
  );
}

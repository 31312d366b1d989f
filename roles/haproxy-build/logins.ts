import { setTimeout as sleep } from 'node:timers/promises';
import type { HostView, StepContext } from '../../lib/index.ts';
import { findingsOf, type Scope, tryClients } from '../domain/client-test/try-clients.ts';
import { failedError } from '../domain/errors.ts';
import { askBroker } from '../domain/rabbitmq/node/snapshot.ts';
import { clientsSettings } from '../domain/settings/clients.ts';
import { backendsOf } from '../domain/settings/haproxy.ts';

/** Milliseconds between two tries. */
const PAUSE = 2000;

/**
 * Runs the client check on changed proxies, while they can still be rolled back.
 * @throws PlayError `failed` if clients fail there, although they work at the brokers
 */
export async function testLogins(
  context: Pick<StepContext<unknown>, 'query' | 'group'>,
  proxies: readonly HostView[],
  vips: readonly string[],
): Promise<void> {
  const configured = new Set(proxies.map(({ name }) => name));
  const brokers = [...new Set(proxies.flatMap((proxy) => backendsOf(proxy, context)))];
  const nodes = await context.query(brokers, askBroker);
  const without = brokers.filter(({ name }) => !nodes.get(name)?.live?.running);
  const failures = async (scope: Scope) =>
    findingsOf((await tryClients(context, { ...scope, without, configured, vips })).ports, 'broken');
  const until =
    performance.now() + (proxies[0]?.setting(clientsSettings, 'rabbit_clients_within') ?? 0) * 1000;
  for (;;) {
    const isLast = performance.now() >= until;
    const broken = await failures({ brokers: [], proxies });
    // A rollback of HAProxy does not repair the brokers. The final client check reports them.
    if (broken.length === 0 || (await failures({ brokers, proxies: [] })).length > 0) return;
    if (isLast)
      throw failedError(`clients fail with the new configuration of ${[...configured].join(', ')}`, {
        why: broken.join('\n'),
        next: 'correct the haproxy_* variables, and run this again',
      });
    await sleep(PAUSE);
  }
}

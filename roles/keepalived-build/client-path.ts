import { setTimeout as sleep } from 'node:timers/promises';
import { type StepContext, sh } from '../../lib/index.ts';
import { askGreetings, missingGreeting, virtualEndpoints } from '../domain/haproxy/facts/greeting.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { PID_FILE } from './paths.ts';

/** Milliseconds before the second try: HAProxy may not have seen a broker yet that has just started. */
const PAUSE = 3000;

/**
 * Warns if a proxy gets no AMQP greeting through a virtual address. It is no error, because a firewall may admit only the real
 * clients.
 */
export async function checkClientPath<V>({ hosts, playHosts, query, warn }: StepContext<V>): Promise<void> {
  const [first] = hosts;
  if (first === undefined) return;
  const endpoints = virtualEndpoints(first, virtualAddresses(hosts));
  const greetings = askGreetings(endpoints);
  // The look ahead of a first run must not wait for an address that no host has yet.
  const script = sh`if [ -e ${PID_FILE} ]; then
${greetings.script}
fi`;
  const missing = async (fresh: boolean) => {
    const answers = await query(playHosts, { ...greetings, script, fresh });
    return endpoints.flatMap((endpoint) => missingGreeting(endpoint, answers) ?? []);
  };
  if ((await missing(false)).length === 0) return;
  await sleep(PAUSE);
  for (const text of await missing(true)) warn(text);
}

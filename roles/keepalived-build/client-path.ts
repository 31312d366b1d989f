import { setTimeout as sleep } from 'node:timers/promises';
import { type StepContext, sh } from '../../lib/index.ts';
import { suspicion } from '../domain/client-test/suspicion.ts';
import { askGreetings, missingGreeting, virtualEndpoints } from '../domain/haproxy/facts/greeting.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { PID_FILE } from './paths.ts';

/** Milliseconds before the second try: HAProxy may not have seen a broker yet that has just started. */
const PAUSE = 3000;

/**
 * Warns if a proxy gets no AMQP greeting through a virtual address. It is no error, because brokers may still have to restart.
 * The role rabbit-clients decides that at the end.
 */
export async function checkClientPath<V>(context: StepContext<V>): Promise<void> {
  const { hosts, playHosts, query, warn, handOff } = context;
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
  const texts = await missing(true);
  for (const text of texts) warn(text);
  handOff(suspicion, texts.length > 0);
}

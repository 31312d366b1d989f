// What the roles of brokers and proxies tell each other in a run.
import { defineHandoff } from '../../../../lib/index.ts';
import type { RestartedWant } from '../../rabbitmq/boot/restarted.ts';

/** The files that brokers have to read, by host. */
export type Wants = ReadonlyMap<string, RestartedWant>;

/** Those of the members that serve the clients until the proxies have changed. */
export const afterProxies = defineHandoff<Wants>({
  name: 'restarts that wait for the proxies',
  from: 'the role rabbit-config',
  scope: 'run',
});

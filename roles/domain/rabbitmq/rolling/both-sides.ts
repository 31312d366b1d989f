// What the roles of brokers and proxies tell each other in a run.
import { defineHandoff, type GateContext } from '../../../../lib/index.ts';
import type { RestartedWant } from '../tasks/restarted.ts';

/** The files that brokers have to read, by host. */
export type Wants = ReadonlyMap<string, RestartedWant>;

/** Those of the members that serve the clients until the proxies have changed. */
export const afterProxies = defineHandoff<Wants>({
  name: 'restarts that wait for the proxies',
  from: 'the role rabbit-config',
  scope: 'run',
});

const sideOf = (role: string) =>
  defineHandoff<Promise<readonly string[]>>({
    name: `hosts of ${role}`,
    from: `the role ${role}`,
    scope: 'run',
  });

const SIDES = { brokers: sideOf('rabbit-config'), proxies: sideOf('haproxy-build') };

/** For a preflight gate, before it waits for anything: tells the other side's gate that the run configures these hosts. */
export function announce(side: keyof typeof SIDES, context: GateContext): void {
  const names = context.next.map(({ name }) => name);
  context.handOff(
    SIDES[side],
    configured(side, context).then((earlier) => [...earlier, ...names]),
  );
}

/** The hosts of a side that the run configures. Complete after a preflight gate's first query: all of them begin together. */
export async function configured(
  side: keyof typeof SIDES,
  { received }: GateContext,
): Promise<readonly string[]> {
  return received(SIDES[side], async () => []);
}

/** How to change a setting that both sides share. */
export function runBoth(hosts: readonly string[]): string {
  return `both sides must change in one run: run ts-play site.ts without --role and --tags, and with ${hosts.join(', ')} in any --limit`;
}

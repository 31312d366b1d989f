import { defineFact, type HostView, type NoVars, type Step, sh, step } from '../../../lib/index.ts';
import { isDrained } from '../../domain/markers/drained.ts';
import { markOf } from '../../domain/markers/out-of-service.ts';
import { drainedBroker, drainForgotten } from '../../domain/rolling/brokers/drain-components.ts';

/** Refuses a play that includes the leaving host, because the remaining hosts have to remove it. @throws Error */
export function refuseInPlay(playHosts: readonly HostView[], leaving: string): void {
  if (playHosts.some(({ name }) => name === leaving)) {
    throw new Error(`${leaving} is the host to remove, so it can't be a host of this play`);
  }
}

const askDrainedAs = defineFact<string>({
  name: 'what is drained on the host',
  script: sh`if [ -e ${markOf(drainedBroker)} ]; then echo broker; elif ${isDrained}; then echo proxy; fi`,
  parse: ({ stdout }) => stdout.trim(),
});

/** The last step for a host that leaves: it must not be drained when it is added again. A host that is both leaves as a broker last. */
export function forgetDrain(node: string, leavesAs: 'broker' | 'proxy'): Step<NoVars> {
  return step('forget that the host was drained', async ({ hosts, playHosts, group, query }) => {
    if (hosts.length < playHosts.length) return;
    const leaving = group('all').filter(({ name }) => name === node);
    if ((await query(leaving, askDrainedAs)).get(node) !== leavesAs) return;
    return ({ name }) => (name === hosts[0]?.name ? [drainForgotten(node)] : []);
  });
}

import type { Gate, GateContext, HostView } from '../../../../lib/index.ts';
import { drainStates } from '../../markers/drained.ts';
import { PARTIAL_CLUSTER } from '../../self-contained-steps.ts';

/** A gate for operations that need all of these hosts in service. */
export function noDrainedHosts(
  hostsOf: (context: GateContext) => readonly HostView[] | Promise<readonly HostView[]>,
): Gate {
  return {
    name: 'no host is drained',
    allow: PARTIAL_CLUSTER,
    at: ['before'],
    async check(context) {
      const states = await drainStates(context, await hostsOf(context));
      return [...states].flatMap(([host, isDrained]) =>
        isDrained ? `${host} is drained: run ts-play undrain.ts --node ${host} first` : [],
      );
    },
  };
}

/** The same gate for all hosts of the play. */
export const noDrainedPlayHosts: Gate = noDrainedHosts(({ playHosts }) => playHosts);

import { serverName } from '../domain/haproxy/names.ts';
import { isRunning, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { explain } from '../domain/rabbitmq/states/explain.ts';
import type { Broker, BrokerState } from '../domain/rabbitmq/states/state.ts';
import type { Problem } from './causes.ts';
import { nodeOn } from './nodes.ts';
import type { Seen } from './seen.ts';

/** What a broker's process does. `silent`: the broker or its host does not answer. */
export type NodeState =
  'running' | 'in maintenance' | 'starting' | 'frozen' | 'paused' | 'stopped' | 'forgotten' | 'silent';

/** The states that another problem describes, with more detail or for several brokers at once. */
const DESCRIBED_ELSEWHERE: readonly BrokerState[] = [
  'serving',
  'alarmed',
  'drained',
  'minority',
  'disconnected',
  'stale',
];

/** Adds what the status knows about the brokers that it has not asked, or that have not answered all questions. */
export function withUnready(
  nodes: ReadonlyMap<string, Snapshot>,
  unready: Seen['unready'],
  health: Seen['health'],
): ReadonlyMap<string, Snapshot> {
  return new Map(
    [...nodes].map(([host, node]) => {
      const state = unready.get(host)?.state;
      if (state === 'starting') return [host, { ...node, unit: 'activating' }];
      const isSilent = state === 'frozen' || (isRunning(node) && !health.has(host));
      return [host, isSilent ? { ...node, unit: 'active', live: undefined } : node];
    }),
  );
}

export function nodeStateOf(host: string, { states, unready }: Seen): NodeState {
  const { state = 'unreachable', snapshot } = states.get(host) ?? {};
  if (snapshot?.live?.running) return snapshot.live.isDraining ? 'in maintenance' : 'running';
  if (state === 'forgotten') return state;
  if (state === 'booting') return 'starting';
  if (snapshot?.live?.pausedWith) return 'paused';
  return unready.get(host)?.state ?? (state === 'silent' || state === 'unreachable' ? 'silent' : 'stopped');
}

/** One problem for each broker that does not serve. */
export function stateProblems(seen: Seen): readonly Problem[] {
  return [...seen.states].flatMap(([host, broker]): Problem | [] => {
    const { state } = broker;
    if (DESCRIBED_ELSEWHERE.includes(state)) return [];
    const isDown = !broker.snapshot?.live?.running;
    return {
      follows: [
        // The record of a drain explains the stop, but not what prevents the next start.
        ...(state === 'full' || state === 'isolated' ? [] : ([`record ${host}`] as const)),
        `state ${host}`,
        ...(state === 'silent' ? (['cookies'] as const) : []),
      ],
      ...describe(host, broker, seen),
      explains: [
        `broker ${serverName(host)}`,
        `node ${broker.snapshot?.node ?? nodeOn(host, seen)}`,
        'brokers',
        ...(isDown && state !== 'stopped' ? (['majority'] as const) : []),
        // It knows none of the cluster's users.
        ...(state === 'standalone' ? (['cluster', 'setup'] as const) : []),
        ...(state === 'unjoined' ? (['setup'] as const) : []),
        ...(state === 'unreachable' ? ([`proxy ${host}`] as const) : []),
        ...(state === 'paused' || state === 'isolated' ? (['links', `link ${host}`] as const) : []),
      ],
    };
  });
}

/** The state with the details that only the status reads. */
function describe(host: string, broker: Broker, seen: Seen): Problem {
  const error = seen.queryErrors?.get(host);
  if (error !== undefined)
    return {
      text: `the broker of ${host} runs, but a function in an .erl file of the roles has failed: ${error}`,
      next: `correct that function if you have changed it; otherwise see the broker's log on ${host}`,
    };
  const mount = seen.unmounted?.get(host);
  if (mount)
    return {
      text: `the broker of ${host} does not run, because its data disk is not mounted at ${mount}`,
      next: `mount ${mount} on ${host}, then run ts-play site.ts`,
      follows: [`record ${host}`],
    };
  const isUnready = !broker.expiry && (broker.state === 'booting' || broker.state === 'silent');
  const unready = isUnready ? seen.unready.get(host) : undefined;
  return unready
    ? { text: `the broker of ${host} ${unready.text}`, next: unready.next }
    : explain(host, broker);
}

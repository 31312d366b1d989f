import { type BrokerState, STATES } from './state.ts';

/** `proceeds` leaves the broker in its state, and `repairs` ends that state. Other gates may still refuse, for example to keep a majority. */
export type Reaction = 'proceeds' | 'repairs' | 'refuses';

type Cells<Columns> = { readonly [Column in keyof Columns]: Reaction };

const [P, R, X] = ['proceeds', 'repairs', 'refuses'] as const;

/** What each playbook does about a broker in each state. A row with `--node` is for the broker that the parameter names. */
// biome-ignore format: a table
export const REACTIONS = {
  //                      serving        minority       booting        forgotten
  //                      |  alarmed     |  disconnected|  stopped     |  silent
  //                      |  |  drained  |  |  stale    |  |  unjoined |  |  unreachable
  //                      |  |  |  maintenance |  paused|  |  |  offline  |  |
  //                      |  |  |  |  standalone  |  isolated |  |  full  |  |
  'site':                [P, P, P, P, R, P, X, X, X, X, R, R, R, X, X, R, R, P],
  // A run of site.ts that can't start the broker: without the role rabbit-join, or without its host.
  'site --role':         [P, P, P, P, P, P, X, X, X, X, X, X, P, X, X, P, X, P],
  'restore':             [P, P, P, P, P, P, X, X, X, X, X, X, P, X, X, P, X, P],
  'start-cluster':       [P, P, P, P, P, P, P, X, X, X, P, R, P, P, P, P, X, P],
  'stop-cluster':        [P, P, P, P, P, P, X, X, X, P, P, P, P, P, P, P, P, P],
  'restart-rolling':     [P, X, P, P, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  'reboot-rolling':      [P, X, P, P, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  'upgrade-rolling':     [P, X, X, P, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  'scale-out':           [P, X, X, P, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  'migrate-queues':      [P, X, X, P, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  'blue-green':          [P, X, X, P, X, X, X, X, X, X, X, X, X, X, X, X, X, X],
  'prove':               [P, X, X, P, X, X, X, X, X, X, X, X, X, X, X, X, X, X],
  'drain':               [P, X, P, P, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  // It repairs by stopping the broker. A stop would discard the messages of a stale broker.
  'drain --node':        [P, R, P, P, P, X, R, P, R, P, R, P, P, P, R, P, R, P],
  'undrain':             [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P],
  'undrain --node':      [P, P, R, P, P, P, P, P, X, X, P, P, P, R, X, P, P, P],
  'scale-in':            [P, X, X, X, X, X, X, X, X, X, X, X, X, X, X, P, X, X],
  'scale-in --node':     [P, P, P, P, P, X, P, X, P, P, P, P, P, P, P, P, P, P],
  'forget-node':         [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, X, P],
  'forget-node --node':  [X, X, X, X, X, X, X, X, P, P, P, P, P, P, P, P, X, P],
  'backup':              [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P],
  'resend':              [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P],
  'adopt':               [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P],
  'status':              [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P, P],
} as const satisfies Readonly<Record<string, Cells<typeof STATES>>>;

export type Playbook = keyof typeof REACTIONS;

export function reactionOf(playbook: Playbook, state: BrokerState): Reaction {
  return REACTIONS[playbook][STATES.indexOf(state)] ?? 'refuses';
}

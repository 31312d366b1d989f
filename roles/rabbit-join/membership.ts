import { type Change, defineTask, lines, type Script } from '../../lib/index.ts';
import { classify } from '../domain/rabbitmq/membership/classify.ts';
import type { FounderView } from '../domain/rabbitmq/membership/founding-node.ts';
import { forgottenWithQueues, remediesFor } from '../domain/rabbitmq/membership/remedies.ts';
import { underLock } from '../domain/rabbitmq/node/commands.ts';
import { askBroker, isRunning, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { resource } from '../domain/resources.ts';
import { changeType, join, type NodeType, startMember } from './join.ts';

export interface MemberWant {
  /** The founding node of the cluster to join, as its fact described it. */
  readonly founder: FounderView;
  readonly nodeType: NodeType;
  /** Whether the data of this host may be destroyed. */
  readonly allowDataLoss: boolean;
  /** Users that every cluster has. They don't count as data. */
  readonly harmlessUsers: readonly string[];
  /** The host's name in the inventory, for messages. */
  readonly host: string;
  /** Check mode: an earlier task would have started the broker. */
  readonly started: boolean;
}

/** A running member of the founding node's cluster, with the wanted node type. */
export const member = defineTask<MemberWant, Snapshot>({
  name: 'rabbit-member',
  title: ({ founder }) => `member of the cluster of ${founder.node}`,
  resources: ({ founder, nodeType }) => [resource('rabbitmq membership', `${founder.node} ${nodeType}`)],
  fact: () => askBroker,
  diff,
  apply: (want, _changes, state) => lines(underLock, apply(want, state)),
});

function diff(state: Snapshot, want: MemberWant): readonly Change[] {
  const { standing, reason } = classify(state, want.founder, want.harmlessUsers);
  const isFounder = state.node === want.founder.node;
  if (standing === 'foreign') throw unpackaged(state, reason);
  if (standing === 'member') return typeChange(state, want);
  if (isFounder || standing === 'half-joined') {
    if (standing !== 'half-joined' && want.nodeType === 'ram') throw withoutDisc(want);
    if (isRunning(state)) return [];
    const start = want.started ? [] : [{ what: 'broker', from: reason, to: 'running' }];
    return state.live && !isFounder ? [...start, ...typeChange(state, want)] : start;
  }
  if (standing === 'data' && !want.allowDataLoss) throw refused(want, reason);
  if (standing === 'forgotten' && state.disk.stored > 0 && !want.allowDataLoss)
    throw new Error(forgottenWithQueues(want.host, state.disk.stored).join('; '));
  return [{ what: 'membership', from: reason, to: `${want.founder.node} as ${want.nodeType}` }];
}

function typeChange(state: Snapshot, { nodeType }: MemberWant): readonly Change[] {
  const current: NodeType = state.live?.ram.includes(state.node) ? 'ram' : 'disc';
  if (current === nodeType) return [];
  const { members, up } = state.live ?? {};
  // The change stops the node for some seconds.
  if (isRunning(state) && members && up && members.length > 2 && up.length - 1 <= members.length / 2)
    throw new Error(
      `${state.node} can't become a ${nodeType} node now: it has to stop for that, and only ${up.length - 1} of ${members.length} nodes would be left; start the others first`,
    );
  return [{ what: 'node type', from: current, to: nodeType }];
}

function apply(want: MemberWant, state: Snapshot): Script {
  const { standing, reason } = classify(state, want.founder, want.harmlessUsers);
  if (standing === 'member') return changeType(want.nodeType);
  if (state.node === want.founder.node || standing === 'half-joined') return startMember(want.nodeType);
  if (standing === 'unknown' && !want.allowDataLoss) throw refused(want, reason, 'may have');
  return join(want.founder, want.nodeType, state, standing === 'forgotten');
}

function refused({ host, founder }: MemberWant, reason: string, has = 'has'): Error {
  // A cluster with several members can't join another one, so it stays the founder.
  const alternatives = (founder.members?.length ?? 1) > 1 ? [] : [host];
  return new Error(
    `${host} ${has} data that joining would destroy (${reason}); ${remediesFor(alternatives, [host]).join('; ')}`,
  );
}

function unpackaged({ node }: Snapshot, reason: string): Error {
  return new Error(
    `${node} is a member of another cluster (${reason}); to make it leave that cluster, which destroys data that only this node has, run on this host while the other nodes run: rabbitmqctl stop_app && rabbitmqctl reset && rabbitmqctl start_app`,
  );
}

function withoutDisc({ host }: MemberWant): Error {
  return new Error(
    `${host} should be a ram node, but it is in no cluster: a cluster needs a disc node first, so change its type to disc or start a disc node`,
  );
}

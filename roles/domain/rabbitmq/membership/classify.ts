import { isRunning, knownMembers, type Snapshot } from '../node/snapshot.ts';
import type { FounderView } from './founding-node.ts';
import { evaluateStandalone, type StandaloneState } from './standalone.ts';

/**
 * How a node relates to the cluster that it should join.
 * `blank`: it was never started.
 * `empty`: a standalone node without data.
 * `data`: a standalone node with data.
 * `unknown`: a standalone node that doesn't run, so that its data can't be checked.
 * `member`: it belongs to the cluster and runs.
 * `half-joined`: it belongs to the cluster and doesn't run.
 * `forgotten`: it considers itself a member, but the cluster doesn't.
 * `foreign`: it belongs to another cluster.
 */
export type Standing = StandaloneState | 'member' | 'half-joined' | 'forgotten' | 'foreign';

export interface Classified {
  readonly standing: Standing;
  /** The reason, in a few words. */
  readonly reason: string;
}

/**
 * Classifies a node by its live state and its disk.
 * @param harmless users that don't count as data, because the cluster has them anyway
 */
export function classify(node: Snapshot, founder: FounderView, harmless: readonly string[]): Classified {
  const others = knownMembers(node).filter((member) => member !== node.node);
  return others.length > 0 ? classifyMember(node, others, founder) : evaluateStandalone(node, harmless);
}

/**
 * Whether a node can start only after the others: a ram node gets its metadata from a disc node, and a node that the
 * others have forgotten must join again. All other nodes are started together, because they wait for each other.
 */
export function startsLast(node: Snapshot, founder: FounderView): boolean {
  const { standing } = classify(node, founder, []);
  const ram = node.disk.disc.length > 0 && !node.disk.disc.includes(node.node);
  return standing === 'forgotten' || (standing === 'half-joined' && ram);
}

function classifyMember(node: Snapshot, others: readonly string[], founder: FounderView): Classified {
  const isFounder = node.node === founder.node;
  const ours = [founder.node, ...(founder.members ?? [])];
  if (!isFounder && !others.some((other) => ours.includes(other))) {
    return { standing: 'foreign', reason: `a cluster with ${others.join(', ')}` };
  }
  const member: Classified = { standing: 'member', reason: `with ${others.join(', ')}` };
  // A node that sees the founding node running is a member. The founding node's answer may be older.
  if (isRunning(node) && (isFounder || node.live?.up?.includes(founder.node))) return member;
  if (!isFounder && !(founder.members ?? [node.node]).includes(node.node)) {
    return {
      standing: 'forgotten',
      reason: `it considers itself a member of ${founder.node}'s cluster, but the cluster does not`,
    };
  }
  return isRunning(node) ? member : { standing: 'half-joined', reason: 'a member that is not running' };
}

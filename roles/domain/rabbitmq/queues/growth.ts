import type { Reply, Script } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { brokerReader } from '../erlang/reader.ts';
import { queueTitle } from '../health/health.ts';

/** A replicated queue, and the node's replica of it. */
export interface Share {
  readonly vhost: string;
  readonly name: string;
  readonly type: 'quorum' | 'mirrored' | 'stream';
  readonly leader: string;
  /** The node has a replica of it. */
  readonly member: boolean;
  /** The replica is in sync. */
  readonly ready: boolean;
  /** The replica synchronises by itself, so it makes sense to wait for it. */
  readonly waits: boolean;
}

export interface Growth {
  readonly node: string;
  readonly up: readonly string[];
  readonly queues: readonly Share[];
}

const askShares = brokerReader<[node: string], Growth>('growth:of_node', { name: 'replicated queues' });

export const growthScript: (node: string) => Script = askShares.script;

/** @throws Error when the broker did not answer */
export function parseGrowth(reply: Reply): Growth {
  const growth = askShares.answerIn(reply).value;
  if (growth === undefined) throw new Error('the broker did not report its queues');
  return growth;
}

/** True when the node's members of quorum queues and streams are in sync; else the reason, in words. */
export function caughtUp({ queues, ...rest }: Growth): true | string {
  return synchronised({ ...rest, queues: queues.filter(({ type }) => type !== 'mirrored') });
}

/** True when all replicas on the node that synchronise by themselves are in sync; else the reason, in words. */
export function synchronised({ node, queues }: Growth): true | string {
  const late = queues.filter(({ waits, ready }) => waits && !ready);
  return late.length === 0 || `${node} is not in sync yet for ${listed(late)}`;
}

/** The names of the first five queues, and the number of the others. */
export function listed(queues: readonly Pick<Share, 'vhost' | 'name'>[]): string {
  return few(queues.map(queueTitle));
}

// Recognizes a resource that has left a block only by its id, as when the address of its server is written differently.

import type { Task } from '../../model/task.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { PruneContext } from './block.ts';
import { type Item, knownItemsOf } from './items.ts';
import { isAccess, type Recorded } from './record.ts';

type Located = Pick<Item, 'want'>;

const keyOf = ({ want }: Located) => JSON.stringify([want['customKind'], want['localId']]);

/**
 * Gives each record the name under which a task now manages its resource. It omits a record if a server can't be identified.
 * @param tasks all tasks of the host
 */
export async function withAliases(
  block: string,
  left: readonly Recorded[],
  tasks: readonly Task[],
  { query, keeps }: Pick<PruneContext, 'query' | 'keeps'>,
): Promise<readonly Recorded[]> {
  if (!left.some(([, { want }]) => want['identify'])) return left;
  const items = tasks.flatMap((task) => (task.options.on === undefined && knownItemsOf(task)) || []);
  const byKey = Map.groupBy(items, keyOf);
  const replies = new Map<string, Promise<{ readonly id?: string; readonly error?: string }>>();
  const identify = ({ want }: Located) => {
    const script = want['identify'] as Script | string;
    const text = typeof script === 'string' ? script : script.reveal();
    return replies.getOrInsertComputed(text, () =>
      query({
        name: 'identity of a server',
        script: sh`(eval ${text}) || echo failed`,
        parse: ({ stdout, stderr }) => (/failed$/.test(stdout) ? { error: stderr } : { id: stdout }),
      }),
    );
  };
  const found: Recorded[] = [];
  for (const [file, record] of left) {
    const all = record.want['identify'] ? (byKey.get(keyOf(record)) ?? []) : [];
    const others = all.some(({ names }) => names[0] === record.names[0]) ? [] : all;
    const [own, ...theirs] = others.length > 0 ? await Promise.all([record, ...others].map(identify)) : [];
    const same = others.find((_, at) => own?.id !== undefined && theirs[at]?.id === own.id);
    const error = [own, ...theirs].find((each) => each?.error !== undefined)?.error;
    if (same || error === undefined)
      found.push([file, { ...record, names: [...record.names, ...(same?.names ?? [])] }]);
    else
      keeps({
        block,
        what: `pruned "${block}" keeps ${record.label}, because it may be the same as ${others[0]?.label}: ${error}`,
        next: `run the playbook again when both servers answer; if the old one is gone, run ts-play pruned-blocks with --forget ${block}, and give the block adopt: true`,
        isAccess: isAccess(record),
      });
  }
  return found;
}

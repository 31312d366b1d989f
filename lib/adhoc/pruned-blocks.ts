import { groupsPrefix } from '../features/pruning/memberships.ts';
import { type Pruned, pruned } from '../features/pruning/pruned.ts';
import { isRecordFile, parseRecords } from '../features/pruning/record.ts';
import {
  CREATED,
  originFile,
  type Records,
  recordsFact,
  updateRecordsTask,
} from '../features/pruning/records.ts';
import { playSteps } from '../model/operation.ts';
import type { Playbook } from '../model/play.ts';
import type { BlockOrigin } from '../run/schedule/hosts/playbook-origin.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { listWork, workPlaybook } from './play.ts';

const NAME = 'pruned-blocks';

/** Lists the `pruned` blocks of each host, with their resources. */
export function listBlocks(pattern: string): Playbook {
  return workPlaybook(NAME, pattern, listWork('list the pruned blocks', recordsFact(), describe));
}

/** Runs a block with an empty list, or only deletes its records. */
export function resolveBlock(
  hosts: string,
  verb: 'remove' | 'forget',
  block: Omit<Pruned, 'tasks'>,
): Playbook {
  const role = playSteps(
    NAME,
    [
      ({ group, warn }) =>
        async ({ name, query }) => {
          const records = await query(recordsFact());
          const others = group('all').flatMap((host) => (host.name === name ? [] : host.name));
          const own = filesOf(block.name, records, others);
          if (own.length === 0) warn(`${name} has no block ${block.name} for this user`);
          if (verb === 'remove') return pruned({ ...block, tasks: [] });
          const files = new Map(own.map((file) => [file, undefined]));
          return [
            {
              ...updateRecordsTask({ ...records, files }, true),
              title: `forget ${block.name}`,
              isAuxiliary: false,
            },
          ];
        },
    ],
    { allow: ['unconfirmed-removal'] },
  );
  return { name: NAME, plays: [{ name: NAME, hosts, roles: [role] }] };
}

/** @param others inventory hosts, which may share the machine */
function filesOf(block: string, { files }: Records, others: readonly string[]): readonly string[] {
  const foreign = new Set(others.map((host) => originFile(block, host)));
  for (const [file, { host }] of parseRecords(files))
    if (others.includes(host)) foreign.add(file).add(file + CREATED);
  const isForeign = (file: string) =>
    foreign.has(file) || others.some((host) => file.startsWith(groupsPrefix(block, host)));
  return [...files.keys()].filter((file) => file.startsWith(`${block}/`) && !isForeign(file));
}

function describe({ files }: Records): readonly string[] {
  const records = parseRecords(files);
  const blocks = Map.groupBy([...files.keys()].filter(isRecordFile), (file) =>
    file.slice(0, file.indexOf('/')),
  );
  const labelOf = (file: string) => {
    const record = records.get(file);
    if (!record) return [`  damaged record ${file}`];
    const shared = [...records].find(([other, { names }]) => other !== file && names[0] === record.names[0]);
    const note = shared
      ? ` (also in ${shared[0].split('/')[0]})`
      : files.has(file + CREATED)
        ? ''
        : ' (not adopted)';
    return record.label ? [`  ${record.label}${note}`] : [];
  };
  return [...blocks].flatMap(([block, own]) => {
    const text = files.get(originFile(block, records.get(own[0] ?? '')?.host ?? ''));
    const origin: BlockOrigin | undefined = orUndefined(() => JSON.parse(text ?? ''));
    const sorted = own.toSorted((a, b) => (records.get(a)?.order ?? 0) - (records.get(b)?.order ?? 0));
    return [
      origin ? `${block} (playbook ${origin.playbook}, host ${origin.host})` : block,
      ...sorted.flatMap(labelOf),
    ];
  });
}

// Builds records and host states as data, for the states that are slow or impossible to produce on a real host.
import type { Current } from '../../../lib/features/undo/restore/current.ts';
import { historyOf } from '../../../lib/features/undo/restore/history.ts';
import { type Plan, planOf } from '../../../lib/features/undo/restore/plan.ts';
import type { RecordedEntry } from '../../../lib/features/undo/restore/read.ts';
import type { About } from '../../../lib/features/undo/store/format.ts';
import { parseSnapshot } from '../../../lib/features/undo/store/parse-snapshot.ts';

/** The lines of a snapshot. @param content a digit that stands for the file's checksum */
export const fileAt = (path: string, content: number, mode = '81a4', links = '1#1') =>
  `c:${mode}:0:0:5:100#${links} ${path}\n${String(content).repeat(64)}  ${path}\n`;
export const directoryAt = (path: string, mode = '41ed') => `c:${mode}:0:0:5:100 ${path}\n`;
export const linkAt = (path: string, target: string) =>
  `c:a1ff:0:0:5:100 ${path}\nlink ${path}\nto ${target}\n`;
export const valueIs = (state: string) => `value k ${state} ${state}\n`;

/** One task: the snapshots before and after it. An interrupted task has no second snapshot. */
export type Edit = readonly [before: string, after: string | undefined, about?: Partial<About>];

export interface Circumstances extends Partial<Current> {
  readonly hasCopies?: boolean;
  readonly isComplete?: boolean;
  readonly force?: boolean;
}

const snapshotOf = (text: string) => parseSnapshot(text.split('\n'));

function entryOf([old, fresh, given]: Edit, at: number): RecordedEntry {
  const both = snapshotOf(old + (fresh ?? ''));
  const values = [...both.values.keys()].map((key) => ({ key, name: 'unit', read: ':', restore: ':' }));
  const tasks = [
    { values: [...both.values.keys()], handlers: given?.handlers?.map(({ name }) => name) ?? [] },
  ];
  const empty = { handlers: [], repeats: [], lost: [], phase: '', isConfirmed: false };
  return {
    prefix: `/store/run/e${at}`,
    about: { ...empty, title: `t${at}`, count: 1, tasks, values, ...given },
    lists: [[...both.nodes.keys()].map((path) => `c${path}`)],
    before: snapshotOf(old),
    after: fresh === undefined ? undefined : snapshotOf(fresh),
  };
}

/** The plan for these edits on a host with the snapshot `now`. */
export function planFor(
  edits: readonly Edit[],
  now: string,
  { hasCopies = true, isComplete = true, force = false, ...state }: Circumstances = {},
): Plan {
  const entries = edits.map(entryOf);
  const checksums = new Map(
    entries.flatMap(({ prefix, before }) =>
      [...before.nodes].map(([path, { sha256 = '' }]) => [`${prefix}.old${path}`, sha256] as const),
    ),
  );
  const files = hasCopies ? [...checksums.keys(), ...entries.map(({ prefix }) => `${prefix}.k`)] : [];
  const run = { version: 3, id: 'run', playbook: 'site', who: 'me', since: '' };
  const none = new Set<string>();
  const current: Current = {
    ...snapshotOf(directoryAt('/') + now),
    checksums,
    children: new Map(),
    laterFiles: new Map(),
    disks: new Map(),
    ...{
      interrupted: none,
      failureMarkers: none,
      withoutOldTarget: none,
      unwritable: none,
      unreadable: none,
    },
    ...{ laterRefs: [], uid: '0', gids: ['0'] },
    ...state,
  };
  return planOf(historyOf('/store', [{ run, entries, files, isComplete }]), current, {
    force,
    removedElsewhere: [],
  });
}

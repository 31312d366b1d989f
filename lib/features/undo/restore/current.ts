// Reads everything about a host that decides whether a rollback can succeed.

import { posix } from 'node:path';
import { defineFact, type Fact } from '../../../model/fact.ts';
import { parentsOf } from '../../../model/resources/resource.ts';
import { portions } from '../../../tasks/files/support/joint-paths.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { parseSnapshot, type Snapshot, typeOf } from '../store/parse-snapshot.ts';
import { defineSnapshot, defineValue, LISTS } from '../store/snapshot.ts';
import { writtenAfter } from '../store/store.ts';
import type { History } from './history.ts';
import { linesOf } from './read.ts';
import { findLaterRefs, findMissingTargets } from './references.ts';

/** The current state of the changed paths and values, of the directories above them, and of the copies. */
export interface Current extends Snapshot {
  /** The contents of the directories that the run created. */
  readonly children: ReadonlyMap<string, readonly string[]>;
  /** The files that later runs wrote, with their modes. */
  readonly laterFiles: ReadonlyMap<string, number>;
  /** The paths that an interrupted undo may have left in an intermediate state. */
  readonly interrupted: ReadonlySet<string>;
  /** The markers of the commands that failed when undo repeated them. */
  readonly failureMarkers: ReadonlySet<string>;
  /** The Git refs that were written after the run fetched into their repository. */
  readonly laterRefs: readonly string[];
  /** The links that work now, and whose old target is missing. */
  readonly withoutOldTarget: ReadonlySet<string>;
  readonly unwritable: ReadonlySet<string>;
  readonly unreadable: ReadonlySet<string>;
  readonly uid: string;
  readonly gids: readonly string[];
  /** The file system of the store and of each directory, with its free bytes. */
  readonly disks: ReadonlyMap<string, Disk>;
}

export type Disk = { readonly device: string; readonly free: number };

/** The file in which undo lists the paths that it is changing. */
export function progressFile({ store, id }: History): string {
  return `${store}/${id}/restoring`;
}

export function currentFact(history: History): Fact<Current> {
  return defineFact({
    name: 'state of what a run has changed',
    fresh: true,
    isPrivate: true,
    timeLimit: 600,
    script: lines(
      sh`store=${history.store}`,
      LISTS,
      defineSnapshot,
      defineValue,
      ...findLaterRefs(history),
      ...findMissingTargets(history),
      probe(history),
    ),
    parse: (reply) => parse(linesOf(reply)),
  });
}

/** Several calls keep the arguments below the kernel's limit. */
const AT_ONCE = 2000;

function probe(history: History): Script {
  const { paths, values } = history;
  const parents = [...new Set(paths.flatMap(({ path }) => parentsOf(path)))];
  const list = new Map([
    ...parents.map((path) => [path, `a${path}`] as const),
    ...paths.map(({ path, isRewritten }) => [path, `${isRewritten ? 'c' : 'a'}${path}`] as const),
  ]);
  const copies = paths.flatMap(({ copy, original }) => (original?.sha256 && copy) || []);
  const created = paths.filter(
    ({ original, edits }) =>
      edits.some(({ after }) => typeOf(after) === 'directory') && typeOf(original) !== 'directory',
  );
  const reads = new Map(
    [...values.values()].flat().flatMap(({ key, read }) => (read ? [[key, read] as const] : [])),
  );
  return lines(
    ...portions([...list.values()], AT_ONCE).map(
      (items) => sh`snapshot ${items.join('\n')} || exit
set --
for item in $items; do
  p=\${item#?}; [ ! -L "$p" ] || continue
  [ -w "$p" ] || printf 'unwritable %s\n' "$p"
  [ -r "$p" ] || printf 'unreadable %s\n' "$p"
  if [ -d "$p" ]; then set -- "$@" "$p"; fi
done
stat -c 'device %d %n' -- / "$store" "$@"; stat -f -c 'free %a:%f:%S %n' -- / "$store" "$@"`,
    ),
    ...portions(copies, AT_ONCE).map((some) => sh`sha256sum -- ${some}`),
    ...[...reads].map(([key, read]) => sh`value ${key} ${read}`),
    sh`echo "user $(id -u) $(id -G)"
[ ! -f ${progressFile(history)} ] || sed 's/^/interrupted /' ${progressFile(history)}
for p in $(${writtenAfter(sh`"$store"/${history.id}/index`)}); do stat -c 'later %a %n' -- "$p"; done
set +f
for p in "$store"/${history.id}/failed-*; do [ ! -e "$p" ] || printf 'failed %s\n' "$p"; done
for dir in ${created.map(({ path }) => path)}; do
  [ -L "$dir" ] || for p in "$dir"/* "$dir"/.[!.]* "$dir"/..?*; do
    if [ -e "$p" ] || [ -L "$p" ]; then printf 'child %s\n' "\${p%%"$nl"*}"; fi
  done
done`,
  );
}

function parse(all: readonly string[]): Current {
  const rows = (word: string) =>
    all.flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : []));
  const byPath = (word: string) =>
    rows(word).map((row) => [row.slice(row.indexOf('/')), row.slice(0, row.indexOf(' '))] as const);
  const [uid = '', ...gids] = rows('user')[0]?.split(' ') ?? [];
  const devices = new Map(byPath('device'));
  const disks = byPath('free').map(([path, text]) => {
    const [forUsers = 0, forRoot = 0, blockSize = 0] = text.split(':').map(Number);
    return [
      path,
      { device: devices.get(path) ?? '', free: (uid === '0' ? forRoot : forUsers) * blockSize },
    ] as const;
  });
  return {
    ...parseSnapshot(all),
    children: Map.groupBy(rows('child'), (path) => posix.dirname(path)),
    laterFiles: new Map(byPath('later').map(([path, mode]) => [path, Number.parseInt(mode, 8)])),
    interrupted: new Set(rows('interrupted')),
    failureMarkers: new Set(rows('failed')),
    laterRefs: rows('ref'),
    withoutOldTarget: new Set(rows('dangling')),
    unwritable: new Set(rows('unwritable')),
    unreadable: new Set(rows('unreadable')),
    uid,
    gids,
    disks: new Map(disks),
  };
}

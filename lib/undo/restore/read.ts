// The facts that read the records of a host, and the state that it has now.

import { defineFact, type Fact, type Reply } from '../../model/fact.ts';
import { lines, sh } from '../../util/sh.ts';
import type { About, StoredRun } from '../store/format.ts';
import { defineLook, defineValue, LISTS, readSecrets } from '../store/snapshot.ts';
import { FORMAT, findStore, STORE, UNSAFE } from '../store/store.ts';
import { parseStates, type States, typeOf } from './states.ts';

/** The records of one user on a host. */
export interface Store {
  /** Empty if there is none. */
  readonly folder: string;
  readonly runs: readonly StoredRun[];
  /** Whether root has records that this user can't read. */
  readonly hasRoots: boolean;
}

export interface RecordedEntry {
  readonly name: string;
  readonly about: About;
  readonly before: States;
  /** Undefined if the change was cut off. */
  readonly after: States | undefined;
}

/** The records of one run on a host. */
export interface Recorded {
  readonly store: string;
  readonly folder: string;
  /** Oldest first. */
  readonly entries: readonly RecordedEntry[];
  /** The copies, relative to the folder. */
  readonly copies: ReadonlySet<string>;
  readonly isComplete: boolean;
  readonly isRolling: boolean;
  /** Whether all that can go back does, also without what belongs to it. */
  readonly isForced: boolean;
}

/** The state of what a run has recorded, and all that is in the directories that it has made. */
export interface Now extends States {
  readonly children: readonly string[];
  /** The files to which any run has written a secret, with their modes. */
  readonly secrets: ReadonlyMap<string, number>;
}

function linesOf({ code, stdout, stderr }: Reply): readonly string[] {
  if (code !== 0) throw new Error(`can't read the records: ${stderr}`);
  return stdout.split('\n');
}

export function storeFact(folder: string | undefined): Fact<Store> {
  return defineFact({
    name: 'recorded runs',
    fresh: true,
    script: sh`${findStore(folder)}
[ -n "$store" ] || [ -z "$unsafe" ] || { printf '%s: %s; its records may be forged\n' ${UNSAFE} "$unsafe" >&2; exit 1; }
printf '%s\n' "$store"
[ ! -d ${STORE} ] || [ -x ${STORE} ] || echo root
[ -z "$store" ] || for run in "$store"/*/run; do [ ! -f "$run" ] || cat "$run"; done`,
    parse(reply) {
      const [found = '', ...rest] = linesOf(reply);
      const runs = rest.filter((line) => /^\{.*\}$/.test(line)).map((line): StoredRun => JSON.parse(line));
      return { folder: found, runs, hasRoots: rest[0] === 'root' };
    },
  });
}

/** @throws Error for records of another format */
export function recordedFact(
  store: string,
  { id, version, isRolling = false }: StoredRun,
  isForced: boolean,
): Fact<Recorded> {
  if (version !== FORMAT)
    throw new Error(
      `the records of ${id} have format ${version}, but this ts-play reads ${FORMAT}: use a newer one`,
    );
  const folder = `${store}/${id}`;
  return defineFact({
    name: 'records of a run',
    script: sh`cd ${folder} || exit
find . ! -type d
[ ! -f index ] || while read -r e; do
  printf '\n== %s\n' "$e"; cat "$e.about" || exit
  [ ! -f "$e.before" ] || cat "$e.before"
  echo after; [ ! -f "$e.after" ] || cat "$e.after"
done <index`,
    parse(reply) {
      const [files = '', ...parts] = linesOf(reply).join('\n').split('\n\n== ');
      const copies = new Set(files.split('\n').map((file) => file.slice(2)));
      const entries = parts.map((part): RecordedEntry => {
        const [name = '', about = '', ...rest] = part.split('\n');
        const after = rest.slice(rest.indexOf('after'));
        return {
          name,
          about: JSON.parse(about),
          before: parseStates(rest.slice(0, rest.indexOf('after'))),
          after: after.includes('end') ? parseStates(after) : undefined,
        };
      });
      const listed = entries.filter(({ name }) => copies.has(`${name}.about`));
      if (listed.length < entries.length) throw new Error(`the records in ${folder} are damaged`);
      return {
        store,
        folder,
        entries: entries.map(withRepeats),
        copies,
        isRolling,
        isForced,
        isComplete: !copies.has('incomplete'),
      };
    },
  });
}

/** A task that restarts a service may load any earlier change, so each of them gets the restart as a handler. */
function withRepeats(entry: RecordedEntry, index: number, all: readonly RecordedEntry[]): RecordedEntry {
  const { handlers, things = [] } = entry.about;
  const repeats = all.slice(index).flatMap(({ about }) => about.repeats ?? []);
  const joined = [...handlers, ...repeats.map((each) => ({ ...each, things }))];
  const distinct = new Map(joined.map((each) => [`${each.name}\n${each.script}`, each]));
  return { ...entry, about: { ...entry.about, handlers: [...distinct.values()] } };
}

export function nowFact({ store, folder, entries, copies }: Recorded): Fact<Now> {
  const lists = entries.map(({ name }) => `${name}.list`).filter((list) => copies.has(list));
  const values = new Map(entries.flatMap(({ about }) => about.values).map(({ key, read }) => [key, read]));
  const made = entries.flatMap(({ before, after }) =>
    [...(after?.nodes ?? [])]
      .filter(
        ([path, node]) => typeOf(node) === 'directory' && typeOf(before.nodes.get(path)) !== 'directory',
      )
      .map(([path]) => path),
  );
  return defineFact({
    name: 'state of what a run has changed',
    fresh: true,
    timeLimit: 600,
    script: lines(
      sh`store=${store}`,
      LISTS,
      defineLook,
      defineValue,
      readSecrets,
      sh`for list in ${lists}; do look "$(cat ${folder}/"$list")" || exit; done`,
      ...[...values].map(([key, read]) => sh`value ${key} ${read}`),
      sh`for p in $secrets; do case $p in /*) [ ! -f "$p" ] || stat -c 'secret %a %n' -- "$p" ;; esac; done`,
      sh`set +f
for dir in ${made}; do
  [ -L "$dir" ] || for p in "$dir"/* "$dir"/.[!.]* "$dir"/..?*; do
    if [ -e "$p" ] || [ -L "$p" ]; then printf 'child %s\n' "\${p%%"$nl"*}"; fi
  done
done`,
    ),
    parse(reply) {
      const all = linesOf(reply);
      const children = all.filter((line) => line.startsWith('child ')).map((line) => line.slice(6));
      const secrets = all.flatMap((line) => {
        const [, mode, path] = /^secret (\d+) (.+)/s.exec(line) ?? [];
        return mode && path ? [[path, Number.parseInt(mode, 8)] as const] : [];
      });
      return { ...parseStates(all), children, secrets: new Map(secrets) };
    },
  });
}

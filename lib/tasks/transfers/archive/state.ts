import type { Fact } from '../../../model/fact.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { type Entry, entryProbe, parseEntry } from '../../files/support/entry.ts';
import { listMounts } from '../../files/support/mounts.ts';
import { withOwnerAliases } from '../../files/support/owner-aliases.ts';
import { MOST_NAMED } from '../../support/losses.ts';
import { besideName, hostPath } from '../../support/paths.ts';
import { findRecords } from '../../support/records.ts';
import { listLocalFiles } from '../local-files.ts';
import { STAMP } from '../replace-tree.ts';
import { knownSum, parseSource, type SourceState, sourceProbe } from '../source.ts';
import { type Lineage, parseAuthor, type StampHeader } from './lineage.ts';
import { listMissing, memberRecord } from './members.ts';
import { type ArchiveWant, extractionId, isMerged, isSharedDirectory, stampOf } from './want.ts';

export interface ArchiveState {
  readonly entry: Entry;
  /** The content of the stamp file; undefined if there is none. */
  readonly stamp?: string | undefined;
  /** True if the directory is not empty. */
  readonly full: boolean;
  /** The mount points in a directory that has another archive, as in `./data`. */
  readonly mounts?: readonly string[];
  readonly source?: SourceState;
  /** The files that were written after another archive was unpacked, or all if none was. */
  readonly local?: readonly string[];
  /** Those of them that other tasks write again. */
  readonly remade?: readonly string[];
  /** The members of the wanted archive that no longer exist. */
  readonly missing?: readonly string[];
  /** Members that other tasks remove on purpose. */
  readonly removed?: readonly string[];
  /** What a replacement deletes besides the local files: all files if they are few, or else the top-level entries. */
  readonly contents?: readonly string[];
  /** The stamps of other archives in a shared directory, if the wanted archive is not there. */
  readonly stamps?: readonly StampHeader[];
  /** With `stamps`: the paths in the directory that other tasks manage. */
  readonly managed?: readonly string[];
  /** For a merging task in a run. It replaces `stamps`. */
  readonly lineage?: Lineage;
  /** With `lineage`: the members of the archives that the task may replace. */
  readonly previousMembers?: readonly string[];
}

export function archiveFact(want: ArchiveWant): Fact<ArchiveState> {
  const isHashedOnHost = 'onHost' in want.source && knownSum(want) === undefined;
  return withOwnerAliases(want, {
    name: `archive in ${want.to}`,
    script: lines(
      sh`h=`,
      sourceProbe(want),
      isHashedOnHost ? sh`wanted=\${h%% *}${stampOf(want, '')}` : sh`wanted=${stampOf(want)}`,
      entryProbe(hostPath(want.to)),
      isMerged(want) ? mergedProbe(want) : directoryProbe(want),
    ),
    parse: (reply) => parse(reply, want.to),
  });
}

/** A shared directory may have the stamp of an earlier release, which replaced the whole directory. */
function mergedProbe(want: ArchiveWant): Script {
  return sh`if [ -d "$p" ]; then
  stamp=; names=$p/${STAMP}.${extractionId(want, sh`"$wanted"`)}
  ${isSharedDirectory(want.to) ? sh`[ -f "$names" ] || names=$p/${STAMP}` : sh`:`}
  if [ -f "$names" ] && [ -r "$names" ]; then IFS= read -r stamp <"$names"; fi
  if [ "$stamp" = "$wanted" ]; then printf 'full\n%s\n' "$stamp"; ${missingProbe(want)}
  else
    printf 'empty\n\n'
    for f in ${isSharedDirectory(want.to) ? sh`"$p"/${STAMP}` : sh``} "$p"/${STAMP}.*; do
      case \${f##*/${STAMP}} in *[!.0-9a-f]*) continue ;; esac
      [ -f "$f" ] && [ -r "$f" ] || continue
      stamp= author=; { read -r stamp; read -r author; read -r author; } <"$f"
      printf 'stamp %s\t%s\t%s\n' "\${f##*/}" "$stamp" "$author"
      ${listNames(sh`grep '^\./.*[^/]$' "$f"`, sh`"member \${f##*/}"`)}
    done
  fi
fi`;
}

function missingProbe({ restore }: ArchiveWant): Script {
  return restore === false ? sh`:` : listMissing;
}

/** Prints the files that a command lists if they are few, or else their top-level entries, each after the label. */
function listNames(files: Script, label: Script): Script {
  return sh`files() { ${files}; }; label=${label}
if [ -z "$(files | sed -n ${`${MOST_NAMED + 1}{p;q;}`})" ]; then files; else files | sed 's|^\(\./[^/]*/\).*|\1|'; fi |
  sort -u | sed -n "s|^[.]/|$label |p"`;
}

const listContents = sh`(cd "$p" || exit 0
${listNames(sh`find . -xdev ! -type d ! -name ${STAMP} 2>/dev/null`, sh`contains`)})`;

function directoryProbe(want: ArchiveWant): Script {
  return sh`if [ -d "$p" ]; then
  stamp=; full=empty
  if [ -f "$p"/${STAMP} ]; then IFS= read -r stamp <"$p"/${STAMP}; fi
  for f in "$p"/* "$p"/.[!.]* "$p"/..?*; do
    case \${f##*/} in ${besideName(hostPath(want.to))}*) continue ;; lost+found) [ -n "$(ls -A -- "$f" 2>/dev/null)" ] || continue ;; esac
    if [ -e "$f" ] || [ -L "$f" ]; then full=full; break; fi
  done
  printf '%s\n%s\n' "$full" "$stamp"
  if [ "$stamp" != ${stampOf(want)} ]; then
    ${listMounts(sh`"$p"`)}
    ${listLocalFiles}
  fi
  if [ "$stamp" = "$wanted" ]; then
    ${findRecords('transfers.1')}
    if [ -n "$records" ]; then names=${memberRecord(want, sh`"$wanted"`)}; ${missingProbe(want)}; fi
  elif [ -n "$stamp" ]; then ${listContents}; fi
fi`;
}

function parse({ stdout }: Reply, to: string): ArchiveState {
  const {
    rows: [first, full, stamp, ...rest],
    ...source
  } = parseSource(stdout);
  const mounts = rest.filter((row) => row.startsWith('.'));
  // A mount point keeps the first, and has what an interrupted run left.
  const spared = mounts.includes('.') ? ['lost+found/', besideName(hostPath(to))] : [];
  const named = (prefix: string) =>
    rest
      .flatMap((row) => (row.startsWith(prefix) ? row.slice(prefix.length) : []))
      .filter((name) => !spared.some((start) => name.startsWith(start)));
  const [local, missing] = [named('local '), named('missing ')];
  const contents = named('contains ').filter((name) => !local.includes(name));
  const stamps = named('stamp ')
    .map(parseHeader)
    .map((header) => ({ ...header, members: named(`member ${header.file} `) }));
  return {
    entry: parseEntry(first, to),
    full: full === 'full',
    stamp: stamp || undefined,
    ...(mounts.length > 0 && { mounts }),
    ...source,
    ...(local.length > 0 && { local }),
    ...(missing.length > 0 && { missing }),
    ...(contents.length > 0 && { contents }),
    ...(stamps.length > 0 && { stamps }),
  };
}

function parseHeader(row: string): Omit<StampHeader, 'members'> {
  const [file = '', stamp = '', line = ''] = row.split('\t');
  const author = parseAuthor(line);
  return { file, stamp, ...(author && { author }) };
}

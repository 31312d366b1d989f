// Extracts an archive into a private directory, and then renames its members into a directory that has other files.

import type { Apply } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { setAttributes } from '../../files/support/attributes.ts';
import { newPathWithParents } from '../../files/support/home-parents.ts';
import { directoryMode } from '../../files/support/mode.ts';
import { setTreeAttributes } from '../../files/support/tree.ts';
import { withSelinux } from '../../support/new-path.ts';
import { pathResource } from '../../support/path-resource.ts';
import { besideName, hostPath } from '../../support/paths.ts';
import { defineRemove, STAMP } from '../replace-tree.ts';
import { obtain, sourceName } from '../source.ts';
import { unpack } from '../unpack.ts';
import { authorLine, type Lineage } from './lineage.ts';
import { listMembers, recordMembers } from './members.ts';
import {
  COMMON_NAMES,
  defineChecksums,
  FORMAT,
  findObsolete,
  rejectObsolete,
  removeObsolete,
  reportObsolete,
} from './obsolete.ts';
import type { ArchiveState } from './state.ts';
import {
  type ArchiveWant,
  extractionId,
  isMerged,
  isSharedDirectory,
  SHARED_DIRECTORY,
  stampOf,
} from './want.ts';

/** @param isRepair write only the members that are missing, except the `removed` members */
export function mergeArchive(
  want: ArchiveWant,
  sha256: string | undefined,
  isRepair: boolean,
  { removed = [], lineage, managed = [], previousMembers }: ArchiveState,
): Apply {
  const stamp = stampOf(want, sha256);
  const { script: fetch, uploads } = obtain(want, sha256, sh`"$file"`);
  const setup = lines(
    sh`umask 022
${defineRemove}
path=${hostPath(want.to).replace(/\/$/, '')} stage=
stamp=$path/${STAMP}.${extractionId(want, sh`${stamp}`)}
trap 'code=$?; [ -z "$stage" ] || remove "$stage"; exit "$code"' EXIT
trap 'exit 143' HUP INT TERM`,
    defineWalk(isRepair, removed),
    defineChecksums,
    defineStamps(want, isRepair),
  );
  const extraction = lines(
    setup,
    extract(want, fetch, findObsolete(lineage?.predecessors ?? [], managed)),
    previousMembers && want.series === undefined && rejectObsolete(want.to),
  );
  const installation = install(want, stamp, lineage);
  const finish = (stdout: string) => {
    const [first = '', ...rows] = Buffer.from(stdout, 'base64').toString().split('\0');
    if (!first.startsWith('stage /')) throw new Error(`can't list the members of ${sourceName(want)}`);
    return {
      script: lines(setup, sh`stage=${first.slice('stage '.length)}; new=$stage/tree`, installation),
      undo: {
        files: [...new Set(rows)]
          .filter(Boolean)
          .map((row) => pathResource(row.slice(2), row.startsWith('w') ? { exists: false } : {})),
      },
    };
  };
  return {
    script: lines(extraction, installation),
    uploads,
    report: (stdout) => reportObsolete(stdout, want),
    staged: {
      script: lines(extraction, sh`printf %s "$stage/plan" | base64; stage=`),
      listing: (stdout) => sh`base64 <${Buffer.from(stdout, 'base64').toString()}`,
      finish,
    },
  };
}

/** Fills `$new`, and lists in `$stage/plan` the paths that will be written or removed (`w`), or may get other attributes (`a`). */
function extract(want: ArchiveWant, fetch: Script, listObsolete: Script): Script {
  const prefix = `${besideName(hostPath(want.to))}merge.`;
  return lines(
    sh`dir=$path
until [ -d "$dir/" ]; do dir=\${dir%/*}; done
remove "$dir"/${prefix}?????? 2>/dev/null || :
stage=$(mktemp -d "$dir"/${prefix}XXXXXX)
new=$stage/tree file=$stage/file
mkdir -- "$new"; : >"$file"
{`,
    fetch,
    unpack(want),
    sh`} >&2
rm -f -- "$new"/${STAMP} "$new"/${STAMP}.*
${listMembers} >"$stage/names"
grep -viE ${COMMON_NAMES} "$stage/names" >"$stage/files" || :`,
    isMerged(want) && sh`(cd "$new"; in_batches checksums <"$stage/names") >"$stage/checksums"`,
    listObsolete,
    setTreeAttributes(sh`"$new"`, { ...want, mode: undefined }),
    sh`on_directory() { ${hasOwner(want) ? sh`printf 'a %s\0' "$1"` : sh`:`}; }
on_entries() { for entry; do printf 'w %s\0' "$path\${entry#"$new"}"; done; }
{
  printf 'stage %s\0' "$stage"
  if [ -d "$path/" ]; then
    ${want.mode === undefined ? sh`:` : sh`printf 'a %s/\0' "$path"`}
    walk ''; stamps printf 'w %s\0'
    while IFS= read -r name; do printf 'w %s\0' "$path\${name#.}"; done <"$stage/removed"
  else printf 'w %s\0' "$path"; fi
} >"$stage/plan"`,
  );
}

/** The stamp comes last, so that the next run finishes an interrupted run. */
function install(want: ArchiveWant, stamp: string, lineage: Lineage | undefined): Script {
  const { owner, group, mode } = want;
  const chown = (target: Script) => setAttributes(target, { owner, group }) ?? sh`:`;
  return lines(
    hasOwner(want)
      ? sh`on_directory() {
  if [ -L "$1" ] || printf '%s\n' "$1" | grep -qE ${SHARED_DIRECTORY}; then return; fi
  ${chown(sh`"$1"`)}
}`
      : sh`on_directory() { :; }`,
    sh`on_entries() {
  mv -f -- "$@" "$path$at/"
  ${withSelinux(sh`for entry; do restorecon -R "$path\${entry#"$new"}"; done`)}
}
if [ ! -d "$path/" ]; then
  ${newPathWithParents(hostPath(want.to), sh`mkdir -p -- ${sh`"$path"`}`)}
  ${chown(sh`"$path"`)}
fi
sync -f "$new" 2>/dev/null || :
${removeObsolete}
stamps rm -f --`,
    !isMerged(want) && recordMembers(want, stamp),
    sh`walk ''`,
    setAttributes(sh`${hostPath(want.to)}`, { mode: directoryMode(mode) }),
    isMerged(want) &&
      sh`(umask 077; { printf '%s\n' ${stamp} ${FORMAT} ${authorLine(want, lineage?.author)}; cat -- "$stage/names" "$stage/checksums"; } >"$stage/stamp")
mv -fT -- "$stage/stamp" "$stamp"`,
  );
}

function hasOwner({ owner, group }: ArchiveWant): boolean {
  return (owner ?? group) !== undefined;
}

/**
 * Defines `walk`. It calls `on_directory` for each directory that exists on both sides, and `on_entries` with the entries of
 * `$new$at` that must be renamed. Another user's link is not followed, because it could lead anywhere.
 */
function defineWalk(isRepair: boolean, removed: readonly string[]): Script {
  const existing = isRepair
    ? sh`if is_directory "$from" && is_directory "$to"; then walk "\${from#"$new"}"; fi`
    : sh`if ! is_directory "$from" && ! is_directory "$to"; then set -- "$@" "$from"
      elif ! { is_directory "$from" && is_directory "$to"; } && grep -qFx ".\${from#"$new"}" "$stage/removed"; then set -- "$@" "$from"
      elif is_directory "$from" && [ -d "$to" ] && is_trusted "$to"; then on_directory "$to"; walk "\${from#"$new"}"
      else printf '%s has another file type in the archive: remove it, or exclude the member\n' "$to" >&2; exit 1; fi`;
  return sh`is_directory() { [ -d "$1" ] && [ ! -L "$1" ]; }
is_trusted() { [ ! -L "$1" ] || case $(stat -c %u -- "$1") in 0 | "$(id -u)") ;; *) false ;; esac; }
is_among() { member=$1; shift; for each; do [ "$each" != "$member" ] || return 0; done; false; }
walk() (
  at=$1; set --
  [ -w "$new$at" ] || chmod u+w "$new$at"
  for from in "$new$at"/* "$new$at"/.[!.]* "$new$at"/..?*; do
    [ -e "$from" ] || [ -L "$from" ] || continue
    to=$path\${from#"$new"}
    if [ -e "$to" ] || [ -L "$to" ]; then
      ${existing}
    elif ! is_among "\${from#"$new"/}" ${removed}; then set -- "$@" "$from"; fi
    if [ $# = 100 ]; then on_entries "$@"; set --; fi
  done
  [ $# = 0 ] || on_entries "$@"
)`;
}

/**
 * Defines `stamps COMMAND…`, which runs the command for each stamp that the extraction invalidates. An archive whose files are
 * overwritten loses its stamp, so that a return to that version extracts it again.
 */
function defineStamps(want: ArchiveWant, isRepair: boolean): Script {
  if (isRepair) return sh`stamps() { :; }`;
  return lines(
    sh`stamps() {
  "$@" "$stamp"
  is_upgrade=
  while IFS= read -r other; do is_upgrade=1; "$@" "$path/$other"; done <"$stage/previous"
  [ -s "$stage/files" ] || return 0
  for other in "$path"/${STAMP}.*; do
    if [ -f "$other" ] && grep -qsFx -f "$stage/files" "$other"; then is_upgrade=1; "$@" "$other"; fi
  done`,
    // The stamp of an earlier release has no names, so any other existing file may belong to it.
    isSharedDirectory(want.to) &&
      sh`  [ -n "$is_upgrade" ] || [ ! -f "$path"/${STAMP} ] || while IFS= read -r name; do
    if [ -e "$path/$name" ]; then "$@" "$path"/${STAMP}; break; fi
  done <"$stage/files"`,
    sh`}`,
  );
}

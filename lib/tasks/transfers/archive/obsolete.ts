// The members that only the previous archive of a merging task had. Modified files and the files of other archives stay.

import type { ApplyReport } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { strictError } from '../../../validation/rules/strict.ts';
import { losses, MOST_NAMED } from '../../support/losses.ts';
import { listUnmodifiedFiles, MEMBERS } from '../local-files.ts';
import { STAMP } from '../replace-tree.ts';
import type { Predecessor } from './lineage.ts';
import { type ArchiveWant, SHARED_DIRECTORY } from './want.ts';

/** Names the predicted change for each member of the previous archive. Only the extraction tells which members are obsolete. */
export const CANDIDATE = 'only if obsolete:';

/** Directories, and files that unrelated archives have in common. */
export const COMMON_NAMES = '/((readme|licen[cs]e|copying|notice|change(log|s)|authors)[^/]*)?$';

/** The second line of a merged archive's stamp. Its author, the names of its members, and their checksums follow. */
export const FORMAT = 'names 2';
/** In 0.2.1, only the names followed. */
const FORMAT_WITHOUT_CHECKSUMS = 'names 1';

/**
 * Defines `in_batches COMMAND`, which passes the existing files and links that its input names to the command, and `checksums`,
 * which prints `CHECKSUM  NAME` for each argument. The checksum of a link covers its target's name.
 */
export const defineChecksums = sh`in_batches() {
  action=$1; set --
  while IFS= read -r name; do
    if [ -L "$name" ] || [ -f "$name" ]; then set -- "$@" "$name"; fi
    if [ $# = 200 ]; then "$action" "$@"; set --; fi
  done
  [ $# = 0 ] || "$action" "$@"
}
checksums() {
  for name; do
    shift
    if [ ! -L "$name" ]; then set -- "$@" "$name"
    else sum=$(readlink -- "$name" | sha256sum); printf '%s  %s\n' "0\${sum%% *}" "$name"; fi
  done
  [ $# = 0 ] || sha256sum -- "$@" 2>/dev/null | sed '/^[\]/{s///;s/[\][\]/\\/g;}'
}`;

/** Defines `members STAMP`, which prints the names of a stamp, and `unmodified STAMP`, which filters the names in its input. */
const defineStampReaders = sh`format_of() { sed -n '2{p;q;}' "$1"; }
members() { if [ "$(format_of "$1")" = ${MEMBERS} ]; then ${listUnmodifiedFiles}; else grep '^\./' "$1"; fi; }
not_newer() { find "$@" -prune ! -newer "$record"; }
unmodified() {
  record=$1
  case $(format_of "$record") in
    ${FORMAT}) in_batches checksums | grep -Fx -f "$record" | sed 's/^[0-9a-f]*  //' ;;
    ${FORMAT_WITHOUT_CHECKSUMS}) in_batches not_newer ;;
    ${MEMBERS}) cat ;;
  esac
}`;

/** A user who owns the directory can edit a stamp, so a name must not lead out of the directory. */
const withinDirectory = sh`grep -v -e '/\.\./' -e ${`^\\./\\${STAMP}`} | while IFS= read -r name; do
  parent=\${name%/*}
  while [ "$parent" != . ] && is_trusted "$parent"; do parent=\${parent%/*}; done
  [ "$parent" != . ] || printf '%s\n' "$name"
done`;

const OVERWRITES_ANY = sh`[ "$both" -gt 0 ]`;
const OVERWRITES_HALF = sh`${OVERWRITES_ANY} && [ $((both * 2)) -ge "$before" ] && [ $((after * 2)) -gt "$before" ]`;

/** Tests on the numbers of files in the old archive, in the new archive, and in both. A patch is smaller than a release. */
const OVERLAP_TESTS: Record<Predecessor['overlap'], Script> = {
  none: sh`true`,
  one: sh`[ "$both" -gt 1 ] || { ${OVERWRITES_HALF}; }`,
  half: OVERWRITES_HALF,
  never: sh`false`,
};

/**
 * Writes lists of relative names to `$stage`: the stamps of earlier releases to `previous`, the obsolete files to `obsolete`, the
 * topmost obsolete files and directories to `removed`, and the files that may be obsolete to `left`. It needs the new members in
 * `names`, and their files in `files`. A stamp of 0.2.0 has only sizes and times, which the new files in `$stage` may have too.
 * @param managed the relative paths that other tasks manage
 */
export function findObsolete(predecessors: readonly Predecessor[], managed: readonly string[]): Script {
  const create = sh`for list in previous uncertain obsolete removed left; do : >"$stage/$list"; done`;
  if (predecessors.length === 0) return create;
  return lines(
    create,
    sh`(set +e; export LC_ALL=C; cd "$path/" || exit 0`,
    defineStampReaders,
    sh`after=$(grep -c '' "$stage/files")
compare() {
  members "$1" | grep -viE ${COMMON_NAMES} | grep -vF "/\${stage##*/}/" >"$stage/old"
  before=$(grep -c '' "$stage/old") both=0
  [ "$after" = 0 ] || both=$(grep -cFx -f "$stage/files" "$stage/old")
}`,
    ...predecessors.map(
      ({ file, overlap, isSameList }) => sh`if [ -f ${file} ]; then
  compare ${file}
  if ${OVERLAP_TESTS[overlap]}; then printf '%s\n' ${file} >>"$stage/previous"
  elif ${isSameList ? sh`true` : OVERWRITES_ANY}; then printf '%s\n' ${file} >>"$stage/uncertain"; fi
fi`,
    ),
    sh`{ cat -- "$stage/names"; printf './%s\n' '' ${managed.flatMap((name) => [name, `${name}/`])}; } >"$stage/kept"
dropped() {
  while IFS= read -r old; do members "$old" | grep -vFx -f "$stage/kept" | unmodified "$old"; done |
    grep -vF "/\${stage##*/}/" | ${withinDirectory} | sort -u
}
dropped <"$stage/uncertain" >"$stage/left"
[ -s "$stage/previous" ] || exit 0
for other in ${STAMP} ${STAMP}.*; do
  if [ -r "$other" ] && ! grep -qFx -- "$other" "$stage/previous"; then members "$other" >>"$stage/kept"; fi
done
dropped <"$stage/previous" >"$stage/obsolete"
{
  sed -n -e :a -e 's|/[^/]*/\{0,1\}$|/|; /^\.\/$/d; p; ba' "$stage/obsolete"
  while IFS= read -r old; do grep '^\./.*/$' "$old"; done <"$stage/previous"
} | grep -vFx -f "$stage/kept" | ${withinDirectory} | sort -u - "$stage/obsolete" >"$stage/candidates"
removed=//
while IFS= read -r name; do
  case $name in "$removed"*) continue ;; */)
    name=\${name%/}
    is_directory "$name" && ! printf '%s\n' "$path\${name#.}" | grep -qE ${SHARED_DIRECTORY} || continue
    if { find "$name" -type d | sed 's|$|/|'; find "$name" ! -type d; } 2>&1 | grep -qvFx -f "$stage/candidates"; then continue; fi
    removed=$name/ ;;
  esac
  printf '%s\n' "$name"
done <"$stage/candidates" >"$stage/removed"
exit 0)`,
  );
}

/** Fails if {@link findObsolete} has listed anything to remove. */
export function rejectObsolete(to: string): Script {
  const {
    what,
    why = '',
    next = '',
  } = strictError(`${to} would lose files of an earlier archive:`, 'guessed-series');
  return sh`if [ -s "$stage/removed" ]; then
  printf '%s' ${what}; sed "s|^[.]/| |; "${`${MOST_NAMED}q`} "$stage/removed" | tr '\n' ,
  printf ' %s in total\n%s: %s\n' "$(grep -c '' "$stage/removed")" ${why} ${next}; exit 1
fi >&2`;
}

/** Removes what {@link findObsolete} has listed. A directory that has got another file since then stays. */
export const removeObsolete = sh`[ ! -s "$stage/removed" ] || (cd "$path/"
delete() { rm -f -- "$@"; }
while IFS= read -r name; do
  if is_directory "$name"; then find "$name" -type d -exec chmod u+w {} + 2>/dev/null || :; fi
done <"$stage/removed"
in_batches delete <"$stage/obsolete"
while IFS= read -r name; do
  if is_directory "$name"; then find "$name" -depth -type d -exec rmdir {} + 2>/dev/null || :; fi
done <"$stage/removed")
for list in removed left; do
  [ -s "$stage/$list" ] || continue
  sed "s|^[.]/|$list |; "${`${MOST_NAMED}q`} "$stage/$list"
  printf 'total %s: %s\n' "$list" "$(grep -c '' "$stage/$list")"
done`;

/** Reads the output of {@link removeObsolete}. */
export function reportObsolete(stdout: string, { to }: ArchiveWant): ApplyReport {
  const rows = (prefix: string) =>
    stdout.split('\n').flatMap((row) => (row.startsWith(prefix) ? row.slice(prefix.length) : []));
  const total = (list: string) => Number(rows(`total ${list}: `)[0] ?? 0);
  const named = (list: string) =>
    rows(`${list} `).join(', ') + (total(list) > MOST_NAMED ? ` and ${total(list) - MOST_NAMED} more` : '');
  const warning = `${to} keeps files of an earlier archive, because the new archive may not be its next release: ${named('left')}. Delete them if they are obsolete. To declare which archives replace each other, give their tasks the same series, such as series: 'shop', and give unrelated archives series: false`;
  return {
    replaces: CANDIDATE,
    changes: losses('obsolete member', rows('removed '), total('removed')),
    warnings: total('left') > 0 ? [warning] : [],
  };
}

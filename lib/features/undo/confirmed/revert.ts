// The script `revert`, which waits on the host and rolls back the entries of a `confirmed` without the controller.
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Entry } from '../record/entry.ts';
import { distinctValues } from '../record/scripts.ts';
import { defineRestore, reloadUnits } from '../restore/scripts.ts';
import { FORMAT } from '../store/format.ts';
import { defineSnapshot, LISTS } from '../store/snapshot.ts';
import { writtenAfter } from '../store/store.ts';
import { printingRestoredKeys } from './restored-keys.ts';

/** Seconds that a running change may take after the deadline, and that a value or a handler may take. */
const [LATE_SECONDS, SCRIPT_SECONDS] = [15, 120];

/**
 * Defines `restore_entry PREFIX`. It restores the paths that the tasks name. Below a directory, it restores only what differs between
 * the two snapshots: everything else belongs to other programs.
 */
const defineRestoreEntry = sh`paths() { sed -n 's|^[ac]:[^/]*||p' "$@"; }
protects_later_file() {
  case $nl$later$nl in *"$nl$p"[/"$nl"]*) [ "$(stat -c %f:%u:%g "$p")" != "$2:$3:$4" ] ;; *) false ;; esac
}
take_snapshot() (
${defineSnapshot}
e=$1; eval "$(cat "$e.snapshot")"
)
restore_entry() {
  acls=$1.acls later=$(${writtenAfter(sh`"$1.ended"`)})
  grep -qsx end "$1.after" || take_snapshot "$1" || { failed=1; echo end >>"$1.after"; }
  { echo end; paths "$1.before"; } >"$1.existed"
  { echo end; sed -n 's|^[aAcC]||p' "$1.list"; } >"$1.named"
  { echo end; sed -n 's|^unmanaged ||p' "$1.after"; } >"$1.ignored"
  ! sed -n 's|^! \(.*\)|\1 has too many files: the new files stay|p' "$1.after" | grep . || failed=1
  for p in $({ grep '^c' "$1.after" | paths; paths "$1.after" | grep -Fxf "$1.named"; } | grep -Fxvf "$1.existed" | sort -ru); do
    # A later branch, tag or stash may need the fetched objects.
    case $p in */.git/objects/*) [ -z "$(find "\${p%/objects/*}/refs" -type f -newer "$1.after" 2>/dev/null)" ] || continue ;; esac
    remove "$p" || failed=1
  done
  changed=$nl$({ cat "$1.named"; grep -Fxvf "$1.after" "$1.before" | sed -n '/^to /d; s|^[^/]*/|/|p'; } | grep -Fxvf "$1.ignored")$nl
  # shellcheck disable=SC2046,SC2086
  for line in $(sed -n 's|^[ac]:\([^:]*\):\([^:]*\):\([^:]*\):[^/]*|\1 \2 \3 |p' "$1.before" | sort -t ' ' -k 4); do
    p=/\${line#*/}; IFS=' '; set -- "$1" \${line%%/*}; IFS=$nl
    case $changed in *"$nl$p$nl"*) ;; *) continue ;; esac
    if [ -L "$1.old$p" ] || { [ -e "$1.old$p" ] && [ ! -d "$1.old$p" ]; }; then restore "$p" "$2" "$3" "$4" "$1.old$p"
    elif protects_later_file "$@"; then printf '%s keeps its owner and mode: a later run may have written a secret there\n' "$p"; false
    else restore "$p" "$2" "$3" "$4"; fi || failed=1
  done
  ${reloadUnits}
  units=
}`;

/** It waits only when it is started for the first time: a second start follows a boot. @param within in seconds */
export function revertScript(id: string, within: number): Script {
  return sh`# Reverts changes of ts-play that were not confirmed. Format ${FORMAT}.
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
run=\${0%/*} failed= progress=/dev/null; store=\${run%/*}
exec </dev/null >>"$run/log" 2>&1
${lines(LISTS, defineRestore(id), defineRestoreEntry)}
clock() { read -r now </proc/uptime; now=\${now%%.*}; }
is_busy() { read -r pid <"$run/busy" && read -r name <"/proc/$pid/comm" && [ "$name" = "ts-play-$pid" ]; } 2>/dev/null
restore_values() { [ ! -e "$run/$e.values" ] || timeout ${SCRIPT_SECONDS} sh "$run/$e.values" "$store"/trash-${id}/"$e" "$@" || failed=1; }
clock; deadline=$((now + ${within}))
[ ! -e "$run/pid" ] || deadline=0
echo $$ >"$run/pid"
while [ ! -L "$run/verdict" ] && [ "$now" -lt "$deadline" ]; do [ -d "$run" ] || exit 0; sleep 1; clock; done
ln -s reverted "$run/verdict" 2>/dev/null
if [ "$(readlink "$run/verdict")" = reverted ]; then
  sync "$run" 2>/dev/null
  deadline=$((now + ${LATE_SECONDS}))
  while is_busy && [ "$now" -lt "$deadline" ]; do sleep 1; clock; done
  ! is_busy || { kill "$pid"; sleep 2; }
  secret_paths=$(cat "$run/secret.paths")
  restore_all() {
    for e in $(sed '1!G;h;$!d' "$run/index"); do
      trash=$store/trash-${id}/$e
      open_trash
      restore_entry "$run/$e"
      restore_values
    done
  }
  { ${printingRestoredKeys(sh`(set +f; paths "$run"/*.before)`, sh`restore_all >&2`)}; } >"$run/keys"
  for p in $(set +f; sed -n '/^link /h; /^resolves$/{g;s/^link //p;}' "$run"/*.before); do
    [ ! -L "$p" ] || [ -e "$p" ] || { printf 'the old target of the link %s is missing\n' "$p"; failed=1; }
  done
  for e in $(cat "$run/handlers"); do timeout ${SCRIPT_SECONDS} sh -eu "$run/$e.handler" || failed=1; done
  # A program that had not read its restored files yet may have ignored a value, and has loaded the new value from them now.
  [ ! -s "$run/handlers" ] || for e in $(sed '1!G;h;$!d' "$run/index"); do restore_values again; done
  [ -z "$failed" ] || true >"$run/failed"
  logger -t ts-play "reverted changes that were not confirmed\${failed:+, with errors (see $run/log)}; the replaced files are in $store/trash-${id}" 2>/dev/null
fi`;
}

/** The script `ENTRY.values TRASH [again]`. With `again`, it skips a value that is as it was before the first change. */
export function valuesScript(entry: Entry): Script {
  return lines(
    sh`trash=$1 again=\${2-} run=\${0%/*} code=0; set --
is_original() {
  [ -n "$again" ] || return
  while read -r e; do [ ! -e "$run/$e.$1" ] || break; done <"$run/index"
  [ "$now" = "$(cat "$run/$e.$1")" ]
}`,
    ...distinctValues(entry).map(
      ({ key, read, restore }) => sh`old=\${0%.*}.${key} now=$( ${lines(sh`(`, read, sh`) 2>/dev/null`)})
[ "$now" = "$(cat "$old")" ] || is_original ${key} || { printf '%s\n' "$now" >>"$trash".${key}; sh -euc ${restore.quoted()} <"$old"; } || code=1`,
    ),
    sh`exit $code`,
  );
}

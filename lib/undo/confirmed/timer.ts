// Changes that wait for their confirmation have a folder `confirm-ID` in the store, with entries as in a run, and the script
// `revert`. A service runs that script, also after a boot. Whoever first creates the link `verdict` decides.
import { lines, type Script, sh } from '../../util/sh.ts';
import { keepAll } from '../record/scripts.ts';
import { definePutBack, reloadUnits } from '../restore/scripts.ts';
import type { Entry } from '../store/format.ts';
import { defineLook, LISTS } from '../store/snapshot.ts';
import { defineErase, FORMAT, findStore, openStore } from '../store/store.ts';

/** The changes of one `confirmed` on a host. */
export interface Timer {
  readonly store: string | undefined;
  readonly id: string;
  /** In seconds. */
  readonly within: number;
}

/** Seconds that a running change may take after the deadline, and that a value or a handler may take. */
const [LATE_SECONDS, SCRIPT_SECONDS] = [15, 120];
const UNITS = '/etc/systemd/system';

const unitOf = ({ id }: Timer) => `ts-play-revert-${id}.service`;
const enter = (timer: Timer) => sh`${findStore(timer.store)}
run=$store/confirm-${timer.id}`;

/** Defines `back ENTRY`, which puts all of its paths back. What is new below a directory that has only got attributes is not the run's. */
const defineBack = sh`back() {
  look "$(cat "$1.list")" >"$1.now"
  { echo end; sed -n 's|^[ac]:[^/]*||p' "$1.before"; } >"$1.was"
  { echo end; sed -n 's|^[aA]||p' "$1.list"; } >"$1.named"
  { sed -n 's|^c:[^/]*||p' "$1.now"; sed -n 's|^a:[^/]*||p' "$1.now" | grep -Fxf "$1.named"; } >"$1.own"
  for p in $(grep -Fxvf "$1.was" "$1.own" | sort -ru); do drop "$p" || failed=1; done
  # shellcheck disable=SC2046,SC2086
  for line in $(sed -n 's|^[ac]:\([^:]*\):\([^:]*\):\([^:]*\):[^/]*|\1 \2 \3 |p' "$1.before" | sort -t ' ' -k 4); do
    p=/\${line#*/}; IFS=' '; set -- "$1" \${line%%/*}; IFS=$nl
    if [ -L "$1.old$p" ] || { [ -e "$1.old$p" ] && [ ! -d "$1.old$p" ]; }; then put "$p" "$2" "$3" "$4" "$1.old$p"
    else put "$p" "$2" "$3" "$4"; fi || failed=1
  done
  ${reloadUnits}
  units=
}`;

/** Removes the service and all copies. The verdict and the log stay for the run. */
function disarm(timer: Timer): Script {
  return sh`${defineErase}
rm -f ${`${UNITS}/${unitOf(timer)}`} ${`${UNITS}/multi-user.target.wants/${unitOf(timer)}`} 2>/dev/null
set +f; erase "$run"/*.* "$run/revert"; true >"$run/done"`;
}

/** The script `revert`. It waits only when it is started for the first time: a second start follows a boot. */
function revertScript(timer: Timer): Script {
  return sh`# Reverts changes of ts-play that were not confirmed. Format ${FORMAT}.
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
run=\${0%/*} secrets= failed=
exec </dev/null >>"$run/log" 2>&1
${lines(LISTS, defineLook, definePutBack, defineBack)}
clock() { read -r now </proc/uptime; now=\${now%%.*}; }
is_busy() { read -r pid <"$run/busy" && read -r name <"/proc/$pid/comm" && [ "$name" = "ts-play-$pid" ]; } 2>/dev/null
clock; deadline=$((now + ${timer.within}))
[ ! -e "$run/pid" ] || deadline=0
echo $$ >"$run/pid"
while [ ! -L "$run/verdict" ] && [ "$now" -lt "$deadline" ]; do [ -d "$run" ] || exit 0; sleep 1; clock; done
ln -s reverted "$run/verdict" 2>/dev/null
if [ "$(readlink "$run/verdict")" = reverted ]; then
  sync "$run" 2>/dev/null
  deadline=$((now + ${LATE_SECONDS}))
  while is_busy && [ "$now" -lt "$deadline" ]; do sleep 1; clock; done
  ! is_busy || { kill "$pid"; sleep 2; }
  for e in $(sed '1!G;h;$!d' "$run/index"); do
    back "$run/$e"
    timeout ${SCRIPT_SECONDS} sh "$run/$e.values" || failed=1
  done
  for e in $(cat "$run/handlers"); do timeout ${SCRIPT_SECONDS} sh -eu "$run/$e.handler" || failed=1; done
  # A program that had not read its restored files yet may have ignored a value, and has loaded the new one from them now.
  [ ! -s "$run/handlers" ] || for e in $(sed '1!G;h;$!d' "$run/index"); do
    timeout ${SCRIPT_SECONDS} sh "$run/$e.values" again || failed=1
  done
  [ -z "$failed" ] || true >"$run/failed"
  logger -t ts-play "reverted changes that were not confirmed\${failed:+, with errors: see $run/log}" 2>/dev/null
fi
${disarm(timer)}`;
}

/** Starts `revert`. Prints `unguarded` if it will not be started again after a boot. */
function arm(timer: Timer): Script {
  const unit = unitOf(timer);
  return sh`${refuseOthers}
mkdir "$run" && true >"$run/index" && true >"$run/handlers" || exit
printf '%s\n' ${revertScript(timer).quoted()} >"$run/revert" || exit
if [ -d /run/systemd/system ] && [ -w ${UNITS} ]; then
  ( umask 022; mkdir -p ${UNITS}/multi-user.target.wants
  printf '%s\n' '[Unit]' 'Description=Revert changes of ts-play unless they are confirmed' \
    'After=network.target firewalld.service ufw.service' "RequiresMountsFor=$run" \
    '[Service]' 'KillMode=process' "ExecStart=/bin/sh \"$run/revert\"" >${`${UNITS}/${unit}`} ) &&
    ln -s ${`../${unit}`} ${UNITS}/multi-user.target.wants/ &&
    systemctl start --job-mode=ignore-dependencies ${unit} || { ${disarm(timer)}; erase "$run"; exit 1; }
  sync ${`${UNITS}/${unit}`} ${UNITS} ${UNITS}/multi-user.target.wants 2>/dev/null
else
  true >"$run/unguarded"
  setsid sh "$run/revert" </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
fi
n=0
until [ -e "$run/pid" ]; do
  [ $((n += 1)) -lt 300 ] || { echo 'the timer has not started' >&2; ${disarm(timer)}; erase "$run"; exit 1; }
  sleep 0.1
done`;
}

/** Fails while the changes of another `confirmed` wait for their verdict. Needs `$store` and `$run`. */
const refuseOthers = sh`for other in "$store"/confirm-*; do
  [ -n "$store" ] && [ "$other" != "$run" ] && [ -f "$other/revert" ] || continue
  echo "the host is about to revert changes that another run has not confirmed: run again when $other/revert is gone" >&2
  exit 1
done`;

/** Fails if the host is about to revert the changes of another run. */
export function askOthers(timer: Timer): Script {
  return lines(enter(timer), refuseOthers);
}

/** Defines `is_back KEY` for a script of values. When it runs `again`, a value that is as before the first change needs no steps back. */
const defineIsBack = sh`again=\${1-} run=\${0%/*}; set --
is_back() {
  [ -n "$again" ] || return
  while read -r e; do [ ! -e "$run/$e.$1" ] || break; done <"$run/index"
  [ "$now" = "$(cat "$run/$e.$1")" ]
}`;

/**
 * Runs before each change: starts the timer if this is the first one, and records what it takes to revert. If that fails, or
 * the time is over, so does this script.
 * @param handlers the scripts of all changes so far, in order, by a key of letters and digits
 */
export function beforeChange(timer: Timer, entry: Entry, handlers: ReadonlyMap<string, Script>): Script {
  const values = entry.values.map(
    ({ key, read, restore }) => sh`old=\${0%.*}.${key} now=$( ${lines(sh`(`, read, sh`) 2>/dev/null`)})
[ "$now" = "$(cat "$old")" ] || is_back ${key} || sh -euc ${restore.quoted()} <"$old" || code=1`,
  );
  return sh`( set +eu
${openStore(timer.store)}
run=$store/confirm-${timer.id}
if [ ! -d "$run" ]; then ${arm(timer)}; fi
echo $$ >"$run/busy"
[ -d "$run" ] && [ ! -L "$run/verdict" ] || { echo 'the time is over: the host reverts the changes' >&2; exit 1; }
( ${keepAll(entry)}
) || { echo "can't record the old state, so it could not be restored: it is too large, or the disk is full" >&2; exit 1; }
printf '%s\n' ${lines(sh`code=0`, defineIsBack, ...values, sh`exit $code`).quoted()} >"$run"/${entry.name}.values || exit
${lines(
  ...[...handlers].map(
    ([key, script]) =>
      sh`[ -e "$run"/${key}.handler ] || { printf '%s\n' ${script.quoted()} >"$run"/${key}.handler && echo ${key} >>"$run/handlers"; } || exit`,
  ),
  handlers.size > 1 &&
    sh`printf '%s\n' ${[...handlers.keys()]} >"$run/order" && mv "$run/order" "$run/handlers" || exit`,
)}
echo ${entry.name} >>"$run/index" || exit
find "$run" '(' -type f -o -type d ')' -exec sync "$store" {} + 2>/dev/null
exit 0 )`;
}

/**
 * Proposes a verdict, and waits until the host has acted on the one that counts. Prints it, then `failed` and `unguarded` if they
 * apply, then `log` and its end. Prints `none` if no change has begun. The folder stays until {@link forget}: the answer may be lost.
 */
export function decide(timer: Timer, verdict: 'confirmed' | 'reverted'): Script {
  return sh`${enter(timer)}
[ -n "$store" ] && [ -d "$run" ] || { echo none; exit 0; }
ln -s ${verdict} "$run/verdict" 2>/dev/null
sync "$run" 2>/dev/null
verdict=$(readlink "$run/verdict")
if [ "$verdict" = confirmed ]; then ${disarm(timer)}; fi
until [ -e "$run/done" ]; do
  pid=; read -r pid <"$run/pid"
  if grep -qsF "$run/revert" "/proc/$pid/cmdline" || systemctl -q is-active ${unitOf(timer)} 2>/dev/null; then sleep 0.2
  else [ -e "$run/done" ] || sh "$run/revert" || exit; fi
done
echo "$verdict"
for mark in failed unguarded; do [ ! -e "$run/$mark" ] || echo "$mark"; done
echo log; tail -n 10 "$run/log" 2>/dev/null; :`;
}

/** Removes the folder, after its verdict has arrived. */
export function forget(timer: Timer): Script {
  return sh`${enter(timer)}
[ -z "$store" ] || [ ! -e "$run/done" ] || rm -rf "$run"`;
}

// Changes that wait for their confirmation have a directory `confirm-ID` in the store, with entries as in a run, and the script
// `revert`. A service runs that script, also after a boot. Whoever first creates the link `verdict` decides.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Recording } from '../../../host/session-options.ts';
import { checkingPipes } from '../../../model/user-pipes.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Entry, EntryHandler } from '../record/entry.ts';
import { keyOf } from '../record/footprint.ts';
import { defineState, hasPatterns, recordAll, snapshotAfter } from '../record/scripts.ts';
import { handlerScript } from '../restore/scripts.ts';
import { handlerId, inRunOrder } from '../store/handler-order.ts';
import { defineErase, findStore, findStoreWith, openStore } from '../store/store.ts';
import { defineIsDead, UNIT_PREFIX } from './pending.ts';
import { revertScript, valuesScript } from './revert.ts';

/** The changes of one `confirmed` on a host. */
export interface Timer {
  readonly store: string | undefined;
  readonly id: string;
  /** In seconds. */
  readonly within: number;
  /** Set to the id of the run if no timer starts, so that only this run can revert the changes. */
  readonly run?: string;
}

/** The time limit for the host's work after a verdict. */
export const VERDICT_SECONDS = 600;

const UNITS = posix.dirname(UNIT_PREFIX);

const unitOf = ({ id }: Timer) => `${posix.basename(UNIT_PREFIX)}${id}.service`;
const directoryOf = ({ id, run }: Timer) => (run === undefined ? `confirm-${id}` : `login-${run}-${id}`);
const enter = (timer: Timer) => sh`${findStore(timer.store)}
run=$store/${directoryOf(timer)}`;

/** Removes the service and all copies. The verdict and the log stay for the run. */
function disarm(timer: Timer): Script {
  return sh`${defineErase}
rm -f ${`${UNITS}/${unitOf(timer)}`} ${`${UNITS}/multi-user.target.wants/${unitOf(timer)}`} 2>/dev/null
set +f; erase "$run"/*.* "$run/revert"; true >"$run/done"`;
}

function writeRevert(timer: Timer): Script {
  return sh`mkdir "$run" && true >"$run/index" && true >"$run/handlers" && true >"$run/secret.paths" &&
  printf '%s\n' ${lines(revertScript(timer.id, timer.within), disarm(timer)).quoted()} >"$run/revert" ||
  { erase "$run"; echo "can't write the rollback timer to $store: free some disk space, and run again" >&2; exit 1; }`;
}

/** Writes `revert` without starting it, and deletes the copies that killed runs have left. */
function prepare(timer: Timer, run: string): Script {
  return sh`${defineErase}
for other in "$store"/login-*-????????????/revert; do case $other in */login-${run}-*) ;; *) erase "\${other%/*}" ;; esac; done
${writeRevert(timer)}
echo 0 >"$run/pid"`;
}

/** Keeps the changes that have no timer, and deletes their copies. */
export function discard(timer: Timer): Script {
  return lines(enter(timer), defineErase, sh`[ -z "$store" ] || erase "$run"`);
}

/** Starts `revert`. Prints `unguarded` if it will not be started again after a boot. */
function arm(timer: Timer): Script {
  const unit = unitOf(timer);
  return sh`${rejectOthers}
${writeRevert(timer)}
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
  # timeout has its own process group, which the end of the run spares.
  command -v setsid >/dev/null || setsid() { exec timeout 0 nohup "$@"; }
  setsid sh "$run/revert" </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
fi
n=0
until [ -e "$run/pid" ]; do
  [ $((n += 1)) -lt 300 ] || { echo 'the timer has not started' >&2; ${disarm(timer)}; erase "$run"; exit 1; }
  sleep 0.1
done`;
}

/** Fails while the changes of another `confirmed` wait for their verdict, and deletes timers that have died. Needs `$store` and `$run`. */
const rejectOthers = sh`${defineIsDead}
${defineErase}
for other in "$store"/confirm-*; do
  [ -n "$store" ] && [ "$other" != "$run" ] && [ -f "$other/revert" ] || continue
  ! is_dead "$other" || { erase "$other"; continue; }
  echo "the host is about to revert changes that another run has not confirmed: run again when $other/revert is gone" >&2
  exit 1
done`;

/** Fails if the host is about to revert the changes of another run. */
export function askOthers(timer: Timer): Script {
  return lines(enter(timer), rejectOthers);
}

/**
 * The scripts around a change. `before` starts the timer if this is the first change, and records what it takes to revert. If that
 * fails, or the time is over, so does the script. It must run in a subshell.
 * @param earlier the changes so far
 */
export function recordForTimer(timer: Timer, entry: Entry, earlier: readonly Entry[]) {
  return {
    functions: [defineState, defineTimer(timer)],
    before: beforeChange(timer, entry, earlier),
    after: afterChange(entry),
  } satisfies Recording;
}

/** Defines `ts_play_timer_begin`, and `ts_play_timer_end ENTRY`, which fails if `revert` has got to the entry. Both set `$run`. */
function defineTimer(timer: Timer): Script {
  return sh`ts_play_timer_begin() {
${openStore(timer.store)}
run=$store/${directoryOf(timer)}
if [ ! -d "$run" ]; then ${timer.run === undefined ? arm(timer) : prepare(timer, timer.run)}; fi
echo $$ >"$run/busy"
[ -d "$run" ] && [ ! -L "$run/verdict" ] || { echo 'the time is over: the host reverts the changes' >&2; exit 1; }
}
ts_play_timer_end() {
${findStoreWith(timer.store, sh`${directoryOf(timer)}/"$1.snapshot"`)}
run=$store/${directoryOf(timer)}; e=$run/$1
[ -n "$store" ] && [ ! -e "$e.after" ] && true >"$e.ended"
}`;
}

function beforeChange(timer: Timer, entry: Entry, earlier: readonly Entry[]): Script {
  const handlers = handlersOf([entry]);
  const files = [
    'revert',
    'pid',
    'index',
    'handlers',
    'secret.paths',
    ...handlers.keys().map((key) => `${key}.handler`),
  ];
  const sync = sh`{ cd "$run" && find "$e".* ${files} '(' -type f -o -type d ')' -exec sync "$store" . {} +; } 2>/dev/null`;
  return lines(
    sh`set +eu
ts_play_timer_begin
( ${recordAll(entry)}
) || { echo "can't record the old state, so it could not be restored: it is too large, or the disk is full" >&2; exit 1; }
e=$run/${entry.name}
printf '%s\n' ${snapshotAfter({ ...entry, values: [] }).quoted()} >"$e.snapshot" || exit`,
    entry.values.length > 0 && sh`printf '%s\n' ${valuesScript(entry).quoted()} >"$e.values" || exit`,
    ...[...handlers].map(([key, each]) => {
      const script = handlerScript(checkingPipes(each.script), each);
      return sh`[ -e "$run"/${key}.handler ] || { printf '%s\n' ${script.quoted()} >"$run"/${key}.handler && echo ${key} >>"$run/handlers"; } || exit`;
    }),
    handlers.size > 0 && reorderHandlers(entry, earlier),
    sh`echo ${entry.name} >>"$run/index" || exit`,
    // Without a timer nothing reverts after a power failure, but an incomplete old state must not be restored later.
    timer.run === undefined ? sync : sh`read -r line <"$e.before"; [ "$line" = end ] || ${sync}`,
    sh`exit 0`,
  );
}

/** By key, in the order in which they must run. */
function handlersOf(entries: readonly Entry[]): ReadonlyMap<string, EntryHandler> {
  return new Map(inRunOrder(entries).map((each) => [keyOf(handlerId(each)), each]));
}

/** Rewrites the list of handlers, unless it is right with those of the entry at its end. */
function reorderHandlers(entry: Entry, earlier: readonly Entry[]): Script | false {
  const keysOf = (entries: readonly Entry[]) => [...handlersOf(entries).keys()];
  const order = keysOf([...earlier, entry]);
  return (
    !isDeepStrictEqual(order, [...new Set([...keysOf(earlier), ...keysOf([entry])])]) &&
    sh`for key in ${order}; do [ ! -e "$run/$key.handler" ] || echo "$key"; done >"$run/order" && mv "$run/order" "$run/handlers" || exit`
  );
}

/** `revert` takes the snapshot if the change is killed. It can do so for any entry that names all its paths. */
function afterChange(entry: Entry): Script {
  const end = sh`ts_play_timer_end ${entry.name}`;
  if (!hasPatterns(entry)) return end;
  return sh`${end} && (
ts_play_state
${snapshotAfter({ ...entry, values: [] })}
)`;
}

/**
 * Proposes a verdict, and waits until the host has acted on the one that counts. Prints it, then `failed`, `unguarded`, the trash and the restored keys if they
 * apply, then `log` and its end. Prints `none` if no change has begun. The directory stays until {@link forget}: the answer may be lost.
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
  else [ -e "$run/done" ] || { sh "$run/revert" && [ -e "$run/done" ]; } || exit; fi
done
echo "$verdict"
for mark in failed unguarded; do [ ! -e "$run/$mark" ] || echo "$mark"; done
[ ! -d "$store"/trash-${timer.id} ] || printf '%s\n' "$store"/trash-${timer.id}
cat "$run/keys" 2>/dev/null
echo log; tail -n 10 "$run/log" 2>/dev/null; :`;
}

/** Removes the directory, after its verdict has arrived. */
export function forget(timer: Timer): Script {
  return sh`${enter(timer)}
[ -z "$store" ] || [ ! -e "$run/done" ] || rm -rf "$run"`;
}

import { defineOwn, LOGS, sweep } from '../../model/host-state.ts';
import { randomHex } from '../../util/random-hex.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { defineBoot } from '../boot.ts';
import { defineAlive, defineChain } from './apply-record.ts';

/**
 * For how many minutes the log of an ended shell is kept: its run may be connecting again, or a payload that was given up may
 * still arrive from a slow network.
 */
const KEPT_MINUTES = 60;
/** The most that is kept of one shell, in blocks of 512 bytes: 64 MiB. */
const MAX_BLOCKS = 131_072;

/** The exit codes of {@link followScript}. */
export const FOLLOW = { over: 80, notBegun: 81, gone: 82, restarted: 83 } as const;

/** The path for a new log. */
export function newLog(): string {
  return `${LOGS}${randomHex(9)}`;
}

/** Whether a path that another process names is that of a log. */
export function isLog(path: string): boolean {
  return path.startsWith(LOGS) && /^[0-9a-f]{18}$/.test(path.slice(LOGS.length));
}

/**
 * Makes a shell run the code and all later commands with a relay for its output: each stream goes through a `tee` that
 * continues to read when the connection is lost, so that no script fails because of a closed pipe. The relay belongs to
 * the shell, not to the payload, because a process that a script leaves running may keep its streams open forever.
 * The `tee` also writes the log. If the log exists before, its run has given up this shell: see {@link followScript}.
 *
 * The subshell that runs the commands is the run's lease on the host. The log's file `shell` has its chain of processes: when
 * it has changed, the run has lost the host. If the commands end while the log has the file `held`, the connection was lost,
 * and the lease stays for some seconds under another name.
 */
export function relayed(code: Script, log: string, graceSeconds = 0): Script {
  const relay = (stream: Script) =>
    sh`{ trap '' PIPE XFSZ; ulimit -f ${MAX_BLOCKS} 2>/dev/null; exec tee ${stream} 2>/dev/null; }`;
  return sh`{ log=${log} out=/dev/null err=/dev/null
${defineChain}
${defineOwn}
if mkdir -m 700 "$log" 2>/dev/null; then
  out=$log/out err=$log/err; : >"$out"; : >"$err"
elif [ -d "$log" ]; then exit; fi
hold() {
  read -r lease rest </proc/self/stat && printf %s "ts-play-$lease" >/proc/self/comm
  [ "$out" = /dev/null ] || { chain "$lease"; echo "$chain" >"$log/shell"; }
} 2>/dev/null
linger() {
  left=${Math.ceil(graceSeconds * 2)}
  while [ "$1" -le 128 ] && [ $left -gt 0 ] && own "$log" && [ -e "$log/held" ]; do
    printf %s "ts-lost-$lease" >/proc/self/comm; sleep 0.5; left=$((left - 1))
  done
} 2>/dev/null
{ { { hold
${code}/bin/sh; linger $?; } 2>&1 1>&3 3>&- | ${relay(sh`"$err"`)} 1>&2 3>&-; } 3>&1 | ${relay(sh`"$out"`)}; }; exit; }
`;
}

/**
 * The beginning of a payload: claims it for the shell that runs it. A run that has lost its connection claims the payload in the
 * same way before it sends it again. Only one of them can, so no payload runs twice.
 */
export function claimPayload(log: string, mark: string): Script {
  return sh`${defineOwn}
! own ${log} || (set -C; : >${`${log}/${mark}`}) 2>/dev/null || exit 0`;
}

/** Makes the change sequences of a shell begin no further change. */
export function stopSequences(log: string): Script {
  return inLogs([log], sh`true >"$log/stop"`);
}

/** Marks a payload as over. */
export function endPayload(log: string, mark: string): Script {
  return sh`${defineOwn}
! own ${log} || true 2>/dev/null >${`${log}/${mark}.over`}`;
}

/** A payload that changes something, as it can be found on its host. */
export interface Logged {
  /** The log of its shell. */
  readonly log: string;
  readonly mark: string;
  /** How many bytes of each stream were read. */
  readonly received: { stdout: number; stderr: number };
  /** The host's boot when the payload was sent: after a restart, the payload is gone. */
  readonly boot: string | undefined;
  /** For the payload of another run: the id of the run that reads it. */
  readonly follower?: string;
}

/** Prints the rest of a log on both streams, up to the end of the payload. If the payload has not begun, it never will. */
export function followScript({ log, mark, received, boot, follower }: Logged): Script {
  const claim = sh`if mkdir -m 700 "$log" 2>/dev/null || { own "$log" && (set -C; : >"$log"/${mark}) 2>/dev/null; }; then exit ${FOLLOW.notBegun}; fi`;
  return sh`${lines(defineBoot, defineOwn, defineAlive)}
log=${log}
boot; was=${boot ?? ''}
[ -z "$was" ] || [ "$boot" = "$was" ] || exit ${FOLLOW.restarted}
${follower === undefined ? claim : keepLog(follower)}
own "$log" && { read -r shell parents <${`${log}/shell`}; } 2>/dev/null || exit ${FOLLOW.gone}
out=${received.stdout} err=${received.stderr} code=
while [ -z "$code" ]; do
  if [ -e ${`${log}/${mark}.over`} ]; then code=${FOLLOW.over}; elif alive "$shell"; then sleep 0.1; else code=${FOLLOW.gone}; fi
  size=$(wc -c <${`${log}/err`}) || exit ${FOLLOW.gone}
  [ "$size" -le "$err" ] || tail -c "+$((err + 1))" ${`${log}/err`} | head -c "$((size - err))" >&2 || exit; err=$size
  size=$(wc -c <${`${log}/out`}) || exit ${FOLLOW.gone}
  [ "$size" -le "$out" ] || tail -c "+$((out + 1))" ${`${log}/out`} | head -c "$((size - out))" || exit; out=$size
done
exit "$code"`;
}

/**
 * Ends the process of sshd that served a lost connection. If only the network has failed, it still waits for its client:
 * the relay of the output would block when its buffers are full, and the shell would keep its lease.
 */
export function endConnection(log: string): Script {
  return sh`${defineChain}
${defineOwn}
chain $$; own=" $chain" parents=
own ${log} && { read -r shell parents <${`${log}/shell`}; } 2>/dev/null
for at in $parents; do
  read -r name <"/proc/$at/comm" || break
  case $name in sshd* | dropbear*) ;; *) continue ;; esac
  case $own in *" $at "*) ;; *) kill "$at" ;; esac
  break
done 2>/dev/null`;
}

/** Keeps `$log` beyond the end of its run, until {@link leaveLog}. */
export function keepLog(follower: string): Script {
  return sh`! own "$log" || true >"$log"/follower.${follower}`;
}

/** Removes `$log` if its run has ended and no other run reads it. */
const removeIfUnused = sh`set -- "$log"/follower.*; [ -e "$1" ] || [ ! -e "$log/ended" ] || rm -rf -- "$log"`;

/** Runs code for each `$log` that is this user's. */
function inLogs(logs: readonly string[], code: Script): Script {
  return sh`for log in ${logs}; do
${defineOwn}
own "$log" || continue
${code}
done`;
}

/** The end of following another run's log. */
export function leaveLog(log: string, follower: string): Script {
  return inLogs([log], sh`rm -f -- "$log"/follower.${follower}; ${removeIfUnused}`);
}

/** Removes the logs of a run at its end, which also ends their leases. */
export function removeLogs(logs: readonly string[]): Script {
  return inLogs(
    logs,
    sh`true >"$log/ended"; ${removeIfUnused}; [ ! -e "$log/held" ] || rm -f -- "$log/held"`,
  );
}

/** The same for logs with a payload that was given up. Its claim stays: it prevents that the payload runs if it arrives later. */
export function emptyLogs(logs: readonly string[]): Script {
  return inLogs(logs, sh`rm -f -- "$log/out" "$log/err" "$log/shell" "$log/held"`);
}

/** Removes the logs of this user's runs that were killed or have lost the host. */
export function sweepLogs(): Script {
  return sweep(
    LOGS,
    sh`case $name in *[!0-9a-f]*) false ;; esac && [ \${#name} = 18 ] &&
    ! { [ -f "$left/shell" ] && read -r shell parents <"$left/shell" && [ -d "/proc/$shell" ]; } &&
    [ -n "$(find "$left" -maxdepth 0 -mmin +${KEPT_MINUTES})" ]`,
  );
}

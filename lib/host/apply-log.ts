import { randomBytes } from 'node:crypto';
import { type Script, sh } from '../util/sh.ts';
import { defineChain, markShell } from './apply-record.ts';
import { defineBoot } from './boot.ts';

/**
 * Prefix of the folders that keep what a host's shell prints, from its first change on. They are in memory: nothing is
 * written to a disk, and a restart of the host removes them. Without this file system, nothing is kept.
 */
const LOGS = '/dev/shm/ts-play-log-';
/**
 * For how many minutes the log of an ended shell is kept: its run may be connecting again, or a batch that was given up may
 * still arrive from a slow network.
 */
const KEPT_MINUTES = 60;
/** The most that is kept of one shell, in blocks of 512 bytes: 64 MiB. */
const MAX_BLOCKS = 131_072;

/** The exit codes of {@link followScript}. */
export const FOLLOW = { over: 80, notBegun: 81, gone: 82, restarted: 83 } as const;

/** The path for a new log. */
export function newLog(): string {
  return `${LOGS}${randomBytes(9).toString('hex')}`;
}

/** Whether a path that another process names is that of a log. */
export function isLog(path: string): boolean {
  return path.startsWith(LOGS) && /^[0-9a-f]{18}$/.test(path.slice(LOGS.length));
}

/**
 * Makes a shell run the code and all later commands with a relay for its output: each stream goes through a `tee` that
 * continues to read when the connection is lost, so that no script fails because of a closed pipe. The relay belongs to
 * the shell, not to the batch, because a process that a script leaves running may keep its streams open forever.
 * The `tee` also writes the log. If the log exists before, its run has given up this shell: see {@link followScript}.
 *
 * From here on, the shell is the run's lease on the host. The log's file `shell` has its chain of processes: when it has
 * changed, the run has lost the host.
 */
export function relayed(code: Script, log: string): Script {
  const relay = (stream: Script) =>
    sh`{ trap '' PIPE XFSZ; ulimit -f ${MAX_BLOCKS} 2>/dev/null; exec tee ${stream} 2>/dev/null; }`;
  return sh`{ log=${log} out=/dev/null err=/dev/null
${defineChain()}
${markShell()}
if mkdir -m 700 "$log" 2>/dev/null; then
  out=$log/out err=$log/err; chain $$
  : >"$out"; : >"$err"; echo "$chain" >"$log/shell"
elif [ -d "$log" ]; then exit; fi
{ { { ${code}exec /bin/sh; } 2>&1 1>&3 3>&- | ${relay(sh`"$err"`)} 1>&2 3>&-; } 3>&1 | ${relay(sh`"$out"`)}; }; }
`;
}

/**
 * The beginning of a batch: claims it for the shell that runs it. A run that has lost its connection claims the batch in the
 * same way before it sends it again. Only one of them can, so no batch runs twice.
 */
export function claimBatch(log: string, mark: string): Script {
  return sh`[ ! -d ${log} ] || (set -C; : >${`${log}/${mark}`}) 2>/dev/null || exit 0`;
}

/** Marks a batch as over. */
export function endBatch(log: string, mark: string): Script {
  return sh`[ ! -d ${log} ] || : >${`${log}/${mark}.over`}`;
}

/** A batch that changes something, as it can be found on its host. */
export interface Logged {
  /** The log of its shell. */
  readonly log: string;
  readonly mark: string;
  /** How many bytes of each stream were read. */
  readonly received: { stdout: number; stderr: number };
  /** The host's boot when the batch was sent: after a restart, the batch is gone. */
  readonly boot: string | undefined;
}

/** Prints the rest of a log on both streams, up to the end of the batch. If the batch has not begun, it never will. */
export function followScript({ log, mark, received, boot }: Logged): Script {
  return sh`${defineBoot()}
boot; was=${boot ?? ''}
[ -z "$was" ] || [ "$boot" = "$was" ] || exit ${FOLLOW.restarted}
if mkdir -m 700 ${log} 2>/dev/null || (set -C; : >${`${log}/${mark}`}) 2>/dev/null; then exit ${FOLLOW.notBegun}; fi
{ read -r shell parents <${`${log}/shell`}; } 2>/dev/null || exit ${FOLLOW.gone}
out=${received.stdout} err=${received.stderr} code=
while [ -z "$code" ]; do
  if [ -e ${`${log}/${mark}.over`} ]; then code=${FOLLOW.over}; elif [ -d "/proc/$shell" ]; then sleep 0.1; else code=${FOLLOW.gone}; fi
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
  return sh`${defineChain()}
chain $$; own=" $chain"
{ read -r shell parents <${`${log}/shell`}; } 2>/dev/null
for at in $parents; do
  read -r name <"/proc/$at/comm" || break
  case $name in sshd* | dropbear*) ;; *) continue ;; esac
  case $own in *" $at "*) ;; *) kill "$at" ;; esac
  break
done 2>/dev/null`;
}

/** The files of a log without its claims. */
export function outputOf(log: string): readonly string[] {
  return ['out', 'err', 'shell'].map((name) => `${log}/${name}`);
}

/** Removes the logs of a run at its end. */
export function removeLogs(logs: readonly string[]): Script {
  return sh`rm -rf -- ${logs}`;
}

/** Removes the logs of this user's runs that were killed or have lost the host. Any user can create names beside them. */
export function sweepLogs(): Script {
  return sh`for left in ${LOGS}??????????????????; do
  case \${left##*/ts-play-log-} in *[!0-9a-f]*) continue ;; esac
  [ ! -L "$left" ] && [ -d "$left" ] && [ -O "$left" ] || continue
  if [ -f "$left/shell" ] && read -r shell parents <"$left/shell" && [ -d "/proc/$shell" ]; then continue; fi
  [ -z "$(find "$left" -maxdepth 0 -mmin +${KEPT_MINUTES})" ] || rm -rf -- "$left"
done 2>/dev/null`;
}

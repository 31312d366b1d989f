// Finds the exit codes of a guard's parts, which POSIX sh discards within `a | b`, `$(a)` and `! a`.
import type { Probe, Reply } from '../../model/fact.ts';
import { sh } from '../../util/sh.ts';

/** A command of a guard that has ended with a code other than 0. */
export interface Part {
  readonly code: number;
  readonly hasPrinted: boolean;
  /** Where the shell has discarded the code. Undefined if the guard could read it. */
  readonly lostIn?: 'pipeline' | 'substitution' | 'negation' | undefined;
  /** Whether the command around it has succeeded, so that the guard could not notice the failure. */
  readonly isMasked?: boolean;
  /** Whether a later `test` has succeeded because an operand was empty. */
  readonly isTakenForEmpty?: boolean;
}

/** A line with the trap that wrote it, `$?`, and the codes of the last pipeline. `piped` means that its subshell writes to a pipe. */
const STATUS = /^ts-play-status (piped-)?(next|exit) (\d+) ([\d ]+)$/;
const EMPTY = 'ts-play-status empty';
const SIGPIPE = 141;

/** sudo ends with 1 for a missing program, so it is then asked for the program. */
const PRELUDE = sh`# This script is for bash, not for POSIX sh.
# shellcheck disable=SC3000-SC3999
exec 97>&2; printf '\nts-play-status start\n' >&97
sudo() {
  env sudo "$@" && return; local code=$? program="$1"; [[ $1 != -u ]] || program=$3
  case $code:$program in 1:-* | 1:*=*) ;; 1:*) env sudo -n -l "$@" >/dev/null 2>&1 || code=127 ;; esac
  return "$code"
}
ts_play_test() {
  builtin "$@" || return
  local IFS=%; case $*% in *%-z%%* | *%%!=%* | *%!=%%*) printf '\n%s\n' ${EMPTY} >&97 ;; esac
}
test() { ts_play_test test "$@"; }; alias '[=ts_play_test ['
ts_play_status() {
  case \${FUNCNAME[1]-} in ts_play_status | ts_play_test | test) return 0 ;; esac
  local IFS=' ' piped=; if [[ -p /dev/fd/1 ]]; then piped=piped-; fi
  case $* in *[1-9]*) printf '\nts-play-status %s\n' "$piped$*" >&97 ;; esac
  if [[ $BASH_SUBSHELL != "$ts_play_level" ]]; then trap 'ts_play_status exit $? "\${PIPESTATUS[@]}"' EXIT; fi
  ts_play_level=$BASH_SUBSHELL
}
# Without a trap on ERR, bash replaces the subshell of a substitution with its only command.
ts_play_level=0; set -ET; trap : ERR; trap 'ts_play_status next $? "\${PIPESTATUS[@]}"' DEBUG`;

/** Where sh is dash, a guard must give the same answer in bash. UID and EUID are writable only if bash has inherited them. */
const LIKE_DASH = sh`# shellcheck disable=SC3000-SC3999
set +B; unset UID EUID GROUPS RANDOM SECONDS
echo() { local IFS=' '; case \${1-} in -n) shift; printf %b "$*" ;; *) printf '%b\n' "$*" ;; esac; }`;

/** The reply of a probe that has run in bash has the parts of its guard. */
export type TracedReply = Reply & { readonly parts?: readonly Part[] };

/** Runs a probe in bash, if the host has it, and adds status lines to its standard error. */
export function traced(probe: Probe): Probe {
  const script = sh`ts_play_probe=${probe.script.quoted()}
command -v bash >/dev/null || { eval "$ts_play_probe"; exit; }
# shellcheck disable=SC2028
if [ "$(echo '\t')" = '\t' ]; then ts_play_dash=; else ts_play_dash=${LIKE_DASH.quoted()}; fi
printf '%s\n' "$ts_play_dash" ${PRELUDE.quoted()} "$ts_play_probe" | env \${ts_play_dash:+UID= EUID=} bash --posix`;
  return { ...probe, script };
}

/** Replaces the status lines with the parts. What precedes them, such as a warning of sudo, is not from the guard. */
export function withParts(reply: Reply): TracedReply {
  const [, output] = reply.stderr.split(/^ts-play-status start$/m);
  if (output === undefined) return reply;
  return {
    ...reply,
    stderr: output.replaceAll(/\nts-play-status .*\n?/g, '').trim(),
    parts: partsIn(output),
  };
}

/** A message belongs to the next pipeline that fails, and stays with its codes while functions and subshells pass them on. */
function partsIn(output: string): readonly Part[] {
  const parts: Part[] = [];
  const printed = new Set<number>();
  let [previous, hasMessage] = [[] as readonly number[], false];
  const lines = output.split('\n').filter(Boolean);
  for (const [at, line] of lines.entries()) {
    const [, isPiped, trap, status, list] = STATUS.exec(line) ?? [];
    const codes = list?.split(' ').map(Number);
    hasMessage ||= !codes && line !== EMPTY;
    if (!codes?.some(Boolean)) continue;
    // Bash repeats a status before each member of the next pipeline, while the earlier members already print.
    const isNew = `${codes}` !== `${previous}`;
    if (hasMessage && (isNew || trap === 'exit')) {
      for (const code of codes) printed.add(code);
      hasMessage = false;
    }
    previous = codes;
    // The next line of the parent shell has the code of a subshell, unless a command has replaced it.
    const passedOn = STATUS.exec(lines[at + 1] ?? '')?.[4]?.split(' ');
    const isMasked = status === '0' || (trap === 'exit' && !!isPiped && !passedOn?.includes(`${status}`));
    const isTakenForEmpty = lines.includes(EMPTY, at);
    for (const [index, code] of codes.entries()) {
      const isDiscarded = index < codes.length - 1 || (trap === 'exit' && isPiped);
      const discarded = isPiped && codes.at(-1) !== 0 ? 'substitution' : 'pipeline';
      const lostIn = isDiscarded ? discarded : status === '0' && isNew ? 'negation' : undefined;
      if (code !== 0 && code !== SIGPIPE)
        parts.push({ code, hasPrinted: false, lostIn, isMasked, isTakenForEmpty });
    }
  }
  return parts.map((part) => ({ ...part, hasPrinted: printed.has(part.code) }));
}

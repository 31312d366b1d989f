// Repeats a guard in bash, to log the exit codes that POSIX sh discards. `guard-parts.ts` reads the log.
import { argumentsOf } from '../../model/arguments/arguments-of.ts';
import type { Probe } from '../../model/fact.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { sh } from '../../util/sh.ts';
import type { ConvergeOptions } from './options.ts';

/**
 * Bash calls `ts_play_next` before each simple command, which then gets its own file for standard error. A compound member of a
 * pipeline causes no call in its parent, so it adds itself to `.members`; it logs its own codes, unless bash has replaced it with
 * its only command. Between the members of a pipeline, bash has an odd number of pipes open, and repeats the previous codes.
 * sudo ends with 1 for a missing program, so it is asked for the program.
 */
const TRACER = sh`# This script is for bash, not for POSIX sh.
# shellcheck disable=SC3000-SC3999
ts_play_log() { local IFS=' '; printf '%s\n' "$*" >>"$ts_play_dir/log"; }
command_not_found_handle() { ts_play_log missing 127 127; return 127; }
ts_play_sudo() {
  env sudo "$@" && return; local code=$? program="\${1-}"; [[ $program != -u ]] || program=\${3-}
  case $code:$program in 1:-* | 1:*=*) ;; 1:*) env sudo -n -l "$@" >/dev/null 2>&1 || command_not_found_handle || : ;; esac
  return "$code"
}
ts_play_test() { builtin "$@" || return; local IFS=%; case $*% in *%-z%%* | *%%!=%* | *%!=%%*) ts_play_log empty 0 0 ;; esac; }
test() { ts_play_test test "$@"; }; alias '[=ts_play_test ['
ts_play_printed() {
  local count=$ts_play_count fd pipes=0 pid pids members files=()
  for fd in 3 4 5 6 7 8 9; do [[ ! -p /dev/fd/$fd ]] || pipes=$((pipes + 1)); done
  while ((pipes % 2 == 0 && \${#files[@]} < \${#codes[@]})); do
    pids=() members=(); { mapfile -t pids <"$ts_play_dir/$ts_play_pid-$count.members"; } 2>/dev/null || :
    for pid in \${pids[@]+"\${pids[@]}"}; do members[pid]=$pid-1; [[ ! -e $ts_play_dir/$pid-2.err ]] || members[pid]=none; done
    if [[ \${#codes[@]}:\${members[*]-} = 1:*none ]]; then members=(); fi
    files=("$ts_play_pid-$count" \${members[@]+"\${members[@]}"} \${files[@]+"\${files[@]}"}) count=$((count - 1))
  done
  for ((fd = 1; fd <= \${#codes[@]} && pipes % 2 == 0; fd++)); do [[ ! -s $ts_play_dir/\${files[-fd]}.err ]] || codes[-fd]+='!'; done
}
ts_play_report() {
  local kind=next codes=("\${@:2}"); (($# > 2 || $1 == 0)) || codes=("$1")
  case $* in *[2-9]* | *1[0-9]*) ts_play_printed ;; esac
  case $ts_play_untested:$BASH_COMMAND in :* | *'$?'* | *:exit | *:return | "1:$ts_play_command") ;; *) kind=untested ;; esac
  ts_play_log "$kind" "$1" "\${codes[@]}"
}
ts_play_exit() {
  local kind=exit; [[ ! -p /dev/fd/1 || /dev/fd/1 -ef /proc/$ts_play_parent/fd/1 ]] || kind=$ts_play_capture
  ts_play_log "$kind" "$1" "$1"
}
ts_play_return() { case \${FUNCNAME[1]-} in ts_play_* | test | sudo | command_not_found_handle) ;; *) ts_play_count=$ts_play_previous ;; esac; }
ts_play_next() {
  case $* in *[1-9]*) ts_play_report "$@" ;; esac
  if [[ $BASHPID != "$ts_play_pid" ]]; then
    { IFS=' ' read -r _ _ _ ts_play_parent _ <"/proc/$BASHPID/stat"; } 2>/dev/null || :
    [[ $ts_play_parent:\${#FUNCNAME[@]} != "$ts_play_pid:$ts_play_depth" ]] || printf '%s\n' "$BASHPID" >>"$ts_play_dir/$ts_play_pid-$ts_play_count.members"
    ts_play_capture=piped; [[ ! $ts_play_command =~ $ts_play_assignment || $ts_play_command = *')'*'$('* ]] || ts_play_capture=assigned
    ts_play_pid=$BASHPID ts_play_count=0; trap 'ts_play_exit $?' EXIT
  fi
  [[ -z \${FUNCNAME[1]-} ]] || trap ts_play_return RETURN
  ts_play_previous=$ts_play_count ts_play_untested= ts_play_depth=\${#FUNCNAME[@]} ts_play_command=$BASH_COMMAND
  [[ -z $ts_play_has_sudo ]] || { unset -f sudo; ts_play_has_sudo=; }
  case $1:$BASH_COMMAND in
    0:exit\ * | 0:return\ *) return 0 ;; # The previous command has printed their message.
    *:sudo\ * | *=*\ sudo\ *) declare -F sudo >/dev/null || { sudo() { ts_play_sudo "$@"; }; ts_play_has_sudo=1; } ;;
  esac
  ts_play_count=$((ts_play_count + 1))
  if [[ /dev/fd/2 -ef $ts_play_file ]]; then ts_play_file=$ts_play_dir/$BASHPID-$ts_play_count.err; exec 2>>"$ts_play_file"; fi
}
ts_play_dir=$1 ts_play_file=$1/0.err ts_play_pid= ts_play_parent= ts_play_count=0 ts_play_depth= ts_play_untested= ts_play_command=
ts_play_has_sudo= ts_play_previous=0 ts_play_assignment='^[[:alnum:]_]+="?[$][(].*[)]"?$'; set --
# Bash also calls ts_play_next before the command of a trap, which must not count.
set -ET; trap 'ts_play_untested=1 ts_play_count=$ts_play_previous' ERR
trap 'case $BASH_SUBSHELL:\${FUNCNAME-} in 0:* | *:ts_play_* | *:test | *:sudo | *:command_not_found_handle) ;; *) ts_play_next $? "\${PIPESTATUS[@]}" ;; esac' DEBUG`;

/** Where sh is dash, a guard must take the same path in bash. UID and EUID are writable only if bash has inherited them. */
const LIKE_DASH = sh`# shellcheck disable=SC3000-SC3999
set +B; unset UID EUID GROUPS RANDOM SECONDS
ts_play_echo() { local IFS=' '; case \${1-} in -n) shift; printf %b "$*" ;; *) printf '%b\n' "$*" ;; esac; }; alias echo=ts_play_echo`;

/** Runs a probe in sh, unless it `prefersBash`, and then in bash. The trace follows on standard error, if the host has bash. */
export function traced(probe: Probe, prefersBash: boolean): Probe {
  const script = sh`ts_play_probe=${probe.script.quoted()}; echo ts-play-guard >&2
${prefersBash ? sh`command -v bash >/dev/null` : sh`false`} || (eval "$ts_play_probe"); code=$?
command -v bash >/dev/null && dir=$(mktemp -d /dev/shm/ts-play-guard.XXXXXX 2>/dev/null || mktemp -d 2>/dev/null) || exit "$code"
trap 'rm -rf "$dir"' EXIT; trap exit HUP INT TERM; : >"$dir/log"
# shellcheck disable=SC2028
if [ "$(echo '\t')" = '\t' ]; then dash=; else dash=${LIKE_DASH.quoted()}; fi
printf '%s\n' "$dash" ${TRACER.quoted()} "$ts_play_probe" |
  env \${dash:+UID= EUID=} bash --posix -s "$dir" >"$dir/out" 2>"$dir/0.err" 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
printf '\nts-play-trace %s %s\n' "$?" "$(find "$dir" -name '*.err' -size +0 | wc -l)" >&2
{ cat "$dir/out"; echo ts-play-parts; uniq "$dir/log"; } >&2; exit "$code"`;
  return { ...probe, script };
}

/** The text of a task's `unless`, or an empty string. */
export function guardOf(task: Task): string {
  return String((hasTrait(task, 'hasGuard') && argumentsOf(task)['unless']) || '').trim();
}

/** Without this syntax, a guard is one command, and bash would learn nothing about it. */
export function isCompound(task: Task): boolean {
  return /[|&;$`!(<>\n]|\[\[|==|^(?:\.|source|eval) /.test(guardOf(task));
}

/** The task's probe. With `unlessAnswers` and from level 4, it traces a guard at once, because a part may fail without a message. */
export function probeOf(task: Task, options: ConvergeOptions): Probe {
  const isTraced =
    isCompound(task) && (argumentsOf(task)['unlessAnswers'] || options.isFatal?.('failed-guard-part'));
  // Level 4 was released with the meaning that `&>` has in bash. For sh, it ends a background command, which always succeeds.
  return isTraced ? traced(task.probe, guardOf(task).includes('&>')) : task.probe;
}

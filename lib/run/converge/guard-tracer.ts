// Runs a guard in bash, to log the exit codes that POSIX sh discards. `guard-parts.ts` reads the log.
import { argumentsOf } from '../../model/arguments/arguments-of.ts';
import type { Probe } from '../../model/fact.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { lines, sh } from '../../util/sh.ts';
import type { ConvergeOptions } from './options.ts';

/**
 * Bash calls `ts_play_next` before each simple command, which then gets its own file for standard error. A compound member of a
 * pipeline causes no call in its parent, so it adds itself to `.members`; it logs its own codes, unless bash has replaced it with
 * its only command. Between the members of a pipeline, bash has an odd number of pipes open, and repeats the previous codes.
 * A process that only starts a subshell causes no call either, so the subshell acts for it, until that process runs a command.
 * sudo ends with 1 for a missing program, so it is asked for the program. `wait` has the message of its job.
 * The answer of this run counts, so the tracer must not touch the guard's variables, not even `BASH_REMATCH`.
 */
const TRACER = sh`# This script is for bash, not for POSIX sh.
# shellcheck disable=SC3000-SC3999
ts_play_log() { local IFS=' '; printf '%s\n' "$*" >>"$ts_play_dir/log"; }
command_not_found_handle() { ts_play_log missing 127 127; printf 'bash: %s: command not found\n' "$1" >&2; return 127; }
ts_play_sudo() {
  builtin command sudo "$@" && return; local tp_code=$? tp_program="\${1-}"; [[ $tp_program != -u ]] || tp_program=\${3-}
  case $tp_code:$tp_program in 1:-* | 1:*=*) ;; 1:*) builtin command sudo -n -l "$@" >/dev/null 2>&1 || ts_play_log missing 127 127 ;; esac
  return "$tp_code"
}
ts_play_wait() {
  builtin wait "$@" && return; local tp_code=$? tp_job="\${*: -1}"; [[ $tp_job != *[!0-9]* ]] || tp_job=\${!:-0}
  [[ ! -s \${ts_play_jobs[tp_job]-} ]] || ts_play_log job "$tp_code" "$tp_code!"; return "$tp_code"
}; alias wait=ts_play_wait
ts_play_list() { printf '%s\n' "\${ts_play_file##*/}" >>"$ts_play_dir/order"; }
ts_play_test() { builtin "$@" || return; local IFS=%; case $*% in *%-z%%* | *%%!=%* | *%!=%%*) ts_play_log empty 0 0 ;; esac; }
test() { ts_play_test test "$@"; }; alias '[=ts_play_test ['
ts_play_printed() {
  local tp_count=$ts_play_count tp_fd tp_pipes=0 tp_pid tp_pids tp_members tp_files=()
  for tp_fd in 3 4 5 6 7 8 9; do [[ ! -p /dev/fd/$tp_fd ]] || tp_pipes=$((tp_pipes + 1)); done
  while ((tp_pipes % 2 == 0 && \${#tp_files[@]} < \${#tp_codes[@]})); do
    tp_pids=() tp_members=(); { mapfile -t tp_pids <"$ts_play_dir/$ts_play_pid-$tp_count.members"; } 2>/dev/null || :
    for tp_pid in \${tp_pids[@]+"\${tp_pids[@]}"}; do
      tp_members[\${tp_pid%:*}]=\${tp_pid#*:}-1; [[ ! -e $ts_play_dir/\${tp_pid#*:}-2.err ]] || tp_members[\${tp_pid%:*}]=none
    done
    if [[ \${#tp_codes[@]}:\${tp_members[*]-} = 1:*none ]]; then tp_members=(); fi
    tp_files=("$ts_play_pid-$tp_count" \${tp_members[@]+"\${tp_members[@]}"} \${tp_files[@]+"\${tp_files[@]}"}) tp_count=$((tp_count - 1))
  done
  for ((tp_fd = 1; tp_fd <= \${#tp_codes[@]} && tp_pipes % 2 == 0; tp_fd++)); do
    [[ ! -s $ts_play_dir/\${tp_files[\${#tp_files[@]} - tp_fd]}.err ]] || tp_codes[\${#tp_codes[@]} - tp_fd]+='!'
  done
}
ts_play_report() {
  local tp_kind=next tp_codes=("\${@:2}"); (($# > 2 || $1 == 0 || $1 == 1 && $2 > 1)) || tp_codes=("$1")
  case $* in *[2-9]* | *1[0-9]*) ts_play_printed ;; esac
  case $ts_play_untested:$BASH_COMMAND in :* | *'$?'* | *:exit | *:return | "1:$ts_play_command") ;; *) tp_kind=untested ;; esac
  ts_play_log "$tp_kind" "$1" "\${tp_codes[@]}"
}
ts_play_exit() {
  local tp_kind=exit; [[ ! -p /dev/fd/1 || /dev/fd/1 -ef /proc/$ts_play_parent/fd/1 ]] || tp_kind=$ts_play_capture
  ts_play_log "$tp_kind" "$1" "$1"; ts_play_list
  [[ $tp_kind != exit || -z $ts_play_proxied ]] || printf '%s\n' "$ts_play_capture $1 $1" >|"$ts_play_dir/$ts_play_proxied.code"
}
ts_play_return() { case \${FUNCNAME[1]-} in ts_play_* | test | sudo | command_not_found_handle) ;; *) ts_play_count=$ts_play_previous ;; esac; }
ts_play_next() {
  trap - RETURN # If a trap runs within this one, bash forgets the earlier members of a pipeline.
  case $* in *[1-9]*) ts_play_report "$@" ;; esac
  if [[ $BASHPID != "$ts_play_pid" ]]; then
    { IFS=' ' read -r _ _ _ ts_play_parent _ <"/proc/$BASHPID/stat"; } 2>/dev/null || :
    local tp_top=$BASHPID tp_above="$ts_play_parent"
    while [[ $ts_play_pid && $tp_above != "$ts_play_pid" ]] && ((tp_above > 1)); do
      tp_top=$tp_above; { IFS=' ' read -r _ _ _ tp_above _ <"/proc/$tp_top/stat"; } 2>/dev/null || tp_above=0
    done
    [[ $tp_above:\${#FUNCNAME[@]} != "$ts_play_pid:$ts_play_depth" ]] || printf '%s\n' "$tp_top:$BASHPID" >>"$ts_play_dir/$ts_play_pid-$ts_play_count.members"
    [[ ! -e $ts_play_dir/$BASHPID.code ]] || : >|"$ts_play_dir/$BASHPID.code"
    ts_play_capture=piped ts_play_proxied=
    [[ $tp_top = "$BASHPID" || $ts_play_command != *'$('* || ! -p /dev/fd/1 || /dev/fd/1 -ef /proc/$ts_play_pid/fd/1 ]] || ts_play_proxied=$tp_top
    [[ -z $ts_play_proxied ]] || printf 'unknown 1 1\n' >|"$ts_play_dir/$tp_top.code"
    case \${ts_play_command#*=} in
      *')'*'$('*) ;;
      '$('*')' | '"$('*')"') [[ \${ts_play_command%%=*} = *[![:alnum:]_]* ]] || ts_play_capture=assigned ;;
    esac
    ts_play_pid=$BASHPID ts_play_count=0; trap 'ts_play_exit $?' EXIT
  else ts_play_list; : "\${ts_play_jobs[\${!:-0}]=$ts_play_file}"
  fi
  ts_play_previous=$ts_play_count ts_play_untested= ts_play_depth=\${#FUNCNAME[@]} ts_play_command=$BASH_COMMAND
  [[ -z $ts_play_has_sudo ]] || { unset -f sudo; ts_play_has_sudo=; }
  case $1:$BASH_COMMAND in
    0:exit\ * | 0:return\ *) return 0 ;; # The previous command has printed their message.
    *:sudo\ * | *=*\ sudo\ *) declare -F sudo >/dev/null || { sudo() { ts_play_sudo "$@"; }; ts_play_has_sudo=1; } ;;
  esac
  ts_play_count=$((ts_play_count + 1))
  local tp_file="$ts_play_dir/$BASHPID-$ts_play_count.err"
  if [[ /dev/fd/2 -ef $ts_play_file ]] && true >>"$tp_file"; then ts_play_file=$tp_file; exec 2>>"$tp_file"; fi
}
ts_play_file=$ts_play_dir/0.err ts_play_pid= ts_play_parent= ts_play_count=0 ts_play_depth= ts_play_untested= ts_play_command=
ts_play_has_sudo= ts_play_previous=0 ts_play_proxied=
# Bash also calls ts_play_next before the command of a trap, which must not count.
set -ET; trap 'ts_play_untested=1 ts_play_count=$ts_play_previous' ERR
trap 'case $BASH_SUBSHELL:\${FUNCNAME-} in 0:* | *:ts_play_* | *:test | *:sudo | *:command_not_found_handle) ;; *) ts_play_next $? "\${PIPESTATUS[@]}"; [[ -z \${FUNCNAME-} ]] || trap ts_play_return RETURN ;; esac' DEBUG`;

/** Where sh is dash, a guard must give the same answer in bash. UID and EUID are writable only if bash has inherited them. */
const LIKE_DASH = sh`# shellcheck disable=SC3000-SC3999
set +B; unset UID EUID GROUPS RANDOM SECONDS
ts_play_echo() { local IFS=' '; case \${1-} in -n) shift; printf %b "$*" ;; *) printf '%b\n' "$*" ;; esac; }; alias echo=ts_play_echo`;

/** The probe searches for commands with `ts_play_find`, so `command -v time` finds neither a keyword of bash nor a part of the tracer. */
const PRELUDE = sh`# shellcheck disable=SC3000-SC3999
ts_play_dir=$1 ts_play_find=ts_play_find; set --
ts_play_find() {
  case $1\${2-}:\${*: -1}:$(builtin type -t -- "\${*: -1}") in
    type-*) "$@" ;;
    *:keyword | *:builtin | *:alias | *:test:function) /bin/sh -c '"$@"' sh "$@" ;;
    *) "$@" ;;
  esac || return 1
}`;

const RUN_IN_BASH = sh`echo ts-play-guard >&2
command -v bash >/dev/null || { eval "$ts_play_probe"; exit; }
# shellcheck disable=SC2028
if [ "$(echo '\t')" = '\t' ]; then ts_play_dash=; else ts_play_dash=${LIKE_DASH.quoted()}; fi
ts_play_run() {
  printf '%s\n' "$ts_play_dash" ${PRELUDE.quoted()} "$1" "$ts_play_probe" |
    env \${ts_play_dash:+UID= EUID=} bash --posix -s "$ts_play_dir" 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
}
ts_play_dir=$(mktemp -d /dev/shm/ts-play-guard.XXXXXX 2>/dev/null || mktemp -d 2>/dev/null) || { ts_play_run :; exit; }
trap 'rm -rf "$ts_play_dir"' EXIT; trap exit HUP INT TERM
{ echo 0.err >"$ts_play_dir/order" && true >"$ts_play_dir/log"; } 2>/dev/null || { ts_play_run :; exit; }
ts_play_run ${TRACER.quoted()} 2>"$ts_play_dir/0.err"; code=$?
cd "$ts_play_dir" || exit
for file in $(cat order) *.err; do [ ! -s "$file" ] || { cat "$file" >&2; rm -f "$file"; }; done
{ printf '\nts-play-parts\n'; uniq log; cat ./*.code 2>/dev/null; } >&2; exit "$code"`;

/** Runs a probe once, in bash if the host has it. With a temporary directory, the log follows the messages on standard error. */
export function traced(probe: Probe): Probe {
  return { ...probe, script: lines(sh`ts_play_probe=${probe.script.quoted()}`, RUN_IN_BASH) };
}

/** The task's probe. With `unlessAnswers` and from level 4, it traces a guard at once, because a part may fail without a message. */
export function probeOf(task: Task, options: ConvergeOptions): Probe {
  if (!hasTrait(task, 'hasGuard')) return task.probe;
  const { unless, unlessAnswers } = argumentsOf(task);
  return unless && (unlessAnswers || options.isFatal?.('failed-guard-part'))
    ? traced(task.probe)
    : task.probe;
}

// POSIX sh discards the exit codes within `a | b`, `$(a)` and `! a`, and dash gives `command -v` the code of a missing program.

import { FAILED_PART } from '../../model/fact-failure.ts';
import { type Script, sh } from '../../util/sh.ts';
import { inContext, type ScriptContext } from './script-context.ts';

/** By exit code, the syntax that can make it misleading. Other guards are not repeated, to save time. */
const DOUBTFUL = { 0: /! [^-]|(?:-z|!=) /, 1: /[|;`\n]|\$\(|sudo /, 127: /(?:command -v|type) / };

/**
 * Repeats a guard in bash, and corrects `$unless_code` from the exit codes of its parts. A program that runs and fails without a message
 * has answered, as in `getent passwd x | grep -q y`. sudo ends with 1 for a missing program, so it is asked for the program.
 */
export function hiddenFailure(guard: Script, context: ScriptContext): Script | false {
  const codes = Object.entries(DOUBTFUL).flatMap(([code, syntax]) =>
    syntax.test(String(guard)) ? code : [],
  );
  if (codes.length === 0) return false;
  const body = sh`{
${inContext(guard, context)}
} </dev/null >/dev/null`;
  const repeated = sh`# This script is for bash, not for POSIX sh.
# shellcheck disable=SC3000-SC3999
command_not_found_handle() { echo "$1" >&2; echo 127 >&3; return 127; }
sudo() {
  local program="$1"; [ "$1" != -u ] || program=$3
  case $program in -* | *=*) ;; *) command sudo -n -l "$@" >/dev/null 2>&1 || echo 127 >&3 ;; esac
  command sudo "$@"
}
inspect_parts() {
  while [ $# -gt 1 ]; do case $1 in 0 | 141) ;; *) echo "$1" >&3 ;; esac; shift; done
  [ "$BASH_SUBSHELL" = "$inspected" ] || [ ! -p /dev/fd/1 ] || trap 'inspect_parts "\${PIPESTATUS[@]}" 0' EXIT
  inspected=$BASH_SUBSHELL
}
# Without a trap on ERR, bash replaces the subshell of a substitution with its only command.
inspected=0; set -ET; trap : ERR; trap 'inspect_parts "\${PIPESTATUS[@]}"' DEBUG
${body}
[ $? != 1 ] || echo no >&3`;
  // Without bash, a message is the only sign of a failed part.
  return sh`for doubtful in ${codes}; do
  [ "$unless_code" = "$doubtful" ] || continue
  if command -v bash >/dev/null; then
    found=$(exec 3>&1; message=$(printf %s ${repeated.quoted()} | bash --posix 2>&1) || :; [ -n "$message" ]) ||
      case $unless_code:$found in 127:no | 1:127*) ;; *) found= ;; esac
  elif [ -n "$(printf %s ${body.quoted()} | sh 2>&1)" ]; then found=$((unless_code ? unless_code : 1))
  else found=; [ "$unless_code" != 127 ] || found=no
  fi
  case $found in no) [ "$unless_code" = 0 ] || unless_code=1 ;; [0-9]*) unless_code=\${found%%[!0-9]*}; echo ${FAILED_PART} ;; esac
  break
done`;
}

// POSIX sh discards the exit codes within `a | b`, `$(a)` and `! a`, and dash gives `command -v` the code of a missing program.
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
  const repeated = sh`# This script is for bash, not for POSIX sh.
# shellcheck disable=SC3000-SC3999
command_not_found_handle() { echo "$1" >&2; echo 127 >&3; return 127; }
sudo() {
  local program="$1"; [ "$1" != -u ] || program=$3
  case $program in -* | *=*) ;; *) command sudo -n -l "$@" >/dev/null 2>&1 || echo 127 >&3 ;; esac
  command sudo "$@"
}
{
${inContext(guard, context)}
} </dev/null >/dev/null
set -- $? "\${PIPESTATUS[@]}"
[ "$1" = 0 ] || for code; do case $code in 0 | 1 | 141) ;; *) echo "$code" >&3 ;; esac; done
[ "$1" != 1 ] || echo 1 >&3`;
  return sh`for doubtful in ${codes}; do
  [ "$unless_code" = "$doubtful" ] && command -v bash >/dev/null || continue
  found=$(exec 3>&1; message=$(printf %s ${repeated.quoted()} | bash --posix 2>&1) || :; [ -n "$message" ]) ||
    case $unless_code:$found in 127:1 | 1:127*) ;; *) found= ;; esac
  [ -z "$found" ] || unless_code=\${found%%[!0-9]*}
  break
done`;
}

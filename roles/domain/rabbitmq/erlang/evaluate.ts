import { type Script, sh } from '../../../../lib/index.ts';
import { knownTool, setNode } from '../node/commands.ts';
import { hasLostAddress, isFrozen, mayAnswer } from '../node/process.ts';

/** What stands in `$answer` if the broker's process runs, but neither tool got an answer. */
export const SILENT = 'TSPLAY-SILENT';

/** What stands in `$answer` if the code is not valid Erlang. The error follows it. */
export const INVALID = 'TSPLAY-INVALID';

/**
 * Makes the broker evaluate Erlang that ends in a call of envelope.erl, and sets `$answer` to what the tool printed. The code is
 * sent only to stdin.
 *
 * erl_call takes about 10 ms. It runs as root unless the broker is foreign, because `runuser` takes as long again, and erl_call
 * writes no files. Some packages of Erlang lack it, and it can't speak TLS. Then `rabbitmqctl eval` is used, which takes a second.
 * Don't add `-q`: with it RabbitMQ 4's tools don't read stdin.
 *
 * `rabbitmqctl` would need a minute to give up on an address that the host has lost.
 *
 * An error of erl_call's evaluation means invalid code, except for `undef`: a broker that boots or stops may lack modules.
 * @param seconds for a call that may take longer than 10 s
 */
export function evaluate(code: Script, seconds?: number): Script {
  // All calls have the same node name by default, so a long one would lock the others out.
  const options = seconds === undefined ? ['-timeout', '10'] : ['-r', '-timeout', String(seconds)];
  return sh`${setNode}
query=${code}
${isFrozen} && answer="${SILENT} Error: its process is frozen" || answer=$(printf '%s\n' "$query" |
  HOME=$broker_home \${broker_pid:+as_broker} erl_call $name "$node" ${options} -e 2>/dev/null 9>&-) || :
case $answer in
  ${ANSWERED} | ${SILENT}*) ;;
  *) case $answer in *'{undef,'*) invalid= ;; '{error,'*) invalid=$answer ;; *) invalid= ;; esac
    answer=
    may_answer() ${mayAnswer}
    if ${hasLostAddress} && may_answer; then answer="${SILENT} Error: its host no longer has the address $own_address"
    elif may_answer; then
      answer=$(printf '%s\n' "$query" | ${knownTool('rabbitmqctl', 'eval')} 2>&1) || [ $? != ${BAD_INPUT} ] || invalid=\${invalid:-$answer}
      case $answer in
        ${ANSWERED}) ;;
        *) if ! may_answer; then answer=
          elif [ -n "$invalid" ]; then answer="${INVALID} $invalid"
          else answer="${SILENT} $answer"; fi ;;
      esac
    fi ;;
esac`;
}

/** The exit code of `rabbitmqctl` for an expression that it cannot parse. */
const BAD_INPUT = 65;

const ANSWERED = sh`*:END* | *ts_play_done* | *'TS-PLAY FAILED'*`;

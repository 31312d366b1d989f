import { type Script, sh } from '../../../../lib/index.ts';
import { setNode, tool } from '../scripts/commands.ts';
import { mayAnswer } from '../scripts/process.ts';

/** What stands in `$answer` if the broker's process runs, but neither tool got an answer. */
export const SILENT = 'TSPLAY-SILENT';

/**
 * Makes the broker evaluate Erlang that ends in a call of envelope.erl, and sets `$answer` to what the tool printed. The code is
 * sent only to stdin.
 *
 * erl_call takes about 10 ms. It runs as root unless the broker is foreign, because `runuser` takes as long again, and erl_call
 * writes no files. Some packages of Erlang lack it, and it can't speak TLS. Then `rabbitmqctl eval` is used, which takes a second.
 * Don't add `-q`: with it RabbitMQ 4's tools don't read stdin.
 * @param seconds for a call that may take longer than 10 s
 */
export function evaluate(code: Script, seconds?: number): Script {
  // All calls have the same node name by default, so a long one would lock the others out.
  const options = seconds === undefined ? ['-timeout', '10'] : ['-r', '-timeout', String(seconds)];
  return sh`${setNode}
query=${code}
answer=$(printf '%s\n' "$query" |
  HOME=$broker_home \${broker_pid:+as_broker} erl_call $name "$node" ${options} -e 2>/dev/null 9>&-) || :
case $answer in
  ${ANSWERED}) ;;
  *) answer=
    may_answer() ${mayAnswer}
    if may_answer; then
      answer=$(printf '%s\n' "$query" | ${tool('rabbitmqctl', 'eval')} 2>&1) || :
      case $answer in ${ANSWERED}) ;; *) if may_answer; then answer="${SILENT} $answer"; else answer=; fi ;; esac
    fi ;;
esac`;
}

const ANSWERED = sh`*:END* | *ts_play_done* | *'TS-PLAY FAILED'*`;

import { gunzipSync } from 'node:zlib';
import {
  type Fact,
  type JointProbe,
  lines,
  type Reply,
  type Script,
  Secret,
  sh,
} from '../../../../lib/index.ts';
import { evaluate, tool } from '../scripts/commands.ts';
import { findBroker, isUp } from '../scripts/process.ts';

/**
 * Evaluates Erlang from stdin with `rabbitmqctl`, the slow way. Don't add `-q`: with it RabbitMQ 4's tools don't read
 * stdin.
 */
export const EVAL = tool('rabbitmqctl', 'eval');

/**
 * Erlang that returns `J`, plain data for JSON. It is compressed, and split into pieces that erl_call prints as text.
 */
const ANSWER = `
Split = fun F(L) when length(L) > 30000 -> {A, Z} = lists:split(30000, L), [A | F(Z)]; F(L) -> [L] end,
["TSPLAY:"] ++ Split(binary_to_list(base64:encode(zlib:gzip(iolist_to_binary(rabbit_json:encode(J)))))) ++ [":END"]`;

/** Erlang that calls `Do` with every action of the list `J`, and returns success or the error. */
const DONE = `
try lists:foreach(Do, J), list_to_atom("ts_play_" ++ "done")
catch _:E -> "TS-PLAY FAILED: " ++ [C || C <- lists:sublist(lists:flatten(io_lib:format("~0p", [E])), 1500), C > 31, C < 127] end.`;

/** Plain data as an Erlang expression. It is encoded, so that nothing in it can be read as code. */
export function erlangData(data: unknown): string {
  return `rabbit_json:decode(base64:decode("${Buffer.from(JSON.stringify(data)).toString('base64')}"))`;
}

/**
 * Queries a broker. The Erlang in `expression` binds `J`, which {@link parseAnswer} returns. Uses erl_call, which takes
 * about 20 ms. If that fails and the unit is active, uses `rabbitmqctl eval`, which takes a second. Prints nothing
 * else.
 */
export function askErlang(expression: string): Script {
  return askTogether([expression]);
}

/**
 * The script of a fact that queries a broker. All such facts of one round trip share one call, because each call costs more than
 * most expressions.
 */
export function erlangProbe(expression: string): Pick<Fact<unknown>, 'script' | 'joint'> {
  return { script: askErlang(expression), joint: { probe: together, item: [expression] } };
}

const together: JointProbe = {
  name: 'Erlang expressions',
  script: (items) => askTogether(items.flat()),
  split(reply, items) {
    const answers = reply.stdout.match(/TSPLAY:[^:]*:END/g) ?? [];
    // Without an answer the broker is down, for all of them.
    if (answers.length === 0) return items.map(() => reply);
    return answers.length === items.length ? answers.map((stdout) => ({ ...reply, stdout })) : undefined;
  },
};

/** Evaluates each expression in a function of its own, so that their variables are separate. */
function askTogether(expressions: readonly string[]): Script {
  const code = `${expressions.map((each) => `(fun() -> ${each.trim()}${ANSWER} end)()`).join(' ++\n')}.`;
  return sh`query=${code}
answer=$( ${evaluate(sh`"$query"`)} || :)
case $answer in
  *:END*) ;;
  *) ${findBroker}
    if ${isUp}; then answer=$(printf '%s\n' "$query" | ${EVAL} 2>/dev/null); fi ;;
esac
printf '%s\n' "$answer"`;
}

/** The data in each reply. Many gates, steps and tasks parse the same reply. */
const unpacked = new WeakMap<Reply, unknown>();

/** @returns undefined when the broker did not answer */
export function parseAnswer<T>(reply: Reply): T | undefined {
  if (!unpacked.has(reply)) unpacked.set(reply, unpack(reply));
  return unpacked.get(reply) as T | undefined;
}

function unpack({ stdout }: Reply): unknown {
  // A long string may be printed quoted and on several lines. The base64 alphabet separates it from the rest.
  const [, packed] = /TSPLAY:([A-Za-z0-9+/=",\s]+):END/.exec(stdout) ?? [];
  if (packed === undefined) return undefined;
  return JSON.parse(gunzipSync(Buffer.from(packed.replaceAll(/[",\s]/g, ''), 'base64')).toString('utf8'));
}

/** Thousands of queues take minutes. After a timeout, `rabbitmqctl` would begin the same work while it still runs. */
const ACTION_SECONDS = 3600;

/**
 * Runs actions in a broker. The Erlang in `program` binds `Do`, a function that is called with each action. The actions
 * are sent only to stdin and never shown. `secrets` are the secrets in the actions, so that they can be removed from the
 * broker's output.
 */
export function runActions(
  program: string,
  actions: readonly unknown[],
  secrets: readonly Secret[] = [],
): Script {
  // Only the data: each line of a secret is hidden in all output, and programs have lines such as `end`.
  const code = sh`${new Secret(`J = ${erlangData(actions)},`)}${`\n${program.trim()},${DONE}`}`;
  return lines(
    // `:` is a builtin that does nothing. Its arguments appear in no process list.
    secrets.length > 0 && sh`: ${secrets}`,
    sh`answer=$( ${evaluate(code, ACTION_SECONDS)} || :)
case $answer in
  *ts_play_done* | *'TS-PLAY FAILED'*) ;;
  *) answer=$(printf '%s\n' ${code} | ${EVAL}) ;;
esac
case $answer in
  *ts_play_done*) ;;
  *) printf '%s\n' "\${answer:-the broker does not answer}" >&2; exit 1 ;;
esac`,
  );
}

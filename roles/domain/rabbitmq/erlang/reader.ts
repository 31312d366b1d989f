import { channel } from 'node:diagnostics_channel';
import { gunzipSync } from 'node:zlib';
import {
  type Fact,
  type JointItem,
  type JointProbe,
  type Reply,
  type Script,
  sh,
} from '../../../../lib/index.ts';
import { evaluate, INVALID, SILENT } from './evaluate.ts';
import { argumentsOf, definitionsOf, type ErlangFunction, variableOf } from './program.ts';

/** What came of a question. Only `stopped` means that the broker does not run. */
export type Answer<T> =
  | { readonly state: 'answered'; readonly value: T }
  | { readonly state: 'stopped'; readonly value?: undefined }
  /** `silent`: its process runs, but does not answer. `failed`: the function raised an error. */
  | { readonly state: 'silent' | 'failed'; readonly value?: undefined; readonly why: string };

type ParseJson = (text: string) => unknown;

export interface Reader<Args extends readonly unknown[], T> {
  /** The function's result. Undefined if that is null or unknown, which is no proof that the broker is stopped. */
  (...args: Args): Fact<T | undefined>;
  /** The same, but it throws if the broker is silent or the function fails: for guards that pass without a result. */
  certain(...args: Args): Fact<T | undefined>;
  answer(...args: Args): Fact<Answer<T>>;
  /** For a fact that reads more than this: `answerIn` finds the answer in its output. */
  script(...args: Args): Script;
  answerIn(reply: Reply): Answer<T>;
}

/**
 * Defines a question to a broker: a function of an `.erl` file that changes nothing. Its arguments and its result travel as JSON,
 * and no argument may be a secret. All questions of one round trip share one call, which costs more than most functions.
 * One with a `timeLimit` has a call of its own.
 */
export function brokerReader<Args extends readonly unknown[], T>(
  id: ErlangFunction,
  about: Pick<Fact<T>, 'name' | 'fresh' | 'timeLimit'>,
  parseJson?: ParseJson,
): Reader<Args, T> {
  const fact = <R>(args: Args, parse: (answer: Answer<T>) => R): Fact<R> => {
    const item = [id, argumentsOf(args).list];
    let script: Script | undefined;
    return {
      ...about,
      // A fact that is never asked loads no program.
      get script() {
        script ??= ask([item], about.timeLimit);
        return script;
      },
      joint: about.timeLimit === undefined ? { probe: together, item } : undefined,
      parse: (reply) => parse(answerIn<T>(reply, id, parseJson)),
    };
  };
  const certain = (answer: Answer<T>) => {
    if (answer.state === 'silent') throw new Error(`the broker runs, but does not answer: ${answer.why}`);
    if (answer.state === 'failed') throw new Error(`the broker answers with an error: ${answer.why}`);
    return answer.value ?? undefined;
  };
  return Object.assign((...args: Args) => fact(args, ({ value }) => value ?? undefined), {
    certain: (...args: Args) => fact(args, certain),
    answer: (...args: Args) => fact(args, (answer) => answer),
    script: (...args: Args) => together.script([[id, argumentsOf(args).list]]),
    answerIn: (reply: Reply) => answerIn<T>(reply, id, parseJson),
  });
}

/** With a time limit, the engine ends the script before erl_call gives up and `rabbitmqctl` would begin the work again. */
function ask(items: readonly JointItem[], timeLimit?: number): Script {
  const definitions = definitionsOf(['envelope:answer', ...items.map(([id = '']) => id)]);
  const calls = items.map(
    ([id = '', list]) => `${variableOf('envelope:answer')}(${variableOf(id)}, ${list})`,
  );
  return sh`${evaluate(sh`${`${definitions}${calls.join(' ++\n')}.`}`, timeLimit && timeLimit + 10)}
printf '%s\n' "$answer"`;
}

const together: JointProbe = {
  name: 'questions to the broker',
  script: (items) => ask(items),
  split(reply, items) {
    const answers = reply.stdout.match(/TSPLAY:[^:]*:END/g) ?? [];
    // A broker that is stopped or silent is so for all of them.
    if (answers.length === 0) return items.map(() => reply);
    return answers.length === items.length ? answers.map((stdout) => ({ ...reply, stdout })) : undefined;
  },
};

/** A condition that follows a {@link Reader.script}: the broker has answered, and its application runs. */
export const saidRunning: Script = sh`case $answer in *:END-RUNNING*) ;; *) false ;; esac`;

/** Prints the result of a reader's fact as JSON on the host. Fails without a message if there is no result. */
export function printedJson({ script }: Fact<unknown>): Script {
  return sh`{ ( ${script} ) | tr -d '", \n' | grep 'TSPLAY:[^!]' | sed 's/^.*TSPLAY://; s/:END.*//' | base64 -d | gzip -dc | grep .; } 2>/dev/null`;
}

/** Many gates, steps and tasks parse the same reply. */
const unpacked = new WeakMap<Reply, Answer<unknown>>();

/**
 * The answer in the output of a script that asks one function. Nothing else compares the Erlang code with `T`, so the specs
 * subscribe to the answers and check them against it.
 * @throws Error if its Erlang is not valid
 */
export function answerIn<T>(reply: Reply, id?: ErlangFunction, parse: ParseJson = JSON.parse): Answer<T> {
  if (!unpacked.has(reply)) unpacked.set(reply, unpack(reply.stdout, parse));
  const answer = unpacked.get(reply) as Answer<T>;
  if (id && answer.state === 'answered')
    channel('ts-play:broker-answer').publish({ id, value: answer.value });
  return answer;
}

function unpack(stdout: string, parse: ParseJson): Answer<unknown> {
  // A long string may be printed quoted and on several lines. The base64 alphabet separates it from the rest.
  const [, failed, packed] = /TSPLAY:(!?)([A-Za-z0-9+/=",\s]+):END/.exec(stdout) ?? [];
  if (packed === undefined) {
    const [, error] = stdout.split(INVALID);
    if (error !== undefined)
      throw new Error(
        `an .erl file of the roles has an error: ${error.trim().split('\n', 1)[0]}; find it with erlc -Wall +strong_validation FILE.erl`,
      );
    const [, said] = stdout.split(SILENT);
    if (said === undefined) return { state: 'stopped' };
    return { state: 'silent', why: /^\s*(Error.*)/m.exec(said)?.[1] ?? 'rabbitmqctl eval gave no result' };
  }
  const bytes = Buffer.from(packed.replaceAll(/[",\s]/g, ''), 'base64');
  if (failed) return { state: 'failed', why: bytes.toString('utf8') };
  return { state: 'answered', value: parse(gunzipSync(bytes).toString('utf8')) };
}

import { lines, type Script, Secret, sh } from '../../../../lib/index.ts';
import { evaluate, SILENT } from './evaluate.ts';
import { argumentsOf, definitionsOf, type ErlangFunction, variableOf } from './program.ts';

/** Thousands of queues take minutes. After a timeout, `rabbitmqctl` would begin the same work while it still runs. */
const WRITE_SECONDS = 3600;

interface Options {
  readonly seconds?: number | undefined;
  /** Only Secrets in the arguments are confidential. */
  readonly isPublic?: boolean | undefined;
}

/**
 * Defines a change of a broker: a function of an `.erl` file that is safe to run twice. Its script exits with 1 and the reason if
 * the function raises an error, or the broker does not answer. The arguments travel as JSON, only on stdin, and are never shown.
 * A Secret may stand anywhere in them.
 */
export function brokerWriter<Args extends readonly unknown[]>(
  id: ErlangFunction,
  { seconds = WRITE_SECONDS, isPublic }: Options = {},
): (...args: Args) => Script {
  return (...args) => sh`${call('envelope:done', id, args, { seconds, isPublic })}
case $answer in
  *ts_play_done*) ;;
  *) answer=\${answer#${SILENT} }; printf '%s\n' "\${answer:-the broker does not answer}" >&2; exit 1 ;;
esac`;
}

/**
 * Like {@link brokerWriter}, for a function whose result a script needs: an atom or a short text in ASCII, without quotes. The
 * script never fails. It sets `$answer` to the result, or else to `stopped`, `silent` or `failed`, the states of an `Answer`.
 */
export function brokerWord<Args extends readonly unknown[]>(id: ErlangFunction): (...args: Args) => Script {
  return (...args) => sh`${call('envelope:word', id, args)}
case $answer in
  '') answer=stopped ;;
  ${SILENT}*) answer=silent ;;
  *TSPLAY=*:END*) answer=\${answer#*TSPLAY=}; answer=\${answer%%:END*} ;;
  *) answer=failed ;;
esac`;
}

/** A line that does nothing, but hides these secrets in the output of its script: for those that arguments have as plain text. */
export function hiding(secrets: readonly Secret[]): Script | false {
  // `:` is a builtin. Its arguments appear in no process list.
  return secrets.length > 0 && sh`: ${[...secrets, ...secrets.flatMap(mangled)]}`;
}

/** What is left of a secret in a broker's error, which drops or escapes some characters, or prints the text as numbers. */
function mangled(secret: Secret): readonly Secret[] {
  const text = secret.reveal();
  const pieces = text.split(/[^ -~]|["'\\<>&]/);
  if (pieces.length === 1) return [];
  const numbers = [Buffer.from(text).join(), [...text].map((each) => each.codePointAt(0)).join()];
  return [...new Set([...pieces.filter(({ length }) => length >= 4), ...numbers])].map(
    (each) => new Secret(each),
  );
}

/** Calls a function through one of envelope.erl, and sets `$answer`. Secrets may stand anywhere in the arguments. */
export function call(
  envelope: ErlangFunction,
  id: ErlangFunction,
  args: readonly unknown[],
  { seconds, isPublic }: Options = {},
) {
  const { list, secrets } = argumentsOf(args);
  const start = `${definitionsOf([envelope, id])}${variableOf(envelope)}(${variableOf(id)}, `;
  // Only the data is a secret: each line of one is hidden in all output.
  const isHidden = secrets.length > 0 || (args.length > 0 && !isPublic);
  const code = sh`${start}${isHidden ? new Secret(list) : list}').'`;
  return lines(hiding(secrets), evaluate(code, seconds));
}

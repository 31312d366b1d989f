import type { StepContext } from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import type { Reader } from '../rabbitmq/erlang/reader.ts';

type Asking = Pick<StepContext<unknown>, 'query'>;
type Host = { readonly name: string };

const next = 'see ts-play status.ts';

/**
 * The results of those brokers that have one. It is empty only if they don't run.
 * @throws PlayError if none has a result, and one of them may run
 */
export async function answersOf<T>({ query }: Asking, hosts: readonly Host[], reader: Reader<[], T>) {
  const fact = reader.answer();
  const answers = await query(hosts, fact);
  const values = [...answers.values()].flatMap(({ value }) => (value ? [value] : []));
  if (values.length > 0) return values;
  for (const { name } of hosts) {
    const answer = answers.get(name) ?? { why: 'its host is unreachable, or the request timed out' };
    if ('why' in answer)
      throw failedError(`could not read ${fact.name} on ${name}`, {
        why: answer.why,
        next,
      });
  }
  return [];
}

/** @throws PlayError if its broker has no result */
export async function answerOf<T>(context: Asking, host: Host, reader: Reader<[], T>): Promise<T> {
  const [value] = await answersOf(context, [host], reader);
  if (value !== undefined) return value;
  throw failedError(`the broker on ${host.name} does not answer`, { next });
}

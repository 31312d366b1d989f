import { defineFact, type Gate, type StepContext, sh } from '../../lib/index.ts';
import { suspicion } from '../domain/client-test/suspicion.ts';

/** Exists on the hosts of a run whose clients failed, until those of a later run work. It is empty; 1 is the version of this form. */
export const FAILED = '/var/lib/ts-play/clients-failed.1';

/** Starts no process. */
const askFailed = defineFact<boolean>({
  name: 'whether clients have failed',
  script: sh`if [ -e ${FAILED} ]; then echo failed; fi`,
  parse: ({ stdout }) => stdout.endsWith('failed'),
});

/** Always holds. In the preflight the query shares a round trip with others, and a run without changes reuses the answer. */
export const lookFirst: Gate = {
  name: 'it is known whether clients have failed',
  at: ['preflight'],
  async check({ next, query }) {
    await query(next, askFailed);
    return [];
  },
};

/** Whether clients have to be tested, and the hosts with {@link FAILED}. */
export async function dueOf<V>({ hosts, query, received, hasChanged }: StepContext<V>) {
  const [failed, isSuspect] = await Promise.all([query(hosts, askFailed), received(suspicion, () => false)]);
  const marked = [...failed].flatMap(([host, hasFailed]) => (hasFailed ? [host] : []));
  return { marked, isDue: hasChanged?.() === true || isSuspect || marked.length > 0 };
}

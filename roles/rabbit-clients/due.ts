import { defineFact, defineHandoff, type Gate, type StepContext, sh } from '../../lib/index.ts';
import { suspicion } from '../domain/clients/suspicion.ts';

/** Exists on the hosts of a run whose clients failed, until those of a later run work. It is empty; 1 is the version of this form. */
export const FAILED = '/var/lib/ts-play/clients-failed.1';

interface Look {
  /** Differs each time that the host is really asked. */
  readonly uptime: string;
  readonly hasFailed: boolean;
}

/** Starts no process. */
const askLook = defineFact<Look>({
  name: 'whether clients have failed',
  script: sh`read -r up _ </proc/uptime; echo "$up"
if [ -e ${FAILED} ]; then echo failed; fi`,
  parse: ({ stdout }) => ({ uptime: stdout.replace(/\n.*/, ''), hasFailed: stdout.endsWith('failed') }),
});

const firstLook = defineHandoff<ReadonlyMap<string, Look>>({
  name: 'the hosts before the run',
  from: 'the preflight of rabbit-clients',
  scope: 'run',
});

/** Always holds. In the preflight, the question shares a round trip with others. */
export const lookFirst: Gate = {
  name: 'it is known whether clients have failed',
  at: ['preflight'],
  async check({ next, query, handOff }) {
    handOff(firstLook, await query(next, askLook));
    return [];
  },
};

/**
 * Whether clients have to be tried, and the hosts with {@link FAILED}. An answer is reused until the run changes something on
 * any host, so another answer than that of the preflight means a change.
 */
export async function dueOf<V>({ hosts, query, received }: StepContext<V>) {
  const [before, now, isSuspect] = await Promise.all([
    received(firstLook, () => new Map<string, Look>()),
    query(hosts, askLook),
    received(suspicion, () => false),
  ]);
  const marked = [...now].flatMap(([host, { hasFailed }]) => (hasFailed ? [host] : []));
  const hasChanged = [...now].some(([host, { uptime }]) => uptime !== before.get(host)?.uptime);
  return { marked, isDue: hasChanged || isSuspect || marked.length > 0 };
}

import { dirname } from 'node:path';
import {
  action,
  defineFact,
  defineRole,
  file,
  type Gate,
  inputError,
  type StepContext,
  sh,
  step,
  type Task,
} from '../../lib/index.ts';
import { suspicion } from '../domain/client-test/suspicion.ts';
import { bookkeeping } from '../domain/markers/out-of-service.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { clientsSettings } from '../domain/settings/clients.ts';
import { verdict } from '../domain/verdict.ts';

const NEXT =
  "correct the inventory, or clear a broker's alarm, and run this again; status.ts and the brokers' logs have details. To log in as another user, set rabbit_clients_user and rabbit_clients_password";

/** Exists on the hosts of a run whose clients failed, until those of a later run work. It is empty; 1 is the version of this form. */
const FAILED = '/var/lib/ts-play/clients-failed.1';

/** Starts no process. */
const askFailed = defineFact<boolean>({
  name: 'whether clients have failed',
  script: sh`if [ -e ${FAILED} ]; then echo failed; fi`,
  parse: ({ stdout }) => stdout.endsWith('failed'),
});

/** Always holds. In the preflight the query shares a round trip with others, and a run without changes reuses the answer. */
const lookFirst: Gate = {
  name: 'it is known whether clients have failed',
  at: ['preflight'],
  async check({ next, query }) {
    await query(next, askFailed);
    return [];
  },
};

/** Whether clients have to be tested, and the hosts with {@link FAILED}. */
async function dueOf<V>({ hosts, query, received, hasChanged }: StepContext<V>) {
  const [failed, isSuspect] = await Promise.all([query(hosts, askFailed), received(suspicion, () => false)]);
  const marked = [...failed].flatMap(([host, hasFailed]) => (hasFailed ? [host] : []));
  return { marked, isDue: hasChanged?.() === true || isSuspect || marked.length > 0 };
}

/**
 * After a change, tests a client login on each virtual IP and port. Belongs in the last play, on brokers and proxies.
 */
export const rabbitClients = defineRole({
  ...clientsSettings,
  ...CLUSTER_ROLE,
  description: 'Checks after a change that clients can log in on every virtual IP and port.',
  runsWith: 'all',
  validate(hosts) {
    for (const { vars } of hosts)
      if ((vars.rabbit_clients_user === undefined) !== (vars.rabbit_clients_password === undefined))
        throw inputError('rabbit_clients_user and rabbit_clients_password must be set together');
  },
  gates: [lookFirst],
  steps: [
    step('check that clients can log in', async (context) => {
      const { isDue, marked } = await dueOf(context);
      const [first] = context.hosts;
      if (!isDue || first === undefined) return;
      if (context.check) {
        if (marked.length > 0)
          context.warn('clients failed after an earlier run: the next run tries them again');
        return ({ name }) => record(marked.includes(name), false);
      }
      const { awaitClients } = await import('./await-clients.ts');
      const broken = await awaitClients(context, first.vars.rabbit_clients_within);
      // The first host may have failed meanwhile.
      const reportingHost = context.hosts[0]?.name;
      return ({ name }) => [
        ...record(marked.includes(name), broken.length > 0),
        ...(name === reportingHost ? [verdict({ that: 'clients work', next: NEXT }, broken, ALWAYS)] : []),
      ];
    }),
  ],
});

function record(hadFailed: boolean, hasFailed: boolean): readonly Task[] {
  if (hadFailed === hasFailed) return [];
  if (hadFailed) return [bookkeeping(file({ path: FAILED, state: 'absent' }, ALWAYS))];
  const run = sh`umask 077; mkdir -p ${dirname(FAILED)}; : >${FAILED}`;
  return [bookkeeping(action({ title: 'note that clients fail', run }, ALWAYS))];
}

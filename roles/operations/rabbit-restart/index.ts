import { defineFact, defineOperation, type StepContext, sh, step } from '../../../lib/index.ts';
import { bookkeeping, OUT_FOLDER, putBack, recordOf, takeOut } from '../../domain/markers/out-of-service.ts';
import { noteRestarts } from '../../domain/rabbitmq/leaders/steps.ts';
import { replacing } from '../../domain/replacing.ts';
import { whileDown } from '../../domain/rolling/brokers/components.ts';
import { rollingStep } from '../../domain/rolling/brokers/operation-step.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';

export { type Roll, rollOver } from '../../domain/rolling/brokers/operation-plays.ts';

/** The record on a host that it is done in the current rolling restart, which may take several runs. */
const rolled = recordOf('rolled', 'record of the rolling restart');

/** Records expire after a day (1440 minutes): a later run restarts all hosts again. */
const askRolled = defineFact<boolean>({
  name: 'record of an unfinished rolling restart',
  fresh: true,
  script: sh`find ${`${OUT_FOLDER}/rolled`} -mmin -1440 2>/dev/null`,
  parse: ({ stdout }) => stdout.trim() !== '',
});

/** Hosts that are done in an unfinished rolling restart. */
async function rolledHosts<V>(
  { query }: Pick<StepContext<V>, 'query'>,
  hosts: readonly { readonly name: string }[],
): Promise<ReadonlySet<string>> {
  const answers = await query(hosts, askRolled);
  return new Set([...answers].flatMap(([name, was]) => (was ? [name] : [])));
}

/** Drains and restarts one broker at a time. For a play with `serial: 1`, see {@link rollOver}. */
export const rabbitRestart = defineOperation({
  name: 'rabbit-restart',
  ...CLUSTER_ROLE,
  description: 'Restarts brokers one at a time, draining each one first.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: replacing(['rabbit_restart_', 'restart_'], {
      proxy_group: proxyGroupParam,
    }),
  },
  steps: ({ proxy_group }) => [
    step('look for an interrupted run', async (context) => {
      const done = await rolledHosts(context, context.hosts);
      await noteRestarts(context, done.size > 0);
      for (const name of done)
        context.warn(`${name} was already restarted by the interrupted run that this one continues`);
    }),
    rollingStep<true>({
      proxyGroup: proxy_group,
      async due(context) {
        const done = await rolledHosts(context, context.hosts);
        return new Map(context.hosts.flatMap(({ name }) => (done.has(name) ? [] : [[name, true] as const])));
      },
      action: () => [whileDown('restart the broker', false)],
      after: [takeOut(rolled, { title: 'record that the broker was restarted' })],
    }),
  ],
});

/**
 * Deletes the progress records of a finished rolling restart. With `anew`, it deletes them even if the restart is
 * unfinished.
 */
export const rabbitRolled = defineOperation({
  name: 'rabbit-rolled',
  ...CLUSTER_ROLE,
  description: 'Removes the records of a rolling restart from the hosts when it is complete.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      anew: {
        type: 'boolean',
        default: false,
        replaces: ['rabbit_restart_anew', 'restart_anew'],
        description: 'Start again with the first host, even if an interrupted run could be continued.',
      },
    },
  },
  steps: ({ anew }) => [
    step('remove the records', async ({ playHosts, query, check }) => {
      const done = await rolledHosts({ query }, playHosts);
      const over = check || playHosts.every(({ name }) => done.has(name));
      return () =>
        over || anew
          ? [bookkeeping(putBack(rolled, { title: 'remove the record of the rolling restart' }))]
          : [];
    }),
  ],
});

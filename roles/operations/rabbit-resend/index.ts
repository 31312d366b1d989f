import { action, defineOperation, type HostView, type NoVars, type StepContext } from '../../../lib/index.ts';
import { askParked, type Parked } from '../../domain/rabbitmq/dead-letters/parked.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { clusterStep, refuseStoppedCluster } from '../../domain/rabbitmq/membership/cluster-step.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { refuseUnknownVhosts } from '../support/vhosts.ts';

const resend = brokerWriter<[vhost: string, queue: string | null]>('resend:all', { isPublic: true });

async function reportParked(
  title: string,
  { query, report }: StepContext<NoVars>,
  host: HostView,
  vhost: string | undefined,
): Promise<readonly Parked[]> {
  const all = (await query([host], askParked.certain())).get(host.name) ?? [];
  const parked = all.filter((each) => each.vhost === (vhost ?? each.vhost));
  const lines = parked.map((each) => `${each.vhost}: ${each.messages ?? 'unknown'}`);
  report({ title, text: lines.join('\n') || 'none', data: parked });
  return parked;
}

/** Sends parked messages back to their queues, and dead letters that matched no binding through their exchange again. */
export const rabbitResend = defineOperation({
  name: 'rabbit-resend',
  ...CLUSTER_ROLE,
  description: 'Sends parked messages again.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      vhost: { type: 'string', minLength: 1, description: 'Only the messages of this virtual host.' },
      queue: { type: 'string', minLength: 1, description: 'Only the messages that came from this queue.' },
    },
  },
  steps: ({ vhost, queue }) => [
    clusterStep<NoVars>(
      'send the parked messages again',
      async ({ host, live }, context) => {
        if (vhost !== undefined) refuseUnknownVhosts([vhost], live?.vhosts ?? []);
        const parked = await reportParked('parked messages', context, host, vhost);
        return parked.map((each) =>
          action(
            {
              title: `send the parked messages of ${each.vhost} again`,
              run: resend(each.vhost, queue ?? null),
            },
            { timeLimit: 3600 },
          ),
        );
      },
      { ifNoneRuns: () => refuseStoppedCluster() },
    ),
    clusterStep<NoVars>('count what stays parked', async ({ host }, context) => {
      if (!context.check) await reportParked('still parked', context, host, vhost);
    }),
  ],
});

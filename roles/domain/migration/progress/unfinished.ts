import type { Gate, StepContext } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { brokerReader } from '../../rabbitmq/erlang/reader.ts';
import { type Progress, progressOf } from './progress.ts';

/** A virtual host whose migration has begun and not ended. */
interface Unfinished {
  readonly vhost: string;
  /** Whether its clients are kept out. */
  readonly closed: boolean;
}

export const askUnfinished = brokerReader<[], readonly Unfinished[]>('closing:unfinished', {
  name: 'virtual hosts that a migration has closed',
  fresh: true,
});

/** An unfinished migration, as the hosts and their brokers know it. */
export interface Underway {
  readonly progress: Progress | undefined;
  readonly vhosts: readonly Unfinished[];
}

/** What to type for an unfinished migration in place. */
export const CONTINUE_IN_PLACE =
  'continue with the same command, ts-play migrate-queues.ts -i INVENTORY; or add --open to let the clients in and stop there';

/**
 * For people: it leaves out the virtual hosts if no broker answers.
 * @param running the hosts whose brokers can be asked
 */
export async function underwayOn(
  context: Pick<StepContext<unknown>, 'query' | 'playHosts'>,
  running = context.playHosts,
): Promise<Underway> {
  const [progress, answers] = await Promise.all([
    progressOf(context, context.playHosts),
    context.query(running, askUnfinished()),
  ]);
  return { progress, vhosts: answers.values().find((each) => each !== undefined) ?? [] };
}

/** One sentence with what to do; none if no migration is unfinished. */
export function describeUnderway({ progress, vhosts }: Underway): readonly string[] {
  if (progress === undefined) return [];
  const closed = vhosts.filter((each) => each.closed).map(({ vhost }) => vhost);
  const shut = closed.length > 0 ? `, and clients can't connect to the virtual host ${few(closed)}` : '';
  return [
    `the migration by ${progress.way}.ts that began at ${progress.startedAt} is unfinished (${progress.phase})${shut}: ${progress.next}`,
  ];
}

/** Other playbooks would let clients into a closed virtual host, declare its missing queues, or stop the broker that moves them. */
export const noMigrationInPlace: Gate = {
  name: 'no migration of queues is unfinished',
  at: ['preflight'],
  async check(context) {
    const progress = await progressOf(context, context.playHosts);
    return progress?.way === 'migrate-queues' ? describeUnderway(await underwayOn(context)) : [];
  },
};

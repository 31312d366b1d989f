// The drain of a broker that has a fault.
import { defineFact, type HostView, type StepContext, sh, type Task } from '../../../lib/index.ts';
import { takeOut } from '../../domain/markers/out-of-service.ts';
import { brokerStopped } from '../../domain/rabbitmq/boot/broker-stopped.ts';
import { reactionOf } from '../../domain/rabbitmq/states/reactions.ts';
import type { BrokerState, Brokers } from '../../domain/rabbitmq/states/state.ts';
import { stoppedBroker } from '../../domain/rolling/brokers/drain-components.ts';
import { verdict } from '../../domain/verdict.ts';

/** Whether the broker can't enter maintenance mode, or can't hand anything over. */
export function isFaulty(state: BrokerState): boolean {
  return state !== 'alarmed' && reactionOf('drain --node', state) === 'repairs';
}

/** @param usual move the queue leaders that get dead letters, then start maintenance mode */
export function handOver(state: BrokerState, usual: readonly Task[]): readonly Task[] {
  const maintenance = usual.slice(-1);
  const stop = takeOut(stoppedBroker(isFaulty(state) ? state : undefined), { timeLimit: 900 });
  if (isFaulty(state)) return [stop, ...maintenance];
  // No other broker can take the queues of these two.
  if (state === 'stale') return maintenance;
  return [...(state === 'standalone' ? maintenance : usual), stop];
}

/** The directories whose file systems have too few blocks left for the records of a drain, even for root. */
const askFull = defineFact<readonly string[]>({
  name: 'file systems without space for records',
  fresh: true,
  script: sh`for directory in /etc/systemd/system /var/lib/ts-play; do
  if [ "$(stat -f -c %f "$directory" 2>/dev/null || echo 99)" -lt 16 ]; then echo "$directory"; fi
done`,
  parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
});

/** If a host can't record its drain: tasks that stop its broker, which needs no disk, and then fail. */
export async function withoutRecords(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly HostView[],
  brokers: Brokers,
): Promise<readonly Task[] | undefined> {
  const [[host, full] = ['', []]] = await query(hosts, askFull);
  if (full.length === 0) return undefined;
  const next = `its broker is stopped, so it blocks no publisher. Free some disk space on ${host}, then run this again, or ts-play start-cluster.ts`;
  return [
    brokerStopped({ node: brokers.get(host)?.snapshot?.node ?? host }, { timeLimit: 900 }),
    verdict({ that: `${host} can record its drain`, next }, [`no space is left for ${full.join(' and ')}`]),
  ];
}

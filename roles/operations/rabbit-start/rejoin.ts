import { action, inputError, type Layout, type NoVars, type StepContext } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { brokerStopped } from '../../domain/rabbitmq/boot/broker-stopped.ts';
import { askEvidence, refuseSilent } from '../../domain/rabbitmq/boot/evidence.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { describeSplit, splitOf, wayOut } from '../../domain/rabbitmq/membership/partition.ts';
import { askBroker } from '../../domain/rabbitmq/node/snapshot.ts';

const closeToClients = brokerWriter<[]>('clients:close');
const moveMessages = brokerWriter<[kept: string]>('rescue:messages_to');

/**
 * The step for a cluster that a partition has left split. It refuses, unless `rejoin` names the stale side. That side then gives
 * its messages to the other one and stops; the following steps start it.
 * @param rejoin hosts, separated by commas
 */
export async function stopStaleSide(
  { hosts, playHosts, query, warn }: StepContext<NoVars>,
  rejoin: string | undefined,
): Promise<Layout<NoVars>> {
  const named = rejoin?.split(',').map((name) => name.trim()) ?? [];
  const unknown = named.filter((name) => !hosts.some((host) => host.name === name));
  if (unknown.length > 0)
    throw inputError(`rejoin names "${unknown.join(',')}", which is not a broker of this run`, {
      next: `choose from ${hosts.map(({ name }) => name).join(', ')}; status.ts shows the stale side`,
    });
  const disks = await query(playHosts, askEvidence);
  refuseSilent(disks);
  const running = playHosts.filter(({ name }) => disks.get(name)?.running);
  const answers = await query(running, askBroker);
  const views = running.flatMap(({ name }) => answers.get(name)?.live ?? []);
  const hostOf = new Map([...disks].map(([host, { node }]) => [node, host]));
  const split = splitOf(
    views,
    named.flatMap((name) => disks.get(name)?.node ?? []),
  );
  const stale = running
    .map(({ name }) => name)
    .filter((name) => split?.stale.includes(disks.get(name)?.node ?? ''));
  if (split === undefined || stale.length === 0) {
    if (named.length > 0) warn(`the cluster is not split, so rejoin restarts nothing`);
    return () => [];
  }
  const isStale = (name: string) => split.stale.includes(disks.get(name)?.node ?? '');
  const kept = views.find(({ node }) => split.kept.includes(node))?.node;
  if (kept === undefined || !named.every(isStale) || !stale.every((name) => named.includes(name)))
    throw failedError(describeSplit(split), {
      ...(named.length > 0 ? { why: `rejoin names ${named.join(', ')}, which is not the stale side` } : {}),
      next: wayOut(split, hostOf),
    });
  warn(`messages that the queues on ${stale.join(', ')} held before the partition may be delivered twice`);
  // One host has all tasks, so that no broker stops after a failure on another.
  const tasks = [
    ...stale.map((on) =>
      action({ title: 'close the stale broker to clients', run: closeToClients() }, { on }),
    ),
    ...stale.map((on) =>
      action(
        { title: `move the stale broker's messages to ${kept}`, run: moveMessages(kept) },
        { on, timeLimit: 3600 },
      ),
    ),
    ...stale.map((on) => brokerStopped({ node: disks.get(on)?.node ?? on }, { on, timeLimit: 900 })),
  ];
  return ({ name }) => (name === hosts[0]?.name ? tasks : []);
}

import type { HostView, StepContext } from '../../../../lib/index.ts';
import { epmdSocket } from '../../host-names/epmd.ts';
import { askHostsFile } from '../../host-names/hosts-file.ts';
import { movesOf } from '../../host-names/moves.ts';
import { entryTask, templateTasks } from '../../host-names/names.ts';
import { askPrivatePorts } from '../../rabbitmq/network/private-ports.ts';
import { hostOfNode } from '../../rabbitmq/node/names.ts';
import { askBroker } from '../../rabbitmq/node/snapshot.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import type { Phases } from '../sequence.ts';
import { runOn } from './phases.ts';

/** Adapts the phases of a broker's restart. */
export type Moving = (host: string, phases: Phases) => Phases;

/** For brokers that get a new address with their restart: their name and epmd change directly before it, and back in a rollback. */
export async function movingOf<V>(context: StepContext<V>, brokers: readonly HostView[]): Promise<Moving> {
  const moves = await movesOf(context, brokers);
  if (moves.size === 0) return (_, phases) => phases;
  const writing = context.playHosts.filter(({ setting }) => setting(joinSettings, 'rabbit_hosts_entries'));
  const [files, nodes, ports] = await Promise.all([
    context.query(writing, askHostsFile),
    context.query(brokers, askBroker),
    context.query(brokers, askPrivatePorts),
  ]);
  return (name, phases) => {
    const [move, node] = [moves.get(name), nodes.get(name)?.node];
    // Without the role rabbit-config, the broker keeps its address.
    if (!move || !node || !(context.check || ports.get(name)?.misplaced.length)) return phases;

    const tasksFor = (address: string) => [
      ...runOn(name, [epmdSocket({ address })]),
      ...writing.flatMap((host) => {
        const file = files.get(host.name);
        const entry = { name, hostname: hostOfNode(node), address };
        const tasks = file ? [entryTask(host, file.rows, entry), ...templateTasks(host, file, entry)] : [];
        return runOn(host.name, tasks);
      }),
    ];
    return {
      ...phases,
      change: [...tasksFor(move.to), ...(phases.change ?? [])],
      rollback: [...tasksFor(move.from), ...(phases.rollback ?? [])],
    };
  };
}

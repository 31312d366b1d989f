// A node's location is its name and its data directory: together they decide which data the broker opens.

import type { Gate, HostView, StepContext, Task } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { askBroker, type Snapshot } from '../facts/snapshot.ts';
import { locationPlans } from './plan.ts';

type Context = Pick<StepContext<unknown>, 'query'>;

function hasVariables({ setting }: HostView): boolean {
  return (
    (setting(joinSettings, 'rabbit_data_dir') ?? setting(joinSettings, 'rabbit_long_names')) !== undefined
  );
}

/** No broker would start on an empty directory while its data is somewhere else. */
export const keepsData: Gate = {
  name: 'every broker finds its data',
  at: ['preflight'],
  async check(context) {
    const [configured, nodes] = await Promise.all([
      locationPlans(context, context.next.filter(hasVariables)),
      context.query(context.next, askBroker),
    ]);
    const empty = context.next.filter(
      (host) => !hasVariables(host) && nodes.get(host.name)?.disk.present === false,
    );
    return [...configured, ...(await locationPlans(context, empty))].flatMap(({ host, problems }) =>
      problems.map((problem) => `${host}: ${problem}`),
    );
  },
};

/** The task that sets the location, by host. It must precede the installation, because the package starts the broker. */
export async function locationTasks(
  context: Context,
  hosts: readonly HostView[],
): Promise<(host: string) => readonly Task[]> {
  const plans = await locationPlans(context, hosts.filter(hasVariables));
  return (name) => plans.flatMap(({ host, task }) => (host === name ? task : []));
}

/** The hosts whose broker finds an existing database only after {@link locationTasks}. */
export async function hostsWithKeptDisk(
  context: Context,
  hosts: readonly HostView[],
): Promise<readonly string[]> {
  const plans = await locationPlans(context, hosts.filter(hasVariables));
  return plans.flatMap(({ host, findsData }) => (findsData ? host : []));
}

/** The same brokers, with the node names that they have after {@link locationTasks}. */
export async function withPlannedNames(
  context: Context,
  hosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
): Promise<ReadonlyMap<string, Snapshot>> {
  const plans = await locationPlans(context, hosts.filter(hasVariables));
  return new Map(
    [...nodes].map(([name, broker]) => [
      name,
      { ...broker, node: plans.find(({ host }) => host === name)?.node ?? broker.node },
    ]),
  );
}

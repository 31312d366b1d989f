// A node's location is its name and its data directory: together they decide which data the broker opens.

import type { Gate, HostView, StepContext, Task } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { askBroker, type Snapshot } from '../node/snapshot.ts';
import { locationPlans, needsMount } from './plan.ts';

type Context = Pick<StepContext<unknown>, 'query'>;

function hasVariables({ setting }: HostView): boolean {
  return (
    (setting(joinSettings, 'rabbit_data_dir') ?? setting(joinSettings, 'rabbit_long_names')) !== undefined
  );
}

/** Plans for the hosts with a location variable, and for the hosts whose broker matches. */
async function plansFor(
  context: Context,
  hosts: readonly HostView[],
  matches: (broker: Snapshot) => boolean,
): ReturnType<typeof locationPlans> {
  const [configured, brokers] = await Promise.all([
    locationPlans(context, hosts.filter(hasVariables)),
    context.query(hosts, askBroker),
  ]);
  const others = hosts.filter((host) => {
    const broker = brokers.get(host.name);
    return broker !== undefined && matches(broker) && !hasVariables(host);
  });
  return [...configured, ...(await locationPlans(context, others))];
}

/** No broker would start on an empty directory while its data is somewhere else. */
export const keepsData: Gate = {
  name: 'every broker finds its data',
  at: ['preflight'],
  async check(context) {
    const plans = await plansFor(
      context,
      context.next,
      (broker) => !broker.disk.present || needsMount(broker),
    );
    return plans.flatMap(({ host, problems }) => problems.map((problem) => `${host}: ${problem}`));
  },
};

/** The task that sets the location, by host. It must precede the installation, because the package starts the broker. */
export async function locationTasks(
  context: Context,
  hosts: readonly HostView[],
): Promise<(host: string) => readonly Task[]> {
  const plans = await plansFor(context, hosts, needsMount);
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

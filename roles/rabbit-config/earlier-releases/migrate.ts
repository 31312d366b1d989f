// The one place that removes what earlier releases have left on a broker. The other steps know only today's state.
import { defineTask, file, line, type Step } from '../../../lib/index.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { brokersOf } from '../../domain/rabbitmq/membership/founding-node.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/node/snapshot.ts';
import { CLIENT_WATCHDOG } from '../../domain/settings/failover.ts';
import type { Vars } from '../../domain/settings/rabbitmq/config.ts';
import { askPartitionFiles } from '../partition-files.ts';
import { ENV, REJOIN } from '../paths.ts';

const stop = brokerWriter<[]>('former_watchdogs:stop');

/** The version of a running watchdog of the releases before 0.3.0. */
function formerWatchdog(node: Snapshot | undefined): string | undefined {
  return node?.live?.clientWatchdog ?? node?.live?.rejoinLoop ?? undefined;
}

const formerWatchdogsStopped = defineTask<object, Snapshot>({
  name: 'rabbit-former-watchdogs',
  title: () => 'broker runs without the watchdogs of earlier releases',
  fact: () => askBroker,
  diff(node) {
    const from = formerWatchdog(node);
    return from === undefined ? [] : [{ what: 'watchdog', from, to: 'none' }];
  },
  apply: () => stop(),
});

/** Belongs before the tasks of today's watchdog. It has no task on a broker without such state. */
export const migrateEarlierState: Step<Vars> = async (context) => {
  const [nodes, files] = await Promise.all([
    brokersOf(context),
    context.query(context.playHosts, askPartitionFiles),
  ]);
  return ({ name }) => {
    const found = files.get(name);
    const scripts = [
      ...(found?.hasRejoin ? [REJOIN] : []),
      ...(found?.hasClientWatchdog ? [CLIENT_WATCHDOG] : []),
    ];
    // The scripts are removed last, so that the next run finishes an interrupted migration.
    return [
      ...scripts.map((path) => line({ path: ENV, match: `^RABBITMQ_\\w+=.*${path}`, state: 'absent' })),
      ...(formerWatchdog(nodes.get(name)) === undefined ? [] : [formerWatchdogsStopped({})]),
      ...scripts.map((path) => file({ path, state: 'absent' })),
    ];
  };
};

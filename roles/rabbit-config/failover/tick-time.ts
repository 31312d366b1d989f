import { defineTask, type TaskType } from '../../../lib/index.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/facts/snapshot.ts';
import { FIRST_START } from '../../domain/rabbitmq/tasks/restarted.ts';
import { hasResource, resource } from '../../domain/resources.ts';
import { TICK_KEY } from '../partition-files.ts';

const setTickTime = brokerWriter<[seconds: number]>('broker_config:set_tick_time');

/** The tick time of a running broker and of all nodes that are connected to it. It changes without a restart. */
export const tickTimeType: TaskType<{ readonly seconds: number }, Snapshot> = {
  name: 'rabbit-tick-time',
  title: ({ seconds }) => `connected brokers run with ${TICK_KEY} ${seconds}`,
  resources: ({ seconds }) => [resource('rabbitmq tick time', String(seconds))],
  fact: () => askBroker,
  diff: (node, { seconds }, pending) =>
    hasOtherTickTime(node, seconds) && !pending.some((each) => hasResource(each, FIRST_START))
      ? [{ what: TICK_KEY, from: String(node.live?.tickTime), to: String(seconds) }]
      : [],
  apply: ({ seconds }) => setTickTime(seconds),
};

export const tickTime = defineTask(tickTimeType);

export function hasOtherTickTime(node: Snapshot | undefined, seconds: number): boolean {
  return (node?.live?.tickTime ?? seconds) !== seconds;
}

import { type Change, defineTask, directory, file, type Task, type TaskType } from '../../lib/index.ts';
import { FIRST_START } from '../domain/rabbitmq/boot/restarted.ts';
import { brokerWriter } from '../domain/rabbitmq/erlang/call.ts';
import { askBroker, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { hasResource, resource } from '../domain/resources.ts';
import { KEY } from './partition-files.ts';
import type { Handling, PartitionPlan } from './partitions.ts';
import { DROP_INS, PARTITIONS } from './paths.ts';

/** The resource of the task that restarts a broker to load its configuration. */
const CONFIGURATION = 'rabbitmq configuration';

const setHandling = brokerWriter<[Handling]>('broker_config:set_partition_handling', { isPublic: true });

export interface HandlingWant {
  readonly handling: Handling;
}

/**
 * The partition handling of a running broker. The broker reads this setting each time it loses the connection to a
 * node, so no restart is needed. A stopped broker reads its files when it starts.
 */
export const handlingType: TaskType<HandlingWant, Snapshot> = {
  name: 'rabbit-partition-handling',
  title: ({ handling }) => `broker runs with ${KEY} ${handling}`,
  resources: ({ handling }) => [resource('rabbitmq partition handling', handling)],
  fact: () => askBroker,
  diff({ live }, { handling }, pending): readonly Change[] {
    const restarts = pending.some(
      (each) => hasResource(each, FIRST_START) || hasResource(each, CONFIGURATION),
    );
    if (restarts || live?.running !== true || live.partitionHandling === handling) return [];
    return [{ what: KEY, from: live.partitionHandling ?? 'not set', to: handling }];
  },
  apply: ({ handling }) => setHandling(handling),
};

const runsWith = defineTask(handlingType);

/** The drop-in file of one host. rabbitmq.conf may belong to an operator and is not touched. */
export function partitionFiles({ dropIn }: PartitionPlan): readonly Task[] {
  if (dropIn === undefined) return [];
  if (dropIn === 'absent') return [file({ path: PARTITIONS, state: 'absent' })];
  return [
    directory({ path: DROP_INS }),
    file({
      path: PARTITIONS,
      content: `# Managed by ts-play. To change the value, set rabbit_config_partition_handling in the inventory.\n${KEY} = ${dropIn}\n`,
      // World-readable, because the account rabbitmq may not exist yet. The file has no secrets.
      mode: '0644',
    }),
  ];
}

/** To run after the files are written and the broker was restarted for them. */
export function partitionsRunning({ running }: PartitionPlan): readonly Task[] {
  return running === undefined ? [] : [runsWith({ handling: running })];
}

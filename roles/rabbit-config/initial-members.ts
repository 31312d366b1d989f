import { defineTask, type HostView, type RoleHost, type Task } from '../../lib/index.ts';
import { FIRST_START } from '../domain/rabbitmq/boot/restarted.ts';
import { brokerWriter } from '../domain/rabbitmq/erlang/call.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { wantedMembers } from '../domain/rabbitmq/policies/intent.ts';
import { USUAL_MEMBERS } from '../domain/rabbitmq/queues/placement.ts';
import { hasResource, resource } from '../domain/resources.ts';
import { lineOf, type Vars } from '../domain/settings/rabbitmq/config.ts';
import type { PartitionFiles } from './partition-files.ts';

const read = brokerReader<[], number>('broker_config:initial_members', {
  name: 'members of new quorum queues',
});
const write = brokerWriter<[count: number]>('broker_config:set_initial_members', { isPublic: true });

/** A broker reads this setting with each declaration. A stopped broker gets it from its start arguments. */
const initialMembers = defineTask<{ readonly count: number }, number | undefined>({
  name: 'rabbit-initial-members',
  title: ({ count }) => `new quorum queues get ${count} members`,
  logStyle: { isSelfExplanatory: true },
  resources: ({ count }) => [resource('rabbitmq initial members', String(count))],
  fact: () => read.certain(),
  diff: (now, { count }, pending) =>
    now === undefined || now === count || pending.some((each) => hasResource(each, FIRST_START))
      ? []
      : [{ what: 'members', from: String(now), to: String(count) }],
  apply: ({ count }) => write(count),
});

export interface InitialMembers {
  /** For the broker's start, because rabbitmq.conf has no such key before RabbitMQ 4.1. */
  readonly args: string;
  /** For the running broker. They come before the arguments, so that the next run finishes an interrupted removal. */
  readonly tasks: readonly Task[];
}

/**
 * How many members a new quorum queue gets. The setting also covers queues outside the replication policy, so it is never below
 * RabbitMQ's default. An operator's own value stays, and so does ours if the inventory leaves the policies alone, as after adopt.ts.
 */
export function initialMembersOf(
  host: RoleHost<Vars>,
  playHosts: readonly HostView[],
  files: PartitionFiles | undefined,
): InitialMembers {
  if (files?.hasOwnMembers || lineOf(host, 'quorum_queue.initial_cluster_size'))
    return { args: '', tasks: [] };
  const wanted = wantedMembers(playHosts);
  const count = Math.max(wanted ?? files?.members ?? 0, USUAL_MEMBERS);
  const args = count > USUAL_MEMBERS ? ` -rabbit quorum_cluster_size ${count}` : '';
  return { args, tasks: args || files?.members ? [initialMembers({ count })] : [] };
}

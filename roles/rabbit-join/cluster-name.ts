import { defineTask, type HostView, type Task } from '../../lib/index.ts';
import { madeInCluster } from '../domain/ownership/in-cluster.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import { liveOf } from '../domain/rabbitmq/node/running.ts';
import { askBroker, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { resource } from '../domain/resources.ts';

/** The cluster name that clients see. */
export const clusterName = defineTask<{ readonly name: string }, Snapshot>({
  name: 'rabbit-cluster-name',
  title: ({ name }) => `cluster name ${name}`,
  resources: ({ name }) => [resource('rabbitmq cluster name', name)],
  fact: () => askBroker,
  diff(state, { name }) {
    const { clusterName: now } = liveOf(state);
    return now === name ? [] : [{ what: 'cluster name', from: now ?? undefined, to: name }];
  },
  apply: ({ name }) => writer.setClusterName(name),
});

/** The same, and it records the name of a cluster that had none: such a cluster reports the name of a node. */
export function recordedName(host: HostView, name: string): Task {
  const item = { what: 'global_parameter', name: 'cluster_name' } as const;
  return madeInCluster(host, clusterName({ name }), item, ({ from = '@' }) => from.includes('@'));
}

import { type HostView, line, type StepContext, type Task } from '../../../lib/index.ts';
import { askMade, ownItems } from '../ownership/on-host.ts';
import { hostOfNode } from '../rabbitmq/node/names.ts';
import { askBroker, knownMembers } from '../rabbitmq/node/snapshot.ts';
import { hasResource } from '../resources.ts';
import { askHostsFile, managedTemplate, writesTemplate } from './hosts-file.ts';

/** Removes the lines of brokers that have left the cluster from cloud-init's template. */
export async function formerEntries<V>({ hosts, playHosts, query, pending }: StepContext<V>) {
  const writing = hosts.filter(writesTemplate);
  if (writing.length === 0) return () => [];
  const [files, records, nodes] = await Promise.all([
    query(writing, askHostsFile),
    query(writing, askMade),
    query(playHosts, askBroker),
  ]);
  // The name of a broker that does not answer may be unknown.
  if (nodes.size < playHosts.length) return () => [];
  // In check mode, a node that the run would remove is still a member.
  const isLeaving = (node: string) =>
    playHosts.some(({ name }) => pending(name).some((each) => hasResource(each, `rabbitmq member ${node}`)));
  const current = [...nodes.values()]
    .flatMap((each) => [each.node, ...knownMembers(each).filter((node) => !isLeaving(node))])
    .map(hostOfNode);
  return (host: HostView): readonly Task[] => {
    const { path = '', rows = [] } = managedTemplate(host, files.get(host.name)) ?? {};
    const made = ownItems(host, records.get(host.name)).flatMap((item) =>
      item.what === 'hosts entry' ? item.name : [],
    );
    return rows
      .filter(([, name = '', other]) => other === undefined && made.includes(name) && !current.includes(name))
      .map((row) => line({ path, line: row.join(' '), state: 'absent' }));
  };
}

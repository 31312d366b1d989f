import { lines, type Script, sh } from '../../lib/index.ts';
import { startApplication } from '../domain/rabbitmq/boot/start-application.ts';
import { brokerWord, brokerWriter } from '../domain/rabbitmq/erlang/call.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import type { FounderView } from '../domain/rabbitmq/membership/founding-node.ts';
import { defineReach } from '../domain/rabbitmq/network/reach.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { putAside } from '../domain/rabbitmq/node/data-folder.ts';
import { hostOfNode } from '../domain/rabbitmq/node/names.ts';
import { findBroker, isUp } from '../domain/rabbitmq/node/process.ts';
import type { Snapshot } from '../domain/rabbitmq/node/snapshot.ts';

export type NodeType = 'disc' | 'ram';

/** Starts a member: its unit, or only its application if the VM runs already. */
export function startMember(nodeType: NodeType): Script {
  return lines(
    findBroker,
    sh`if ${isUp}; then
  ${startApplication()}
else
  systemctl start ${BROKER_SERVICE}
fi`,
    writer.awaitStartup(120),
    // The type of a node is only known while it runs.
    brokerWord<[]>('words:node_type')(),
    sh`case $answer in
  ${nodeType}) ;;
  disc | ram)
    ${changeType(nodeType)} ;;
esac`,
  );
}

/** Changes a disc node to a ram node, or the reverse. */
export function changeType(nodeType: NodeType): Script {
  return lines(writer.stopApp(), orStartAgain(writer.changeNodeType(nodeType)), writer.startApp());
}

/** Joins a standalone node to the cluster. This destroys its data. */
export function join(founder: FounderView, nodeType: NodeType, state: Snapshot, forgotten: boolean): Script {
  const stale = founder.members?.includes(state.node) ?? false;
  return lines(
    reachable(founder),
    founder.members === undefined && writer.awaitStartup(120, founder.node),
    // A node that the cluster has forgotten can't start. Its data folder is moved aside, not deleted.
    forgotten && putAside,
    findBroker,
    sh`${isUp} || systemctl start ${BROKER_SERVICE}`,
    // If a direct call fails, RabbitMQ's slower tool repeats it, and explains a second failure.
    sh`( ${brokerWriter<[]>('join_steps:stop')()} ) || ${writer.stopApp()}`,
    // If the node lost its disk, the cluster still has a member of this name. It must forget it before the node can
    // join.
    stale && orStartAgain(writer.forget(state.node, { on: founder.node })),
    !resetsItself(state) && orStartAgain(writer.reset()),
    orStartAgain(writer.join(founder.node, nodeType)),
    sh`( ${brokerWriter<[]>('join_steps:start')()} ) || ${writer.startApp()}`,
  );
}

/** Starts the application again if a step fails, so that the node is not left stopped. */
function orStartAgain(step: Script): Script {
  return sh`${step} || {
  ${writer.startApp()} || true
  exit 1
}`;
}

/** Up to 3.10 `join_cluster` resets the node by itself. A second reset would cost a second. */
function resetsItself({ live }: Snapshot): boolean {
  const version = live?.version;
  return typeof version === 'string' && /^3\.([89]|10)\./.test(version);
}

/** Checks the ports of Erlang's distribution before anything is stopped, because a join hangs on a closed port. */
function reachable({ node, ports = [4369, 25672] }: FounderView): Script {
  const host = hostOfNode(node);
  return sh`${defineReach}
for port in ${ports}; do
  why=$(reach ${host} "$port") || {
    echo "can't connect to port $port of ${sh`${host}`} ($why): open the ports of the brokers between their hosts" >&2
    exit 1
  }
done`;
}

/** The type that a member can have. Ram nodes are a feature of Mnesia: with Khepri every node is a disc node. */
export function possibleType(wanted: NodeType, founder: Snapshot): NodeType {
  return founder.disk.khepri ? 'disc' : wanted;
}

import { defineTask, inputError, lines, sh } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import type { Blocked } from '../../domain/rabbitmq/boot/blocked.ts';
import { askEvidence, type Evidence } from '../../domain/rabbitmq/boot/evidence.ts';
import { canForce } from '../../domain/rabbitmq/boot/waiting.ts';
import { BROKER_SERVICE, setNode, underLock } from '../../domain/rabbitmq/node/commands.ts';
import { setFolders } from '../../domain/rabbitmq/node/data-folder.ts';
import { hostOfNode, isOnHost } from '../../domain/rabbitmq/node/names.ts';
import { explain } from '../../domain/rabbitmq/states/explain.ts';
import { reactionOf } from '../../domain/rabbitmq/states/reactions.ts';
import type { Brokers } from '../../domain/rabbitmq/states/state.ts';

/**
 * The nodes that the parameter `without` names.
 * @throws PlayError `input` for a name that is not a member of the cluster
 */
export function nodesNamed(without: string | undefined, members: readonly string[]): readonly string[] {
  return (without?.split(',') ?? []).flatMap((text) => {
    const name = text.trim();
    const exact = members.filter((node) => node === name || hostOfNode(node) === name);
    const found = exact.length > 0 ? exact : members.filter((node) => isOnHost(node, name));
    if (found.length === 1) return found;
    throw inputError(`without names "${name}", which does not identify a member of the cluster`, {
      next: `choose from ${members.map(hostOfNode).join(', ')}`,
    });
  });
}

/** Whether the cluster can start without the missing nodes, the operator has accepted that for each of them, and the newest broker is known. */
export function mayForce(blocked: Blocked, accepted: readonly string[]): boolean {
  return canForce(blocked) && !blocked.candidates && blocked.lost.every((node) => accepted.includes(node));
}

/**
 * The hosts of this run whose brokers the operator forces to start as a minority.
 * @param accepted the nodes that `without` names. It can't force a start without a node that is known to run.
 * @throws PlayError `failed` for any other broker whose state allows no start
 */
export function forcedMinority(
  brokers: Brokers,
  hosts: readonly { readonly name: string }[],
  accepted: readonly string[],
  warn: (text: string) => void,
): readonly string[] {
  return hosts.flatMap(({ name }) => {
    const broker = brokers.get(name);
    if (broker === undefined || reactionOf('start-cluster', broker.state) !== 'refuses') return [];
    const { state, missing = [], rivals = [] } = broker;
    const { text, next } = explain(name, broker);
    const isAccepted = missing.every((node) => accepted.includes(node));
    if (!['paused', 'isolated'].includes(state) || !isAccepted || rivals.length > 0) {
      const why = rivals.length > 0 && {
        why: `these brokers run, so it can't be forced: ${rivals.join(', ')}`,
      };
      throw failedError(text, { ...why, next });
    }
    warn(
      `${name} starts without a majority: if ${missing.join(' or ')} runs, the messages that it confirms are lost`,
    );
    return name;
  });
}

/**
 * Makes the next boot load this node's own tables, like `rabbitmqctl force_boot`. A broker that is already waiting is past that
 * decision, so it is stopped. It has loaded no data, and would ignore SIGTERM until its boot ends.
 */
export const bootForced = defineTask<Record<never, never>, Evidence>({
  name: 'rabbit-boot-forced',
  title: () => 'boot without the missing nodes',
  fact: () => askEvidence,
  diff: ({ forced, running }) => (forced || running ? [] : [{ what: 'next boot', to: 'forced' }]),
  apply: () =>
    lines(
      underLock,
      setNode,
      setFolders,
      sh`systemctl stop --no-block ${BROKER_SERVICE}
systemctl kill -s KILL ${BROKER_SERVICE} 2>/dev/null || :
systemctl stop ${BROKER_SERVICE}
as_broker touch "$d/force_load"`,
    ),
});

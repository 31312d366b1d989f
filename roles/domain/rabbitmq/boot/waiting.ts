import { hostOfNode } from '../node/names.ts';
import type { Blocked } from './blocked.ts';

/** Why the available brokers wait for the missing ones. */
export function reasonToWait({ lost, store, waits = new Map(), candidates }: Blocked): string {
  const names = lost.join(', ');
  if (store === 'khepri')
    return `the metadata needs a majority of the nodes, and without ${names} there is none`;
  if (waits.size === 0) return 'only ram nodes are available, and they load the metadata from a disc node';
  if (candidates) return `no available broker can tell that its data is newer than the data of ${names}`;
  const chain = [...waits].map(([node, others]) => `${node} waits for ${others.join(' and ')}`).join('; ');
  return [...waits.values()].flat().some((node) => lost.includes(node))
    ? `${chain}. A broker waits for the brokers that still ran when it stopped, because they may have newer data`
    : `${chain}. Brokers that stopped at the same time start only when all disc nodes are back`;
}

/** Whether Mnesia can be forced to start without the missing nodes. */
export function canForce({ waits }: Blocked): boolean {
  return waits !== undefined && waits.size > 0;
}

/** The command that starts the cluster without the missing nodes, and its cost. */
export function forcedStart(blocked: Blocked): string {
  const { lost, candidates } = blocked;
  const command = `ts-play start-cluster.ts --without ${lost.map(hostOfNode).join()}`;
  return candidates
    ? `${command} --newest HOST starts the cluster now, but ${lossOfForcedStart({ ...blocked, node: 'HOST' })}. ${askForNewest(candidates)}`
    : `${command} starts the cluster now, but ${lossOfForcedStart(blocked)}`;
}

export function askForNewest(hosts: readonly string[]): string {
  return `The disks no longer tell which of ${hosts.join(', ')} ran last: name it as HOST, because the changes that only the others have are lost too. If they all failed at once, name any of them`;
}

export function lossOfForcedStart({ lost, node }: Blocked): string {
  const names = lost.join(', ');
  return `definitions and messages of mirrored queues that changed after ${node} stopped can be lost, and queues that need ${names} are unavailable meanwhile`;
}

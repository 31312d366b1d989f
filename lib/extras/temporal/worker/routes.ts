// Only the workers of a zone contact its hosts: in another network, the same address may belong to another machine.

import type { Connection } from '../../../connection/connection.ts';
import { withConnectionVars } from '../../../connection/host-login.ts';
import type { Vars } from '../../../inventory/inventory.ts';
import { connectionsOf, type PreparedRun } from '../../../run/prepare/check-input.ts';
import { CONTROLLER } from '../../../run/prepare/hosts-of.ts';
import { PlayError, unreachableError } from '../../../util/errors.ts';
import { controlQueue, QUEUE_VARIABLE } from '../protocol.ts';
import { loginOverrides, type Relays } from '../relay/relays.ts';
import { isController, queueOf } from '../zones.ts';
import type { Loaded } from './project.ts';

/** Where a part runs. */
export interface Zone {
  readonly queue: string;
  /** The queue of hosts that name none. */
  readonly defaultQueue: string;
  readonly relays: Relays;
}

/** The connections of a run, in which the routes to hosts of other zones lead through relays. */
export function zoneConnections(
  { playbook, options, connections }: PreparedRun,
  { queue, defaultQueue, relays }: Zone,
): PreparedRun['connections'] {
  // The keys of other zones may be missing here.
  const zoned = connectionsOf(playbook, { ...options, designOnly: true });
  const describe = zoned.route.bind(zoned);
  zoned.route = (host) => {
    if (isController(host)) return connections.route(host);
    const listed = options.inventory.hosts.get(host.name);
    if (!listed) return { ...describe(host), open: () => Promise.reject(removedHost()) };
    const target = queueOf(host, defaultQueue);
    if (target === queue) return connections.route(host);
    const open = (signal?: AbortSignal) =>
      relays.connect(target, host.name, loginOverrides(host, listed), signal);
    return { ...describe(host), open };
  };
  return zoned;
}

/** Returns the function with which a relay connects to the hosts of its queue. */
export function relayConnect({ prepared, ticket }: Loaded, activityQueue: string) {
  return async (name: string, vars: Vars, signal: AbortSignal): Promise<Connection> => {
    const host = prepared.options.inventory.hosts.get(name);
    if (ticket.rollback && name === CONTROLLER.name && isController(host ?? CONTROLLER))
      return prepared.connections.route(CONTROLLER).open(signal);
    if (!host) throw removedHost();
    if (controlQueue(queueOf(host, ticket.queue)) !== activityQueue)
      throw unreachableError(`its ${QUEUE_VARIABLE} differs between the workers`, {
        code: 'connection-settings',
      });
    return prepared.connections.route(withConnectionVars(host, vars)).open(signal);
  };
}

function removedHost(): PlayError {
  return new PlayError({
    kind: 'unreachable',
    code: 'connection-settings',
    what: "it was in the inventory when the run started, but this worker's inventory does not list it",
    next: 'if the host still exists, check the inventory script on the workers',
  });
}

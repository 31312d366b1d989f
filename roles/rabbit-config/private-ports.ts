import { line, type RoleHost, type StepContext, type Task } from '../../lib/index.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { epmdSocket, isElsewhere } from '../domain/host-names/epmd.ts';
import { movesOf } from '../domain/host-names/moves.ts';
import { resolveHostNames } from '../domain/host-names/names.ts';
import { tooOldForPrivatePorts } from '../domain/host-names/private-ports.ts';
import { isAllAddresses, openingWarning } from '../domain/opened-ports.ts';
import { byHost } from '../domain/per-host.ts';
import { brokerStopped } from '../domain/rabbitmq/boot/broker-stopped.ts';
import { askPrivatePorts, type PrivatePorts } from '../domain/rabbitmq/network/private-ports.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import {
  DISTRIBUTION_KEY,
  hasPrivateNodePorts,
  hasPrivatePorts,
  privateKeys,
} from '../domain/settings/rabbitmq/listeners.ts';
import { ENV } from './paths.ts';

/** Each host's variables with the bind addresses of its private ports, and the tasks that precede rabbitmq.conf. */
export async function privatePorts(context: StepContext<Vars>) {
  const hosts = context.hosts.filter(hasPrivatePorts);
  const [addressed, found, moves, names, tooOld] = await Promise.all([
    clusterAddresses(context, hosts),
    context.query(context.hosts, askPrivatePorts),
    movesOf(context, context.hosts),
    hosts.length > 0 && resolveHostNames(context),
    byHost(
      hosts.filter((host) => !hasPrivateNodePorts(host)),
      (host) => tooOldForPrivatePorts(context, host),
    ),
  ]);
  return (host: RoleHost<Vars>) => {
    const { vars, name } = host;
    if (!names || !hasPrivatePorts(host)) return { vars, tasks: [] };
    const [ports, move, { address }] = [found.get(name), moves.get(name), addressed(host)];
    const opened = ports ? openedPorts(host, ports) : [];
    if (opened.length > 0) context.warn(openingWarning(name, opened, 'rabbit_config_settings'));
    const added = Object.fromEntries(privateKeys(host).map((key) => [key, address]));
    const settings = { ...added, ...vars.rabbit_config_settings };
    if (tooOld.has(name)) delete settings[DISTRIBUTION_KEY];
    const own = { ...vars, rabbit_config_settings: settings };
    if (!hasPrivateNodePorts(host))
      return { vars: own, tasks: [...names(host), ...(ports ? epmdTasks() : [])] };

    if (ports?.recorded === address && !ports.hasEpmdUnit && isElsewhere(ports, address))
      context.warn(
        `${name}: epmd listens on ${ports.epmd.join(', ')} instead of ${address}: stop the broker and epmd, then start the broker`,
      );
    // It can't be drained. The role rabbit-join starts it with its new address.
    const stop = move?.isUnreachable
      ? [brokerStopped({ node: `the broker on ${move.from}` }, { timeLimit: 900 })]
      : [];
    const [env, socket] = epmdTasks(address, move?.isUnreachable === false ? move.from : address);
    // In check mode, the role erlang-cookie has only predicted its change of the socket.
    const isPending = context.pending(name).some(({ type }) => type === socket.type);
    return { vars: own, tasks: [...stop, ...names(host), env, ...(isPending ? [] : [socket])] };
  };
}

/** The private ports that the host's variables bind to all addresses. */
function openedPorts(host: RoleHost<Vars>, { recorded, restricted }: PrivatePorts): readonly string[] {
  const opened = privateKeys(host).filter((key) => {
    const given = host.vars.rabbit_config_settings[key];
    return given !== undefined && isAllAddresses(given);
  });
  const epmd = recorded && !hasPrivateNodePorts(host) ? ['4369'] : [];
  return [...epmd, ...opened.flatMap((key) => restricted[key] ?? [])];
}

/**
 * Debian starts epmd from a socket unit. Elsewhere the broker starts it, with the address in rabbitmq-env.conf.
 * @param current the address until the broker restarts
 */
function epmdTasks(address?: string, current?: string): readonly [Task, Task] {
  const wanted = address
    ? { line: `ERL_EPMD_ADDRESS=${address}`, create: true }
    : { state: 'absent' as const };
  return [line({ path: ENV, match: '^ERL_EPMD_ADDRESS=', ...wanted }), epmdSocket({ address: current })];
}

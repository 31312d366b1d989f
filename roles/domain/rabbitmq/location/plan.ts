import { isIP } from 'node:net';
import type { HostView, StepContext, Task } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { evaluateStandalone } from '../membership/standalone.ts';
import { BROKER_SERVICE } from '../node/commands.ts';
import { askBroker, isAlone, type Snapshot } from '../node/snapshot.ts';
import { askLocation, type Location } from './fact.ts';
import { mountProblem } from './mounts.ts';
import { located } from './task.ts';

interface LocationPlan {
  readonly host: string;
  /** The node name after the task. */
  readonly node: string;
  /** Whether the task points the broker to a database that exists already. */
  readonly findsData: boolean;
  readonly problems: readonly string[];
  readonly task: Task;
}

/** Compares each broker with `rabbit_data_dir` and `rabbit_long_names`. Hosts that do not answer are missing. */
export async function locationPlans(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly HostView[],
): Promise<readonly LocationPlan[]> {
  const plans = hosts.map(async (host) => {
    const directory = host.setting(joinSettings, 'rabbit_data_dir');
    const [locations, brokers] = await Promise.all([
      query([host], askLocation(directory)),
      query([host], askBroker),
    ]);
    const [location, broker] = [locations.get(host.name), brokers.get(host.name)];
    if (location === undefined || broker === undefined) return [];
    const wanted = wantedName(host, location);
    const node = wanted ?? location.node;
    const isMoving = node !== location.node || location.target !== location.current;
    const problem =
      mountProblem(location) ??
      (isMoving ? moveProblem(host, node, location, broker) : undefined) ??
      (isMoving || !broker.disk.present ? ownerProblem(host, node, location) : undefined) ??
      (directory === undefined ? undefined : directoryProblem(host, location, broker));
    const problems = [problem ?? [], wanted === undefined ? withoutDomain(location) : []].flat();
    const findsData = isMoving && (location.databases?.includes(node) ?? false);
    const task = located({ node, directory, problems, ...(needsMount(broker) && { requiresMount: true }) });
    return [{ host: host.name, node, findsData, problems, task }];
  });
  return (await Promise.all(plans)).flat();
}

/** Whether the broker's unit must still be made to require its data disk. */
export function needsMount({ disk, foreign: unpackaged }: Snapshot): boolean {
  return disk.hasOptionalMount === true && unpackaged === undefined;
}

/** Undefined if a long name is wanted and the host has none. */
function wantedName(host: HostView, { node, hasLongName, fqdn }: Location): string | undefined {
  const wantsLong = host.setting(joinSettings, 'rabbit_long_names') ?? hasLongName;
  if (wantsLong === hasLongName) return node;
  if (!wantsLong) return node.replace(/(@[^.]*).*/, '$1');
  const full = [fqdn, host.name].find(
    (name) => /^(?!localhost\.)[\w-]+(\.[\w-]+)+$/.test(name) && isIP(name) === 0,
  );
  return full && node.replace(/@.*/, `@${full}`);
}

function withoutDomain({ fqdn }: Location): string {
  return `rabbit_long_names needs a fully qualified host name, but hostname -f prints "${fqdn}": set the full name on the host, or use it as the host's name in the inventory`;
}

function moveProblem(host: HostView, node: string, location: Location, broker: Snapshot): string | undefined {
  const [change, revert] =
    node === location.node
      ? [
          `change the data directory from ${location.current} to ${location.target}`,
          `rabbit_data_dir: ${location.current}`,
        ]
      : [`rename ${location.node} to ${node}`, `rabbit_long_names: ${location.hasLongName}`];
  const rejection = (why: string, otherwise: string) =>
    `cannot ${change}, because ${why}: set ${revert}, or ${otherwise}`;
  if (broker.foreign)
    return rejection('the broker was installed manually', 'change its environment yourself');
  if (!isAlone(broker))
    return rejection(
      'the node is a cluster member and would start without its data',
      node === location.node
        ? 'remove the node with scale-in.ts, set the variable for this host, and add it again with scale-out.ts'
        : 'move to a new cluster with blue-green.ts',
    );
  if (host.setting(joinSettings, 'rabbit_allow_data_loss').includes(host.name)) return undefined;
  const { standing, reason } = evaluateStandalone(broker, [
    'guest',
    host.setting(joinSettings, 'rabbit_admin_user'),
  ]);
  if (standing === 'unknown')
    return rejection(
      'the stopped broker may have data',
      `let ts-play check it after: systemctl start ${BROKER_SERVICE}`,
    );
  return standing === 'data'
    ? rejection(
        `the broker would start without its data (${reason})`,
        `list ${host.name} in rabbit_allow_data_loss`,
      )
    : undefined;
}

/** A new host name, or a data disk from another installation, leaves the data under another node name. */
function ownerProblem(host: HostView, node: string, { owners, target }: Location): string | undefined {
  const isAllowed = host.setting(joinSettings, 'rabbit_allow_data_loss').includes(host.name);
  if (owners.length === 0 || owners.includes(node) || isAllowed) return undefined;
  return `${target} has queues of ${owners.join(', ')}, but the broker would start without them as ${node}: restore the previous host name or rabbit_long_names, or list ${host.name} in rabbit_allow_data_loss`;
}

function directoryProblem(host: HostView, location: Location, { disk }: Snapshot): string | undefined {
  const { target, current, otherFile, mount } = location;
  if (target === current && disk.present) return undefined;
  if (target !== current && location.isOverridden)
    return 'RABBITMQ_MNESIA_DIR overrides rabbit_data_dir: remove it from rabbitmq-env.conf or from the systemd unit';
  if (otherFile !== undefined)
    return `the broker must own ${target}, which contains other files such as ${otherFile}: set rabbit_data_dir: ${target}/rabbitmq`;
  if (mount === '/' && !host.setting(joinSettings, 'rabbit_allow_root_disk'))
    return `${target} is on the root file system: mount the data disk first, or set rabbit_allow_root_disk: true`;
  return undefined;
}

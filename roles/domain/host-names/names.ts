import {
  check,
  type HostView,
  type LineWant,
  line,
  type StepContext,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { withClusterAddresses } from '../cluster-address/resolve.ts';
import { madeOnHost } from '../ownership/on-host.ts';
import { withPlannedNames } from '../rabbitmq/location/index.ts';
import { brokersOf } from '../rabbitmq/membership/founding-node.ts';
import { hostOfNode } from '../rabbitmq/node/names.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { formerEntries } from './former-entries.ts';
import { askHostsFile, cloudInitWarnings, type HostsFile, managedTemplate, type Rows } from './hosts-file.ts';
import { movesOf } from './moves.ts';

/** The host name in a broker's node name, and its address. */
interface Entry {
  /** The broker's name in the inventory. */
  readonly name: string;
  readonly hostname: string;
  readonly address: string;
}

type Place = Pick<LineWant, 'path' | 'insertBefore' | 'firstMatch'>;
const TOP: Place = { path: '/etc/hosts', insertBefore: 'top' };

/** Each broker must find the others by the host names in their node names. */
export async function resolveHostNames<V>(context: StepContext<V>) {
  const writing = context.hosts.filter(({ setting }) => setting(joinSettings, 'rabbit_hosts_entries'));
  const [current, files, brokers, moves, former] = await Promise.all([
    brokersOf(context),
    context.query(writing, askHostsFile),
    writing.length > 0 ? withClusterAddresses(context, context.playHosts) : context.playHosts,
    movesOf(context, context.playHosts),
    formerEntries(context),
  ]);
  const nodes = await withPlannedNames(context, context.hosts, current);
  const entries = brokers.flatMap((broker) => {
    const node = nodes.get(broker.name)?.node;
    const move = moves.get(broker.name);
    if (node === undefined) return [];
    const address = move && !move.isUnreachable ? move.from : broker.address;
    return { name: broker.name, address, hostname: hostOfNode(node) };
  });
  const unmanaged = new Map(files);
  for (const host of writing) if (managedTemplate(host, files.get(host.name))) unmanaged.delete(host.name);
  for (const text of cloudInitWarnings(unmanaged, entries)) context.warn(text);
  // A run does not reuse tasks whose function reads the context.
  const { check } = context;
  return (host: HostView): readonly Task[] => [
    ...former(host),
    ...entries.flatMap((entry) => {
      const { name, address, hostname } = entry;
      if (!host.setting(joinSettings, 'rabbit_hosts_entries')) return [resolves(hostname)];
      const rows = files.get(host.name)?.rows ?? [];
      const [first] = rows.find((row) => row.includes(hostname, 1)) ?? [];
      // Check mode cannot test an entry that it has not written.
      const isPending = check && first !== address;
      // The restart replaces the old address in the same play, so that entry has no resources.
      const temporary = address === moves.get(name)?.from && { resources: [] };
      return [
        ...(isAlias(rows, hostname, address) ? [] : [{ ...entryTask(host, rows, entry), ...temporary }]),
        ...templateTasks(host, files.get(host.name), entry).map((task) => ({ ...task, ...temporary })),
        ...(name === host.name || isPending ? [] : [resolves(hostname, address)]),
      ];
    }),
  ];
}

/** Writes the same line as in /etc/hosts into cloud-init's template, below the line that names the template's language. */
export function templateTasks(host: HostView, file: HostsFile | undefined, entry: Entry): readonly Task[] {
  const { path, rows = [] } = managedTemplate(host, file) ?? {};
  // The host's own name is also in the template's placeholders, which may come first.
  if (!file || !path || (entry.name !== host.name && isAlias(rows, entry.hostname, entry.address))) return [];
  return [entryTask(host, file.rows, entry, { path, insertBefore: '^(?!##\\s*template)', firstMatch: true })];
}

/** Writes an entry into the host's /etc/hosts, which has these rows. */
export function entryTask(host: HostView, rows: Rows, { name, hostname, address }: Entry, place = TOP): Task {
  const [, ...names] = rows.find((row) => row.includes(hostname, 1)) ?? [];
  if (name === host.name && names.length > 1 && !names.includes('localhost'))
    return ownEntry(names, address, place);
  const isNew = !rows.some((row) => row.length === 2 && row[1] === hostname);
  const made = () => isNew && ({ what: 'hosts entry', name: hostname } as const);
  return madeOnHost(host, hostsEntry(hostname, address, place), made);
}

/** Whether the first line with the name has the right address and other names. A line above it would change `hostname -f`. */
function isAlias(rows: Rows, hostname: string, address: string): boolean {
  const first = rows.find((row) => row.includes(hostname, 1));
  return first?.[0] === address && first.length > 2;
}

/** Repeats all names of the host's first line, such as the line with 127.0.1.1, so that `hostname -f` stays the same. */
function ownEntry(names: readonly string[], address: string, place: Place): Task {
  const mark = '# cluster address, written by ts-play';
  return line({ ...place, line: `${address} ${names.join(' ')} ${mark}`, match: `${mark}$` });
}

/** A line for the host in /etc/hosts, at the top, where it has priority. Lines with several names are not changed. */
export function hostsEntry(hostname: string, address: string, place = TOP): Task {
  const name = hostname.replaceAll('.', '\\.');
  return line({ ...place, line: `${address} ${hostname}`, match: `^\\s*[^#\\s]+\\s+${name}\\s*$` });
}

/** Checks that a host name resolves, and to this address if one is given. */
export function resolves(hostname: string, address?: string): Task {
  return check({
    that: `${hostname} resolves`,
    probe: sh`getent ahosts ${hostname}`,
    holds({ code, stdout }) {
      const [found] = stdout.split(/\s/);
      if (code !== 0 || !found) return `${hostname} does not resolve on this host`;
      if (address === undefined || stdout.split('\n').some((row) => row.split(/\s/)[0] === address))
        return true;
      return `${hostname} resolves to ${found} on this host, not to ${address}`;
    },
    next:
      address === undefined
        ? 'add it to DNS, or set rabbit_hosts_entries: true'
        : 'remove the other line with this name from /etc/hosts',
  });
}

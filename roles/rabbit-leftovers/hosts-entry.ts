import { defineFact, type HostView, line, sh, type Task } from '../../lib/index.ts';
import { askHostsFile } from '../domain/host-names/hosts-file.ts';
import type { Context } from './scope.ts';

/** The rows of /etc/hosts with a name, each an address and its names; and the addresses that DNS has for it. */
function askSources(name: string) {
  return defineFact({
    name: 'sources of a host name',
    script: sh`cat /etc/hosts; echo '== dns'; getent -s dns ahosts ${name} || :`,
    parse({ stdout }) {
      const [file = [], dns = []] = stdout
        .split(/^== dns$/m)
        .map((text) => text.split('\n').map((row) => row.replace(/#.*/, '').trim().split(/\s+/)));
      return { rows: file.filter((row) => row.includes(name, 1)), dns: dns.map(([address]) => address) };
    },
  });
}

/** Removes the line of a node from /etc/hosts if its name has the same address without it. Undefined if it stays. */
export async function withoutEntry(
  name: string,
  host: HostView,
  { query, warn }: Context,
): Promise<readonly Task[] | undefined> {
  const found = (await query([host], askSources(name))).get(host.name);
  if (found === undefined) return undefined;
  const ours = found.rows.find((row) => row.length === 2);
  if (ours === undefined) return [];
  const others = found.rows.filter((row) => row !== ours).map(([address]) => address);
  if ((others.length > 0 ? others : found.dns).includes(ours[0])) {
    const template = (await query([host], askHostsFile)).get(host.name)?.template;
    const paths = ['/etc/hosts', ...(template?.rows.length ? [template.path] : [])];
    return paths.map((path) => line({ path, line: ours.join(' '), state: 'absent' }));
  }
  warn(
    `${host.name}: the line "${ours.join(' ')}" stays in /etc/hosts, because the name would lose this address: add it to DNS, or set rabbit_hosts_entries: true again`,
  );
  return undefined;
}

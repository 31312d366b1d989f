import { defineFact, type HostView, sh, type Task } from '../../lib/index.ts';
import { proxyStopped } from '../domain/former-proxies/tasks.ts';
import { serverName } from '../domain/haproxy/names.ts';
import { CONFIG } from '../domain/haproxy/paths.ts';
import { socketCommand } from '../domain/haproxy/socket.ts';
import { hasResource } from '../domain/resources.ts';
import { KEEPALIVED, statusOf } from '../domain/role-parts.ts';
import { type Context, isWhole, narrowed } from './scope.ts';

/** The names of HAProxy's servers, and the number of its connections to them. */
const askUse = defineFact({
  name: 'servers and connections of HAProxy',
  fresh: true,
  script: sh`grep -s '^ *server ' ${CONFIG}
( ${socketCommand(sh`show stat -1 4 -1`)} ) 2>/dev/null || :`,
  parse: ({ stdout }) => ({
    servers: [...(stdout.match(/(?<=^ *server )\S+/gm) ?? [])],
    connections: (stdout.match(/(?<=^(?:[^,\n]*,){4})\d+/gm) ?? []).reduce(
      (sum, count) => sum + Number(count),
      0,
    ),
  }),
});

/**
 * Stops the proxy services of brokers whose virtual IP no proxy takes over, as after a move to an external load balancer.
 * @returns the task by host, or undefined if these proxies must keep running, together with their plugins and firewall rules
 */
export async function formerProxyTasks(
  context: Context,
  hosts: readonly HostView[],
): Promise<ReadonlyMap<string, Task> | undefined> {
  const uses = await context.query(hosts, askUse);
  const former = hosts.filter(
    ({ name }) =>
      // A broker may be a proxy of another cluster.
      uses.get(name)?.servers.includes(serverName(name)) &&
      !context.pending(name).some((each) => hasResource(each, 'former proxy')),
  );
  if (former.length === 0) return new Map();
  if (!isWhole(context)) return undefined;
  const connections = former.reduce((sum, { name }) => sum + (uses.get(name)?.connections ?? 0), 0);
  const reason = reasonToKeep(context, former, connections);
  if (reason === undefined) return new Map(former.map(({ name }) => [name, proxyStopped({ host: name })]));
  context.warn(
    `HAProxy and Keepalived keep running on ${former.map(({ name }) => name).join(', ')}, outside the group of proxies, ${reason}`,
  );
  return undefined;
}

function reasonToKeep(
  context: Context,
  former: readonly HostView[],
  connections: number,
): string | undefined {
  const proxies = narrowed(context, 'proxy').playHosts;
  if (proxies.some((host) => statusOf(host, KEEPALIVED) !== 'selected'))
    return 'until a full run: ts-play site.ts';
  if (proxies.length === 0 && former.some(({ inventoryVars }) => 'keepalived_vips' in inventoryVars))
    return 'because keepalived_vips is still set there: remove it, or name the group in rabbit_leftovers_proxy_group';
  return connections === 0
    ? undefined
    : `because clients are still connected (${connections}): move them to the new address, and run site.ts again`;
}

import {
  defineOperation,
  type Gate,
  type GateContext,
  type HostView,
  type NoVars,
  type StepContext,
  service,
  sh,
  step,
  type Task,
} from '../../../lib/index.ts';
import { answersFact } from '../../domain/haproxy/facts/answers.ts';
import { hasWorkingServer } from '../../domain/haproxy/facts/servers.ts';
import { virtualAddresses } from '../../domain/keepalived/instances.ts';
import { awaitVips } from '../../domain/keepalived/vip.ts';
import { replacing } from '../../domain/replacing.ts';
import { endingConnections } from '../../domain/rolling/release.ts';
import { CLUSTER_ROLE, PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { haproxySettings, managesHaproxy } from '../../domain/settings/haproxy.ts';
import { forgetDrain, refuseInPlay } from '../support/leaving.ts';

/** Stops a proxy after moving its virtual IPs to another proxy. For a play on the proxies that stay. */
export const proxyLeave = defineOperation({
  name: 'proxy-leave',
  ...CLUSTER_ROLE,
  description:
    'Moves the virtual IPs of a proxy to the remaining proxies, then stops HAProxy and Keepalived on that host.',
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['host'],
    properties: replacing(['proxy_leave_'], {
      host: {
        type: 'string',
        minLength: 1,
        description:
          'The proxy to remove, by its name in the inventory. The play must run on the remaining hosts only.',
      },
    }),
  },
  validate: ({ host }, _hosts, { playHosts }) => refuseInPlay(playHosts, host),
  steps: ({ host }) => [
    step('move the virtual addresses away', async (context) => {
      warnWithoutStandby(context, host);
      const tasks = stopped('keepalived', host, await isReachable(context, host));
      return () => tasks.map((task) => endingConnections(virtualAddresses(context.hosts), task));
    }),
    step('stop HAProxy', async (context) => {
      // HAProxy may only stop once new clients use the other proxies.
      if (!context.check) await awaitVips(context, virtualAddresses(context.hosts));
      const tasks = stopped('haproxy', host, await isReachable(context, host));
      return () => tasks;
    }),
    forgetDrain(host, 'proxy'),
  ],
});

function warnWithoutStandby(
  { playHosts: [last, standby], warn }: StepContext<NoVars>,
  leaving: string,
): void {
  if (last === undefined || standby !== undefined) return;
  warn(
    `without ${leaving}, ${last.name} is the only proxy and has no standby: if it fails, no client can connect. status.ts reports this as a problem until you add a second proxy, or add address to rabbit_status_accept`,
  );
}

/** Stops and disables a service. An unreachable host needs no task. */
function stopped(name: string, on: string, reachable: boolean): readonly Task[] {
  return reachable ? [service({ name, state: 'stopped', enabled: false }, { on, once: true })] : [];
}

/** A gate that checks that another proxy can take over the virtual IPs. */
export const anotherProxyIsReady: Gate = {
  name: 'another proxy is ready to take over',
  allow: PARTIAL_CLUSTER,
  at: ['before'],
  async check(context) {
    const ready = await Promise.all(context.playHosts.map((host) => isReady(context, host)));
    return ready.some((reason) => reason === undefined) ? [] : ready.flatMap((reason) => reason ?? []);
  },
};

async function isReady(context: GateContext, host: HostView): Promise<string | undefined> {
  // The HAProxy of others has no health port.
  const answers = managesHaproxy(host)
    ? answersFact(host.setting(haproxySettings, 'haproxy_health_port')).script
    : sh`grep -qsx haproxy /proc/[0-9]*/comm`;
  const asked = await context.query([host], {
    name: 'readiness to take over',
    fresh: true,
    script: sh`systemctl is-active -q keepalived || { echo 'keepalived does not run'; exit 0; }
( ${answers} ) >/dev/null 2>&1 || echo 'HAProxy does not answer'`,
    parse: ({ stdout }) => stdout,
  });
  const problem = asked.get(host.name) ?? "it can't be reached";
  if (problem !== '') return `${host.name}: ${problem}`;
  // Its backends have other names too.
  if (!managesHaproxy(host)) return undefined;
  const working = await context.query([host], hasWorkingServer);
  return working.get(host.name) ? undefined : `${host.name}: no broker behind its HAProxy works`;
}

/** Whether the leaving host can be reached. If not, it has no virtual address, and a warning is emitted. */
async function isReachable({ query, warn }: StepContext<NoVars>, host: string): Promise<boolean> {
  const answers = await query([{ name: host }], {
    name: 'reachability',
    script: sh`:`,
    parse: () => true,
  });
  if (answers.has(host)) return true;
  warn(
    `${host} can't be reached: when it is back, stop keepalived and haproxy there before it takes over a virtual IP`,
  );
  return false;
}

import {
  action,
  flushHandlers,
  type HostView,
  lines,
  reload,
  restart,
  type Script,
  type StepContext,
  sh,
  type Task,
  until,
} from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { CHECK } from '../domain/keepalived/check-script.ts';
import { RESET, socketFilter } from '../domain/keepalived/connections.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { keepalivedFaults } from '../domain/keepalived/standby.ts';
import { awaitVips, electionSeconds, failoverSeconds } from '../domain/keepalived/vip.ts';
import { askVrrpLines, needsElection, routerIds, vrrpLines } from '../domain/keepalived/vrrp-lines.ts';
import { type Component, isTakenOutBy, markOf, putBack, takeOut } from '../domain/markers/out-of-service.ts';
import { hasResource } from '../domain/resources.ts';
import { keepalived } from '../domain/rolling/brokers/components.ts';
import {
  isDue,
  type ProxyBefore,
  type ProxyChange,
  type ProxyCycle,
  withoutStart,
} from '../domain/rolling/proxies/change.ts';
import { connectionFunctions } from '../domain/rolling/release.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { keepalivedConfig } from './config.ts';
import { ADMIN_UNIT, AUTH, CONFIG, homeFolder, UNIT } from './paths.ts';
import { askSites } from './site.ts';

type Context = StepContext<KeepalivedVars>;
type Before = ProxyBefore<KeepalivedVars>;

/** A standby that waits for the active proxies. It has a mark of its own, so that no rolling restart starts it too early. */
const waiting: Component = { ...keepalived, id: 'keepalived-waiting.1' };
const started: Component = { ...waiting, restore: lines(sh`systemctl daemon-reload`, waiting.restore) };
const maybeWaiting: Component = {
  ...waiting,
  read: () => 'none',
  mayReturn: 'only a standby stops, and the restart of the brokers moves the virtual IPs',
};

/**
 * How running proxies get a new configuration. With different VRRP settings they would ignore each other, and each would take the
 * virtual IPs. For such a change the standbys stop first and start last, and the active proxies reload at the same time.
 */
export async function keepalivedChange(
  context: Context,
  proxies: readonly Before[],
): Promise<ProxyChange<KeepalivedVars>> {
  const [siteOf, current] = await Promise.all([
    askSites(context),
    context.query(context.hosts, askVrrpLines),
  ]);
  const before = ({ host }: Before) => current.get(host.name) ?? [];
  const after = (proxy: Before) =>
    isWriting(proxy, CONFIG)
      ? vrrpLines(keepalivedConfig(proxy.host.vars, siteOf(proxy.host)))
      : before(proxy);
  // After an interruption, the files don't show which settings a proxy has loaded.
  const isSimultaneous = proxies.some(
    (proxy) => proxy.isUnfinished || isWriting(proxy, AUTH) || before(proxy).join() !== after(proxy).join(),
  );
  // Only in check mode: a predicted restart of brokers moves the virtual IPs, so an active proxy may be a standby by then.
  const mayMove = context.playHosts.some(({ name }) => isTakenOutBy(context.pending(name), keepalived));
  return {
    isSimultaneous,
    vips: virtualAddresses(context.hosts),
    cycleOf(proxy, heldVips) {
      const [from, to] = [routerIds(before(proxy)), routerIds(after(proxy))];
      // A reload loses an address that moves to another virtual router that is running.
      const needsRestart = heldVips.some(
        (vip) => from.get(vip) !== to.get(vip) && from.values().some((id) => id === to.get(vip)),
      );
      const released = heldVips.filter((vip) => needsElection(vip, before(proxy), after(proxy)));
      if (released.length > 0) context.warn(electionWarning(proxy.host, released));
      if (heldVips.length > 0)
        for (const text of preferenceWarnings(proxy.host, [...from.values()], [...to.values()]))
          context.warn(text);
      const cycle = cycleOf(proxy, needsRestart, released);
      const waitsAsStandby = isSimultaneous && !proxy.isDrained && (isDue(proxy) || !proxy.isRunning);
      if (!waitsAsStandby) return cycle;
      if (mayMove)
        return { ...cycle, drain: [takeOut(maybeWaiting, ALWAYS)], resume: [putBack(started, ALWAYS)] };
      return heldVips.length === 0 ? { ...cycle, ...stoppedMeanwhile(proxy) } : cycle;
    },
    ...(!isSimultaneous && { observe }),
  };
}

function electionWarning(host: HostView, vips: readonly string[]): string {
  return `this change makes ${vips.join(', ')} unreachable for about ${electionSeconds([host])} s: when keepalived_unicast, a virtual router id or the network of VRRP changes, Keepalived releases the virtual IP until it has elected a new master`;
}

/** The standbys are stopped while a virtual router is added, so an active proxy takes its addresses. */
function preferenceWarnings(
  { name, vars }: Before['host'],
  oldIds: readonly string[],
  newIds: readonly string[],
): readonly string[] {
  if (vars.keepalived_preempt) return [];
  return vars.keepalived_instances
    .filter(
      ({ virtual_router_id: id, prefer = name }) =>
        prefer !== name && newIds.includes(`${id}`) && !oldIds.includes(`${id}`),
    )
    .map(
      ({ vips, prefer }) =>
        `${vips.join(', ')} can start on the active proxy ${name} and stay there, despite prefer: ${prefer}. To move it, set keepalived_preempt: true`,
    );
}

function isWriting({ differing }: Before, path: string): boolean {
  return differing.some((each) => hasResource(each, `file ${path}`));
}

function cycleOf(
  { host, tasks, isDrained }: Before,
  needsRestart: boolean,
  released: readonly string[],
): ProxyCycle {
  const restarted = action(
    { title: 'restart keepalived for the new router ids', run: restart('keepalived').script },
    ALWAYS,
  );
  return {
    paths: [CONFIG, AUTH, CHECK, RESET, UNIT, ADMIN_UNIT, homeFolder(host.vars.keepalived_root)],
    change: [...earlyReset(released), ...tasks, flushHandlers(ALWAYS), ...(needsRestart ? [restarted] : [])],
    verify: [checkPasses(host.name)],
    resume: isDrained ? [] : [putBack(waiting, ALWAYS)],
    activate: lines(
      sh`systemctl daemon-reload`,
      !isDrained && activate(needsRestart),
      sh`rm -f ${markOf(waiting)}`,
    ),
  };
}

/** Waits until Keepalived's check succeeds. While it fails, the host can't hold a virtual IP. */
export function checkPasses(host: string): Task {
  return until(
    {
      that: `Keepalived's check of HAProxy passes on ${host}`,
      probe: sh`timeout 3 ${CHECK} haproxy 2>&1`,
      holds: ({ code, stdout }) =>
        code === 0 || stdout.split('\n').at(-1) || 'HAProxy does not report that it is healthy',
      within: 5,
      next: 'check that HAProxy runs, and that keepalived_check_port is unset or equal to haproxy_health_port',
    },
    ALWAYS,
  );
}

/**
 * Keepalived resets the connections after it has released an address. That reset does not reach the clients of an HAProxy
 * process that has bound its ports without `transparent`, so they get theirs while the host still has the address.
 */
function earlyReset(released: readonly string[]): readonly Task[] {
  if (released.length === 0) return [];
  const run = lines(connectionFunctions(socketFilter(released)), sh`end_connections`);
  return [action({ title: 'reset the connections before the election', run }, ALWAYS)];
}

function stoppedMeanwhile({ tasks }: Before): Partial<ProxyCycle> {
  return {
    drain: [takeOut(waiting, ALWAYS)],
    change: withoutStart(tasks),
    resume: [putBack(started, ALWAYS), ...tasks.filter(({ type }) => type === 'service')],
  };
}

function activate(needsRestart: boolean): Script {
  return sh`systemctl is-active -q keepalived.service || restored=keepalived.service
case $restored in
  *.service* | */current*) ${restart('keepalived').script} ;;
  *.conf*) ${(needsRestart ? restart : reload)('keepalived').script} ;;
esac`;
}

/** A changed standby must not take a virtual IP that another proxy has, and must be able to take over. */
async function observe(
  context: Context,
  changed: readonly HostView[],
  vips: readonly string[],
): Promise<void> {
  await awaitVips(context, vips, failoverSeconds(context.playHosts));
  const faults = [...(await keepalivedFaults(context, changed)).values()];
  if (faults.length > 0) throw failedError(faults.join('; '));
}

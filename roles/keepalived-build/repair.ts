import { action, type HostView, restart, type StepContext, type Task, withResult } from '../../lib/index.ts';
import { keepalivedFaults } from '../domain/keepalived/standby.ts';
import { addressFact, electionSeconds, failoverSeconds, watchVips } from '../domain/keepalived/vip.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';

type Context = StepContext<KeepalivedVars>;

/**
 * A master that has lost its address keeps advertising, so no backup takes over. These tasks restart Keepalived on one healthy proxy after
 * the other until every virtual IP is back. Proxies that hold other virtual IPs come last.
 */
export async function repairTasks(context: Context, vips: readonly string[]): Promise<readonly Task[]> {
  if (!(await isAnyMissing(context, vips))) return [];
  const [faults, seen] = await Promise.all([
    keepalivedFaults(context, context.hosts),
    context.query(context.hosts, addressFact),
  ]);
  const held = ({ name }: HostView) =>
    seen.get(name)?.filter(({ address }) => vips.includes(address)).length ?? 0;
  const healthy = context.hosts.filter(({ name }) => !faults.has(name));
  return restarts(
    context,
    vips,
    healthy.toSorted((a, b) => held(a) - held(b)),
  );
}

function restarts(
  context: Context,
  vips: readonly string[],
  [host, ...others]: readonly HostView[],
): readonly Task[] {
  if (host === undefined) return [];
  const title = `restart keepalived on ${host.name} for a missing virtual IP`;
  const task = action(
    { title, run: restart('keepalived').script },
    { on: host.name, tags: ['service', 'config'] },
  );
  if (others.length === 0) return [task];
  return withResult(task, async () =>
    (await isAnyMissing(context, vips)) ? restarts(context, vips, others) : [],
  );
}

/** Gives a failover or an election time to finish. A proxy that does not answer may be the holder. */
async function isAnyMissing(context: Context, vips: readonly string[]): Promise<boolean> {
  const within = failoverSeconds(context.playHosts) + electionSeconds(context.playHosts);
  const { wrong, unreachable } = await watchVips(context, vips, { within });
  return unreachable.length === 0 && wrong.some(({ holders }) => holders.length === 0);
}

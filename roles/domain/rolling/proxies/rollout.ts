import {
  action,
  block,
  flushHandlers,
  type Layout,
  PlayError,
  type Step,
  type StepContext,
  sh,
  type Task,
} from '../../../../lib/index.ts';
import { failedError } from '../../errors.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { addressFact, awaitVips, failoverSeconds } from '../../keepalived/vip.ts';
import { askVrrpLines, routerIds } from '../../keepalived/vrrp-lines.ts';
import type { ServiceName } from '../../markers/proxy-backup.ts';
import {
  ALWAYS,
  asFollowUp,
  failAfterRollback,
  failing,
  returnToService,
  rollingSequence,
} from '../sequence.ts';
import { backUp, discardBackup, restoreBackup } from './backup.ts';
import { isDue, type ProxyBefore, type ProxyChange, type ProxyCycle } from './change.ts';

/** A change of one service on all proxies: the tasks of the first step, and the later steps. */
export interface Rollout<V> extends Record<'changeActive' | 'resume' | 'commit', Step<V>> {
  readonly changeStandby: Layout<V>;
}

type ProxyTasks = Record<'sequence' | 'resume' | 'rollback' | 'commit', readonly Task[]>;
type TasksOf = (proxy: Planned) => readonly Task[];

interface Planned extends ProxyTasks {
  readonly name: string;
  /** Whether it changes only after the other proxies have passed their tests. */
  readonly isLast: boolean;
}

/** Decides the order: proxies with a virtual IP change last. If every proxy has one, the first proxy serves as the test. */
export async function planRollout<V>(
  context: StepContext<V>,
  service: ServiceName,
  proxies: readonly ProxyBefore<V>[],
  change: ProxyChange<V>,
): Promise<Rollout<V>> {
  const held = await heldVips(context);
  const heldBy = ({ host }: ProxyBefore<V>) => held.get(host.name) ?? [];
  const due = proxies.filter(isDue);
  const active = due.filter((proxy) => heldBy(proxy).length > 0);
  const needsCanary = due.length > 1 && (active.length === 0 || active.length === due.length);
  const last = needsCanary && !change.isSimultaneous ? due.slice(1) : active;
  const planned = proxies.map((proxy) => ({
    ...phasesOf(service, proxy, change.cycleOf(proxy, heldBy(proxy)), context.check),
    name: proxy.host.name,
    isLast: last.includes(proxy),
  }));
  const all = [...held.values()].flat();
  // Only the virtual IPs that have exactly one holder now are watched.
  const vips = all.filter((vip) => all.indexOf(vip) === all.lastIndexOf(vip));
  const changedFirst = due.filter((each) => !last.includes(each) && !each.isDrained).map(({ host }) => host);
  return {
    changeStandby: layoutOf(planned, (proxy) => (proxy.isLast ? [] : proxy.sequence)),
    changeActive: nextStep(
      ({ isLast, sequence }) => (isLast ? sequence : []),
      async (now) => {
        if (changedFirst.length > 0) await change.observe?.(now, changedFirst, vips);
        await testLogins(
          now,
          due.filter((each) => last.length > 0 && !last.includes(each)),
        );
      },
    ),
    resume: nextStep(({ resume, rollback }) =>
      resume.length > 0 ? returnToService({ resume, rollback }) : [],
    ),
    commit: nextStep(
      ({ commit }) => commit,
      async (now) => {
        await awaitVips(now, change.vips ?? vips, failoverSeconds(now.playHosts));
        await testLogins(now, last.length > 0 ? last : due);
      },
    ),
  };

  async function testLogins(now: StepContext<V>, changed: readonly ProxyBefore<V>[]): Promise<void> {
    if (changed.length > 0)
      await change.testLogins?.(
        now,
        changed.map(({ host }) => host),
        changed.flatMap(heldBy),
      );
  }

  /** A step with the next tasks, or with the rollback of all proxies if a proxy or the test has failed. */
  function nextStep(tasksOf: TasksOf, test?: (now: StepContext<V>) => Promise<void> | undefined): Step<V> {
    return async (now) => {
      try {
        requireAll(service, planned, now);
        if (!now.check) await test?.(now);
        return layoutOf(planned, tasksOf);
      } catch (error) {
        if (!(error instanceof PlayError) || error.kind !== 'failed') throw error;
        const verify = [failing('check that all proxies work', () => error)];
        return layoutOf(planned, ({ rollback }) => returnToService({ verify, rollback }));
      }
    };
  }
}

/** The virtual IPs that each proxy has now, including the ones that have left the inventory. */
async function heldVips<V>({
  query,
  playHosts,
}: StepContext<V>): Promise<ReadonlyMap<string, readonly string[]>> {
  const [seen, configured] = await Promise.all([
    query(playHosts, addressFact),
    query(playHosts, askVrrpLines),
  ]);
  return new Map(
    [...seen].map(([host, addresses]) => {
      const vips = [...virtualAddresses(playHosts), ...routerIds(configured.get(host) ?? []).keys()];
      return [host, addresses.map(({ address }) => address).filter((address) => vips.includes(address))];
    }),
  );
}

function phasesOf<V>(
  service: ServiceName,
  proxy: ProxyBefore<V>,
  cycle: ProxyCycle,
  check: boolean,
): ProxyTasks {
  const { name } = proxy.host;
  const { paths, activate, drain = [], change = [], verify = [], resume = [] } = cycle;
  if (check || !isDue(proxy)) {
    const test = check || proxy.isRunning || proxy.isDrained ? [] : testAfterStart(service, name, verify);
    const marked = (tasks: readonly Task[]) =>
      tasks.map((task) => (proxy.tasks.includes(task) ? task : asFollowUp(name)(task)));
    return {
      sequence: marked([...drain, ...change, ...test]),
      resume: marked(resume),
      rollback: [],
      commit: [],
    };
  }
  const rollback = [
    restoreBackup(service, name, activate),
    // A reload that has failed would stay pending for the next run.
    ...block({
      tasks: [flushHandlers(ALWAYS)],
      always: [failAfterRollback(`${name} keeps its previous configuration of ${service}`)],
    }),
  ];
  const backup = backUp(service, name, paths);
  const sequence = rollingSequence({ drain: [backup, ...drain], change, verify, rollback });
  return { sequence, resume, rollback, commit: [discardBackup(service, name)] };
}

/** A service that was stopped has no files that are known to work. If it fails its test, it stops again, so that it gets no clients. */
function testAfterStart(service: ServiceName, host: string, verify: readonly Task[]): readonly Task[] {
  const rollback = [
    action({ title: `stop ${service} again`, run: sh`systemctl stop ${service}` }, ALWAYS),
    failAfterRollback(`${service} stays stopped on ${host}, with the new configuration`),
  ];
  return verify.length === 0 ? [] : returnToService({ verify, rollback });
}

function requireAll<V>(service: ServiceName, planned: readonly Planned[], { hosts }: StepContext<V>): void {
  const failed = planned.map(({ name }) => name).filter((name) => !hosts.some((host) => host.name === name));
  if (failed.length === 0) return;
  throw failedError(`the change of ${service} failed on ${failed.join(', ')}`, {
    next: `correct the error of ${failed.join(', ')}, and run this again`,
  });
}

function layoutOf<V>(planned: readonly Planned[], tasksOf: TasksOf): Layout<V> {
  return (host) => planned.filter(({ name }) => name === host.name).flatMap(tasksOf);
}

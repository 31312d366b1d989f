import {
  debug,
  type HostView,
  type NoVars,
  PlayError,
  type Step,
  type StepContext,
  service,
  step,
  type Task,
  until,
  withResult,
} from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { brokerOf } from '../../domain/haproxy/facts/servers.ts';
import { virtualAddresses } from '../../domain/keepalived/instances.ts';
import { keepalivedFaults } from '../../domain/keepalived/standby.ts';
import { awaitVips, failoverSeconds } from '../../domain/keepalived/vip.ts';
import { drainStates, lasting } from '../../domain/markers/drained.ts';
import { bookkeeping, putBack, takeOut } from '../../domain/markers/out-of-service.ts';
import { askHealth } from '../../domain/rabbitmq/health/health.ts';
import { balanceSteps, noteRestarts } from '../../domain/rabbitmq/leaders/steps.ts';
import { askBroker, hasLostMembership } from '../../domain/rabbitmq/node/snapshot.ts';
import {
  membersComplete,
  membersReady,
  membersRunning,
} from '../../domain/rabbitmq/queues/members-complete.ts';
import { memberFaults } from '../../domain/rabbitmq/queues/raft.ts';
import { reactionOf } from '../../domain/rabbitmq/states/reactions.ts';
import { readStates } from '../../domain/rabbitmq/states/read.ts';
import type { BrokerState } from '../../domain/rabbitmq/states/state.ts';
import {
  type Baseline,
  baselineForOperation,
  baselineOf,
  withCurrentLinks,
} from '../../domain/rolling/brokers/baseline.ts';
import { serverOn } from '../../domain/rolling/brokers/components.ts';
import {
  drainedBroker,
  drainedKeepalived,
  drainRecord,
  stoppedBroker,
} from '../../domain/rolling/brokers/drain-components.ts';
import { brokerPhases, proxyPhases } from '../../domain/rolling/brokers/phases.ts';
import { isOnlyProxy } from '../../domain/rolling/brokers/proxies.ts';
import { recoverForOperation } from '../../domain/rolling/brokers/recovery.ts';
import {
  failAfterRollback,
  leaveService,
  type Phases,
  returnToService,
} from '../../domain/rolling/sequence.ts';
import { managesHaproxy } from '../../domain/settings/haproxy.ts';
import { handOver, isFaulty, withoutRecords } from './faulty.ts';

/** The first half of the rolling sequence. */
export function drainSteps(proxyGroup: string): readonly Step<NoVars>[] {
  return [
    step('take the host out of service', async (context) => {
      const brokers = context.hosts.filter((host) => !isOnlyProxy(host, proxyGroup));
      const states = await readStates(context, brokers.length > 0 ? context.group('brokers') : []);
      const stateOf = ({ name }: HostView) => states.get(name)?.state ?? 'serving';
      const repaired = brokers.filter((host) => reactionOf('drain --node', stateOf(host)) === 'repairs');
      const emergency = await withoutRecords(context, repaired, states);
      if (emergency) return () => emergency;
      const answering = brokers.filter((host) => !isFaulty(stateOf(host)));
      const baseline = await baselineForOperation(context, proxyGroup, answering);
      for (const host of repaired)
        context.warn(
          `the broker of ${host.name} is ${stateOf(host)}, so it is stopped until undrain.ts; queues that only it has are unavailable meanwhile`,
        );
      return (host) => {
        const warning = `${host.name} is only partly drained. Run the same command again, or: ts-play undrain.ts --node ${host.name}`;
        return unfinishedUntilEnd(leaveService(phasesOf(host, baseline, stateOf(host))), host, warning);
      };
    }),
  ];
}

/** The second half of the rolling sequence. A host that fails its tests is drained again. */
export function undrainSteps(proxyGroup: string): readonly Step<NoVars>[] {
  return [
    step('finish an interrupted restart', recoverForOperation(proxyGroup, { restarts: false })),
    step('return the host to service', async (context) => {
      const [host] = context.hosts;
      if (host === undefined || !(await drainStates(context, [host])).get(host.name)) return;
      if (needsCluster(host, context, proxyGroup)) await rejectEmptyBroker(host, context);
      await noteRestarts(context, !isOnlyProxy(host, proxyGroup));
      const baseline = withCurrentLinks(await baselineOf(context, proxyGroup, []), () => true);
      for (const { name } of context.group(proxyGroup).filter((proxy) => !baseline.proxies.has(proxy.name)))
        context.warn(`${name} does not answer: run ts-play site.ts when it is back`);
      const warning = `${host.name} is only partly back in service: run the same command again`;
      return () => unfinishedUntilEnd(returnToService(undrainPhases(host, baseline)), host, warning);
    }),
    step('repair the members of Raft groups', async (context) => {
      const [host] = context.hosts;
      if (host === undefined || !needsCluster(host, context, proxyGroup)) return;
      const tasks = await repairMembers(host, context);
      return () => tasks;
    }),
    ...balanceSteps<NoVars>(false),
  ];
}

/** With Khepri, a broker on a new data disk rejoins its cluster by itself, but not all of its Raft members start. */
async function repairMembers(
  host: HostView,
  { query, check }: Pick<StepContext<unknown>, 'query' | 'check'>,
): Promise<readonly Task[]> {
  const health = (await query([host], askHealth)).get(host.name);
  if (!health?.running) return [];
  if (!memberFaults(health).some(({ node, fault }) => node === health.node && fault === 'stopped')) return [];
  return [
    membersRunning({}, { timeLimit: 1800 }),
    membersComplete({}, { timeLimit: 1800 }),
    ...(check ? [] : [membersReady(health.node)]),
  ];
}

function hasKeepalived(host: HostView, { proxyGroup }: Baseline): boolean {
  return host.groups.includes(proxyGroup) && virtualAddresses([host]).length > 0;
}

function phasesOf(host: HostView, baseline: Baseline, state: BrokerState = 'serving'): Phases {
  const components = {
    keepalived: hasKeepalived(host, baseline) ? drainedKeepalived : undefined,
    maintenance: drainedBroker,
    handOver: (usual: readonly Task[]) => handOver(state, usual),
    server: (proxy: string) => lasting(serverOn(brokerOf(host), proxy)),
    record: bookkeeping(takeOut(drainRecord, { title: 'record that the host is drained' })),
    removeRecord: bookkeeping(putBack(drainRecord, { title: 'remove the record of the drain' })),
  };
  if (!isOnlyProxy(host, baseline.proxyGroup))
    return brokerPhases(host, baseline, { components, isEvaluated: true });
  const { drain = [], resume = [] } = proxyPhases(host, baseline, components.keepalived);
  return { drain: [components.record, ...drain], resume, commit: [components.removeRecord] };
}

function undrainPhases(host: HostView, baseline: Baseline): Phases {
  const { drain = [], change = [], verify = [], resume = [], ...phases } = phasesOf(host, baseline);
  const hasHaproxy = host.groups.includes(baseline.proxyGroup) && managesHaproxy(host);
  const isWatched = hasKeepalived(host, baseline) && !baseline.context.check;
  return {
    ...phases,
    change: [
      ...(hasHaproxy ? [service({ name: 'haproxy', state: 'started' })] : []),
      ...change,
      ...(isOnlyProxy(host, baseline.proxyGroup) ? [] : [bookkeeping(putBack(stoppedBroker()))]),
    ],
    verify: [...membershipTested(host, baseline), ...verify],
    resume: [...resume, ...(isWatched ? standbyWatched(host, baseline) : [])],
    rollback: [...drain, failAfterRollback(`${host.name} stays drained`)],
  };
}

function needsCluster(
  host: HostView,
  { group }: Pick<StepContext<unknown>, 'group'>,
  proxyGroup: string,
): boolean {
  return !isOnlyProxy(host, proxyGroup) && group('brokers').length > 1;
}

/** A broker whose data disk was replaced starts as a standalone node, which passes the health checks of the proxies. */
async function rejectEmptyBroker(host: HostView, { query }: StepContext<NoVars>): Promise<void> {
  const broker = (await query([host], askBroker)).get(host.name);
  if (broker && hasLostMembership(broker))
    throw failedError(`${host.name} stays drained, because its broker does not have the cluster's data`, {
      next: 'mount its data disk. If the disk is new, run ts-play site.ts to join the cluster. Then run this again',
    });
}

/** The membership of a broker that was stopped or booting is known only after its start. */
function membershipTested(host: HostView, { context, proxyGroup }: Baseline): readonly Task[] {
  if (context.check || !needsCluster(host, context, proxyGroup)) return [];
  return [
    until({
      that: 'the broker is a member of the cluster',
      probe: askHealth.script,
      holds: (reply) =>
        askHealth.parse(reply)?.members.length !== 1 ||
        'it runs as a standalone node, for example on a new data disk: run ts-play site.ts first, which joins it to the cluster',
      within: 10,
      every: 2,
    }),
  ];
}

/** The host may have missed a change of the VRRP settings while it was switched off. */
function standbyWatched(host: HostView, { context, proxyGroup }: Baseline): readonly Task[] {
  const playHosts = context.group(proxyGroup);
  const seconds = failoverSeconds(playHosts);
  const next = 'run ts-play site.ts to update the drained host, then run this again';
  return withResult(debug(`for ${seconds} s`, { title: 'watch the virtual IPs' }), async () => {
    await awaitVips({ ...context, playHosts }, virtualAddresses([host]), seconds).catch((error: unknown) => {
      throw error instanceof PlayError ? new PlayError({ ...error.toTrouble(), next }) : error;
    });
    const [what] = (await keepalivedFaults(context, [host])).values();
    if (what !== undefined) throw failedError(what, { next });
    return [];
  });
}

/** A run that stops between the first change and the end of the tasks, or of their rollback, shows the warning. */
function unfinishedUntilEnd(tasks: readonly Task[], { name }: HostView, warning: string): readonly Task[] {
  const id = `drain of ${name}`;
  const lastOfRollback = tasks.findLast(({ blocks, say }) => blocks?.[0]?.part === 'rescue' && !say);
  return tasks.map((task) => ({
    ...task,
    temporary: task === tasks.at(-1) || task === lastOfRollback ? { id } : { id, warning },
  }));
}

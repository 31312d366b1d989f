import {
  defineHandoff,
  type Handoff,
  type HostView,
  type Layout,
  type RoleHost,
  type Step,
  type StepBody,
  type StepContext,
  step,
  type Task,
} from '../../../../lib/index.ts';
import { epmdSocket } from '../../host-names/epmd.ts';
import { askHostsFile } from '../../host-names/hosts-file.ts';
import { movesOf } from '../../host-names/moves.ts';
import { entryTask, templateTasks } from '../../host-names/names.ts';
import { byHost } from '../../per-host.ts';
import { type RestartedWant, restarted } from '../../rabbitmq/boot/restarted.ts';
import { askHealth } from '../../rabbitmq/health/health.ts';
import { noteRestarts } from '../../rabbitmq/leaders/steps.ts';
import { askPrivatePorts } from '../../rabbitmq/network/private-ports.ts';
import { hostOfNode } from '../../rabbitmq/node/names.ts';
import { askBroker } from '../../rabbitmq/node/snapshot.ts';
import { namesOn } from '../../routes/links.ts';
import { configSettings } from '../../settings/rabbitmq/config.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { asFollowUp, type Phases, restartSequence } from '../sequence.ts';
import { type Baseline, baselineOf, warnAboutCycles } from './baseline.ts';
import { afterProxies, type Wants } from './both-sides.ts';
import { type Due, dueOf, orderOf } from './order.ts';
import { brokerPhases, deadLetterRefusal, runOn, standalonePhases } from './phases.ts';
import { recoverForRole } from './recovery.ts';
import { currentAddresses, isLagging } from './switching.ts';
import { ownAlarms } from './trial.ts';

/** The files of members that can't restart before a later role has completed the cluster, by host. */
const postponed = defineHandoff<Wants>({
  name: 'restarts that wait for the other members',
  from: 'the role rabbit-config',
  scope: 'play',
});

/**
 * Steps that restart the brokers that have not read their current files. Standalone brokers restart at once. Members of
 * a cluster restart one after the other, under the conditions of a rolling restart, and without virtual IP and clients.
 * A broker that does not serve clients afterwards gets its previous settings back.
 * One host of the play runs their tasks, in order, so that the first failure stops all further restarts. While a member is
 * missing that a later role brings back, the restarts are left to {@link postponedRestarts}.
 * @param wanted the files of a host; undefined if it has none
 */
export function restartSteps<V>(
  wanted: (
    host: RoleHost<V>,
    context: StepContext<V>,
  ) => Promise<RestartedWant | undefined> | RestartedWant | undefined,
): readonly Step<V>[] {
  return stepsFor((context) => byHost(context.hosts, (host) => wanted(host, context)), true);
}

/** Steps for the restarts that {@link restartSteps} left out, after all members are back. */
export function postponedRestarts<V>(): readonly Step<V>[] {
  return stepsFor(waitingIn(postponed), false);
}

/** Steps for the restarts that had to wait for the proxies. */
export function lastRestarts<V>(): readonly Step<V>[] {
  return stepsFor(waitingIn(afterProxies), false);
}

function waitingIn<V>(handoff: Handoff<Wants>) {
  return async ({ hosts, received }: StepContext<V>): Promise<Wants> => {
    const wants = await received(handoff, () => new Map());
    return new Map([...wants].filter(([name]) => hosts.some((host) => host.name === name)));
  };
}

/** @param mayPostpone whether a later step can restart what can't restart now */
function stepsFor<V>(
  wantsOf: (context: StepContext<V>) => Promise<Wants>,
  mayPostpone: boolean,
): readonly Step<V>[] {
  // Puts back into service what an interrupted run has left out of it, or a failure in the second step.
  const repair =
    (isFirst: boolean): StepBody<V> =>
    async (context) => {
      if (context.check) return;
      const wants = await wantsOf(context);
      if (wants.size === 0 && !(isFirst && mayPostpone)) return;
      return tasksOfFirst(context, await recoverForRole(context, proxyGroupOf(context), wants, isFirst));
    };
  const restart: StepBody<V> = async (context) => {
    const wants = await wantsOf(context);
    if (wants.size === 0) return;
    const due = await dueOf(context, wants, mayPostpone);
    const brokers = [...due.members, ...due.singles];
    if (brokers.length === 0) return;
    const [baseline, moving] = await Promise.all([
      baselineOf(context, proxyGroupOf(context), brokers),
      movingOf(context, brokers),
    ]);
    const [alone, cycles] = await Promise.all([
      standaloneCycles(context, due, baseline, moving),
      memberCycles(context, due, baseline, moving),
    ]);
    const ofFirst = tasksOfFirst(context, cycles);
    return (host) => [...alone(host), ...ofFirst(host)];
  };
  return [
    step('finish an interrupted restart', repair(true)),
    step('restart outdated brokers', restart),
    step('recover from a failed restart', repair(false)),
  ];
}

function restartOf({ wants }: Due, host: string): readonly Task[] {
  const want = wants.get(host);
  return want === undefined ? [] : [restarted(want)];
}

async function standaloneCycles<V>(
  context: StepContext<V>,
  due: Due,
  baseline: Baseline,
  moving: Moving,
): Promise<Layout<V>> {
  const [refusals, health] = await Promise.all([
    deadLetterRefusal(context, due.singles),
    context.query(due.singles, askHealth),
  ]);
  return (host) => {
    const { name } = host;
    if (!due.singles.some((each) => each.name === name)) return [];
    const cycle = {
      isUntried: due.untried.has(name),
      hasAlarm: ownAlarms(health.get(name)).length > 0,
    };
    return [
      ...refusals,
      ...restartSequence(restartOf(due, name), (change) =>
        moving(name, standalonePhases(host, baseline, { ...cycle, change })),
      ).map(asFollowUp(name)),
    ];
  };
}

async function memberCycles<V>(
  context: StepContext<V>,
  due: Due,
  baseline: Baseline,
  moving: Moving,
): Promise<readonly Task[]> {
  const { wants, members, untried, missing } = due;
  if (members.length === 0) return [];
  if (missing.length > 0 || due.hasSmallQueue) {
    const until =
      missing.length > 0 ? `${missing.join(', ')} is in the cluster` : 'all queues have their members';
    await postpone(context, postponed, members, wants, until);
    return [];
  }
  const { routes } = baseline;
  const { now, later } = orderOf(due, baseline);
  const lagging = namesOn('proxy', routes.filter(isLagging)).join(', ');
  if (later.length > 0)
    await postpone(context, afterProxies, later, wants, `the HAProxy of ${lagging} has its new settings`);
  const [refusals] = await Promise.all([deadLetterRefusal(context, members), warnAboutCycles(baseline, now)]);
  await noteRestarts(context, later.length + refusals.length === 0);
  const cycles = now.flatMap((host, index) => {
    const others = [...now.slice(index + 1), ...later].map(({ name }) => name);
    const settings = { others, isUntried: untried.has(host.name) };
    const cycle = { mayMove: context.check && index > 0, settings };
    const phasesAround = (change: readonly Task[]) =>
      moving(host.name, brokerPhases(host, baseline, { ...cycle, change }));
    return runOn(host.name, restartSequence(restartOf(due, host.name), phasesAround)).map(
      asFollowUp(host.name),
    );
  });
  const addresses = namesOn('proxy', routes).flatMap((on) => runOn(on, currentAddresses(routes, on)));
  return [...refusals, ...addresses, ...cycles];
}

async function postpone<V>(
  { handOff, received, warn }: StepContext<V>,
  handoff: Handoff<Wants>,
  members: readonly HostView[],
  wants: Wants,
  until: string,
): Promise<void> {
  const all = new Map(await received(handoff, () => new Map()));
  for (const { name } of members) {
    const [before, want] = [all.get(name), wants.get(name)];
    if (want !== undefined)
      all.set(name, before ? { ...before, ...want, files: [...before.files, ...want.files] } : want);
  }
  handOff(handoff, all);
  const [what] = [...wants.values()].map((want) => want.what);
  warn(
    `${members.map(({ name }) => name).join(', ')}: the restart for the changed ${what} waits until ${until}`,
  );
}

/** Gives all tasks to the first host of the play that has not failed. */
function tasksOfFirst<V>({ hosts }: StepContext<V>, tasks: readonly Task[]): Layout<V> {
  const first = hosts[0]?.name;
  return ({ name }) => (name === first ? tasks : []);
}

function proxyGroupOf<V>({ hosts }: StepContext<V>): string {
  return (
    hosts[0]?.setting(configSettings, 'rabbit_config_proxy_group') ??
    configSettings.vars.properties.rabbit_config_proxy_group.default
  );
}

/** Adapts the phases of a broker's restart. */
type Moving = (host: string, phases: Phases) => Phases;

/** For brokers that get a new address with their restart: their name and epmd change directly before it, and back in a rollback. */
export async function movingOf<V>(context: StepContext<V>, brokers: readonly HostView[]): Promise<Moving> {
  const moves = await movesOf(context, brokers);
  if (moves.size === 0) return (_, phases) => phases;
  const writing = context.playHosts.filter(({ setting }) => setting(joinSettings, 'rabbit_hosts_entries'));
  const [files, nodes, ports] = await Promise.all([
    context.query(writing, askHostsFile),
    context.query(brokers, askBroker),
    context.query(brokers, askPrivatePorts),
  ]);
  return (name, phases) => {
    const [move, node] = [moves.get(name), nodes.get(name)?.node];
    // Without the role rabbit-config, the broker keeps its address.
    if (!move || !node || !(context.check || ports.get(name)?.misplaced.length)) return phases;

    const tasksFor = (address: string) => [
      ...runOn(name, [epmdSocket({ address })]),
      ...writing.flatMap((host) => {
        const file = files.get(host.name);
        const entry = { name, hostname: hostOfNode(node), address };
        const tasks = file ? [entryTask(host, file.rows, entry), ...templateTasks(host, file, entry)] : [];
        return runOn(host.name, tasks);
      }),
    ];
    return {
      ...phases,
      change: [...tasksFor(move.to), ...(phases.change ?? [])],
      rollback: [...tasksFor(move.from), ...(phases.rollback ?? [])],
    };
  };
}

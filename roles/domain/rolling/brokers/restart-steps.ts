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
import { askHealth } from '../../rabbitmq/facts/health.ts';
import { askBroker, isRunning, knownMembers, type Snapshot } from '../../rabbitmq/facts/snapshot.ts';
import { noteRestarts } from '../../rabbitmq/leaders/steps.ts';
import { askUnfinished } from '../../rabbitmq/rollback/previous-settings.ts';
import { needsRestart, type RestartedWant, restarted, timesOf } from '../../rabbitmq/tasks/restarted.ts';
import { namesOn } from '../../routes/links.ts';
import { configSettings } from '../../settings/rabbitmq/config.ts';
import { rollingSequence } from '../sequence.ts';
import { afterProxies, type Wants } from './both-sides.ts';
import { brokerPhases, deadLetterRefusal, runOn, standalonePhases } from './phases.ts';
import { repairTasks } from './recovery.ts';
import { type Survey, surveyOf, warnAboutTurns } from './survey.ts';
import { beforeProxies, currentAddresses, isLagging } from './switching.ts';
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
  return stepsFor(async (context) => {
    const wants = await Promise.all(
      context.hosts.map(async (host) => {
        const want = await wanted(host, context);
        return want === undefined ? [] : [[host.name, want] as const];
      }),
    );
    return new Map(wants.flat());
  }, true);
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
      return tasksOfFirst(context, await repairTasks(context, proxyGroupOf(context), wants, isFirst));
    };
  const restart: StepBody<V> = async (context) => {
    const wants = await wantsOf(context);
    if (wants.size === 0) return;
    const due = await dueOf(context, wants, mayPostpone);
    const brokers = [...due.members, ...due.singles];
    if (brokers.length === 0) return;
    const survey = await surveyOf(context, proxyGroupOf(context), brokers);
    const [alone, turns] = await Promise.all([
      standaloneTurns(context, due, survey),
      memberTurns(context, due, survey),
    ]);
    const ofFirst = tasksOfFirst(context, turns);
    return (host) => [...alone(host), ...ofFirst(host)];
  };
  return [
    step('finish an interrupted restart', repair(true)),
    step('restart outdated brokers', restart),
    step('recover from a failed restart', repair(false)),
  ];
}

/** The brokers that need a restart, in their order. */
interface Due {
  readonly wants: Wants;
  readonly members: readonly HostView[];
  readonly singles: readonly HostView[];
  /** The brokers that an interrupted run has restarted, but not tested. */
  readonly untried: ReadonlySet<string>;
  /** The members that a later role brings back. */
  readonly missing: readonly string[];
}

async function dueOf<V>(context: StepContext<V>, wants: Wants, mayPostpone: boolean): Promise<Due> {
  const { hosts } = context;
  const [nodes, outdated, unfinished] = await Promise.all([
    context.query(hosts, askBroker),
    outdatedOf(context, wants),
    context.query(hosts, askUnfinished),
  ]);
  const missing = mayPostpone ? missingMembers(nodes) : [];
  // No further broker gets the settings before the one that has them has served clients.
  const untried = hosts.filter(
    ({ name }) =>
      wants.has(name) &&
      unfinished.get(name) === 'untried' &&
      (nodes.get(name)?.live?.running === true || missing.includes(name)),
  );
  const all = [...new Set([...untried, ...hosts.filter(({ name }) => outdated.has(name))])];
  const members = all.filter(({ name }) => !isStandalone(nodes.get(name)));
  const singles = all.filter((host) => !members.includes(host));
  return { wants, members, singles, untried: new Set(untried.map(({ name }) => name)), missing };
}

function restartOf({ wants }: Due, host: string): readonly Task[] {
  const want = wants.get(host);
  return want === undefined ? [] : [restarted(want)];
}

async function standaloneTurns<V>(context: StepContext<V>, due: Due, survey: Survey): Promise<Layout<V>> {
  const [refusals, health] = await Promise.all([
    deadLetterRefusal(context, due.singles),
    context.query(due.singles, askHealth),
  ]);
  return (host) => {
    const { name } = host;
    if (!due.singles.some((each) => each.name === name)) return [];
    const turn = {
      change: restartOf(due, name),
      isUntried: due.untried.has(name),
      hasAlarm: ownAlarms(health.get(name)).length > 0,
    };
    return [...refusals, ...rollingSequence(standalonePhases(host, survey, turn))];
  };
}

async function memberTurns<V>(context: StepContext<V>, due: Due, survey: Survey): Promise<readonly Task[]> {
  const { wants, members, untried, missing } = due;
  if (members.length === 0) return [];
  if (missing.length > 0) {
    await postpone(context, postponed, members, wants, `${missing.join(', ')} is back in the cluster`);
    return [];
  }
  const { routes } = survey;
  const { now, later } = orderOf(due, survey);
  const lagging = namesOn('proxy', routes.filter(isLagging)).join(', ');
  if (later.length > 0)
    await postpone(context, afterProxies, later, wants, `the HAProxy of ${lagging} has its new settings`);
  const [refusals] = await Promise.all([deadLetterRefusal(context, members), warnAboutTurns(survey, now)]);
  await noteRestarts(context, later.length + refusals.length === 0);
  const turns = now.flatMap((host, index) => {
    const others = [...now.slice(index + 1), ...later].map(({ name }) => name);
    const settings = { others, isUntried: untried.has(host.name) };
    const turn = { change: restartOf(due, host.name), mayMove: context.check && index > 0, settings };
    return runOn(host.name, rollingSequence(brokerPhases(host, survey, turn)));
  });
  const addresses = namesOn('proxy', routes).flatMap((on) => runOn(on, currentAddresses(routes, on)));
  return [...refusals, ...addresses, ...turns];
}

/**
 * The members that restart before and after the proxies change. Brokers that a proxy cannot use restart before the brokers that it
 * depends on. Drained brokers come last: no client can test their settings.
 */
function orderOf(
  { members, untried }: Due,
  { routes, drained }: Survey,
): Record<'now' | 'later', readonly HostView[]> {
  const unusable = namesOn(
    'broker',
    routes.filter(({ fault }) => fault !== undefined),
  );
  const rank = ({ name }: HostView): number => {
    if (drained.get(name)) return 2;
    return untried.has(name) || unusable.includes(name) ? 0 : 1;
  };
  const ordered = members.toSorted((a, b) => rank(a) - rank(b));
  const first = beforeProxies(routes, ordered);
  const now = ordered.filter((host) => untried.has(host.name) || first.includes(host));
  return { now, later: ordered.filter((host) => !now.includes(host)) };
}

/**
 * The hosts of this run whose brokers are missing in their cluster: they are stopped, or have lost their disk. The role
 * rabbit-join brings them back, so to wait for them before that would be in vain.
 */
function missingMembers(nodes: ReadonlyMap<string, Snapshot>): readonly string[] {
  const missing = new Set(
    [...nodes.values()].flatMap(({ live }) =>
      live?.running ? (live.members ?? []).filter((node) => !live.up?.includes(node)) : [],
    ),
  );
  return [...nodes].flatMap(([host, { node }]) => (missing.has(node) ? [host] : []));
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
      all.set(name, before ? { ...want, files: [...before.files, ...want.files] } : want);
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

/** Whether no other node depends on this one. A broker that does not answer may be a member of a cluster. */
export function isStandalone(node: Snapshot | undefined): boolean {
  if (node === undefined) return false;
  const members = knownMembers(node);
  return members.every((member) => member === node.node) && (isRunning(node) || members.length > 0);
}

/** The hosts whose brokers need a restart. In check mode their files are not written yet. */
async function outdatedOf<V>({ query, pending }: StepContext<V>, wants: Wants): Promise<ReadonlySet<string>> {
  const answers = await Promise.all(
    [...wants].map(async ([name, want]) => {
      const times = (await query([{ name }], timesOf(want.files))).get(name);
      return times !== undefined && needsRestart(times, want, pending(name)) ? [name] : [];
    }),
  );
  return new Set(answers.flat());
}

function proxyGroupOf<V>({ hosts }: StepContext<V>): string {
  return (
    hosts[0]?.setting(configSettings, 'rabbit_config_proxy_group') ??
    configSettings.vars.properties.rabbit_config_proxy_group.default
  );
}

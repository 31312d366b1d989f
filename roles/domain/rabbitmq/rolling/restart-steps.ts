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
import { askHealth } from '../facts/health.ts';
import { askBroker, isRunning, knownMembers, type Snapshot } from '../facts/snapshot.ts';
import { noteRestarts } from '../leaders/steps.ts';
import { configSettings } from '../settings/config.ts';
import { needsRestart, type RestartedWant, restarted, timesOf } from '../tasks/restarted.ts';
import { afterProxies, type Wants } from './both-sides.ts';
import { namesOn } from './links.ts';
import { askUnfinished } from './previous-settings.ts';
import { proxyStates } from './proxies.ts';
import { repairTasks } from './repair.ts';
import { warnAboutPausedQueues } from './steps.ts';
import { beforeProxies, currentAddresses, isLagging, triedRoutes } from './switching.ts';
import { ownAlarms } from './trial.ts';
import { deadLetterRefusal, loneTurnOf, runOn, turnOf } from './turn.ts';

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
      if (context.check || (await wantsOf(context)).size === 0) return;
      return tasksOfFirst(context, await repairTasks(context, proxyGroupOf(context), isFirst));
    };
  const restart: StepBody<V> = async (context) => {
    const wants = await wantsOf(context);
    if (wants.size === 0) return;
    const { hosts, check } = context;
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
    const due = [...new Set([...untried, ...hosts.filter(({ name }) => outdated.has(name))])];
    if (due.length === 0) return;
    const members = due.filter(({ name }) => !isStandalone(nodes.get(name)));
    const singles = due.filter((host) => !members.includes(host));
    const [refusals, refusalsOfSingles, routes, health, logins] = await Promise.all([
      deadLetterRefusal(context, members),
      deadLetterRefusal(context, singles),
      triedRoutes(context, proxyGroupOf(context)),
      context.query(singles, askHealth),
      check ? undefined : import('./kept-logins.ts').then(({ keptLogins }) => keptLogins(context, due)),
    ]);
    const turnFor = ({ name }: HostView) => {
      const want = wants.get(name);
      return {
        check,
        restart: want === undefined ? [] : [restarted(want)],
        routes: routes.filter(({ broker }) => broker.name === name),
        login: logins?.get(name),
        hasAlarm: ownAlarms(health.get(name)).length > 0,
        isUntried: untried.some((host) => host.name === name),
      };
    };
    const alone: Layout<V> = (host) =>
      singles.some(({ name }) => name === host.name)
        ? [...refusalsOfSingles, ...loneTurnOf(host, turnFor(host))]
        : [];
    if (members.length === 0) return alone;
    if (missing.length > 0) {
      await postpone(context, postponed, members, wants, `${missing.join(', ')} is back in the cluster`);
      return alone;
    }
    const first = beforeProxies(routes, members);
    const now = members.filter((host) => untried.includes(host) || first.includes(host));
    const later = members.filter((host) => !now.includes(host));
    const lagging = namesOn('proxy', routes.filter(isLagging)).join(', ');
    if (later.length > 0)
      await postpone(context, afterProxies, later, wants, `the HAProxy of ${lagging} has its new settings`);
    const [proxies] = await Promise.all([
      proxyStates(context, proxyGroupOf(context)),
      warnAboutPausedQueues(context, now),
    ]);
    await noteRestarts(context, later.length + refusals.length === 0);
    const turns = now.flatMap((host, index) => {
      const others = [...now.slice(index + 1), ...later].map(({ name }) => name);
      return turnOf(host, proxies, { ...turnFor(host), mayMove: check && index > 0, others });
    });
    const addresses = namesOn('proxy', routes).flatMap((on) => runOn(on, currentAddresses(routes, on)));
    const all = tasksOfFirst(context, [...refusals, ...addresses, ...turns]);
    return (host) => [...alone(host), ...all(host)];
  };
  return [
    step('finish an interrupted restart', repair(true)),
    step('restart outdated brokers', restart),
    step('recover from a failed restart', repair(false)),
  ];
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

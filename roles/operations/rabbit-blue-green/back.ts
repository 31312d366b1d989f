import type { HostView, Play, PlayError, RoleUse } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import { clientsAdmitted, switchedTo } from '../../domain/haproxy/tasks/held.ts';
import { shovelReady } from '../../domain/migration/move/messages.ts';
import { hasReached } from '../../domain/migration/progress/switch.ts';
import { askClusterState } from '../../domain/migration/report/cluster-state.ts';
import { termsDeclared } from '../../domain/migration/terms/declared.ts';
import { askTerms } from '../../domain/migration/terms/terms.ts';
import { askHealth } from '../../domain/rabbitmq/health/health.ts';
import { clusterProblems } from '../../domain/rabbitmq/health/safety.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import { destinationOf, inletsAdded, moveMessages, moverAdded, moverRemoved, stopMoves } from './mover.ts';
import { sidesOf } from './proxies.ts';
import {
  CONTINUE,
  CONTINUE_OR_BACK,
  type Context,
  enter,
  everywhere,
  handoff,
  namesOf,
  type Switch,
  switchStep,
  type Work,
} from './stage.ts';
import { vanished } from './topology.ts';

const goesBack = handoff<boolean>('whether the run goes back');
const hasMovedBack = handoff<boolean>('whether the messages were to move back');
const isEmptied = handoff<boolean>('whether the new cluster is empty');
/** What remains to do after the clients are back. */
const leftOver = handoff<PlayError | undefined>('the rest of the way back');

/** The hosts of a group that are still in the play, and whose brokers run. A silent one must not keep the clients waiting. */
async function runningIn(context: Context, group: string) {
  const hosts = context.group(group).filter(({ name }) => namesOf(context.hosts).includes(name));
  const health = await context.query(hosts, askHealth);
  const views = [...health.values()].flatMap((each) => (each?.running ? [each] : []));
  const running = hosts.filter(({ name }) => health.get(name)?.running);
  return { running, isHealthy: clusterProblems(views).length === 0 };
}

const bothClusters = (context: Context) => Promise.all([runningIn(context, OLD), runningIn(context, NEW)]);

/** Declares on the old cluster what has gone there meanwhile. If that fails, the messages of the other queues still return. */
async function queuesRestored(context: Context, source: HostView | undefined, old: HostView | undefined) {
  if (source === undefined || old === undefined) return [];
  const [clusterStates, terms] = await Promise.all([
    context.query([source], askClusterState()),
    context.query([source, old], askTerms()),
  ]);
  const [clusterState, fresh, present] = [
    clusterStates.get(source.name),
    terms.get(source.name),
    terms.get(old.name),
  ];
  if (clusterState === undefined || fresh === undefined || present === undefined) return [];
  const title = 'the queues that the old cluster has lost';
  return termsDeclared(vanished({ clusterState, terms: fresh }, present), { title, ignoreFailure: true });
}

/** Whether haproxy.cfg of a proxy may name the new cluster. */
const mayNameNew = (progress: Switch | undefined) =>
  hasReached(progress, 'switching') || progress?.details.wasSwitching === true;

/** No proxy has begun to switch, so that the new cluster has confirmed nothing to a client. */
async function decide(context: Context, progress: Switch | undefined, isAsked: boolean): Promise<boolean> {
  if (progress === undefined) {
    if (isAsked) context.warn('no migration is unfinished');
    return false;
  }
  if (!isAsked && (context.check || !hasReached(progress, 'holding') || hasReached(progress, 'moved')))
    return false;
  const sides = await sidesOf(context);
  const proxies = namesOf(context.group(PROXIES));
  const mayHaveSwitched = (name: string) => {
    const side = sides.get(name);
    if (side === 'new' || hasReached(progress, 'moved')) return true;
    return side !== 'old' && mayNameNew(progress);
  };
  const switched = proxies.filter(mayHaveSwitched);
  if (switched.length === 0) return true;
  if (isAsked) {
    const what = `the switch has begun on ${few(switched)}, so the new cluster may have newer messages: the migration cannot be rolled back`;
    throw failedError(what, { next: `${CONTINUE}, without --back` });
  }
  const behind = proxies.filter((name) => sides.get(name) !== 'new');
  if (behind.length > 0)
    context.warn(`the switch is not complete on ${few(behind)}, where clients may wait: ${CONTINUE}`);
  return false;
}

/** A step of a run that goes back. */
const backStep = (name: string, work: Work) =>
  switchStep(name, work, ({ received }) => received(goesBack, () => false));

/** Messages move only after clients were held. */
const heldStep = (name: string, work: Work) =>
  backStep(name, async (context, progress) =>
    progress?.details.heldAt === undefined ? [] : work(context, progress),
  );

const messageSteps = [
  heldStep('stop the shovels', async (context) => {
    const [old, fresh] = await bothClusters(context);
    return [[[...old.running, ...fresh.running], ...stopMoves()]];
  }),
  // A run that continues from here must hold the clients again.
  heldStep('record the way back', async (context, progress) =>
    hasReached(progress, 'switching') ? [await enter(context, { stage: 'holding', wasSwitching: true })] : [],
  ),
  heldStep('prepare the old cluster for its messages', async (context, progress) => {
    const [old, fresh] = await bothClusters(context);
    const actor = old.running.slice(0, 1);
    const [clusterState] = (await context.query(actor, askClusterState())).values();
    const login = await moverAdded(context, clusterState?.vhosts.map(({ name }) => name) ?? []);
    const restored = await queuesRestored(context, fresh.running[0], old.running[0]);
    return [
      [actor, ...login, ...restored, ...inletsAdded(progress)],
      [fresh.running, shovelReady()],
      // The messages of a broken cluster may take long, or not come at all.
      [fresh.isHealthy ? [] : context.group(PROXIES), clientsAdmitted({})],
    ];
  }),
  heldStep('return the messages', async (context) => {
    const [old, fresh] = await bothClusters(context);
    const actor = fresh.running.slice(0, 1);
    const [clusterState] = (await context.query(actor, askClusterState())).values();
    if (clusterState === undefined || old.running.length === 0) return;
    context.handOff(hasMovedBack, true);
    const to = await destinationOf(context, old.running);
    const job = { title: 'move the messages back', next: CONTINUE_OR_BACK };
    return [[actor, ...moveMessages('back', clusterState, to, job)]];
  }),
  heldStep('see whether the new cluster is empty', async (context) => {
    // Its acting host has left the play if the move has failed.
    const { running } = await runningIn(context, NEW);
    const isDone = await context.received(hasMovedBack, () => false);
    context.handOff(isEmptied, isDone && running.length === context.group(NEW).length);
  }),
];

const clientSteps = (isAsked: boolean) => [
  backStep('let the clients into the old cluster', async ({ group }) => [
    [group(PROXIES), clientsAdmitted({})],
  ]),
  backStep('end the migration', async (context, progress) => {
    const unfinished = (what: string, next: string) => {
      if (isAsked) context.handOff(leftOver, failedError(what, { next }));
      else context.warn(`${what}: ${next}`);
    };
    const [old, fresh] = await bothClusters(context);
    const waiting = namesOf(context.group(PROXIES)).filter((name) => !namesOf(context.hosts).includes(name));
    if (waiting.length > 0) return unfinished(`clients may still wait at ${few(waiting)}`, CONTINUE_OR_BACK);
    const isEmpty =
      progress?.details.heldAt === undefined ||
      ((await context.received(isEmptied, () => false)) && old.running.length > 0);
    const phase = 'clients use the old cluster again, but some of their messages may wait on the new one';
    if (!isEmpty) unfinished(phase, `when it runs, ${CONTINUE_OR_BACK}`);
    else if (!context.check)
      context.report({
        title: 'the migration was given up',
        text: 'The old cluster has all clients and messages. In a queue that was partly moved, the moved messages are now the last.',
        data: {},
      });
    const tidy = [...old.running.slice(0, 1), ...(isEmpty ? fresh.running.slice(0, 1) : [])];
    const details = isEmpty ? undefined : ({ stage: 'preparing', wasSwitching: false } as const);
    return [[tidy, ...moverRemoved()], await enter(context, details, phase)];
  }),
  // `--back` succeeds only if it has done everything.
  backStep('fail if something remains', async ({ received }) => {
    const failure = await received(leftOver, () => undefined);
    if (failure !== undefined) throw failure;
  }),
];

/**
 * Returns clients and messages to the old cluster, if the run has failed before the switch. Otherwise these plays do nothing.
 * @param isAsked the operator wants it, after an earlier run
 * @param configure writes haproxy.cfg
 */
export function backPlays(isAsked: boolean, configure: readonly RoleUse[]): readonly Play[] {
  const choose = switchStep('decide whether to go back', async (context, progress) => {
    const isDue = await decide(context, progress, isAsked);
    context.handOff(goesBack, isDue);
    context.handOff(switchedTo, isDue && mayNameNew(progress) ? OLD : undefined);
  });
  const play = (
    part: string,
    hosts: string,
    steps: Parameters<typeof selfContainedSteps>[1],
    ...more: readonly RoleUse[]
  ): Play => ({
    name: `if it has failed: ${part}`,
    hosts,
    become: true,
    always: true,
    roles: [selfContainedSteps('migration-back', steps), ...more],
  });
  return [
    play('proxies', PROXIES, [choose], ...configure),
    play('messages', everywhere.hosts, messageSteps),
    play('clients', everywhere.hosts, clientSteps(isAsked)),
  ];
}

import {
  defineHandoff,
  type HostView,
  type Play,
  PlayError,
  playSteps,
  type RoleUse,
} from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { clientsAdmitted, switchedTo } from '../../domain/haproxy/tasks/held.ts';
import { inletsAdded, moveMessages, shovelReady, stopMoves } from '../../domain/migration/move/messages.ts';
import { hasReached, lacksInlets } from '../../domain/migration/progress/switch.ts';
import { askSurvey } from '../../domain/migration/report/survey.ts';
import { termsDeclared } from '../../domain/migration/terms/declared.ts';
import { askTerms } from '../../domain/migration/terms/terms.ts';
import { askHealth } from '../../domain/rabbitmq/facts/health.ts';
import { clusterProblems } from '../../domain/rabbitmq/rules/safety.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import { destinationOf, movable, moverAdded, moverRemoved } from './mover.ts';
import { everywhere } from './prepare.ts';
import { sidesOf } from './proxies.ts';
import {
  CONTINUE,
  CONTINUE_OR_BACK,
  type Context,
  enter,
  namesOf,
  nothing,
  only,
  type Switch,
  stageOf,
} from './stage.ts';
import { vanished } from './topology.ts';

const goesBack = defineHandoff<boolean>({
  name: 'whether the run goes back',
  from: 'blue-green.ts',
  scope: 'run',
});
const hasMovedBack = defineHandoff<boolean>({
  name: 'whether the messages were to move back',
  from: 'blue-green.ts',
  scope: 'run',
});
const isEmptied = defineHandoff<boolean>({
  name: 'whether the new cluster is empty',
  from: 'blue-green.ts',
  scope: 'run',
});
/** What remains to do after the clients are back. */
const leftOver = defineHandoff<PlayError | undefined>({
  name: 'the rest of the way back',
  from: 'blue-green.ts',
  scope: 'run',
});

/** The hosts of a group that are still in the play, and whose brokers run. */
async function runningIn(context: Context, group: string) {
  const hosts = context.group(group).filter(({ name }) => namesOf(context.hosts).includes(name));
  const health = await context.query(hosts, askHealth);
  const views = [...health.values()].flatMap((each) => (each?.running ? [each] : []));
  const running = hosts.filter(({ name }) => health.get(name)?.running);
  return { running, isHealthy: clusterProblems(views).length === 0 };
}

/** Declares on the old cluster what has gone there meanwhile. If that fails, the messages of the other queues still return. */
async function queuesRestored(context: Context, source: HostView | undefined, old: HostView | undefined) {
  if (source === undefined || old === undefined) return [];
  const [surveys, terms] = await Promise.all([
    context.query([source], askSurvey),
    context.query([source, old], askTerms),
  ]);
  const [survey, fresh, present] = [surveys.get(source.name), terms.get(source.name), terms.get(old.name)];
  if (survey === undefined || fresh === undefined || present === undefined) return [];
  const title = 'the queues that the old cluster has lost';
  return termsDeclared(vanished({ survey, terms: fresh }, present), { title, ignoreFailure: true });
}

/** Whether haproxy.cfg of a proxy may name the new cluster. */
const mayNameNew = (progress: Switch | undefined) =>
  hasReached(progress, 'switching') || progress?.details.wasSwitching === true;

/** No proxy has begun to switch, so that the new cluster has confirmed nothing to a client. */
async function decide(context: Context, isAsked: boolean): Promise<boolean> {
  const progress = await stageOf(context);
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
    const what = `the switch has begun on ${few(switched)}, so the new cluster may have newer messages: there is no way back`;
    throw new PlayError({ kind: 'failed', what, next: `${CONTINUE}, without --back` });
  }
  const behind = proxies.filter((name) => sides.get(name) !== 'new');
  if (behind.length > 0)
    context.warn(`the switch is not complete on ${few(behind)}, where clients may wait: ${CONTINUE}`);
  return false;
}

/**
 * Returns clients and messages to the old cluster, if the run has failed before the switch. Otherwise these plays do nothing.
 * @param isAsked the operator wants it, after an earlier run
 * @param configure writes haproxy.cfg
 */
export function backPlays(isAsked: boolean, configure: readonly RoleUse[]): readonly Play[] {
  const due = (step: (context: Context) => Promise<typeof nothing>) => async (context: Context) =>
    (await context.received(goesBack, () => false)) ? step(context) : nothing;
  /** Messages move only after clients were held. */
  const ifHeld = (step: Parameters<typeof due>[0]) =>
    due(async (context) =>
      (await stageOf(context))?.details.heldAt === undefined ? nothing : step(context),
    );
  const choose = async (context: Context) => {
    const isDue = await decide(context, isAsked);
    context.handOff(goesBack, isDue);
    context.handOff(switchedTo, isDue && mayNameNew(await stageOf(context)) ? OLD : undefined);
    return nothing;
  };
  const unfinished = (context: Context, what: string, next: string) => {
    if (isAsked) context.handOff(leftOver, new PlayError({ kind: 'failed', what, next }));
    else context.warn(`${what}: ${next}`);
  };
  const play = (name: string, steps: Parameters<typeof playSteps>[1]): Play => ({
    name,
    hosts: everywhere.hosts,
    become: true,
    always: true,
    roles: [playSteps('migration-back', steps)],
  });
  return [
    {
      ...play('if it has failed: proxies', []),
      hosts: PROXIES,
      roles: [playSteps('migration-back', [choose]), ...configure],
    },
    play('if it has failed: messages', [
      ifHeld(async (context) => {
        const [old, fresh] = await Promise.all([runningIn(context, OLD), runningIn(context, NEW)]);
        return only([...old.running, ...fresh.running], () => stopMoves(CONTINUE_OR_BACK));
      }),
      // A run that continues from here must hold the clients again.
      ifHeld(async (context) =>
        hasReached(await stageOf(context), 'switching')
          ? enter(context, { stage: 'holding', wasSwitching: true })
          : nothing,
      ),
      ifHeld(async (context) => {
        const [old, fresh] = await Promise.all([runningIn(context, OLD), runningIn(context, NEW)]);
        const surveys = await context.query(old.running.slice(0, 1), askSurvey);
        const vhosts = [...surveys.values()].flatMap((each) => each?.vhosts ?? []).map(({ name }) => name);
        const login = await moverAdded(context, vhosts);
        const restored = await queuesRestored(context, fresh.running[0], old.running[0]);
        const inlets = lacksInlets(await stageOf(context)) ? inletsAdded(CONTINUE_OR_BACK) : [];
        const layouts = [
          only(old.running.slice(0, 1), () => [...login, ...restored, ...inlets]),
          only(fresh.running, () => [shovelReady()]),
          // The messages of a broken cluster may take long, or not come at all.
          only(fresh.isHealthy ? [] : context.group(PROXIES), () => [clientsAdmitted({})]),
        ];
        return (host) => layouts.flatMap((layout) => layout(host));
      }),
      ifHeld(async (context) => {
        const [old, fresh] = await Promise.all([runningIn(context, OLD), runningIn(context, NEW)]);
        const actor = fresh.running.slice(0, 1);
        const [survey] = (await context.query(actor, askSurvey)).values();
        if (survey === undefined || old.running.length === 0) return nothing;
        context.handOff(hasMovedBack, true);
        const to = await destinationOf(context, old.running);
        const move = {
          id: 'back',
          title: 'move the messages back',
          queues: movable(survey),
          to,
          next: CONTINUE_OR_BACK,
        };
        return only(actor, () => moveMessages(move));
      }),
      ifHeld(async (context) => {
        // Its acting host has left the play if the move has failed.
        const { running } = await runningIn(context, NEW);
        const isDone = await context.received(hasMovedBack, () => false);
        context.handOff(isEmptied, isDone && running.length === context.group(NEW).length);
        return nothing;
      }),
    ]),
    play('if it has failed: clients', [
      due(async ({ group }) => only(group(PROXIES), () => [clientsAdmitted({})])),
      due(async (context) => {
        const [old, fresh] = await Promise.all([runningIn(context, OLD), runningIn(context, NEW)]);
        const waiting = namesOf(context.group(PROXIES)).filter(
          (name) => !namesOf(context.hosts).includes(name),
        );
        const isEmpty =
          (await stageOf(context))?.details.heldAt === undefined ||
          ((await context.received(isEmptied, () => false)) && old.running.length > 0);
        if (waiting.length > 0) {
          unfinished(context, `clients may still wait at ${few(waiting)}`, CONTINUE_OR_BACK);
          return nothing;
        }
        const phase = 'clients use the old cluster again, but some of their messages may wait on the new one';
        if (!isEmpty) unfinished(context, phase, `when it runs, ${CONTINUE_OR_BACK}`);
        else if (!context.check)
          context.report({
            title: 'the migration was given up',
            text: 'The old cluster has all clients and messages. In a queue that was partly moved, the moved messages are now the last.',
            data: {},
          });
        const stored = await enter(
          context,
          isEmpty ? undefined : { stage: 'preparing', wasSwitching: false },
          phase,
        );
        const tidy = only(
          [...old.running.slice(0, 1), ...(isEmpty ? fresh.running.slice(0, 1) : [])],
          moverRemoved,
        );
        return (host) => [...tidy(host), ...stored(host)];
      }),
      // `--back` succeeds only if it has done everything.
      async ({ received }) => {
        const failure = await received(leftOver, () => undefined);
        if (failure !== undefined) throw failure;
        return nothing;
      },
    ]),
  ];
}

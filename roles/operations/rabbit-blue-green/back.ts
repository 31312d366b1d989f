import { defineHandoff, type Play, PlayError, playSteps, type RoleUse } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { clientsAdmitted, switchedTo } from '../../domain/haproxy/tasks/held.ts';
import { moveMessages, shovelReady, stopMoves } from '../../domain/migration/move/messages.ts';
import { hasReached } from '../../domain/migration/progress/switch.ts';
import { askSurvey } from '../../domain/migration/report/survey.ts';
import { askHealth } from '../../domain/rabbitmq/facts/health.ts';
import { clusterProblems } from '../../domain/rabbitmq/rules/safety.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import { destinationOf, movable, moverAdded, moverRemoved } from './mover.ts';
import { everywhere } from './prepare.ts';
import { sidesOf } from './proxies.ts';
import { CONTINUE, CONTINUE_OR_BACK, type Context, enter, namesOf, nothing, only, stageOf } from './stage.ts';

const goesBack = defineHandoff<boolean>({
  name: 'whether the run goes back',
  from: 'blue-green.ts',
  scope: 'run',
});
const isEmptied = defineHandoff<boolean>({
  name: 'whether the new cluster is empty',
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
  const unsure = hasReached(progress, 'switching') ? 'new' : 'old';
  const proxies = namesOf(context.group(PROXIES));
  const switched = proxies.filter((name) => (sides.get(name) ?? unsure) !== 'old');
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
    context.handOff(switchedTo, isDue && hasReached(await stageOf(context), 'switching') ? OLD : undefined);
    return nothing;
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
        hasReached(await stageOf(context), 'switching') ? enter(context, { stage: 'holding' }) : nothing,
      ),
      ifHeld(async (context) => {
        const [old, fresh] = await Promise.all([runningIn(context, OLD), runningIn(context, NEW)]);
        const surveys = await context.query(old.running.slice(0, 1), askSurvey);
        const vhosts = [...surveys.values()].flatMap((each) => each?.vhosts ?? []).map(({ name }) => name);
        const login = await moverAdded(context, vhosts);
        const layouts = [
          only(old.running.slice(0, 1), () => login),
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
        context.handOff(isEmptied, running.length === context.group(NEW).length);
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
          context.warn(`clients may still wait at ${few(waiting)}: ${CONTINUE_OR_BACK}`);
          return nothing;
        }
        const phase = 'clients use the old cluster again, but some of their messages may wait on the new one';
        if (!isEmpty) context.warn(`${phase}: when it runs, ${CONTINUE_OR_BACK}`);
        else if (!context.check)
          context.report({
            title: 'the migration was given up',
            text: 'The old cluster has all clients and messages. In a queue that was partly moved, the moved messages are now the last.',
            data: {},
          });
        const stored = await enter(context, isEmpty ? undefined : { stage: 'preparing' }, phase);
        const tidy = only(
          [...old.running.slice(0, 1), ...(isEmpty ? fresh.running.slice(0, 1) : [])],
          moverRemoved,
        );
        return (host) => [...tidy(host), ...stored(host)];
      }),
    ]),
  ];
}

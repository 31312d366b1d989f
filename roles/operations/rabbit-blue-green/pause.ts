import type { Play } from '../../../lib/index.ts';
import { hasReached } from '../../domain/migration/progress/switch.ts';
import { askTopology, type ClusterState } from '../../domain/migration/report/cluster-state.ts';
import { evaluate } from '../../domain/migration/report/evaluate.ts';
import { blockersOf } from '../../domain/migration/report/render.ts';
import { termsDeclared } from '../../domain/migration/terms/declared.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { imported, settingsOf } from './definitions.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import { refuseStalePolicies } from './leftovers.ts';
import { destinationOf, moveMessages, moverAdded } from './mover.ts';
import type { Params } from './params.ts';
import { blocked, prepared, readOld } from './prepare.ts';
import { holdClients } from './proxies.ts';
import { clusterStateOf } from './report.ts';
import {
  actorOf,
  CONTINUE_OR_BACK,
  type Context,
  enter,
  everywhere,
  type Share,
  stageOf,
  stepBefore,
} from './stage.ts';
import { disconnected, straysAmong } from './strays.ts';
import { bindingsBeyond, changedSince, parametersOf, topologyOf } from './topology.ts';

/** Moves what the old cluster has. The counts of all runs since the start of the pause add up. */
export async function backlogMoved(
  context: Context,
  clusterState: ClusterState,
  next: string,
): Promise<Share> {
  const id = (await stageOf(context))?.details.heldAt ?? '';
  const to = await destinationOf(context, context.group(NEW));
  return [
    [actorOf(context, OLD)],
    ...moveMessages(id, clusterState, to, { title: 'move the messages', next }),
  ];
}

/**
 * The clients that the switch will not reach.
 * @throws PlayError if a client, a queue or anything else has come since the report that blocks the migration, unless clients wait already
 */
async function straysNow(context: Context): Promise<readonly string[]> {
  const [progress, { target }, clusterState] = await Promise.all([
    stageOf(context),
    context.received(prepared),
    clusterStateOf(context, OLD),
  ]);
  const blockers = blockersOf(evaluate(clusterState, target));
  const isHeld = hasReached(progress, 'holding');
  if (!isHeld && blockers.length > 0) throw blocked(blockers);
  const earlier = (isHeld && progress?.details.strays) || [];
  return [...new Set([...earlier, ...straysAmong(clusterState.clients, target.proxies, target.services)])];
}

/** Keeps clients out, and brings the new cluster up to date. A run that fails here goes back. */
export function pausePlay({ shortest_pause }: Params): Play {
  const steps = [
    stepBefore('switching', 'record the start of the pause', async (context, before) => {
      const strays = context.check ? [] : await straysNow(context);
      const heldAt = (hasReached(before, 'holding') && before?.details.heldAt) || new Date().toISOString();
      if (!context.check)
        context.report({
          title: 'the pause begins',
          text: `Clients of all virtual hosts wait now. If this run is killed, they wait until you ${CONTINUE_OR_BACK}.`,
          data: { heldAt },
        });
      return [await enter(context, { stage: 'holding', heldAt, strays })];
    }),
    stepBefore('switching', 'hold the clients', async ({ group }) => [
      [group(PROXIES), ...holdClients(group(OLD))],
    ]),
    stepBefore('switching', 'disconnect the others', async (context) => [
      [[actorOf(context, OLD)], disconnected()],
    ]),
    stepBefore('switching', 'copy what has changed meanwhile', async (context) => {
      if (context.check) return;
      const before = await context.received(prepared);
      const read = await readOld(context, actorOf(context, OLD), askTopology);
      const old = { ...read, evaluation: evaluate(read.clusterState, before.target) };
      const { policies, operatorPolicies } = before.old.evaluation;
      const copied = { policies: policies.final, operatorPolicies: operatorPolicies.final };
      refuseStalePolicies(copied, old.evaluation, before.target);
      context.handOff(prepared, { ...before, old });
      const actor = actorOf(context, NEW);
      const known = new Set(before.defined.map(({ key }) => key));
      const changed = settingsOf(old, actor).filter(({ key }) => !known.has(key));
      const terms = [...parametersOf(old), ...topologyOf(old, () => true)];
      const vhosts = read.clusterState.vhosts.map(({ name }) => name);
      const hasNew = vhosts.some(
        (name) => !before.old.clusterState.vhosts.some((each) => each.name === name),
      );
      const tasks = [
        ...imported(
          'what has changed meanwhile',
          changed.map(({ entity }) => entity),
        ),
        ...termsDeclared(
          changedSince(before.copied, terms, read.clusterState),
          { title: 'the exchanges and queues that have changed meanwhile' },
          bindingsBeyond(before.copied, read.terms),
        ),
        ...(hasNew ? await moverAdded(context, vhosts) : []),
      ];
      return [[[actor], ...tasks]];
    }),
    stepBefore('switching', 'move the backlog', async (context) => {
      if (shortest_pause) return;
      return [
        await backlogMoved(context, (await context.received(prepared)).old.clusterState, CONTINUE_OR_BACK),
      ];
    }),
    stepBefore('switching', 'record the switch', async (context) => [
      await enter(context, { stage: 'switching' }),
    ]),
  ];
  return { name: 'pause', ...everywhere, roles: [selfContainedSteps('migration-pause', steps)] };
}

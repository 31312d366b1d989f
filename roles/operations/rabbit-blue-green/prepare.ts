import type { HostView, Play, PlayError, RoleUse } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import { answerOf, answersOf } from '../../domain/migration/answer.ts';
import { shovelReady } from '../../domain/migration/move/messages.ts';
import { hasReached } from '../../domain/migration/progress/switch.ts';
import { askClusterState, askTopology } from '../../domain/migration/report/cluster-state.ts';
import { evaluate } from '../../domain/migration/report/evaluate.ts';
import { noBlockers } from '../../domain/migration/report/gate.ts';
import { hasNamesake, type Target } from '../../domain/migration/report/model.ts';
import { blockersOf } from '../../domain/migration/report/render.ts';
import { termsDeclared } from '../../domain/migration/terms/declared.ts';
import { askTerms, type Term } from '../../domain/migration/terms/terms.ts';
import { askEntities } from '../../domain/rabbitmq/entities/entity.ts';
import { plugins } from '../../domain/rabbitmq/node/plugins.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { type Defined, imported, type Old, policyEntity, settingsOf } from './definitions.ts';
import { NEW, OLD } from './inventory.ts';
import { leftovers, refuseStalePolicies } from './leftovers.ts';
import { destinationOf, earlierMoveEnded, inletsAdded, linksTried, moverAdded } from './mover.ts';
import type { Params } from './params.ts';
import { refuseUnreachable } from './proxies.ts';
import { clusterStateOf, targetOf } from './report.ts';
import { actorOf, CONTINUE_OR_BACK, type Context, enter, everywhere, handoff, stepBefore } from './stage.ts';
import { alteredBindings, parametersOf, topologyOf } from './topology.ts';

/** What this run has imported before the pause. */
export const prepared = handoff<{
  readonly old: Old;
  readonly target: Target;
  readonly defined: readonly Defined[];
  readonly copied: readonly Term[];
}>('imported definitions');

export async function readOld(
  context: Context,
  host: HostView,
  reader = askClusterState,
): Promise<Omit<Old, 'evaluation'>> {
  const [clusterState, terms, answers] = await Promise.all([
    answerOf(context, host, reader),
    answerOf(context, host, askTerms),
    context.query([host], askEntities([])),
  ]);
  const entities = answers.get(host.name);
  if (entities !== undefined) return { clusterState, entities, terms };
  throw failedError(`the definitions on ${host.name} could not be read`, {
    next: CONTINUE_OR_BACK,
  });
}

/** Records that the migration has begun, and waits for the shovels of a killed run before their password changes. */
export function beginPlay({ classic }: Params): Play {
  const begin = stepBefore('moved', 'record the start', async (context, progress) => {
    const kept = [...new Set([...classic, ...(progress?.details.classic ?? [])])];
    const stored = await enter(context, { stage: progress?.details.stage ?? 'preparing', classic: kept });
    // It may have been moving messages back.
    const movers =
      progress?.details.heldAt === undefined ? [] : [actorOf(context, OLD), actorOf(context, NEW)];
    const answers = await context.query(movers, askTopology.certain());
    const running = movers.filter(({ name }) => answers.get(name) !== undefined);
    return [
      stored,
      [context.group(OLD), shovelReady()],
      [running, ...earlierMoveEnded(), ...inletsAdded(progress)],
    ];
  });
  return {
    name: 'begin',
    ...everywhere,
    gates: [noBlockers],
    roles: [selfContainedSteps('migration-begin', [begin])],
  };
}

/**
 * Copies the definitions to the new cluster. For its play, after the role rabbit-join and before the policy of the inventory.
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export function definitionsCopied(params: Params): RoleUse {
  return selfContainedSteps('migration-definitions', [
    stepBefore('switching', 'enable the plugins of the old cluster', async (context) => {
      const [first] = context.group(OLD);
      if (first === undefined) return;
      const clusterState = await answerOf(context, first, askClusterState);
      const { plugins: known } = await targetOf(context, clusterState, params);
      // With the shovel, for the way back.
      const names = [...new Set([...clusterState.plugins.enabled, 'rabbitmq_shovel'])];
      const wanted = names.filter((name) => known?.available.includes(name) ?? true);
      return [[context.hosts, plugins({ names: wanted })]];
    }),
    stepBefore('switching', 'copy the definitions', async (context, progress) => {
      const [first] = context.group(OLD);
      if (first === undefined) return;
      const actor = actorOf(context, NEW);
      const read = await readOld(context, first);
      const target = await targetOf(context, read.clusterState, params);
      const old = { ...read, evaluation: evaluate(read.clusterState, target) };
      const blockers = hasReached(progress, 'holding') || context.check ? [] : blockersOf(old.evaluation);
      if (blockers.length > 0) throw blocked(blockers);
      const defined = settingsOf(old, actor);
      // Auto-delete queues go with their consumers. The others follow in the pause.
      const copied = [...parametersOf(old), ...topologyOf(old, ({ autoDelete }) => !autoDelete)];
      context.handOff(prepared, { old, target, defined, copied });
      const [now] = await answersOf(context, [actor], askClusterState);
      if (now === undefined && context.check) return;
      if (now && !context.check) refuseStalePolicies(now, old.evaluation, target);
      const entities = (await context.query([actor], askEntities([]))).get(actor.name);
      const extra = now && entities && !context.check ? leftovers({ clusterState: now, entities }, old) : [];
      if (extra.length > 0)
        context.warn(`the new cluster keeps what the old cluster does not have: ${few(extra)}`);
      // Before the queues, which get their members from them. The role ha-policy completes them.
      const own = (target.policies ?? []).filter(
        (policy) =>
          read.clusterState.vhosts.some(({ name }) => name === policy.vhost) &&
          !hasNamesake(now?.policies ?? [], policy),
      );
      const all = [...own.map(policyEntity), ...defined.map(({ entity }) => entity)];
      const [present = []] = await answersOf(context, [actor], askTerms);
      const title = 'the exchanges, queues and parameters of the old cluster';
      const declared = termsDeclared(copied, { title }, alteredBindings(present, old.terms));
      return [[[actor], ...imported('the definitions of the old cluster', all), ...declared]];
    }),
  ]);
}

export function blocked(blockers: readonly string[]): PlayError {
  const what =
    'something blocks the migration now that the new cluster runs; clients stay on the old cluster';
  return failedError(what, { why: blockers.join('\n'), next: CONTINUE_OR_BACK });
}

/** Gives the shovels their login, and tries it. */
export function linksPlay(): Play {
  const vhostsOf = async (context: Context) =>
    (await clusterStateOf(context, context.check ? OLD : NEW)).vhosts.map(({ name }) => name);
  const steps = [
    stepBefore('moved', 'add the user of the shovels', async (context) => {
      const [vhosts, actor] = [await vhostsOf(context), actorOf(context, NEW)];
      if (context.check && (await answersOf(context, [actor], askTopology)).length === 0) return;
      return [[[actor], ...(await moverAdded(context, vhosts))]];
    }),
    stepBefore('moved', 'try the ways to the new cluster', async (context) => {
      const vhosts = await vhostsOf(context);
      if (!context.check) await refuseUnreachable(context);
      const to = await destinationOf(context, context.group(NEW));
      return [[[actorOf(context, OLD)], ...linksTried(to, vhosts)]];
    }),
  ];
  return { name: 'shovels', ...everywhere, roles: [selfContainedSteps('migration-shovels', steps)] };
}

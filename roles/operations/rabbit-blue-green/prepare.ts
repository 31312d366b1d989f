import {
  defineHandoff,
  type HostView,
  type Play,
  PlayError,
  playSteps,
  type RoleUse,
} from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { inletsAdded, shovelReady } from '../../domain/migration/move/messages.ts';
import { hasReached, lacksInlets } from '../../domain/migration/progress/switch.ts';
import { noBlockers } from '../../domain/migration/report/gate.ts';
import { judge } from '../../domain/migration/report/judge.ts';
import type { Target } from '../../domain/migration/report/model.ts';
import { blockersOf } from '../../domain/migration/report/render.ts';
import { askSurvey } from '../../domain/migration/report/survey.ts';
import { termsDeclared } from '../../domain/migration/terms/declared.ts';
import { askTerms, type Term } from '../../domain/migration/terms/terms.ts';
import { askEntities } from '../../domain/rabbitmq/entities/entity.ts';
import { plugins } from '../../domain/rabbitmq/tasks/plugins.ts';
import { type Defined, imported, type Old, policyEntity, settingsOf } from './definitions.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import { leftovers, refuseStalePolicies } from './leftovers.ts';
import { destinationOf, earlierMoveEnded, linksTried, moverAdded } from './mover.ts';
import type { Params } from './params.ts';
import { refuseUnreachable } from './proxies.ts';
import { surveyOf, targetOf } from './report.ts';
import { actorOf, CONTINUE_OR_BACK, type Context, enter, nothing, only, stageOf } from './stage.ts';
import { alteredBindings, parametersOf, termsOf, topologyOf } from './topology.ts';

/** A play on the hosts of both clusters and the proxies. No step begins after one has failed. */
export const everywhere = { hosts: `${OLD},${NEW},${PROXIES}`, become: true, maxFailed: 0 } as const;

/** What this run has imported before the pause. */
export const prepared = defineHandoff<{
  readonly old: Old;
  readonly target: Target;
  readonly defined: readonly Defined[];
  readonly copied: readonly Term[];
}>({
  name: 'imported definitions',
  from: 'blue-green.ts',
  scope: 'run',
});

export async function readOld(
  context: Context,
  host: HostView,
  fact = askSurvey,
): Promise<Omit<Old, 'judgement'>> {
  const [survey, terms, answers] = await Promise.all([
    surveyOf(context, host, fact),
    termsOf(context, host),
    context.query([host], askEntities([])),
  ]);
  const entities = answers.get(host.name);
  if (entities !== undefined) return { survey, entities, terms };
  throw new PlayError({
    kind: 'failed',
    what: `the definitions on ${host.name} could not be read`,
    next: CONTINUE_OR_BACK,
  });
}

/** Records that the migration has begun, and waits for the shovels of a killed run before their password changes. */
export function beginPlay({ classic }: Params): Play {
  const begin = async (context: Context) => {
    const progress = await stageOf(context);
    if (hasReached(progress, 'moved')) return nothing;
    const kept = [...new Set([...classic, ...(progress?.details.classic ?? [])])];
    const stored = await enter(context, { stage: progress?.details.stage ?? 'preparing', classic: kept });
    const old = only(context.group(OLD), () => [shovelReady()]);
    // It may have been moving messages back.
    const hasMoved = progress?.details.heldAt !== undefined;
    const running = await context.query(
      hasMoved ? [actorOf(context, OLD), actorOf(context, NEW)] : [],
      askSurvey,
    );
    const inlets = lacksInlets(progress) ? inletsAdded(CONTINUE_OR_BACK) : [];
    const waits = (name: string) =>
      running.get(name) === undefined ? [] : [...earlierMoveEnded(), ...inlets];
    return (host: Parameters<typeof stored>[0]) => [...stored(host), ...old(host), ...waits(host.name)];
  };
  return {
    name: 'begin',
    ...everywhere,
    gates: [noBlockers],
    roles: [playSteps('migration-begin', [begin])],
  };
}

/** Copies the definitions to the new cluster. For its play, after the role rabbit-join and before the policy of the inventory. */
export function definitionsCopied(params: Params): RoleUse {
  return playSteps('migration-definitions', [
    async (context) => {
      const [first] = context.group(OLD);
      if (first === undefined || hasReached(await stageOf(context), 'switching')) return nothing;
      const survey = await surveyOf(context, first);
      const { plugins: known } = await targetOf(context, survey, params);
      // With the shovel, for the way back.
      const names = [...new Set([...survey.plugins.enabled, 'rabbitmq_shovel'])];
      const wanted = names.filter((name) => known?.available.includes(name) ?? true);
      return () => [plugins({ names: wanted })];
    },
    async (context) => {
      const progress = await stageOf(context);
      const [first] = context.group(OLD);
      if (first === undefined || hasReached(progress, 'switching')) return nothing;
      const actor = actorOf(context, NEW);
      const read = await readOld(context, first);
      const target = await targetOf(context, read.survey, params);
      const old = { ...read, judgement: judge(read.survey, target) };
      const blockers = hasReached(progress, 'holding') || context.check ? [] : blockersOf(old.judgement);
      if (blockers.length > 0) throw blocked(blockers);
      const defined = settingsOf(old, actor);
      // Auto-delete queues go with their consumers. The others follow in the pause.
      const copied = [...parametersOf(old), ...topologyOf(old, ({ autoDelete }) => !autoDelete)];
      context.handOff(prepared, { old, target, defined, copied });
      const now = (await context.query([actor], askSurvey)).get(actor.name);
      if (now === undefined && context.check) return nothing;
      if (now && !context.check) refuseStalePolicies(now, old.judgement, target);
      const entities = (await context.query([actor], askEntities([]))).get(actor.name);
      const extra = now && entities && !context.check ? leftovers({ survey: now, entities }, old) : [];
      if (extra.length > 0)
        context.warn(`the new cluster keeps what the old one does not have: ${few(extra)}`);
      // Before the queues, which get their members from them. The role ha-policy completes them.
      const own = (target.policies ?? []).filter(
        ({ vhost, name }) =>
          read.survey.vhosts.some((each) => each.name === vhost) &&
          !now?.policies.some((each) => each.vhost === vhost && each.name === name),
      );
      const all = [...own.map(policyEntity), ...defined.map(({ entity }) => entity)];
      const present = (await context.query([actor], askTerms)).get(actor.name) ?? [];
      const title = 'the exchanges, queues and parameters of the old cluster';
      return only([actor], () => [
        ...imported('the definitions of the old cluster', all),
        ...termsDeclared(copied, { title }, alteredBindings(present, old.terms)),
      ]);
    },
  ]);
}

export function blocked(blockers: readonly string[]): PlayError {
  const what = 'something blocks the migration now that the new cluster runs; clients stay on the old one';
  return new PlayError({ kind: 'failed', what, why: blockers.join('\n'), next: CONTINUE_OR_BACK });
}

/** Gives the shovels their login, and tries it. */
export function linksPlay(): Play {
  const withVhosts =
    (layout: (context: Context, vhosts: readonly string[]) => Promise<typeof nothing>) =>
    async (context: Context) => {
      if (hasReached(await stageOf(context), 'moved')) return nothing;
      const { vhosts } = await surveyOf(context, actorOf(context, context.check ? OLD : NEW));
      return layout(
        context,
        vhosts.map(({ name }) => name),
      );
    };
  const steps = [
    withVhosts(async (context, vhosts) => {
      const actor = actorOf(context, NEW);
      if (context.check && (await context.query([actor], askSurvey)).get(actor.name) === undefined)
        return nothing;
      const tasks = await moverAdded(context, vhosts);
      return only([actor], () => tasks);
    }),
    withVhosts(async (context, vhosts) => {
      if (!context.check) await refuseUnreachable(context);
      const to = await destinationOf(context, context.group(NEW));
      return only([actorOf(context, OLD)], () => linksTried(to, vhosts));
    }),
  ];
  return { name: 'shovels', ...everywhere, roles: [playSteps('migration-shovels', steps)] };
}

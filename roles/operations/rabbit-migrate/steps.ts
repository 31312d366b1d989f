import {
  defineHandoff,
  type NoVars,
  type Step,
  type StepContext,
  step,
  type Task,
  type VarsOf,
} from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { answerOf, answersOf } from '../../domain/migration/answer.ts';
import { brokerJob } from '../../domain/migration/move/job.ts';
import { askResults, shovelReady, tally } from '../../domain/migration/move/messages.ts';
import { STAGING_PREFIX } from '../../domain/migration/move/names.ts';
import { relaxedChecks } from '../../domain/migration/move/relaxed-checks.ts';
import { ownedPolicies } from '../../domain/migration/progress/owned-policies.ts';
import { progressOf, progressStored } from '../../domain/migration/progress/progress.ts';
import { askUnfinished, CONTINUE_IN_PLACE } from '../../domain/migration/progress/unfinished.ts';
import { askClusterState } from '../../domain/migration/report/cluster-state.ts';
import { keptDefaultTypes } from '../../domain/migration/report/default-type.ts';
import { showReport } from '../../domain/migration/report/gate.ts';
import { definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { clusterOf, refuseStoppedCluster } from '../../domain/rabbitmq/membership/cluster-step.ts';
import { refuseUnknownVhosts } from '../support/vhosts.ts';
import type { params } from './params.ts';
import { type Conversion, conversionsOf } from './plan.ts';

type Params = VarsOf<typeof params>;
type Context = StepContext<NoVars>;

const planned = defineHandoff<readonly Conversion[]>({
  name: 'the virtual hosts to migrate',
  from: 'the report of the migration',
  scope: 'run',
});

/** One running member does the work for the whole cluster. */
async function actorOf(context: Context): Promise<string> {
  const cluster = await clusterOf(context, context.hosts);
  return cluster?.host.name ?? refuseStoppedCluster();
}

async function unfinishedOn(context: Context, hosts: Context['playHosts']) {
  const [progress, [vhosts = []]] = await Promise.all([
    progressOf(context, context.playHosts),
    answersOf(context, hosts, askUnfinished),
  ]);
  return { progress, vhosts };
}

/** Finishes the virtual host that an earlier run has begun, with the plan of that run. No blocker may keep it closed. */
export const finishEarlier = ({ open }: Params): Step<NoVars> =>
  step('finish the virtual host of an earlier run', async (context) => {
    const { progress, vhosts } = await unfinishedOn(context, context.playHosts);
    if (open && progress === undefined && vhosts.length === 0) context.warn('no migration is unfinished');
    if (vhosts.length === 0) return;
    const actor = await actorOf(context);
    const tasks = vhosts.flatMap(({ vhost }) => resume(progress?.startedAt ?? '', vhost, open));
    return ({ name }) => (name === actor ? [shovelReady(), ...tasks] : []);
  });

/**
 * Closes the virtual host, replaces its queues and opens it again. The broker finishes this even if the run is killed.
 * @param id names the migration, for its counts
 */
function convert(id: string, conversion: Conversion): readonly Task[] {
  const { vhost, queues, policies, classicByDefault } = conversion;
  const data = { id, vhost, plan: JSON.stringify({ queues, policies, classicByDefault }), onlyOpen: false };
  return brokerJob({
    title: `migrate the virtual host ${vhost}`,
    start: 'convert:start',
    data,
    next: CONTINUE_IN_PLACE,
  });
}

/**
 * Continues with the plan in the record of the virtual host.
 * @param onlyOpen declares the missing queues, opens it, and then moves its messages back, so that consumers can make room for them
 */
function resume(id: string, vhost: string, onlyOpen: boolean): readonly Task[] {
  return brokerJob({
    title: `${onlyOpen ? 'open' : 'finish'} the virtual host ${vhost}`,
    start: 'convert:start',
    data: { id, vhost, onlyOpen },
    next: onlyOpen ? 'remove the cause and run this again; the messages wait meanwhile' : CONTINUE_IN_PLACE,
    interrupts: onlyOpen,
  });
}

/** Shows what the migration means, and plans it. */
export const report = ({ vhost, accept, classic }: Params): Step<NoVars> =>
  step('report what the migration means', async (context) => {
    const clusterState = await answerOf(context, { name: await actorOf(context) }, askClusterState);
    const all = clusterState.vhosts.map(({ name }) => name).sort();
    refuseUnknownVhosts(vhost, all);
    const vhosts = vhost.length > 0 ? [...new Set(vhost)] : all;
    const policies = (await context.received(ownedPolicies, () => [])).filter((each) =>
      vhosts.includes(each.vhost),
    );
    const kept = context.hosts.flatMap((host) => keptDefaultTypes(host, clusterState));
    const target = {
      ...clusterState,
      way: 'in-place',
      policies,
      vhosts,
      accept,
      classic,
      keptDefaultTypes: kept,
    } as const;
    context.handOff(
      planned,
      conversionsOf(vhosts, clusterState, showReport(context, clusterState, target), policies),
    );
  });

/** What every broker needs, before any virtual host is closed. */
export const prepare = step<NoVars>('enable shovels and relaxed checks', async ({ received }) => {
  const isDue = (await received(planned)).length > 0;
  return () => (isDue ? [shovelReady(), relaxedChecks({})] : []);
});

/** One virtual host after the other. Its progress is on all hosts before it is closed. */
export const migrate = step<NoVars>('migrate the virtual hosts', async (context) => {
  const { hosts, playHosts, received, check } = context;
  const conversions = await received(planned);
  if (conversions.length === 0 || hosts.length < playHosts.length) return;
  const [actor, earlier] = await Promise.all([actorOf(context), progressOf(context, hosts)]);
  const startedAt = earlier?.startedAt ?? new Date().toISOString();
  const names = hosts.map(({ name }) => name);
  const tasks = conversions.flatMap((conversion, index) => {
    const progress = {
      way: 'migrate-queues',
      startedAt,
      serial: (earlier?.serial ?? 0) + index + 1,
      phase: `at the virtual host ${conversion.vhost}, ${index + 1} of ${conversions.length}`,
      next: CONTINUE_IN_PLACE,
      details: null,
    } as const;
    return [...names.map((on) => progressStored({ progress }, { on })), ...convert(startedAt, conversion)];
  });
  // The definitions of a continued migration would push out the original ones.
  const saved = earlier === undefined ? definitionsFirst(context, names) : [];
  if (!check) {
    const vhosts = conversions.map(({ vhost }) => vhost);
    context.report({
      title: 'each virtual host is closed while its queues are replaced',
      text: `${few(vhosts)}\nIf this run ends early, status.ts shows whether one is still closed. Then ${CONTINUE_IN_PLACE}.`,
      data: { vhosts },
    });
  }
  return ({ name }) => (name === actor ? [...saved, ...tasks] : []);
});

/** Shows the result and removes the progress; or says what a failure has left. */
export const finish = ({ open }: Params): Step<NoVars> =>
  step('show the result', async (context) => {
    const { hosts, playHosts, check, warn } = context;
    const { progress, vhosts } = await unfinishedOn(context, hosts);
    if (!check && (vhosts.length > 0 || (!open && hosts.length < playHosts.length))) {
      for (const { vhost } of vhosts.filter(({ closed }) => closed))
        warn(`the virtual host ${vhost} is closed: ${CONTINUE_IN_PLACE}`);
      return;
    }
    if (!check && progress !== undefined) {
      const conversions = open ? [] : await context.received(planned);
      await showResult(context, await actorOf(context), progress.startedAt, conversions);
    }
    return () => [progressStored({ progress: undefined })];
  });

/**
 * Reports the pauses and the counts, as far as the broker has seen them since its start.
 * @param conversions those of this run
 */
async function showResult(
  { query, report, warn }: Pick<StepContext<unknown>, 'query' | 'report' | 'warn'>,
  actor: string,
  id: string,
  conversions: readonly Conversion[],
): Promise<void> {
  const [own, out, back] = await Promise.all(
    [id, `${id} out`, `${id} back`].map(async (each) =>
      (await query([{ name: actor }], askResults(each))).get(actor),
    ),
  );
  const returned = back?.moved ?? [];
  const staged = (out?.moved ?? []).map((each) => ({
    ...each,
    vhost: each.vhost.replace(STAGING_PREFIX, ''),
  }));
  const { duplicates, shortfall } = tally([...staged, ...returned]);
  const { messages } = tally(returned);
  const pauses = Object.entries(own?.pauses ?? {}).map(([vhost, pause]) => ({ vhost, ...pause }));
  report({
    title: 'result of the migration',
    text: [
      ...pauses.map(
        ({ vhost, queues, ms }) =>
          `virtual host ${vhost}: ${queues} quorum queues, closed for ${(ms / 1000).toFixed(1)} s`,
      ),
      `${messages} messages were moved, with ${duplicates > 0 ? 'at most ' : ''}${duplicates} duplicates`,
    ].join('\n'),
    data: { pauses, messages, duplicates },
  });
  for (const note of own?.notes ?? []) warn(note);
  if (shortfall !== undefined) warn(shortfall);
  const late = pauses.flatMap(({ vhost, classic }) => {
    const known = conversions.find((each) => each.vhost === vhost)?.staying;
    return known ? classic.filter((name) => !known.includes(name)).map((name) => `${name} on ${vhost}`) : [];
  });
  if (late.length > 0)
    warn(
      `these queues were declared after the report, and are still classic; run this again for them: ${few(late)}`,
    );
}

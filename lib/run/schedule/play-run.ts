import type { InventoryHost } from '../../inventory/inventory.ts';
import { isRescue } from '../../model/flow/block.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import type { Task } from '../../model/task.ts';
import { allEnded } from '../../util/all-ended.ts';
import type { Features } from '../feature.ts';
import { expectedFacts } from '../prepare/steps/check-steps.ts';
import {
  hasSideEffects,
  joined,
  type PlannedStep,
  plannedStepsOf,
  type Reading,
} from '../prepare/steps/planned-step.ts';
import { workOf } from '../prepare/work.ts';
import { StepBuilds } from '../sources/step-builds.ts';
import type { BatchResult } from './batch-loop.ts';
import { type BranchOf, type Section, sectionsOf } from './branches.ts';
import { doWork } from './do-work.ts';
import { withFirstHost } from './first-host.ts';
import { isHalted } from './halt.ts';
import { runHostStep } from './host-step.ts';
import { canDefer, logInOrDefer } from './hosts/deferred-login.ts';
import type { Shells } from './hosts/shells.ts';
import type { LaidOutStep, PlayBatch, StepGroup } from './play-batch.ts';
import { type Ask, type PrefetchedStep, prefetchSteps } from './prefetch-steps.ts';

/** The time limit of the prefetch in seconds. It must not delay a run, for example while a service is starting. */
const AHEAD_SECONDS = 2;

/** Runs a batch of a play. */
export function runBatch(batch: PlayBatch, features: Features): Promise<BatchResult> {
  const { hosts, ignored } = batch;
  return features.batch(batch, async () => {
    await runSteps(batch, features);
    return {
      failed: hosts.failed,
      unfinished: [...batch.unfinished],
      ...(ignored.length > 0 && { ignored }),
      ...(batch.endsPlay && { endsPlay: true }),
    };
  });
}

/** Runs a batch step by step, on all hosts in parallel. */
export async function runSteps(batch: PlayBatch, features: Features): Promise<void> {
  const { planned, running, hosts, shells, options } = batch;
  const { play } = planned;
  const work = workOf(play);
  if (work !== undefined) return hosts.connectAll((host) => doWork(work, host, batch));
  await connect(batch);
  if (!options.steps?.[0]) evaluateUnreachable(batch);
  const isConnected = (name: string) => hosts.has(name) && !running.pool.isDeferred(name);
  await batch.facts.gather([...(expectedFacts().get(play) ?? [])].filter(isConnected));
  const all = plannedStepsOf(planned, {
    ...running,
    failedHosts: () => [...(running.removed ?? []), ...hosts.failed],
  });
  const [from = 0, to] = options.steps ?? [];
  for (const plannedStep of all.slice(0, from)) await recall(plannedStep, batch);
  const plannedSteps = all.slice(from, to);
  if (options.later || running.lookedAhead.get(play) !== running.pool.epoch)
    await readAhead(plannedSteps, batch);
  const sections = sectionsOf(plannedSteps, ({ use }) => use?.branches, running.options);
  await runSections(sections, shells, batch, features);
}

/** Logs in to all hosts, except to those that are unreachable and begin with a delegated task. */
async function connect(batch: PlayBatch): Promise<void> {
  const { planned, running, hosts } = batch;
  const { pool } = running;
  const all = hosts.left;
  const deferred: InventoryHost[] = [];
  for (const host of all) pool.skipsWait.set(host.name, () => canDefer(host, batch));
  await hosts.connectAll(async (host) => {
    const refusal = running.options.refuse?.(host.name);
    if (refusal) throw refusal;
    if (!isInProcessPlay(planned.play) && !(await logInOrDefer(host, batch))) deferred.push(host);
  });
  for (const { name } of all) pool.skipsWait.delete(name);
  for (const host of deferred) pool.defer(host);
}

/** Handles the hosts that are unreachable before the play has changed them. */
function evaluateUnreachable({ planned: { name, play }, hosts, ignored, running }: PlayBatch): void {
  if (play.ignoreUnreachable) return void ignored.push(...hosts.unreachable);
  // Gates and self-contained roles decide for themselves which hosts they need.
  const isDecided =
    play.maxFailed !== undefined ||
    play.gates?.length ||
    play.roles?.some((use) => use.selfContained || use.gates?.length);
  if (!play.anyErrorsFatal || isDecided) return;
  const text = `anyErrorsFatal of play "${name}" does not end the run for a host that is unreachable from the start: set maxFailed: 0 to stop, or ignoreUnreachable: true to continue`;
  for (const host of hosts.unreachable)
    running.emit({ type: 'warning', code: 'unreachable-not-fatal', host, text });
}

/** The selected tasks of each step, for the hosts as they are now. None of them runs. */
export async function selectedTasks(batch: PlayBatch): Promise<readonly Task[][]> {
  const tasks: Task[][] = [];
  for (const plannedStep of plannedStepsOf(batch.planned, batch.running))
    tasks.push(
      [...(await batch.layOut(plannedStep, batch.shells)).tasks.values()].flat().filter(plannedStep.selected),
    );
  return tasks;
}

/** Reads what the steps will need, in as few round trips as possible. Hosts that can't be reached are skipped. */
export async function readAhead(plannedSteps: readonly PlannedStep[], batch: PlayBatch): Promise<void> {
  const { planned, running, hosts, shells } = batch;
  // A single step has no other steps to share round trips with.
  if (plannedSteps.length < 2 || isInProcessPlay(planned.play)) return;
  const steps = plannedSteps
    .filter((plannedStep) => !plannedStep.use?.foreign && !hasSideEffects(plannedStep))
    .map((plannedStep) => aheadStep(plannedStep, batch));
  const options = { seconds: AHEAD_SECONDS, isSpeculative: true };
  const ask: Ask = async (name, probes) =>
    running.pool.isDeferred(name)
      ? []
      : hosts.inTurn(async () => (await shells.of(name)).ask(probes, options));
  await prefetchSteps(steps, ask, running.handoffs);
}

function aheadStep(plannedStep: PlannedStep, batch: PlayBatch): PrefetchedStep {
  const probes: PrefetchedStep['probes'] = (layout, query) => {
    const first = batch.first(plannedStep);
    const probesOf = async (host: InventoryHost) => {
      const reading: Reading = { query: (fact) => query(host.name, fact), settle: async (code) => code() };
      return (await plannedStep.layOutReading(host, layout, first, reading))
        .filter(
          (task) =>
            plannedStep.selected(task) &&
            (task.options.on ?? task.options.become) === undefined &&
            !isRescue(task),
        )
        .map(({ probe }) => probe);
    };
    return new Map(batch.hosts.left.map((host) => [host.name, probesOf(host)]));
  };
  return { step: plannedStep.step, view: batch.view(plannedStep), probes };
}

async function runSections(
  all: readonly Section<PlannedStep>[],
  shells: Shells,
  batch: PlayBatch,
  features: Features,
): Promise<void> {
  const runBranch = ({ key, sections }: BranchOf<PlannedStep>) =>
    runSections(sections, shells.forBranch(key), batch, features);
  for (const section of all) {
    if ('branches' in section) await allEnded(section.branches.map(runBranch));
    else
      for (const plannedSteps of joined(section.items, batch.planned.play.strategy))
        await runTogether(plannedSteps, shells, batch, features);
  }
}

/** Runs steps between which hosts don't wait for each other. A step that reads its hosts must still wait for earlier changes. */
async function runTogether(
  plannedSteps: readonly PlannedStep[],
  shells: Shells,
  batch: PlayBatch,
  features: Features,
): Promise<void> {
  const { hosts, unfinished } = batch;
  if (isStopped(batch, plannedSteps[0])) for (const { name } of hosts.left) unfinished.add(name);
  if (isStopped(batch, plannedSteps[0]) || hosts.left.length === 0) return;
  const laidOut: LaidOutStep[] = [];
  for (const plannedStep of plannedSteps) {
    const laid = await batch.layOut(plannedStep, shells, laidOut.length === 0);
    if (laid.awaits) break;
    laidOut.push({ ...laid, whyOmitted: batch.omits(plannedStep, laid.tasks) });
  }
  await features.steps({ laidOut, shells, batch }, (group) => runGroup(group, features));
  if (laidOut.length < plannedSteps.length)
    await runTogether(plannedSteps.slice(laidOut.length), shells, batch, features);
}

function runGroup({ laidOut, shells, batch, leading, done }: StepGroup, features: Features): Promise<void> {
  const { hosts, unfinished } = batch;
  const builds = new StepBuilds(batch.running.options.signal);
  const runOn = async (host: InventoryHost) => {
    for (const [at, given] of done?.has(host.name) ? [] : laidOut.entries()) {
      const laid =
        at > 0 && hosts.has(host.name) ? await withFirstHost(host, given, { batch, shells, builds }) : given;
      // It can also fail in another branch.
      if (!hosts.has(host.name)) return;
      if (isStopped(batch, laid.plannedStep)) unfinished.add(host.name);
      else if (!(await runHostStep(host, laid, shells, batch, builds, features))) hosts.leave(host.name);
    }
  };
  return hosts.onAll((host) => builds.onHost(host.name, () => runOn(host)), leading);
}

function isStopped(batch: PlayBatch, plannedStep: PlannedStep | undefined): boolean {
  return batch.mayFail < 0 || isHalted(batch, plannedStep);
}

/** Notes what a step has claimed that has run elsewhere. */
async function recall(plannedStep: PlannedStep, batch: PlayBatch): Promise<void> {
  const { tasks: all } = await batch.layOut(plannedStep, batch.shells, false);
  const whyOmitted = batch.omits(plannedStep, all);
  for (const [host, tasks] of all) {
    const ran = tasks.filter(
      (task) => plannedStep.selected(task) && !isRescue(task) && !whyOmitted(host, task),
    );
    batch.claim(host, ran, plannedStep);
  }
}

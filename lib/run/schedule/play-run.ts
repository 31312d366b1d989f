import type { InventoryHost } from '../../inventory/inventory.ts';
import { isRescue } from '../../model/flow/block.ts';
import type { HandoffContext } from '../../model/flow/handoff.ts';
import type { CheckedVars } from '../../model/host-view.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import type { StepContext } from '../../model/step.ts';
import type { Task } from '../../model/task.ts';
import { allEnded } from '../../util/all-ended.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { ClaimBook } from '../predict/claims.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { FINISHED, type Omissions } from '../prepare/steps/omissions.ts';
import { joined, type Reading, type Stage, stagesOf } from '../prepare/steps/stage.ts';
import { expectedFacts } from '../prepare/vars/used-templates.ts';
import { workOf } from '../prepare/work.ts';
import { type Section, sectionsOf } from './branches.ts';
import { AD_HOC_FORKS, doWork } from './do-work.ts';
import { runHostStep } from './host-step.ts';
import { Shells } from './hosts/shells.ts';
import { type BatchOptions, type LaidOutStage, Layouts } from './layouts.ts';
import { type AheadStep, type Ask, lookAhead } from './look-ahead.ts';
import { MadeChanges } from './made-changes.ts';
import { FORKS, PlayHosts } from './play-hosts.ts';
import type { OnUnread } from './read-facts.ts';
import type { BatchResult, Running } from './running.ts';

/** The time limit of the look-ahead in seconds. It must not delay a run, for example while a service is starting. */
const AHEAD_SECONDS = 2;

/** Runs one play, or one batch of it: step by step, on all hosts in parallel. */
export class PlayRun {
  readonly #play: PlannedPlay;
  readonly #running: Running;
  readonly #hosts: PlayHosts;
  readonly #shells: Shells;
  readonly #made: MadeChanges;
  readonly #layouts: Layouts;
  readonly #batch: BatchOptions;
  readonly #omits: ReturnType<Omissions['forBatch']>;
  readonly #unfinished = new Set<string>();
  readonly #claims = new Map<string, ClaimBook>();

  constructor(
    play: PlannedPlay,
    hosts: readonly InventoryHost[],
    running: Running,
    batch: BatchOptions = {},
  ) {
    this.#play = play;
    this.#running = running;
    this.#omits = running.omissions.forBatch(play);
    this.#batch = batch;
    const forks = running.options.forks ?? (workOf(play.play) ? AD_HOC_FORKS : FORKS);
    this.#shells = new Shells(play, running);
    this.#made = new MadeChanges(this.#shells, running);
    this.#hosts = new PlayHosts(play.name, hosts, running, Math.min(forks, play.play.throttle ?? forks));
    this.#layouts = new Layouts(play, this.#hosts, running, this.#shells, batch);
  }

  /** Runs it as a batch of its play, with what an executor adds. */
  async batch(): Promise<BatchResult> {
    const around = this.#running.aroundBatch?.(this.#play.name, this.#running.branch);
    this.#hosts.follow(around);
    const result = { failed: await this.run(), unfinished: [...this.#unfinished] };
    return around?.ended(result) ?? result;
  }

  /** @returns the hosts that failed or lost their connection */
  async run(): Promise<readonly string[]> {
    const work = workOf(this.#play.play);
    if (work !== undefined) {
      await doWork(work, this.#play.name, this.#hosts, this.#shells, this.#running);
      return this.#hosts.failed;
    }
    const { refuse } = this.#running.options;
    await this.#hosts.connectAll(async (host) => {
      const refusal = refuse?.(host.name);
      if (refusal) throw refusal;
      if (!isInProcessPlay(this.#play.play)) await this.#shells.session(host);
    });
    const expected = expectedFacts().get(this.#play.play) ?? [];
    await this.#layouts.facts.gather([...expected].filter((name) => this.#hosts.has(name)));
    const all = stagesOf(this.#play, this.#running);
    const [from = 0, to] = this.#batch.steps ?? [];
    for (const stage of all.slice(0, from)) await this.#recall(stage);
    const stages = all.slice(from, to);
    const { lookedAhead, pool } = this.#running;
    if (this.#batch.later || lookedAhead.get(this.#play.play) !== pool.epoch) await this.lookAhead(stages);
    await this.#runSections(
      sectionsOf(stages, ({ branches }) => branches, this.#running.options),
      this.#shells,
    );
    return this.#hosts.failed;
  }

  /** The selected tasks of all steps, for the hosts as they are now. None of them runs. */
  async tasks(): Promise<readonly Task[]> {
    const tasks: Task[][] = [];
    for (const stage of stagesOf(this.#play, this.#running))
      tasks.push(
        [...(await this.#layouts.layOut(stage, this.#shells)).tasks.values()].flat().filter(stage.selected),
      );
    return tasks.flat();
  }

  get #isStopped(): boolean {
    return this.#hosts.failed.length > (this.#batch.mayFail ?? Infinity);
  }

  /** The functions that gates use to read hosts. A host that can't be read is only missing from the result. */
  gateFunctions(onUnread: OnUnread): Pick<StepContext<CheckedVars>, 'query'> & HandoffContext {
    const { query, handOff, received } = this.#layouts.mode({ role: 'gates' }, this.#shells, onUnread);
    return { query, handOff, received };
  }

  /** Reads what the steps will need, in as few round trips as possible. Hosts that can't be reached are skipped. */
  async lookAhead(stages = stagesOf(this.#play, this.#running)): Promise<void> {
    // A single step has no other steps to share round trips with.
    if (stages.length < 2 || isInProcessPlay(this.#play.play)) return;
    const steps = stages.filter(({ foreign }) => !foreign).map((stage) => this.#aheadStep(stage));
    const options = { seconds: AHEAD_SECONDS, isSpeculative: true };
    const ask: Ask = (name, probes) =>
      this.#hosts.inTurn(async () => (await this.#shells.of(name)).ask(probes, options));
    await lookAhead(steps, ask, this.#running.handoffs);
  }

  #aheadStep(stage: Stage): AheadStep {
    const probes: AheadStep['probes'] = (layout, query) => {
      const first = this.#layouts.first(stage);
      const probesOf = async (host: InventoryHost) => {
        const reading: Reading = { query: (fact) => query(host.name, fact), settle: async (code) => code() };
        return (await stage.layOutReading(host, layout, first, reading))
          .filter((task) => stage.selected(task) && task.options.on === undefined && !isRescue(task))
          .map(({ probe }) => probe);
      };
      return new Map(this.#hosts.left.map((host) => [host.name, probesOf(host)]));
    };
    return { step: stage.step, view: this.#layouts.view(stage), probes };
  }

  async #runSections(sections: readonly Section<Stage>[], shells: Shells): Promise<void> {
    for (const section of sections) {
      if ('branches' in section) {
        await allEnded(
          section.branches.map((each) => this.#runSections(each.sections, shells.forBranch(each.key))),
        );
        continue;
      }
      const groups = [...joined(section.items, this.#play.play.strategy)];
      for (let together = groups.shift(); together; together = groups.shift()) {
        if (this.#hosts.left.length === 0) return;
        if (this.#isStopped) for (const { name } of this.#hosts.left) this.#unfinished.add(name);
        else {
          const rest = together.slice(await this.#runTogether(together, shells));
          if (rest.length > 0) groups.unshift(rest);
        }
      }
    }
  }

  /** @returns how many of the steps have run. One that reads its hosts must wait for the changes of those before it */
  async #runTogether(stages: readonly Stage[], shells: Shells): Promise<number> {
    const laidOut: LaidOutStage[] = [];
    for (const stage of stages) {
      const laid = await this.#layouts.layOut(stage, shells, laidOut.length === 0);
      if (laid.awaits) break;
      laidOut.push({ ...laid, stage, shells, whyOmitted: this.#omits(stage, laid.tasks) });
    }
    const done = stages[0]?.foreign ? await this.#runForeign(laidOut, shells) : undefined;
    const batch = {
      play: this.#play,
      running: this.#running,
      layouts: this.#layouts,
      made: this.#made,
      claimsOf: (name: string) => this.#claimsOf(name),
    };
    await this.#hosts.onAll(async (host) => {
      for (const laid of done?.has(host) ? [] : laidOut) {
        // It can also fail in another branch.
        if (!this.#hosts.has(host.name)) return;
        if (this.#isStopped) this.#unfinished.add(host.name);
        else if (!(await runHostStep(host, laid, batch))) this.#hosts.leave(host.name);
      }
    });
    return laidOut.length;
  }

  /** @returns the hosts of the program. On the others no stand-in is selected, so they only report these as skipped */
  async #runForeign(laidOut: readonly LaidOutStage[], shells: Shells): Promise<ReadonlySet<InventoryHost>> {
    const omissions = ({ name }: InventoryHost) =>
      laidOut.flatMap(({ stage, tasks, whyOmitted }) =>
        (tasks.get(name) ?? []).filter(stage.selected).map((task) => whyOmitted(name, task)),
      );
    const chosen = this.#hosts.left.filter((host) => omissions(host).includes(undefined));
    const [standIn] = laidOut.flatMap(({ tasks }) => tasks.get(chosen[0]?.name ?? '') ?? []);
    if (standIn === undefined) return new Set();
    const { runForeign } = await import('./foreign/run-foreign.ts');
    const halted = await runForeign({
      planned: this.#play,
      laidOut,
      mayFail: (this.#batch.mayFail ?? Number.POSITIVE_INFINITY) - this.#hosts.failed.length,
      standIn,
      chosen,
      startsWithin: chosen.flatMap(omissions).some((why) => why !== undefined && why !== FINISHED),
      hosts: this.#hosts,
      shells,
      running: this.#running,
    });
    for (const name of halted) this.#unfinished.add(name);
    return new Set(chosen);
  }

  /** Notes what a step has claimed that has run elsewhere. */
  async #recall(stage: Stage): Promise<void> {
    const { tasks: all } = await this.#layouts.layOut(stage, this.#shells, false);
    const whyOmitted = this.#omits(stage, all);
    for (const [host, tasks] of all)
      this.#claimsOf(host).add(
        tasks.filter((task) => stage.selected(task) && !isRescue(task) && !whyOmitted(host, task)),
      );
  }

  #claimsOf(name: string): ClaimBook {
    return getOrInsert(this.#claims, name, () => new ClaimBook());
  }
}

import { orAborted } from '../../connection/abort.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import { isRescue } from '../../model/flow/block.ts';
import type { HandoffContext } from '../../model/flow/handoff.ts';
import type { CheckedVars } from '../../model/host-view.ts';
import { isInProcessPlay, isInProcessTask } from '../../model/in-process.ts';
import type { Layout, StepContext } from '../../model/step.ts';
import type { Change, Task } from '../../model/task.ts';
import { allEnded } from '../../util/all-ended.ts';
import { asPlayError } from '../../util/errors.ts';
import { groupBy } from '../../util/group-by.ts';
import { type ConvergeOptions, converge } from '../converge/converge.ts';
import { convergeInProcess } from '../converge/in-process.ts';
import { defaultCacheDir } from '../options.ts';
import { type BasisOf, basisOfChange } from '../predict/basis.ts';
import { ClaimBook } from '../predict/claims.ts';
import { PendingChanges } from '../predict/pending-changes.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { taskSlips } from '../prepare/slips/task-slips.ts';
import { FINISHED, type Omissions, type WhyOmitted } from '../prepare/steps/omissions.ts';
import { joined, type Reading, type Stage, stagesOf } from '../prepare/steps/stage.ts';
import { type StepMode, type StepView, stepContext } from '../prepare/steps/step-context.ts';
import { expectedFacts } from '../prepare/vars/used-templates.ts';
import { workOf } from '../prepare/work.ts';
import { type Section, sectionsOf } from './branches.ts';
import { Continuations } from './continuations.ts';
import { AD_HOC_FORKS, doWork } from './do-work.ts';
import { PlayFacts } from './hosts/play-facts.ts';
import { Shells } from './hosts/shells.ts';
import { type AheadStep, type Ask, lookAhead } from './look-ahead.ts';
import { MadeChanges } from './made-changes.ts';
import { FORKS, PlayHosts } from './play-hosts.ts';
import { readFact, realMode } from './real-mode.ts';
import type { BatchResult, Running } from './running.ts';
import { shownTitle, taskEvents } from './task-events.ts';

/** The time limit of the look-ahead in seconds. It must not delay a run, for example while a service is starting. */
const AHEAD_SECONDS = 2;

export interface BatchOptions {
  /** True for all batches but the first: tasks with `once` have already run. */
  readonly later?: boolean;
  /** Whether the first host of the play runs elsewhere. It shows the tasks with `once` that the tags exclude. */
  readonly isRest?: boolean | undefined;
  /** How many hosts may fail. If there are more, no further step starts. */
  readonly mayFail?: number | undefined;
  /** Only the steps from the first index to before the second. The earlier ones have run elsewhere. */
  readonly steps?: readonly [number, number] | undefined;
}

/** A step, and the tasks that it returned for each host. */
interface LaidOutStage extends LaidOut {
  readonly stage: Stage;
  readonly shells: Shells;
  readonly whyOmitted: WhyOmitted;
}

interface LaidOut {
  readonly tasks: ReadonlyMap<string, readonly Task[]>;
  readonly layout: Layout<CheckedVars>;
  readonly first: string | undefined;
  /** Whether tasks are missing, because their function is async and the hosts were not to be read. */
  readonly awaits: boolean;
}

function placeOf({ role, name }: Stage): { readonly role: string; readonly step?: string } {
  return name === undefined ? { role } : { role, step: name };
}

/** Runs one play, or one batch of it: step by step, on all hosts in parallel. */
export class PlayRun {
  readonly #play: PlannedPlay;
  readonly #running: Running;
  readonly #hosts: PlayHosts;
  readonly #shells: Shells;
  readonly #made: MadeChanges;
  readonly #facts: PlayFacts;
  readonly #later: boolean;
  readonly #isRest: boolean;
  readonly #mayFail: number;
  readonly #steps: BatchOptions['steps'];
  readonly #omits: ReturnType<Omissions['forBatch']>;
  readonly #unfinished = new Set<string>();
  readonly #claims = new Map<string, ClaimBook>();

  constructor(
    play: PlannedPlay,
    hosts: readonly InventoryHost[],
    running: Running,
    { later = false, isRest = false, mayFail = Number.POSITIVE_INFINITY, steps }: BatchOptions = {},
  ) {
    this.#play = play;
    this.#running = running;
    this.#omits = running.omissions.forBatch(play);
    this.#later = later;
    this.#isRest = isRest;
    this.#mayFail = mayFail;
    this.#steps = steps;
    const forks = running.options.forks ?? (workOf(play.play) ? AD_HOC_FORKS : FORKS);
    this.#shells = new Shells(play, running);
    this.#made = new MadeChanges(this.#shells, running);
    this.#hosts = new PlayHosts(play.name, hosts, running, Math.min(forks, play.play.throttle ?? forks));
    this.#facts = new PlayFacts(this.#mode({ role: 'facts' }, this.#shells, (name) => this.#hosts.has(name)));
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
      const session = (host: InventoryHost) => this.#shells.common(host);
      const canBecome = (host: InventoryHost) => this.#shells.canBecome(host);
      await doWork(work, this.#play.name, { hosts: this.#hosts, running: this.#running, session, canBecome });
      return this.#hosts.failed;
    }
    const { refuse } = this.#running.options;
    await this.#hosts.connectAll(async (host) => {
      const refusal = refuse?.(host.name);
      if (refusal) throw refusal;
      if (!isInProcessPlay(this.#play.play)) await this.#shells.common(host);
    });
    const expected = expectedFacts().get(this.#play.play) ?? [];
    await this.#facts.gather([...expected].filter((name) => this.#hosts.has(name)));
    const all = stagesOf(this.#play, this.#running);
    const [from = 0, to] = this.#steps ?? [];
    for (const stage of all.slice(0, from)) await this.#recall(stage);
    const stages = all.slice(from, to);
    const { lookedAhead, pool } = this.#running;
    if (this.#later || lookedAhead.get(this.#play.play) !== pool.epoch) await this.lookAhead(stages);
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
      tasks.push([...(await this.#layOut(stage, this.#shells)).tasks.values()].flat().filter(stage.selected));
    return tasks.flat();
  }

  get #isStopped(): boolean {
    return this.#hosts.failed.length > this.#mayFail;
  }

  /** The functions that gates use to read hosts. A host that can't be read is only missing from the result. */
  gateFunctions(): Pick<StepContext<CheckedVars>, 'query'> & HandoffContext {
    const { query, handOff, received } = this.#mode({ role: 'gates' }, this.#shells, () => false);
    return { query, handOff, received };
  }

  /** Reads what the steps will need, in as few round trips as possible. Hosts that can't be reached are skipped. */
  async lookAhead(stages = stagesOf(this.#play, this.#running)): Promise<void> {
    // A single step has no other steps to share round trips with.
    if (stages.length < 2 || isInProcessPlay(this.#play.play)) return;
    const steps = stages
      .filter(({ foreign }) => !foreign)
      .map(
        (stage): AheadStep => ({
          step: stage.step,
          view: this.#view(stage),
          probes: (layout, query) => {
            const first = this.#first(stage);
            const probesOf = async (host: InventoryHost) => {
              const reading: Reading = {
                query: (fact) => query(host.name, fact),
                settle: async (code) => code(),
              };
              return (await stage.layOutReading(host, layout, first, reading))
                .filter((task) => stage.selected(task) && task.options.on === undefined && !isRescue(task))
                .map(({ probe }) => probe);
            };
            return new Map(this.#hosts.left.map((host) => [host.name, probesOf(host)]));
          },
        }),
      );
    const ask: Ask = (name, probes) =>
      this.#hosts.inTurn(async () => {
        const shell = await this.#shells.of(name);
        return shell.ask(probes, { seconds: AHEAD_SECONDS });
      });
    await lookAhead(steps, ask, this.#running.handoffs);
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
      const laid = await this.#layOut(stage, shells, laidOut.length === 0);
      if (laid.awaits) break;
      laidOut.push({ ...laid, stage, shells, whyOmitted: this.#omits(stage, laid.tasks) });
    }
    const done = stages[0]?.foreign ? await this.#runForeign(laidOut, shells) : undefined;
    await this.#hosts.onAll(async (host) => {
      for (const laid of done?.has(host) ? [] : laidOut) {
        // It can also fail in another branch.
        if (!this.#hosts.has(host.name)) return;
        if (this.#isStopped) this.#unfinished.add(host.name);
        else await this.#converge(host, laid);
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
    await runForeign({
      play: this.#play.name,
      planned: this.#play,
      stages: laidOut.map(({ stage }) => stage),
      standIn,
      chosen,
      startsWithin: chosen.flatMap(omissions).some((why) => why !== undefined && why !== FINISHED),
      hosts: this.#hosts,
      shells,
      running: this.#running,
      pendingChanges: (name) => this.#pendingChangesOf(name),
    });
    return new Set(chosen);
  }

  /** Notes what a step has claimed that has run elsewhere. */
  async #recall(stage: Stage): Promise<void> {
    const { tasks: all } = await this.#layOut(stage, this.#shells, false);
    const whyOmitted = this.#omits(stage, all);
    for (const [host, tasks] of all)
      this.#claimsOf(host).add(
        tasks.filter((task) => stage.selected(task) && !isRescue(task) && !whyOmitted(host, task)),
      );
  }

  /** The tasks of each host. Without any if the step failed. */
  async #layOut(stage: Stage, shells: Shells, mayRead = true): Promise<LaidOut> {
    const { options } = this.#running;
    const tasks = new Map<string, readonly Task[]>();
    let awaits = false;
    try {
      const layout = await orAborted(this.#facts.step(stage, this.#context(stage, shells)), options.signal);
      // Read it only once: if this host fails meanwhile, no other host may get its tasks with `once`.
      const first = this.#first(stage);
      const isOwn = (task: Task) => !task.options.once || stage.selected(task);
      const reading = (host: InventoryHost) => this.#reading(host, shells);
      await this.#hosts.onAll(async (host) => {
        const all = await (mayRead
          ? stage.layOutReading(host, layout, first, reading(host))
          : this.#facts.settle(() => stage.layOut(host, layout, first)));
        awaits ||= all === undefined;
        tasks.set(host.name, (this.#isRest ? all?.filter(isOwn) : all) ?? []);
      });
      const call = {
        stage,
        layout,
        first,
        tasks,
        reading,
        hosts: this.#hosts.left,
        context: this.#context(stage, shells),
      };
      for (const [host, error] of await taskSlips(call, call.context.warn))
        this.#hosts.drop(host, error.at(placeOf(stage)));
      return { tasks, layout, first, awaits };
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed', placeOf(stage));
      if (error.kind === 'aborted' || options.signal?.aborted) throw error;
      this.#hosts.dropAll(error);
      return { tasks, layout: () => [], first: undefined, awaits: false };
    }
  }

  #reading({ name }: InventoryHost, shells: Shells): Reading {
    const { signal } = this.#running.options;
    return {
      settle: (code) => orAborted(this.#facts.settle(code), signal),
      query: async (fact) => {
        try {
          return await readFact(await shells.of(name), fact);
        } catch (thrown) {
          throw asPlayError(thrown, 'failed', { host: name, task: fact?.name });
        } finally {
          // Meanwhile a play in another branch may have set its own facts.
          await this.#facts.gather([]);
        }
      },
    };
  }

  async #converge(
    host: InventoryHost,
    { stage, shells, tasks: all, whyOmitted, layout, first }: LaidOutStage,
  ): Promise<void> {
    const tasks = all.get(host.name) ?? [];
    const { options, emit } = this.#running;
    const { confirm, basisOf } = options;
    const of = { play: this.#play.name, role: stage.role, host: host.name };
    const isSelected = (task: Task) => stage.selected(task) && whyOmitted(host.name, task) === undefined;
    const selected: Task[] = [];
    const select = (more: readonly Task[]) => {
      const added = more.filter(isSelected);
      selected.push(...added);
      const wishing = added.filter((task) => !isRescue(task));
      for (const [name, own] of groupBy(wishing, (task) => task.options.on ?? host.name))
        this.#claimsOf(name).add(own);
    };
    select(tasks);
    const isInProcess = isInProcessPlay(this.#play.play) && tasks.every(isInProcessTask);
    let shell = isInProcess ? undefined : await shells.forTasks(host.name, selected);
    const shown = { ...of, ...placeOf(stage) };
    const progress = taskEvents(tasks, shown, this.#running, () => this.#shells.canBecome(host));
    emit({ type: 'role', ...shown, tasks: tasks.map(({ title }) => title) });
    const finished = tasks.filter((task) => whyOmitted(host.name, task) === FINISHED && stage.selected(task));
    if (finished.length > 0) await this.#made.compare(of, finished);
    const basis: BasisOf = (assessment, task) => {
      const target = shells.targetOf(host.name, task);
      const own = basisOfChange(assessment, target, options.hashKey);
      return basisOf?.({ ...of, host, task, assessment, user: target.user, basis: own }) ?? own;
    };
    const step = { stage, layout, host, first, reading: this.#reading(host, shells), warn: progress.warn };
    const continuations = new Continuations(step, tasks);
    const proposal = (task: Task, changes: readonly Change[]) => ({
      ...of,
      task: shownTitle(task),
      changes,
      isRescue: isRescue(task),
      follows: continuations.follows(task),
    });
    const branch = [this.#running.branch, ...(stage.branches ?? []).map((part) => part.branch)].join();
    const around = this.#running.around?.({ ...of, branch }, selected);
    const how: Omit<ConvergeOptions, 'shell'> = {
      host: host.name,
      changes: (on) => this.#running.pool.changes(on ?? host.name),
      check: options.check ?? false,
      turns: this.#running.turns,
      pendingChanges: (on) => this.#pendingChangesOf(on ?? host.name),
      isShipped: stage.isShipped ?? false,
      selected: isSelected,
      whyOmitted: (task) => whyOmitted(host.name, task),
      basis: options.basis ? basis : undefined,
      onApply: (task, apply) => {
        this.#made.add(of, task, apply);
        around?.applying?.(task, apply);
      },
      confirm: async (...given) => confirm?.(proposal(...given)) ?? true,
      isConfirmed: (...given) => {
        around?.joining?.(given[0]);
        return confirm === undefined || confirm.isCertain?.(proposal(...given)) === true;
      },
      isPlanned: confirm?.isCertain !== undefined,
      hasDiffs: options.diff ?? false,
      hostOf: (task) => {
        const target = shells.targetOf(host.name, task).host;
        return {
          isController: !options.inventory.hosts.has(target.name),
          login: this.#running.connections.route(target).user,
          variable: (name) => this.#play.views.scope(target, this.#play.play.roles).vars[name],
        };
      },
      around: around?.task,
      endsWaits: around?.endsWaits,
      isOver: around?.isOver,
      async after(task, result) {
        const more = await continuations.after(task, result);
        select(more);
        shell = await shells.forTasks(host.name, selected);
        return more;
      },
      progress,
      signal: options.signal,
    };
    const opened = shell;
    const ok = await (opened
      ? converge(tasks, {
          ...how,
          shell: (on) => (shell ?? opened)(on),
          records: () => shells.records(host.name, tasks, opened),
        })
      : convergeInProcess(tasks.filter(isInProcessTask), how));
    around?.ended?.(ok);
    if (stage.last || !ok) emit({ type: 'role-end', ...of, ok, ...this.#made.summary(of) });
    if (!ok) this.#hosts.leave(host.name);
  }

  /** The host that runs the tasks with `once`. */
  #first(stage: Stage): string | undefined {
    return this.#later ? undefined : this.#hosts.left.find((host) => stage.includes(host))?.name;
  }

  #context(stage: Stage, shells: Shells): StepContext<CheckedVars> {
    const mode = this.#mode(placeOf(stage), shells, (name) => this.#hosts.has(name));
    return stepContext(this.#view(stage), mode);
  }

  #view(stage: Stage): StepView {
    const { options } = this.#running;
    return {
      check: options.check ?? false,
      earlierPlan: options.earlierPlan,
      cacheDir: options.cacheDir ?? defaultCacheDir(),
      hosts: () =>
        this.#hosts.left
          .filter((host) => stage.includes(host))
          .map((host) => this.#play.views.withVars(host, stage.vars(host))),
      playHosts: this.#play.allHosts,
      pending: (name) => this.#pendingChangesOf(name).pending,
      group: (name) => this.#play.views.group(name),
    };
  }

  #mode(place: ReturnType<typeof placeOf>, shells: Shells, isInPlay: (host: string) => boolean): StepMode {
    const { emit, handoffs } = this.#running;
    return realMode({
      isInPlay,
      handoffs,
      shell: (name) => shells.of(name),
      drop: (name, error) => this.#hosts.drop(name, error.at(place)),
      warn: (text) => emit({ type: 'warning', text }),
      report: (report) => emit({ type: 'report', play: this.#play.name, role: place.role, ...report }),
    });
  }

  #pendingChangesOf(name: string): PendingChanges {
    const { pendingChanges } = this.#running;
    const known = pendingChanges.get(name) ?? new PendingChanges();
    pendingChanges.set(name, known);
    return known;
  }

  #claimsOf(name: string): ClaimBook {
    const book = this.#claims.get(name) ?? new ClaimBook();
    this.#claims.set(name, book);
    return book;
  }
}

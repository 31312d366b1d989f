import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Fact } from '../../model/fact.ts';
import { isInHandler } from '../../model/flow/handler-block.ts';
import { isHandlerTask } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { orAborted } from '../../util/abort.ts';
import { asPlayError, type PlayError } from '../../util/errors.ts';
import { type AllowOption, strictly } from '../../validation/rules/strict.ts';
import { type CodedWarn, withCode } from '../../validation/rules/warning.ts';
import { defaultCacheDir } from '../options.ts';
import { ResourceBook } from '../predict/resource-book.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { handoffContext } from '../prepare/steps/handoffs.ts';
import type { Omissions, WhyOmitted } from '../prepare/steps/omissions.ts';
import type { PlannedStep, Reading } from '../prepare/steps/planned-step.ts';
import type { StepCall } from '../prepare/steps/step-call.ts';
import { type StepMode, type StepView, stepContext } from '../prepare/steps/step-context.ts';
import { workOf } from '../prepare/work.ts';
import { PlayFacts } from './hosts/play-facts.ts';
import { Shells } from './hosts/shells.ts';
import { stepAdmission } from './leases/step-admission.ts';
import { stepKey } from './once-records.ts';
import { FORKS, PlayHosts } from './play-hosts.ts';
import { differingTasks, readFact } from './read-facts.ts';
import type { Running } from './running.ts';
import { completeQuery, withLostHosts } from './strict-context.ts';

/**
 * The default for the maximum number of hosts in parallel. It is higher than for playbooks: an ad hoc command mostly
 * waits for the network.
 */
const AD_HOC_FORKS = 100;

/** A step, and the tasks that it returned for each host. */
export interface LaidOutStep extends LaidOut {
  readonly whyOmitted: WhyOmitted;
}

interface LaidOut extends Pick<StepCall, 'plannedStep' | 'tasks' | 'layout' | 'first'> {
  /** Whether tasks are missing, because their function is async and the hosts were not to be read. */
  readonly awaits: boolean;
}

export function placeOf({ role, name }: PlannedStep): { readonly role: string; readonly step?: string } {
  return name === undefined ? { role } : { role, step: name };
}

interface BatchOptions {
  /** True for all batches but the first. */
  readonly later?: boolean;
  /** For a slice of a batch: whether it has the first host of a step, which runs the tasks with `once`. */
  readonly hasFirst?: (plannedStep: PlannedStep) => boolean;
  /** For a slice that is not told how the tasks with `once` have ended in other slices. */
  readonly lacksOnceResults?: boolean;
  /** How many hosts may fail. If there are more, no further step starts. */
  readonly mayFail?: number | undefined;
  /** Only the steps from the first index to before the second. The earlier ones have run elsewhere. */
  readonly steps?: readonly [number, number] | undefined;
}

/** The state of one batch of a play. It calls the steps, and gives them what they may see and read. */
export class PlayBatch {
  readonly planned: PlannedPlay;
  readonly running: Running;
  readonly options: BatchOptions;
  readonly hosts: PlayHosts;
  readonly shells: Shells;
  readonly facts: PlayFacts;
  readonly unfinished = new Set<string>();
  /** The unreachable hosts that `ignoreUnreachable` keeps from counting as failures. */
  readonly ignored: string[] = [];
  /** Whether a role has ended the play, so that no later batch starts. */
  endsPlay = false;
  /** The first host on which a task has failed. It may still be running the `always` tasks of its blocks. */
  failing: string | undefined;
  readonly #omits: ReturnType<Omissions['forBatch']>;
  readonly #books = new Map<string, ResourceBook>();
  readonly warn: CodedWarn = (text, code) => this.running.emit({ type: 'warning', code, text });

  constructor(play: PlannedPlay, hosts: readonly InventoryHost[], running: Running, how: BatchOptions = {}) {
    const forks = running.options.forks ?? (workOf(play.play) ? AD_HOC_FORKS : FORKS);
    this.planned = play;
    this.running = running;
    this.options = how;
    this.hosts = new PlayHosts(play.name, hosts, running, Math.min(forks, play.play.throttle ?? forks));
    this.shells = new Shells(play, running);
    this.facts = new PlayFacts(this.mode({ role: 'facts' }, this.shells));
    this.#omits = running.omissions.forBatch(play);
  }

  /** How many more hosts may fail. If it is negative, no further step starts. */
  get mayFail(): number {
    return (this.options.mayFail ?? Infinity) - this.hosts.failed.length + this.ignored.length;
  }

  /** The tasks of each host. Without any if the step failed. */
  async layOut(plannedStep: PlannedStep, shells: Shells, mayRead = true): Promise<LaidOut> {
    const { options } = this.running;
    const tasks = new Map<string, readonly Task[]>();
    let awaits = false;
    try {
      const unread = new Map<string, PlayError>();
      const mode = this.mode(placeOf(plannedStep), shells, unread, plannedStep);
      const warn = strictly(this.warn, plannedStep);
      const lost = plannedStep.hasContext ? this.#lostHosts(plannedStep) : [];
      const query = completeQuery(mode.query, unread, warn);
      const own: StepMode = {
        ...mode,
        query,
        admission: options.check ? undefined : stepAdmission(this.running.pool.admission, query),
        differing: (host, some) => differingTasks(mode, host, some.filter(plannedStep.selected)),
      };
      const context = stepContext(...withLostHosts(this.view(plannedStep), own, lost, warn));
      const { reads } = this.planned.views;
      const layout = await orAborted(this.facts.step(plannedStep, context, warn), options.signal);
      // Read it only once: if this host fails meanwhile, no other host may get its tasks with `once`.
      const first = this.first(plannedStep);
      const reading = (host: InventoryHost) => this.reading(host, shells, plannedStep);
      await this.hosts.onAll(async (host) => {
        const all = await (mayRead
          ? plannedStep.layOutReading(host, layout, first, reading(host))
          : this.facts.settle(() => plannedStep.layOut(host, layout, first), warn));
        awaits ||= all === undefined;
        tasks.set(
          host.name,
          (all ?? []).map((task) => shells.withUser(host.name, task)),
        );
      });
      const call = {
        plannedStep,
        layout,
        first,
        tasks,
        reading,
        hosts: this.hosts.left,
        step: { context, reads },
      };
      for (const [host, error] of await this.running.hooks.inspect(call, warn))
        this.hosts.drop(host, error.at(placeOf(plannedStep)));
      return { plannedStep, tasks, layout, first, awaits };
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed', placeOf(plannedStep));
      if (error.kind === 'aborted' || options.signal?.aborted) throw error;
      this.hosts.dropAll(error);
      return { plannedStep, tasks, layout: () => [], first: undefined, awaits: false };
    }
  }

  /** Call it for each step, in order, with the tasks of all hosts. Handlers are never omitted: they may be pending from an earlier run. */
  omits(plannedStep: PlannedStep, tasks: LaidOut['tasks']): WhyOmitted {
    const own = this.#omits(plannedStep, tasks);
    const others = this.running.hooks.omit(plannedStep, tasks, this.running);
    return (host, task) => {
      if (isHandlerTask(task) || (task.blocks && isInHandler(task))) return undefined;
      return others.reduce<string | undefined>((reason, why) => reason ?? why(host, task), own(host, task));
    };
  }

  #lostHosts(plannedStep: PlannedStep): readonly string[] {
    const lost = new Set([...(this.running.removed ?? []), ...this.hosts.failed]);
    return this.planned.hosts.flatMap((host) =>
      lost.has(host.name) && plannedStep.includes(host) ? host.name : [],
    );
  }

  reading({ name }: InventoryHost, shells: Shells, plannedStep: PlannedStep): Reading {
    const { signal } = this.running.options;
    return {
      settle: (code) => orAborted(this.facts.settle(code, strictly(this.warn, plannedStep)), signal),
      // Meanwhile a play in another branch may have set its own facts.
      query: (fact) =>
        readFact(shells, name, fact, this.running, plannedStep).finally(() => this.facts.gather([])),
    };
  }

  /** The host that runs the tasks with `once`, unless another batch or slice has that host. */
  first(plannedStep: PlannedStep): string | undefined {
    const { later, hasFirst } = this.options;
    const { once, plays } = this.running;
    const holder = later ? once.hosts[stepKey(plannedStep, plays)] : undefined;
    // After a handover, the record may name a host of this batch.
    const isTaken = holder !== undefined && !this.hosts.has(holder) && !this.hosts.failed.includes(holder);
    return isTaken || hasFirst?.(plannedStep) === false
      ? undefined
      : this.hosts.left.find(plannedStep.includes)?.name;
  }

  view(plannedStep: PlannedStep): StepView {
    const { options } = this.running;
    return {
      check: options.check ?? false,
      hasChanged: () => !options.check && this.running.pool.hasChanged,
      cacheDir: options.cacheDir ?? defaultCacheDir(),
      hosts: () =>
        this.hosts.left
          .filter(plannedStep.includes)
          .map((host) =>
            this.planned.views.counting(this.planned.views.withVars(host, plannedStep.vars(host))),
          ),
      playHosts: this.planned.allHosts,
      pending: (name) => this.running.pendingChanges(name).pending,
      group: (name) => this.planned.views.group(name, strictly(this.warn, plannedStep)),
    };
  }

  /** The mode of a run: queries read the hosts, and a host of the batch that can't be read fails. `unread` collects the errors. */
  mode(
    place: ReturnType<typeof placeOf>,
    shells: Shells,
    unread?: Map<string, PlayError>,
    owner?: AllowOption,
  ): StepMode {
    const { emit, handoffs } = this.running;
    const read = async <T>(name: string, fact: Fact<T>, options?: AllowOption) => {
      const allow = [...(owner?.allow ?? []), ...(options?.allow ?? [])];
      try {
        return [[name, await readFact(shells, name, fact, this.running, { allow })] as const];
      } catch (thrown) {
        const error = asPlayError(thrown, 'failed', place);
        if (error.kind === 'aborted') throw error;
        this.hosts.drop(name, error);
        unread?.set(name, error);
        return [];
      }
    };
    return {
      ...handoffContext(handoffs),
      query: async (hosts, fact, options) =>
        new Map((await Promise.all(hosts.map(({ name }) => read(name, fact, options)))).flat()),
      download: async ({ name }, path, to) => (await shells.of(name)).download(path, to),
      warn: withCode(this.warn, 'role'),
      report: (report) => emit({ type: 'report', play: this.planned.name, role: place.role, ...report }),
    };
  }

  /** `preTasks` have their own book: they often set a temporary state that later tasks end, such as a stopped service. */
  claim(host: string, tasks: readonly Task[], { role }: PlannedStep): void {
    for (const [name, own] of Map.groupBy(tasks, (task) => task.options.on ?? host))
      this.#books.getOrInsertComputed(`${role === 'preTasks'} ${name}`, () => new ResourceBook()).add(own);
  }
}

/** Steps that the hosts of a batch run without waiting for each other. */
export interface StepGroup {
  readonly laidOut: readonly LaidOutStep[];
  readonly shells: Shells;
  readonly batch: PlayBatch;
  /** The hosts that must start before the others. */
  readonly leading?: readonly string[];
  /** The hosts on which a feature has run the steps. */
  readonly done?: ReadonlySet<string>;
}

import { orAborted } from '../../connection/abort.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Fact } from '../../model/fact.ts';
import type { CheckedVars } from '../../model/host-view.ts';
import type { Layout } from '../../model/step.ts';
import type { Task } from '../../model/task.ts';
import { asPlayError } from '../../util/errors.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { defaultCacheDir } from '../options.ts';
import { PendingChanges } from '../predict/pending-changes.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { taskSlips } from '../prepare/slips/task-slips.ts';
import { handoffContext } from '../prepare/steps/handoffs.ts';
import type { WhyOmitted } from '../prepare/steps/omissions.ts';
import type { Reading, Stage } from '../prepare/steps/stage.ts';
import { type StepMode, type StepView, stepContext } from '../prepare/steps/step-context.ts';
import { PlayFacts } from './hosts/play-facts.ts';
import type { Shells } from './hosts/shells.ts';
import type { PlayHosts } from './play-hosts.ts';
import { differingTasks, type OnUnread, readFact } from './read-facts.ts';
import type { Running } from './running.ts';

/** A step, and the tasks that it returned for each host. */
export interface LaidOutStage extends LaidOut {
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

export function placeOf({ role, name }: Stage): { readonly role: string; readonly step?: string } {
  return name === undefined ? { role } : { role, step: name };
}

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

/** Calls the steps of one batch, and gives them what they may see and read. */
export class Layouts {
  readonly facts: PlayFacts;
  readonly #play: PlannedPlay;
  readonly #running: Running;
  readonly #hosts: PlayHosts;
  readonly #batch: BatchOptions;

  constructor(play: PlannedPlay, hosts: PlayHosts, running: Running, shells: Shells, batch: BatchOptions) {
    this.#play = play;
    this.#running = running;
    this.#hosts = hosts;
    this.#batch = batch;
    this.facts = new PlayFacts(this.mode({ role: 'facts' }, shells));
  }

  /** The tasks of each host. Without any if the step failed. */
  async layOut(stage: Stage, shells: Shells, mayRead = true): Promise<LaidOut> {
    const { options } = this.#running;
    const tasks = new Map<string, readonly Task[]>();
    let awaits = false;
    try {
      const mode = this.mode(placeOf(stage), shells);
      const context = stepContext(this.view(stage), {
        ...mode,
        differing: (host, own) => differingTasks(mode, host, own.filter(stage.selected)),
      });
      const layout = await orAborted(this.facts.step(stage, context), options.signal);
      // Read it only once: if this host fails meanwhile, no other host may get its tasks with `once`.
      const first = this.first(stage);
      const isOwn = (task: Task) => !task.options.once || stage.selected(task);
      const reading = (host: InventoryHost) => this.reading(host, shells);
      await this.#hosts.onAll(async (host) => {
        const all = await (mayRead
          ? stage.layOutReading(host, layout, first, reading(host))
          : this.facts.settle(() => stage.layOut(host, layout, first)));
        awaits ||= all === undefined;
        tasks.set(host.name, (this.#batch.isRest ? all?.filter(isOwn) : all) ?? []);
      });
      const call = { stage, layout, first, tasks, reading, hosts: this.#hosts.left, context };
      for (const [host, error] of await taskSlips(call, context.warn))
        this.#hosts.drop(host, error.at(placeOf(stage)));
      return { tasks, layout, first, awaits };
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed', placeOf(stage));
      if (error.kind === 'aborted' || options.signal?.aborted) throw error;
      this.#hosts.dropAll(error);
      return { tasks, layout: () => [], first: undefined, awaits: false };
    }
  }

  reading({ name }: InventoryHost, shells: Shells): Reading {
    const { signal } = this.#running.options;
    return {
      settle: (code) => orAborted(this.facts.settle(code), signal),
      // Meanwhile a play in another branch may have set its own facts.
      query: (fact) => readFact(shells, name, fact).finally(() => this.facts.gather([])),
    };
  }

  /** The host that runs the tasks with `once`. */
  first(stage: Stage): string | undefined {
    return this.#batch.later ? undefined : this.#hosts.left.find((host) => stage.includes(host))?.name;
  }

  view(stage: Stage): StepView {
    const { options } = this.#running;
    return {
      check: options.check ?? false,
      earlierPlan: options.earlierPlan,
      hasChanged: () => !options.check && this.#running.pool.hasChanged,
      cacheDir: options.cacheDir ?? defaultCacheDir(),
      hosts: () =>
        this.#hosts.left
          .filter((host) => stage.includes(host))
          .map((host) => this.#play.views.withVars(host, stage.vars(host))),
      playHosts: this.#play.allHosts,
      pending: (name) => this.pendingChangesOf(name).pending,
      group: (name) => this.#play.views.group(name),
    };
  }

  /** The mode of a run: queries read the hosts, and a host of the batch that can't be read fails. */
  mode(place: ReturnType<typeof placeOf>, shells: Shells, onUnread?: OnUnread): StepMode {
    const { emit, handoffs } = this.#running;
    const read = async <T>(name: string, fact: Fact<T>) => {
      try {
        return [[name, await readFact(shells, name, fact)] as const];
      } catch (thrown) {
        const error = asPlayError(thrown, 'failed', place);
        if (error.kind === 'aborted') throw error;
        this.#hosts.drop(name, error);
        onUnread?.(name, error);
        return [];
      }
    };
    return {
      ...handoffContext(handoffs),
      query: async (hosts, fact) =>
        new Map((await Promise.all(hosts.map(({ name }) => read(name, fact)))).flat()),
      download: async ({ name }, path, to) => (await shells.of(name)).download(path, to),
      warn: (text) => emit({ type: 'warning', text }),
      report: (report) => emit({ type: 'report', play: this.#play.name, role: place.role, ...report }),
    };
  }

  pendingChangesOf(name: string): PendingChanges {
    return getOrInsert(this.#running.pendingChanges, name, () => new PendingChanges());
  }
}

import { setImmediate as turn } from 'node:timers/promises';
import type { Answer } from '../../host/look.ts';
import type { Fact, Probe } from '../../model/fact.ts';
import type { Handoff } from '../../model/flow/handoff.ts';
import type { CheckedVars } from '../../model/host-view.ts';
import type { Layout, StepContext } from '../../model/step.ts';
import { Handoffs } from '../prepare/steps/handoffs.ts';
import { type StepMode, type StepView, stepContext } from '../prepare/steps/step-context.ts';

/** The number of round trips: for a step's facts, for facts that depend on them, and for the states of the tasks. */
const ROUNDS = 3;
/** How many answers are given again without a round. A step may repeat a query until its answer changes. */
const REUSES = 1000;

type QueuedProbe = Probe & { readonly done: (answer: Answer) => void };

/** Runs all probes on one host in one round trip. */
export type Ask = (host: string, probes: readonly Probe[]) => Promise<readonly Answer[]>;

/** A step of a role, and the probes of its tasks on each host. */
export interface AheadStep {
  readonly step: (context: StepContext<CheckedVars>) => Layout<CheckedVars> | Promise<Layout<CheckedVars>>;
  readonly view: StepView;
  probes(
    layout: Layout<CheckedVars>,
    query: <T>(host: string, fact: Fact<T>) => Promise<T>,
  ): ReadonlyMap<string, readonly Probe[] | Promise<readonly Probe[]>>;
}

/**
 * Calls all steps of a play in advance, in parallel, as if none of them changed anything, and reads all their facts and the
 * states of all their tasks together. Only the answers are used. The session caches them until the run's first change, so on
 * hosts that need no change the real steps need no further round trips.
 * @param before the handoffs so far; handoffs of this trial run don't leave it
 */
export async function lookAhead(steps: readonly AheadStep[], ask: Ask, before: Handoffs): Promise<void> {
  const trial = new Trial(ask, before);
  await trial.run(steps.map((step) => trial.layOut(step)));
}

class Trial {
  readonly #ask: Ask;
  readonly #before: Handoffs;
  readonly #handedOff = new Handoffs();
  /** Called after each handoff. Each receiver checks whether its value is there. */
  readonly #receivers = new Set<() => void>();
  #queued = new Map<string, QueuedProbe[]>();
  readonly #answers = new Map<Probe['script'], Map<string, Answer>>();
  #reuses = 0;
  #over = false;

  constructor(ask: Ask, before: Handoffs) {
    this.#ask = ask;
    this.#before = before;
  }

  async run(steps: readonly Promise<void>[]): Promise<void> {
    // An error is ignored here: if it is real, the step fails again in the run, which reports it.
    void Promise.allSettled(steps);
    for (let round = 0; round < ROUNDS; round += 1) {
      // After this turn of the event loop every step has ended or waits for an answer. Slower steps are ignored.
      await turn();
      if (this.#queued.size === 0) break;
      await this.#flush();
    }
    this.#over = true;
    this.#queued.clear();
  }

  async layOut({ step, view, probes }: AheadStep): Promise<void> {
    const layout = await step(stepContext(view, this.#mode));
    if (this.#over) return;
    await Promise.allSettled(
      [...probes(layout, (host, fact) => this.#read(host, fact))].map(async ([host, wanted]) => {
        for (const probe of await wanted) void this.#enqueue(host, probe);
      }),
    );
  }

  get #mode(): StepMode {
    return {
      query: (hosts, fact) => this.#query(hosts, fact),
      download: never,
      handOff: (handoff, value) => this.#handOff(handoff, value),
      received: (handoff, otherwise) => this.#received(handoff, otherwise),
      warn: () => {},
      report: () => {},
    };
  }

  #handOff<T>(handoff: Handoff<T>, value: T): void {
    this.#handedOff.set(handoff, value);
    for (const receive of this.#receivers) receive();
  }

  /**
   * A value that a step of the trial run provided. The steps run in parallel here, so the value may come later. Then this
   * waits for it, unless the step has an alternative.
   */
  async #received<T>(handoff: Handoff<T>, otherwise?: () => T | Promise<T>): Promise<T> {
    if (this.#handedOff.has(handoff)) return this.#handedOff.get(handoff);
    if (otherwise !== undefined) return otherwise();
    if (this.#before.has(handoff)) return this.#before.get(handoff);
    return new Promise((resolve) => {
      this.#receivers.add(() => {
        if (this.#handedOff.has(handoff)) resolve(this.#handedOff.get(handoff));
      });
    });
  }

  async #query<T>(
    hosts: readonly { readonly name: string }[],
    fact: Fact<T>,
  ): Promise<ReadonlyMap<string, T>> {
    if (fact.fresh) return never();
    return new Map(
      await Promise.all(hosts.map(async ({ name }) => [name, await this.#read(name, fact)] as const)),
    );
  }

  async #read<T>(host: string, fact: Fact<T>): Promise<T> {
    const reply = fact.fresh ? undefined : await this.#answer(host, fact);
    if (reply === undefined || typeof reply === 'string') return never();
    try {
      return fact.parse(reply);
    } catch {
      return never();
    }
  }

  async #answer(host: string, fact: Probe): Promise<Answer> {
    const known = this.#answers.get(fact.script) ?? new Map<string, Answer>();
    this.#answers.set(fact.script, known);
    const key = `${fact.as ?? ''} ${host}`;
    if (known.has(key) && !this.#over && this.#reuses < REUSES) this.#reuses += 1;
    else known.set(key, await this.#enqueue(host, fact));
    return known.get(key);
  }

  #enqueue(host: string, { script, as, joint }: Probe): Promise<Answer> {
    return new Promise((done) => {
      if (!this.#over)
        this.#queued.set(host, [...(this.#queued.get(host) ?? []), { script, as, joint, done }]);
    });
  }

  async #flush(): Promise<void> {
    const queued = this.#queued;
    this.#queued = new Map();
    await Promise.all(
      [...queued].map(async ([host, wanted]) => {
        const answers = await this.#ask(host, wanted).catch(() => []);
        for (const [i, { done }] of wanted.entries()) done(answers[i]);
      }),
    );
  }
}

/**
 * For everything that a trial run can't provide: the step never resumes and is dropped. An error would be wrong, because the
 * step could catch it and try again without end, or it would be an unhandled rejection.
 */
function never(): Promise<never> {
  return new Promise(() => {});
}

import { setImmediate as turn } from 'node:timers/promises';
import type { Answer } from '../../host/probe-set.ts';
import type { Fact, Probe } from '../../model/fact.ts';
import { parseQueried } from '../../model/fact-failure.ts';
import type { Layout, Step } from '../../model/step.ts';
import type { CheckedVars } from '../../validation/schema/schema.ts';
import { Handoffs } from '../prepare/steps/handoffs.ts';
import { type StepMode, type StepView, stepContext } from '../prepare/steps/step-context.ts';

/** The number of round trips: for a step's facts, for facts that depend on them, and for the states of the tasks. */
const ROUNDS = 3;
/** How many answers are given again without a round. A step may repeat a query until its answer changes. */
const REUSES = 1000;

/** Runs all probes on one host in one round trip. */
export type Ask = (host: string, probes: readonly Probe[]) => Promise<readonly Answer[]>;

/** A step of a role, and the probes of its tasks on each host. */
export interface PrefetchedStep {
  readonly step: Step<CheckedVars>;
  readonly view: StepView;
  probes(
    layout: Layout<CheckedVars>,
    query: <T>(host: string, fact: Fact<T>) => Promise<T>,
  ): ReadonlyMap<string, readonly Probe[] | Promise<readonly Probe[]>>;
}

/**
 * Calls all steps of a play in advance, in parallel, as if none of them changed anything, and reads all their facts and the
 * states of all their tasks together. The session caches the answers until the run's first change, so on
 * hosts that need no change the real steps need no further round trips.
 * @param before the handoffs so far; handoffs of the prefetch are discarded
 */
export async function prefetchSteps(
  steps: readonly PrefetchedStep[],
  ask: Ask,
  before: Handoffs,
): Promise<void> {
  const queue = new ProbeQueue();
  const mode = aheadMode(queue, before);
  const layOut = async ({ step, view, probes }: PrefetchedStep) => {
    const layout = await step(stepContext(view, mode));
    for (const [host, wanted] of queue.isClosed ? [] : probes(layout, (...args) => queue.read(...args)))
      Promise.resolve(wanted).then((all) => all.map((probe) => queue.add(host, probe)), never);
  };
  // An error is ignored here: if it is real, the step fails again in the run, which reports it.
  void Promise.allSettled(steps.map(layOut));
  for (let round = 0; round < ROUNDS; round += 1) if (!(await queue.send(ask))) break;
  queue.isClosed = true;
}

function aheadMode(queue: ProbeQueue, before: Handoffs): StepMode {
  const own = new Handoffs();
  const receivers: (() => void)[] = [];
  return {
    async query(hosts, fact) {
      const read = async (name: string) => [name, await queue.read(name, fact)] as const;
      return new Map(await Promise.all(hosts.map(({ name }) => read(name))));
    },
    handOff(handoff, value) {
      own.set(handoff, value);
      for (const wake of receivers.splice(0)) wake();
    },
    async received(handoff, otherwise) {
      if (!own.has(handoff) && otherwise) return otherwise();
      // The steps run in parallel here, so the value may come later.
      while (!own.has(handoff) && !before.has(handoff))
        await new Promise<void>((wake) => receivers.push(wake));
      return (own.has(handoff) ? own : before).get(handoff);
    },
    download: never,
    warn() {},
    report() {},
  };
}

/** The probes of the next round. */
class ProbeQueue {
  isClosed = false;
  readonly #queued: (Probe & { readonly host: string; done(answer: Answer): void })[] = [];
  readonly #answers = new Map<string, Map<string, Answer>>();
  #reuses = 0;

  add(host: string, { script, as, joint, isPrivate }: Probe): Promise<Answer> {
    return new Promise((done) => this.#queued.push({ host, script, as, joint, isPrivate, done }));
  }

  async read<T>(host: string, fact: Fact<T>): Promise<T> {
    if (fact.fresh || this.isClosed) return never();
    const known = this.#answers.getOrInsert(fact.script.reveal(), new Map());
    const key = `${fact.as ?? ''} ${host}`;
    if (known.has(key) && this.#reuses < REUSES) this.#reuses += 1;
    else known.set(key, await this.add(host, fact));
    const reply = known.get(key);
    try {
      if (typeof reply !== 'object') return never();
      return parseQueried(fact, reply, (text) => {
        throw new Error(text);
      });
    } catch {
      return never();
    }
  }

  /** @returns false if no probe was waiting */
  async send(ask: Ask): Promise<boolean> {
    // After this turn of the event loop every step has ended or waits for an answer. Slower steps are ignored.
    await turn();
    const sent = [...Map.groupBy(this.#queued.splice(0), ({ host }) => host)].map(async ([host, probes]) => {
      const answers = await ask(host, probes).catch(() => []);
      for (const [at, { done }] of probes.entries()) done(answers[at]);
    });
    return (await Promise.all(sent)).length > 0;
  }
}

/**
 * For everything that the prefetch can't provide: the step never resumes and is dropped. An error would be wrong, because the
 * step could catch it and try again without end, or it would be an unhandled rejection.
 */
function never(): Promise<never> {
  return new Promise(() => {});
}

import type { Handoff, HandoffContext } from '../../../model/flow/handoff.ts';
import { failedError } from '../../../util/errors.ts';

/** The handoff values of a run. There is one store for the run, and one for each play, which also reads the run's store. */
export class Handoffs {
  readonly #values = new Map<Handoff<unknown>, unknown>();
  readonly #run: Handoffs | undefined;

  /** @param run the run's store, if this is the store of a play */
  constructor(run?: Handoffs) {
    this.#run = run;
  }

  /** Creates the store for a play of this run. */
  forPlay(): Handoffs {
    return new Handoffs(this);
  }

  has(handoff: Handoff<unknown>): boolean {
    return this.#of(handoff).has(handoff);
  }

  /** @throws RangeError if there is no value */
  get<T>(handoff: Handoff<T>): T {
    if (!this.has(handoff)) throw new RangeError(`no value for ${handoff.name}`);
    // `set` guarantees the type.
    return this.#of(handoff).get(handoff) as T;
  }

  set<T>(handoff: Handoff<T>, value: T): void {
    this.#of(handoff).set(handoff, value);
  }

  #of({ scope }: Handoff<unknown>): Map<Handoff<unknown>, unknown> {
    return scope === 'run' && this.#run !== undefined ? this.#run.#values : this.#values;
  }
}

/** The handoff functions of a step or gate, with a store behind them. */
export function handoffContext(store: Handoffs): HandoffContext {
  return {
    handOff: (handoff, value) => store.set(handoff, value),
    received: async (handoff, otherwise) => {
      if (store.has(handoff)) return store.get(handoff);
      if (otherwise !== undefined) return otherwise();
      throw failedError(`the value "${handoff.name}" is missing`, {
        why: `it comes from ${handoff.from}, which did not run`,
        next: `run ${handoff.from} too: --role, --tags or --limit may exclude it`,
      });
    },
  };
}

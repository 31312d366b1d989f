import { isPromise } from 'node:util/types';
import { gatheredFacts } from '../../../facts/gathered.ts';
import { factBook, type Gathered } from '../../../inventory/facts/book.ts';
import type { Layout, StepContext } from '../../../model/step.ts';
import { withSecrets } from '../../../util/secrets/slow-secrets.ts';
import type { CodedWarn } from '../../../validation/rules/warning.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';
import type { PlannedStep } from '../../prepare/steps/planned-step.ts';
import type { StepMode } from '../../prepare/steps/step-context.ts';

/** The facts that one batch of a play has read. Each host is asked at most once, and only if its facts are used. */
export class PlayFacts {
  readonly #mode: Pick<StepMode, 'query'>;
  readonly #known = new Map<string, Gathered | null>();
  readonly #reading = new Map<string, Promise<void>>();

  constructor(mode: Pick<StepMode, 'query'>) {
    this.#mode = mode;
  }

  /** Reads the facts of these hosts, and lets variables see all that are known. */
  async gather(hosts: readonly string[] | ReadonlySet<string>): Promise<void> {
    for (const name of hosts) if (!this.#reading.has(name)) this.#reading.set(name, this.#read(name));
    await Promise.all([...hosts].map((name) => this.#reading.get(name)));
    factBook().use(this.#known);
  }

  /** The result of the code when it has all facts that it asks for. @param warn is called if it has used unreadable facts */
  async settle<T>(code: () => T | Promise<T>, warn: CodedWarn): Promise<T> {
    const book = factBook();
    const asked = new Set<string>();
    for (;;) {
      const refused = book.refused.length;
      const { value, missing, from, to } = await withSecrets(() => {
        book.use(this.#known);
        const from = book.unreadable.length;
        const attempt = book.attempt(code);
        // The result of an attempt that is repeated is dropped.
        if (isPromise(attempt.value)) attempt.value.catch(() => {});
        return { ...attempt, from, to: isPromise(attempt.value) ? undefined : book.unreadable.length };
      });
      try {
        if (missing === undefined) {
          const result = await value;
          warnAboutUnreadable(book.unreadable.slice(from, to), warn);
          return result;
        }
      } catch (thrown) {
        // After an await, the code is outside of the attempt, and stops at the first missing fact.
        const before = asked.size;
        for (const name of book.refused.slice(refused)) asked.add(name);
        if (asked.size === before) throw thrown;
      }
      await this.gather(missing ?? asked);
    }
  }

  /** The same for a step. It stops at the first missing fact, so then those of all its hosts are read. */
  async step(
    plannedStep: PlannedStep,
    context: StepContext<CheckedVars>,
    warn: CodedWarn,
  ): Promise<Layout<CheckedVars>> {
    const book = factBook();
    for (;;) {
      book.use(this.#known);
      const [refused, known, from] = [book.refused.length, this.#known.size, book.unreadable.length];
      try {
        const layout = await plannedStep.step(context, true);
        warnAboutUnreadable(book.unreadable.slice(from), warn);
        return layout;
      } catch (thrown) {
        if (book.refused.length === refused) throw thrown;
        await this.gather([...context.hosts.map(({ name }) => name), ...book.refused.slice(refused)]);
        if (this.#known.size === known) throw thrown;
      }
    }
  }

  async #read(name: string): Promise<void> {
    const found = (await this.#mode.query([{ name }], gatheredFacts())).get(name);
    this.#known.set(name, found ?? null);
  }
}

function warnAboutUnreadable(hosts: readonly string[], warn: CodedWarn): void {
  for (const name of new Set(hosts))
    warn(`the facts of ${name} can't be read, so they are undefined`, 'incomplete-query');
}

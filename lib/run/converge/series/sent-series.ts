import type { Series } from '../../../host/series.ts';
import type { Applied, ApplyOptions } from '../../../host/session-options.ts';
import type { Reply } from '../../../model/fact.ts';

/** A series on its host. The tasks take their results from it in order, as soon as each is there. */
export class SentSeries {
  readonly #series: Series;
  readonly #applied: Promise<Applied>;
  /** The index of the last task that has asked for the result of its change. */
  #changed: number | undefined;

  constructor(series: Series, applied: Promise<Applied>) {
    this.#series = series;
    this.#applied = applied;
  }

  /** The answer to a task's probe, before or after its change. Undefined if the series has ended there. */
  answer(index: number): Promise<Reply | undefined> {
    return this.#series.passed(`${index === this.#changed ? 'left' : 'found'}.${index}`, this.#applied);
  }

  /** The result of the change of the first task, or of one that has got an answer. */
  async change(index: number, onLine: ApplyOptions['onLine']): Promise<Applied['reply']> {
    const id = this.#changed === undefined ? 'apply' : `apply.${index}`;
    this.#changed = index;
    this.#series.listen(id, onLine);
    const passed = await this.#series.passed(id, this.#applied);
    if (passed) return passed;
    const { reply, cut = 'died' } = await this.#applied;
    return id === 'apply' ? reply : (this.#series.replyOf(index) ?? cut);
  }
}

import { factBook } from '../../inventory/facts/book.ts';
import { foreignPlayOf } from '../../model/foreign.ts';
import { allEnded } from '../../util/all-ended.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { type BranchOf, type Section, sectionsOf } from './branches.ts';
import { preflight } from './play-gates.ts';
import { Roll, warnOfStop } from './roll.ts';
import { rollWork } from './roll-work.ts';
import type { Running } from './running.ts';

/** What the other plays of a run mean for those that run now. */
export interface OtherPlays {
  /** The hosts that earlier plays have removed. Those of these plays are added. */
  readonly removed: Set<string>;
  /** Whether only plays with `always` may start. */
  readonly isOver: boolean;
  /** The hosts that earlier plays have reached. */
  readonly reached: ReadonlySet<string>;
  readonly later: readonly PlannedPlay[];
}

/**
 * Runs all plays: one after the other, or side by side in the branches of `parallel`.
 * @returns whether only plays with `always` may follow
 */
export async function runPlays(
  plays: readonly PlannedPlay[],
  running: Running,
  { removed, isOver, reached, later }: OtherPlays = {
    removed: new Set(),
    isOver: false,
    reached: new Set(),
    later: [],
  },
): Promise<boolean> {
  const holds = await preflight(plays, running);
  if (!holds) running.emit({ type: 'warning', text: 'the run was refused before its first change' });
  const sections = sectionsOf(plays, ({ play }) => play.branches, running.options);
  const order = new PlayOrder([...plays, ...later], isOver || !holds, reached);
  await order.run(sections, removed, running).finally(() => factBook().use(undefined));
  return order.isOver;
}

class PlayOrder {
  /** The plays that have not started. */
  readonly #waiting: Set<PlannedPlay>;
  /** Set when only plays with `always` may start. */
  #over: boolean;
  readonly #reached: ReadonlySet<string>;

  constructor(plays: readonly PlannedPlay[], over: boolean, reached: ReadonlySet<string>) {
    this.#waiting = new Set(plays);
    this.#over = over;
    this.#reached = reached;
  }

  get isOver(): boolean {
    return this.#over;
  }

  /** @param removed hosts that later plays of this branch must not use */
  async run(
    sections: readonly Section<PlannedPlay>[],
    removed: Set<string>,
    running: Running,
  ): Promise<void> {
    for (const section of sections) {
      if ('branches' in section) await this.#sideBySide(section.branches, removed, running);
      else for (const planned of section.items) await this.#play(planned, removed, running);
    }
  }

  async #sideBySide(
    branches: readonly BranchOf<PlannedPlay>[],
    removed: Set<string>,
    running: Running,
  ): Promise<void> {
    await allEnded(
      branches.map(async ({ key, sections }) => {
        const own = new Set(removed);
        await this.run(sections, own, { ...running, branch: running.branch + key }).catch(
          (thrown: unknown) => {
            this.#over = true;
            throw thrown;
          },
        );
        for (const host of own) removed.add(host);
      }),
    );
  }

  async #play(planned: PlannedPlay, removed: Set<string>, running: Running): Promise<void> {
    if (this.#over && !planned.play.always) return;
    this.#waiting.delete(planned);
    const foreign = foreignPlayOf(planned.play);
    const holds = foreign
      ? await (await import('./foreign/run-foreign-play.ts')).runForeignPlay(
          foreign,
          planned,
          running,
          removed,
        )
      : await new Roll(planned, rollWork(planned, running, this.#reached), removed).run();
    running.options.signal?.throwIfAborted();
    if (holds || this.#over) return;
    this.#over = true;
    warnOfStop(planned.name, [...this.#waiting], running.emit);
  }
}

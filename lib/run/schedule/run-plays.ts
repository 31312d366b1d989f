import { factBook } from '../../inventory/facts/book.ts';
import { allEnded } from '../../util/all-ended.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { type BranchOf, type Section, sectionsOf } from './branches.ts';
import { preflight } from './play-gates.ts';
import { Roll } from './roll.ts';
import type { Running } from './running.ts';

/** Runs all plays: one after the other, or side by side in the branches of `parallel`. */
export async function runPlays(plays: readonly PlannedPlay[], running: Running): Promise<void> {
  const holds = await preflight(plays, running);
  if (!holds) running.emit({ type: 'warning', text: 'the run was refused before its first change' });
  const sections = sectionsOf(plays, ({ play }) => play.branches, running.options);
  await new PlayOrder(plays, !holds)
    .run(sections, new Set(), running)
    .finally(() => factBook().use(undefined));
}

class PlayOrder {
  /** The plays that have not started. */
  readonly #waiting: Set<PlannedPlay>;
  /** Set when only plays with `always` may start. */
  #over: boolean;

  constructor(plays: readonly PlannedPlay[], over: boolean) {
    this.#waiting = new Set(plays);
    this.#over = over;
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
    const holds = await new Roll(planned, running, removed).run();
    running.options.signal?.throwIfAborted();
    if (holds || this.#over) return;
    this.#over = true;
    const left = [...this.#waiting].filter(({ play }) => !play.always);
    if (left.length === 0) return;
    const names = left.map(({ name }) => name).join(', ');
    running.emit({
      type: 'warning',
      text: `the run stops after play "${planned.name}"; plays not started: ${names}`,
    });
  }
}

import { factBook } from '../../inventory/facts/book.ts';
import { allEnded } from '../../util/all-ended.ts';
import type { Features } from '../feature.ts';
import { prioritized } from '../prepare/pace.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { workOf } from '../prepare/work.ts';
import { BatchLoop, warnOfStop } from './batch-loop.ts';
import { batchWork } from './batch-work.ts';
import { type BranchOf, type Section, sectionsOf } from './branches.ts';
import type { Scope } from './leases/admission.ts';
import { targetsOf } from './leases/targets.ts';
import { preflight } from './play-gates.ts';
import type { Running } from './running.ts';

/** What the other plays of a run mean for those that run now. */
interface OtherPlays {
  /** The hosts that earlier plays have removed. Those of these plays are added. */
  readonly removed: Set<string>;
  /** Whether only plays with `always` may start. */
  readonly isOver: boolean;
  /** The hosts that earlier plays have reached. */
  readonly reached: ReadonlySet<string>;
  readonly later: readonly PlannedPlay[];
  /** See {@link Scope.restart}. */
  readonly restart: Scope['restart'];
  /** Whether the run has started again, and so claims its hosts before it reads them. */
  readonly isRestarted: boolean;
  /** Whether another process claims the hosts. */
  readonly isClaimedElsewhere: boolean;
}

/**
 * Runs all plays: one after the other, or side by side in the branches of `parallel`.
 * @returns whether only plays with `always` may follow
 */
export async function runPlays(
  plays: readonly PlannedPlay[],
  running: Running,
  features: Features,
  {
    removed = new Set(),
    isOver = false,
    reached = new Set(),
    later = [],
    restart,
    isRestarted,
    isClaimedElsewhere,
  }: Partial<OtherPlays> = {},
): Promise<boolean> {
  const { admission } = running.pool;
  // An ad hoc command treats each host by itself.
  if (!isClaimedElsewhere && !plays.some(({ play }) => workOf(play)))
    admission.expect({ targets: (first) => targetsOf(plays, running, first), restart });
  if (isRestarted) await admission.claimNow();
  const holds = await preflight(plays, running);
  if (!holds)
    running.emit({
      type: 'warning',
      code: 'run-refused',
      text: 'the run was refused before its first change',
    });
  const sections = sectionsOf(plays, ({ play }) => play.branches, running.options);
  const order: PlayOrder = { waiting: new Set([...plays, ...later]), isOver: isOver || !holds, reached };
  await runSections(sections, { ...running, removed, order, features }).finally(() =>
    factBook().use(undefined),
  );
  return order.isOver;
}

/** What all branches share. */
interface PlayOrder extends Pick<OtherPlays, 'reached'> {
  /** The plays that have not started. */
  readonly waiting: Set<PlannedPlay>;
  /** Set when only plays with `always` may start. */
  isOver: boolean;
}

interface Branch extends Running {
  /** The hosts that later plays of this branch must not use. */
  readonly removed: Set<string>;
  readonly order: PlayOrder;
  readonly features: Features;
}

async function runSections(all: readonly Section<PlannedPlay>[], running: Branch): Promise<void> {
  const runBranch = async ({ key, sections }: BranchOf<PlannedPlay>) => {
    const own = { ...running, branch: running.branch + key, removed: new Set(running.removed) };
    await runSections(sections, own).catch((thrown: unknown) => {
      running.order.isOver = true;
      throw thrown;
    });
    for (const host of own.removed) running.removed.add(host);
  };
  for (const section of all) {
    if ('branches' in section) await allEnded(section.branches.map(runBranch));
    else for (const planned of section.items) await runPlay(planned, running);
  }
}

async function runPlay(
  planned: PlannedPlay,
  { order, removed, features, ...running }: Branch,
): Promise<void> {
  if (order.isOver && !planned.play.always) return;
  order.waiting.delete(planned);
  const { check, drift, basis } = running.options;
  const readsAll = check && (drift || basis);
  const later = () => (order.isOver ? [] : [...order.waiting]);
  const inPlay = planned.play.always ? running : { ...running, removed };
  const holds = await features.play(planned, inPlay, removed, () => {
    const work = batchWork(planned, inPlay, features, order.reached);
    return new BatchLoop({ ...prioritized(planned), readsAll }, work, removed).run(later);
  });
  running.options.signal?.throwIfAborted();
  if (holds || order.isOver) return;
  order.isOver = true;
  warnOfStop(planned.name, [...order.waiting], running.emit);
}

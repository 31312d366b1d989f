// A timer protects a rollback only if the disks also have space for the timer's records, and for reverting the rollback.
import { actionsOf } from './actions.ts';
import { type Plan, type PlanOptions, planOf } from './plan.ts';
import { timerSeconds } from './protection.ts';
import { diskOf, reserve, spaceFor } from './rules/feasible.ts';
import { pathsIn } from './rules/rule.ts';

/** Generous estimates for the timer's scripts, lists and directories. */
const BYTES = { perAction: 128 * 1024, perScript: 16 * 1024, perPath: 1024 };

const NO_SPACE =
  'the disk has no space for the timer that must protect its rollback: free some space, and repeat the undo';

/** If the timer does not fit on the disks, returns a plan that keeps the changes that need the timer. */
export function withSpaceForTimer(plan: Plan, options: PlanOptions): Plan {
  const needsTimer = (some: Plan) => timerSeconds(some, actionsOf(some), options.force) !== undefined;
  if (plan.restored.length === 0 || !needsTimer(plan) || hasSpace(plan)) return plan;
  const byEntry = Map.groupBy(plan.restored, ({ tasks }) => String(tasks[0]?.at));
  const risky = [...byEntry.values()].filter((restored) => needsTimer({ ...plan, restored })).flat();
  // Each call excludes at least one more change, so the recursion ends.
  const excluded = new Map(options.excluded);
  for (const { name } of risky.length > 0 ? risky : plan.restored) excluded.set(name, NO_SPACE);
  const next = { ...options, excluded };
  return withSpaceForTimer(planOf(plan.history, plan.current, next), next);
}

function hasSpace(plan: Plan): boolean {
  const { current, history, restored } = plan;
  const store = current.disks.get(history.store);
  const records = actionsOf(plan).map(({ paths, values, handlers }) => ({
    disk: store,
    bytes:
      BYTES.perAction + (values.length + handlers.length) * BYTES.perScript + paths.length * BYTES.perPath,
  }));
  // Both versions of a file are written to their directory and to a trash directory. The timer also copies the current version.
  const copies = pathsIn(restored)
    .filter(({ isReplaced }) => isReplaced)
    .flatMap(({ path, original, now }) => [
      { disk: store, bytes: spaceFor(original) + 2 * spaceFor(now) },
      { disk: diskOf(path, current.disks), bytes: spaceFor(original) + spaceFor(now) },
    ]);
  const used = new Map<string, number>();
  return [...records, ...copies].every(({ disk, bytes }) => reserve(used, disk, bytes));
}

import type { WithUndefined } from '../../util/with-undefined.ts';
import type { Play, WrittenPlay } from '../play.ts';
import { asRoleUse, isRoleUse, type RoleUse } from '../role.ts';
import type { BranchPart } from './branch.ts';

type GivenPlay = WithUndefined<WrittenPlay>;
type Part = GivenPlay | RoleUse;

/** A play or a role, or several that run one after the other. */
export type Branch<T extends Part = Play> = T | readonly T[];

/**
 * Runs plays concurrently. Its result is a list of plays, which is inserted with `...`:
 * `plays: [...parallel(brokers, sequence(sources, tests)), proxies]`. The next play begins when all branches have
 * ended.
 *
 * Branches must not depend on each other. A host that fails in one branch continues in the others, and later plays leave
 * it out.
 * @throws Error if two branches have a play with the same name, because the output could not tell them apart
 */
export function parallel(...branches: readonly Branch<GivenPlay>[]): readonly Play[];
/**
 * Runs roles of a play side by side: `roles: [...parallel(database(), sequence(build(), test())), web()]`. A host that fails in
 * one branch finishes its current step in the others, and then leaves the play.
 * @throws Error if two branches have the same role, because they would share its handlers
 */
export function parallel(...branches: readonly Branch<RoleUse>[]): readonly RoleUse[];
export function parallel(...branches: readonly Branch<Part>[]): readonly Part[] {
  const id = Symbol('parallel');
  const names = new Set<string>();
  return branches.flatMap((given, branch) => {
    const own = [given].flat();
    const twice = own.find((each) => each?.name && names.has(each.name));
    if (twice) {
      const kind = isRoleUse(twice) ? 'role' : 'play';
      throw new Error(`two branches of parallel() have a ${kind} with the name "${twice.name}"`);
    }
    for (const each of own) if (each?.name) names.add(each.name);
    return own.map((each) => inBranch(each, { parallel: id, branch }));
  });
}

/** Plays that run one after the other, as one branch of {@link parallel}. It can contain another `parallel(…)`. */
export function sequence(...parts: readonly Branch<GivenPlay>[]): readonly Play[];
/** Roles that run one after the other, as one branch of {@link parallel}. It can contain another `parallel(…)`. */
export function sequence(...parts: readonly Branch<RoleUse>[]): readonly RoleUse[];
export function sequence(...parts: readonly Branch<Part>[]): readonly Part[] {
  return parts.flat();
}

function inBranch(given: Part, part: BranchPart): Part {
  const branches = [part, ...(given?.branches ?? [])];
  if (isRoleUse(given)) return asRoleUse({ ...given, branches });
  // Anything else stays as it is, so that the run can say what is wrong with it.
  return given?.hosts === undefined ? given : { ...given, branches };
}

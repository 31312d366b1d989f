import { inputError } from '../../util/errors.ts';
import type { PlannedPlay } from './plan.ts';

/**
 * For a kind of run that can't keep its promises for the roles of another program.
 * @param run its name, as in `a plan`
 * @throws PlayError `input` if a selected role is one
 */
export function refuseForeign(plays: readonly PlannedPlay[], run: string, why: string, next: string): void {
  for (const { use } of plays.flatMap(({ roles }) => roles))
    if (use.foreign)
      throw inputError(`${run} can't have the role ${use.name}, which ${use.foreign.program} runs`, {
        why,
        next: `${next}, or choose the other roles with --role`,
      });
}

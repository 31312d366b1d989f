import { isRescue } from '../../model/flow/block.ts';
import { renewed } from '../../model/flow/renewal.ts';
import { flatTasks } from '../../model/flow/task-list.ts';
import { asPlayError, PlayError } from '../../util/errors.ts';
import type { RunOptions } from '../options.ts';
import { ClaimBook } from '../predict/claims.ts';
import type { PlannedPlay } from './plan.ts';
import { TagBook } from './steps/tag-book.ts';

/**
 * Refuses a play whose list of tasks contradicts itself. Tasks that depend on a host are compared when its step begins.
 * @throws PlayError `input`
 */
export function refuseStaticConflicts({ name, play }: PlannedPlay, options: RunOptions): void {
  // These options leave tasks out.
  if (options.roles?.length || options.startAtTask !== undefined) return;
  if (play.tasks === undefined || typeof play.tasks === 'function') return;
  const selected = flatTasks(play.tasks).filter(new TagBook(options).selectedBy(play.tags ?? []));
  try {
    new ClaimBook().add(
      selected.filter((task) => task.options.on === undefined && !isRescue(task)).map(renewed),
    );
  } catch (thrown) {
    const error = asPlayError(thrown, 'input');
    throw new PlayError({ ...error.toTrouble(), kind: 'input', what: `in play "${name}", ${error.what}` });
  }
}

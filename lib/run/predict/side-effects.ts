import { type DesiredState, desiredStatesOf } from '../../model/resources/desired-state.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import type { SideEffects } from '../../model/resources/resource.ts';
import type { Assessment, Pending, Task } from '../../model/task.ts';

/** A pending task that may do more than its resources say. */
export interface Cause {
  readonly title: string;
  /** Its index among the pending tasks. */
  readonly at: number;
  /** `fills` is a directory whose new contents are not known. */
  readonly effects: SideEffects | { readonly fills: string };
  /** Whether a self-contained role has the task. These roles predict what their own packages and scripts do. */
  readonly isSelfContained: boolean;
}

/** A package replaces what is there. In `/etc`, it keeps existing files. */
const PACKAGED = /^\/(?:usr(?!\/local)|lib\w*|s?bin|boot|opt|var\/www)\//;

/** The causes that may change the result of a task. Any package or script may alter what a change starts from. */
export function causesOfDoubt(
  causes: readonly Cause[],
  pending: readonly Pending[],
  task: Task,
  { leaves, changes = [] }: Partial<Assessment>,
): readonly Cause[] {
  if (causes.length === 0) return [];
  const own = desiredStatesOf(task);
  const desiredStates = own.length > 0 ? own : desiredStatesOf({ resources: leaves?.() });
  return causes.filter(({ at, effects }) => {
    // A task in between may have set the resource.
    const open = desiredStates.filter(
      ({ kind, id }) => (pendingStates(pending, kind, id).at(-1)?.at ?? -1) < at,
    );
    if (typeof effects === 'object')
      return open.some(({ kind, id }) => kind === 'file' && id.startsWith(`${effects.fills}/`));
    if (desiredStates.length === 0 || changes.length > 0) return true;
    return effects === 'anything' || own.length === 0 ? open.length > 0 : open.some(isUndoneByAdditions);
  });
}

/** The directories that a task fills as a whole, as with an archive or a clone. */
export function filledBy(task: Pick<Task, 'resources'>): readonly Cause['effects'][] {
  return desiredStatesOf(task)
    .filter(({ kind, state }) => kind === 'file' && state['type'] === 'directory' && state['content'])
    .map(({ id }) => ({ fills: id }));
}

function isUndoneByAdditions({ kind, id, state, removes }: DesiredState): boolean {
  if (state['masked'] === true) return false;
  if (kind === 'file' && (removes || state['recurse'] || (state['content'] && PACKAGED.test(id))))
    return true;
  return ['exists', 'running', 'enabled'].some((property) => state[property] === false);
}

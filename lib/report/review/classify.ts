// Tells from the changes in a task's event what the task does to its host.
import type { Change } from '../../model/task.ts';

/** What a task does. A `handler` may restart a service, but its event does not say so. */
export type Action = 'add' | 'change' | 'remove' | 'restart' | 'stop' | 'reboot' | 'handler' | 'run';

const GONE = new Set(['absent', 'removed', 'deleted', 'purged']);
/** For other subjects, `none` is an ordinary value. */
const ERASED_BY_NONE = new Set(['data', 'database', 'membership']);
const GUARDS = new Set(['creates', 'removes', 'unless']);

/** Whether the change takes something away, even if it puts something else in its place. */
export function isRemoval({ what, from, to = '' }: Change): boolean {
  if (GONE.has(to) || what === 'unmount' || (to === 'none' && ERASED_BY_NONE.has(what))) return true;
  if (what.startsWith('service ')) return to.startsWith('removed: ');
  if (what === 'data')
    return to.startsWith('copy of ') && !['none', 'unused cluster'].includes(from ?? 'none');
  return /^(?:link|file|directory)\b/.test(what) && /^(?:a )?(?:file|directory)$/.test(from ?? '');
}

/** The most disruptive action among changes that remove nothing. */
export function actionOf(changes: readonly Change[]): Action {
  const actions = new Set(changes.map(ownAction));
  const found = (['reboot', 'stop', 'restart', 'handler', 'run'] as const).find((each) => actions.has(each));
  // Something new has further changes, such as its password, which replace no value.
  const isNew = actions.has('add') && changes.every(({ from = 'absent' }) => from === 'absent');
  return found ?? (isNew && !changes.some(({ what }) => /^content\b/.test(what)) ? 'add' : 'change');
}

function ownAction({ what, from, to = '' }: Change): Action {
  if (what === 'reboot') return 'reboot';
  if (what === 'pending' && to === 'run') return 'handler';
  if (['run', 'SQL', 'request'].includes(what) || (GUARDS.has(what) && from === 'not done')) return 'run';
  if (to === 'stopped') return 'stop';
  if (['restart', 'restarted', 'reloaded'].includes(what) || (from === 'not loaded' && what !== 'rules'))
    return 'restart';
  if (what.startsWith('service ') && /^(?:re(?:started|created|placed)\b.*?|created): /.test(to))
    return to.startsWith('created') ? 'add' : 'restart';
  return from === 'absent' && what !== 'enabled' ? 'add' : 'change';
}

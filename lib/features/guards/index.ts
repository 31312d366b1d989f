import { hasTrait } from '../../model/type-traits.ts';
import { stillDiffers } from '../../run/converge/change.ts';
import type { TaskHooks } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import type { Feature } from '../../run/feature.ts';
import { checkGuard, failingGuardCode, guardErrors } from './replies.ts';

const NEXT =
  'run the guard on the host without 2>/dev/null; correct it, or the command if its result is missing';

/** The `unless` guard of a command: a broken guard fails its task, and what it prints is shown. */
export const guards: Feature = {
  step({ use }, next) {
    use(guardHooks());
    return next();
  },
};

/** The hooks for one step. */
export function guardHooks(): TaskHooks {
  /** The first line that each guard has printed before the change of its task. */
  const printed = new Map<Entry, string | undefined>();
  return {
    task(entry, _, run) {
      if (!hasTrait(entry.task, 'hasGuard')) return run();
      return run().then((outcome) => {
        const line = outcome.status === 'changed' && printed.get(entry);
        return line ? { ...outcome, reason: `its guard printed: ${line}` } : outcome;
      });
    },
    check(entry, { changes }) {
      if (!hasTrait(entry.task, 'hasGuard')) return;
      if (entry.reply && changes.length > 0) return refuseFailingGuard(entry);
      checkGuard(entry);
      if (!entry.reply) printed.set(entry, guardErrors(entry)[0]);
    },
    change(entry) {
      for (const line of guardErrors(entry)) entry.progress.line('stderr', line);
    },
  };
}

/** @throws PlayError `failed` if the guard does not hold after its command */
function refuseFailingGuard(entry: Entry): void {
  const code = failingGuardCode(entry);
  if (code === undefined) return;
  const cause = `the command has run, and its guard still fails, with exit code ${code}`;
  throw stillDiffers(entry, [cause, ...guardErrors(entry)], NEXT);
}

// Each user has separate records, so a plan repeats only the restarts that follow its own user's changes.
import type { Plan } from './plan.ts';
import { repeatsAfter } from './rules/consistent.ts';
import { pathsIn } from './rules/rule.ts';

/**
 * The restart tasks that were not repeated after the files of another user were restored, each with a reason.
 * @param plans the plans of one host, in the order in which they were applied
 */
export function missedRestarts(plans: readonly Plan[]): readonly string[] {
  const names = plans.flatMap(({ history, restored }, index) => {
    const repeated = new Set(restored.flatMap((each) => repeatsAfter(each, history)).map(({ name }) => name));
    const isMissed = (name: string) =>
      hasRestoredFiles(plans.slice(index + 1)) ||
      (!repeated.has(name) && hasRestoredFiles(plans.slice(0, index)));
    return history.entries
      .flatMap(({ about }) => about.repeats)
      .flatMap(({ name, isCommand, script = '' }) =>
        (!isCommand || /restart|reload|kill/.test(script)) && isMissed(name) ? name : [],
      );
  });
  return [...new Set(names)].map(
    (name) => `"${name}": the service may use restored files of another user, so run it yourself`,
  );
}

function hasRestoredFiles(plans: readonly Plan[]): boolean {
  return plans.some(({ restored }) => pathsIn(restored).length > 0);
}

import { failureOf } from '../failures.ts';
import { NOT_CONFIRMED, OK, type Outcome } from '../outcome.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

/** A change on the controller that needs no shell, such as an edit of the inventory. */
export const inProcess: Runner<'inProcess'> = { predict: run, apply: run };

async function run({ task, kind }: Entry<'inProcess'>, { check, confirm }: HostStep): Promise<Outcome> {
  try {
    const changes = kind.diff();
    if (changes.length === 0) return OK;
    if (!check && (await confirm?.(task, changes)) === false) return NOT_CONFIRMED;
    if (!check) kind.apply();
    return { status: 'changed', changes };
  } catch (thrown) {
    return failureOf(thrown, task);
  }
}

import { whyRefused } from '../approval.ts';
import { failureOf } from '../failures.ts';
import { OK, type Outcome } from '../outcome.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

/** A change on the controller that needs no shell, such as an edit of the inventory. */
export const inProcess: Runner<'inProcess'> = { predict: run, apply: run };

async function run(entry: Entry<'inProcess'>, step: HostStep): Promise<Outcome> {
  const { task, kind } = entry;
  try {
    const changes = kind.diff();
    if (changes.length === 0) return OK;
    const refusal = !step.check && (await whyRefused(entry, { changes }, step));
    if (refusal) return refusal;
    if (!step.check) kind.apply();
    return { status: 'changed', changes };
  } catch (thrown) {
    return failureOf(thrown, task);
  }
}

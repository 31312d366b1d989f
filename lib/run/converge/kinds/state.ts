import { hasTrait } from '../../../model/type-traits.ts';
import { reassess } from '../assess.ts';
import { applyChange, predictChange, verify } from '../change.ts';
import { OK } from '../outcome.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

/** A desired state, such as a file. It counts as changed only if its probe finds no difference after its script. */
export const state: Runner<'state'> = {
  predict: predictChange,
  async apply(entry, step) {
    const outcome = await applyChange(entry, step, verify);
    if (outcome === OK && hasTrait(entry.task, 'recordsState')) await record(entry, step);
    return outcome;
  },
};

/** A record is no change of the host: it notifies no handler, and the answers of other probes stay valid. */
async function record(entry: Entry, step: HostStep): Promise<void> {
  const { changes, apply } = await reassess(entry, step);
  const script = changes.length === 0 && apply().script;
  const { options, probe } = entry.task;
  if (script && String(script) !== '') await step.shell(options.on).ask([{ script, as: probe.as }]);
}

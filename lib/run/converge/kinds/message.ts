import { failureOf } from '../failures.ts';
import { OK, type Outcome } from '../outcome.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

/** `debug` and `fail`. They need no host, so neither earlier changes nor pending handlers can explain a failure. */
export const message: Runner<'message'> = { predict: show, apply: show };

function show({ task, kind, progress }: Entry<'message'>, step: HostStep): Outcome {
  try {
    const text = kind.say(step.rescued);
    progress.show?.(text);
    return OK;
  } catch (thrown) {
    return failureOf(thrown, task);
  }
}

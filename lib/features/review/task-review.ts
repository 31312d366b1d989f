import { argumentsOf } from '../../model/arguments-of.ts';
import { isHandlerTask } from '../../model/handler.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import type { TaskReview } from '../../model/results/events.ts';
import type { Assessment, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { withoutName } from '../../report/text/alike.ts';
import { runState } from '../../run/feature.ts';
import type { Running } from '../../run/schedule/running.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { unifiedDiff } from '../../util/text/diff.ts';

/** By title, the number of each hash of arguments. Only the numbers leave this file, because a hash reveals a guessable secret. */
const variants = runState(() => new Map<string, Map<string, number>>());

export function reviewOf(
  task: Task,
  assessment: Assessment | undefined,
  host: string,
  running: Running,
): TaskReview {
  const states = desiredStatesOf(task);
  const removes =
    task.call?.isRemoval ||
    argumentsOf(task)['state'] === 'absent' ||
    (states.length > 0 && states.every(({ state }) => state['exists'] === false));
  // The default title of a script is its code.
  const subject =
    hasTrait(task, 'runsScript') || task.hasSecretOutput ? undefined : [task.given?.()].flat()[1];
  const known = variants(running).getOrInsert(withoutName(task.title, host), new Map());
  const old = assessment && running.options.inventory.hosts.size > 1 ? replacedText(assessment) : '';
  const text = `${orUndefined(() => argumentsText(task))}\n${withoutName(old, host)}`;
  const variant = known.getOrInsert(sha256Of(text), known.size);
  return {
    ...(task.options.title !== undefined && typeof subject === 'string' && { subject }),
    ...(removes && { removes }),
    ...(variant > 0 && { variant }),
  };
}

/** Identifies the content that the changes replace, as far as a diff would show it, or else by its checksum. */
function replacedText({ changes, state }: Assessment): string {
  const { sha256 }: { readonly sha256?: unknown } = Object(state);
  return changes
    .flatMap(({ what, text }) => {
      if (text?.before) return unifiedDiff({ before: text.before, after: text.after });
      return what === 'content' && typeof sha256 === 'string' ? sha256 : [];
    })
    .join('\n');
}

/** With secrets, and with the desired states, which identify the content of source files. The line of a review already has the paths. */
function argumentsText(task: Task): string {
  const { resources = [], options } = task;
  const given = Object.entries(argumentsOf(task)).filter(
    ([, value]) => !resources.some(({ id }) => id === value),
  );
  const script = isHandlerTask(task) && task.handler.script;
  return JSON.stringify(
    [given, resources.map(({ state }) => state), options.env, options.as, script],
    function (this: Record<string, unknown>, key, value: unknown) {
      const own = this[key];
      return own instanceof Secret || own instanceof Script ? own.reveal() : value;
    },
  );
}

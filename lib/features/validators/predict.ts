// Runs the `validate` commands of files in a dry run.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { argumentsOf } from '../../model/arguments-of.ts';
import { exportsOf } from '../../model/environment.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import { HIDDEN_OUTPUT } from '../../model/secret-output.ts';
import { reassess } from '../../run/converge/assess.ts';
import { predictChange } from '../../run/converge/change.ts';
import { failed, TASK_SECONDS } from '../../run/converge/failures.ts';
import { editKey } from '../../run/converge/groups/edits.ts';
import type { Outcome } from '../../run/converge/outcome.ts';
import type { HostStep } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { bytesOf } from '../../util/text/bytes.ts';

/** The edits that must also validate the changes before them. A run validates only the last text of consecutive edits. */
const deferred = new WeakSet<Entry>();

/** The prediction of a task, corrected by its validator. */
export async function predictValidated(entry: Entry, step: HostStep): Promise<Outcome> {
  const { task } = entry;
  const { validate, path } = argumentsOf(task);
  if (typeof validate !== 'function' || typeof path !== 'string') return predictChange(entry, step);
  const { changes, leaves } = await reassess(entry, step);
  const earlier = step.prediction.pending(task).flatMap((each) => desiredStatesOf(each));
  const outcome = await predictChange(entry, step);
  const isWritten = changes.some(
    ({ what, to }) => !['mode', 'owner', 'group'].includes(what) && !(what === 'file' && to === 'absent'),
  );
  if (!isWritten && !deferred.has(entry)) return outcome;
  const [, next] = step.list.adjacent(entry.index);
  if (next && editKey(entry) && isDeepStrictEqual(editKey(next), editKey(entry))) {
    deferred.add(next);
    return outcome;
  }
  const unvalidated = (why: string): Outcome => ({
    ...outcome,
    status: 'unknown',
    reason: `not validated: ${why}`,
  });
  const text: unknown = leaves?.()
    .map(({ state }) => Object(state).text)
    .findLast((each) => each !== undefined);
  if (typeof text !== 'string') return unvalidated('the content is too large');
  const { on, as, env = {}, timeLimit: seconds = TASK_SECONDS } = task.options;
  const script = lines(...exportsOf(env), validation(path, text, validate(sh`"$candidate"`)));
  const [reply] = await step.shell(on).ask([{ script, as, isPrivate: true }], { fresh: true, seconds });
  if (typeof reply !== 'object') return unvalidated('the validator did not finish');
  if (reply.code === 0) return outcome;
  const why = argumentsOf(task)['secret'] ? HIDDEN_OUTPUT : `${reply.stdout}\n${reply.stderr}`.trim();
  if (reply.code === 126 || reply.code === 127) return unvalidated(`the validator can't run: ${why}`);
  // The content may refer to a file, or need a module of a package, that only the real run creates.
  const needed = earlier.find(
    ({ kind, id }) => kind === 'package' || (kind === 'file' && id !== path && text.includes(id)),
  );
  if (needed) return unvalidated(`the validator rejects the content, which may need ${needed.name}: ${why}`);
  return {
    ...outcome,
    status: 'failed',
    error: failed(
      `the new content of ${path} fails its validation${deferred.has(entry) ? ' after this edit and the previous edits' : ''}`,
      { why },
    ),
  };
}

/** Links to the neighbors of the file let the validator resolve relative includes. */
function validation(path: string, text: string, validator: Script): Script {
  return sh`directory=$(mktemp -d) || exit 126
trap 'rm -rf -- "$directory"' EXIT
trap 'exit 143' HUP INT TERM
candidate=$directory/.candidate
printf %s ${bytesOf(text).toString('base64')} | base64 -d >"$candidate" || exit 126
for neighbor in ${posix.dirname(path)}/*; do [ ! -e "$neighbor" ] || ln -s -- "$neighbor" "$directory"; done
(
set -eu
${validator}
) </dev/null`;
}

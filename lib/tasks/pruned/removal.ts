import { defineTask } from '../../model/define-task.ts';
import { storedOptions } from '../../model/stored-handler.ts';
import type { Handler, Task } from '../../model/task.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import { authorizedKey } from '../accounts/authorized-key.ts';
import { reserveIds } from '../accounts/former-users.ts';
import { group } from '../accounts/group.ts';
import { user } from '../accounts/user.ts';
import { cron } from '../cron/cron.ts';
import { line } from '../edits/line.ts';
import { textBlock } from '../edits/text-block.ts';
import { service } from '../services/service.ts';
import { NO_STATE } from '../support/no-state.ts';
import type { PrunedRecord } from './records.ts';
import { removePath } from './remove-path.ts';

/**
 * The task that removes a recorded resource.
 * @param known the handlers of the step, which replace stored handlers with the same name
 * @throws Error if a handler with tasks is no longer known
 */
export function removalTask(record: PrunedRecord, known: readonly Handler[], isCheck: boolean): Task {
  const { type, label, as, want: stored, hasSecrets } = record;
  const hidden = (text: unknown) => (hasSecrets ? new Secret(String(text)) : String(text));
  const code = (text: unknown) => sh`eval ${hidden(text)}`;
  const notify = record.handlers.map(({ name, script, ...rest }) => {
    const handler =
      known.find((each) => each.name === name) ??
      (script !== undefined && { name, ...storedOptions(rest), script: code(script) });
    if (handler) return handler;
    throw new Error(
      `the removal of ${label} needs the handler "${name}": add it to pruned({ handlers: [ … ] })`,
    );
  });
  const options = { ...(notify.length > 0 && { notify }), ...(as !== undefined && { as }) };
  if (type === 'script')
    return defineTask({
      name: 'removal',
      // The script has no probe. `drift` would skip an action.
      ...(!isCheck && { always: true }),
      title: () => `${label} absent`,
      fact: () => NO_STATE,
      diff: () => [{ what: 'resource', from: 'present', to: 'absent' }],
      apply: () => code(stored['script']),
    })({ script: hidden(stored['script']) }, options);
  const want = {
    ...(type !== 'service' && { state: 'absent' }),
    ...stored,
    ...(type === 'line' && { line: hidden(stored['line']) }),
    ...('validate' in stored && { validate: () => code(stored['validate']) }),
  };
  const make = { path: removePath, key: authorizedKey, user, group, line, textBlock, cron, service }[type];
  // Each function checks its arguments.
  const task = make(want as never, options);
  return type === 'user' ? { ...task, prelude: () => reserveIds(String(stored['name'])) } : task;
}

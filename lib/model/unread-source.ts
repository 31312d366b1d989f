// An earlier task may create a source, and only the run has the vault passwords. A task whose source is unreadable is therefore
// still created, and the run decides whether that is an error.
import { sh } from '../util/sh.ts';
import type { TaskType } from './task.ts';

/** A task type's `validate` throws this after all other checks, with the reason as its `cause`. */
export class UnreadSource extends Error {
  constructor(cause: Error) {
    super(cause.message, { cause });
  }
}

/** The task type that replaces `type` while a source is unreadable. Its effects are unknown. */
export function placeholderType<Want, State>(
  type: TaskType<Want, State>,
  error: Error,
): TaskType<Want, State> {
  const fail = (): never => {
    throw error;
  };
  return {
    name: type.name,
    title: (want) => type.title(want),
    sideEffects: () => 'anything',
    fact: () => ({ name: type.name, script: sh`:`, parse: fail }),
    diff: fail,
    apply: fail,
    undo: fail,
  };
}

import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { asInputError, PlayError } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';
import { runSources } from '../util/run-sources.ts';
import { callerFolder, ownPlace } from '../util/stack.ts';
import { absolutePath } from '../util/working-directory.ts';
import { redacted } from '../validation/arguments/argument-error.ts';
import type { Checked } from '../validation/arguments/check.ts';
import { localPath, searchPaths } from './local-path.ts';
import type { Task, TaskOptions, TaskType } from './task.ts';
import { hasTrait } from './type-traits.ts';
import { UnreadSource } from './unread-source.ts';

/** The files and folders of the controller that the tasks of the current run read. */
export const localSources = perRun(() => new Set<string>());

/** A registered symbol, so that another copy of the library recognizes the errors, too. */
const INVALID = Symbol.for('ts-play.invalid-task.1');

export interface Validated<Want> {
  /** The arguments, with absolute paths on the controller. */
  readonly want: Want;
  /** For each source, the paths at which it is searched. An existing source has only its own path. */
  readonly searches: ReadonlyMap<string, readonly string[]>;
  /** Why a source can't be read now. */
  readonly unread?: PlayError | undefined;
  /** What to do about it. */
  readonly advice?: readonly string[];
}

/**
 * Applies the type's own rules to the arguments, and makes local paths absolute. Errors get the stack of the caller.
 * @param earlier the previous result, if the task is created again
 */
export function validateTask<Want, State>(
  type: TaskType<Want, State>,
  { value: given, revealed }: Checked<Want>,
  options: TaskOptions,
  call: (want: Want) => Task,
  warnings: readonly string[],
  earlier?: Validated<unknown>,
): Validated<Want> {
  const searches = new Map<string, readonly string[]>();
  let want = given;
  const advice = [...(earlier?.advice ?? [])];
  try {
    want =
      type.localPaths?.(given, (path) => {
        const folder = isAbsolute(path) ? undefined : callerFolder();
        if (type.download) return folder ? localPath(folder, path) : path;
        // Also for a custom type of that name, whose sources may be there.
        const subfolder = hasTrait({ type: type.name }, 'isTemplate') ? 'templates' : 'files';
        const paths = folder ? searchPaths(folder, path, subfolder) : (earlier?.searches.get(path) ?? [path]);
        const absolute = folder ? localPath(folder, path, subfolder) : (paths.find(existsSync) ?? path);
        if (folder && !existsSync(absolute) && existsSync(absolutePath(path)))
          advice.push(
            `a source is relative to the task's file: for the one in the working directory, write resolve(workingDirectory(), ${JSON.stringify(path)})`,
          );
        for (const sources of [localSources, runSources]) sources().add(absolute);
        searches.set(absolute, existsSync(absolute) ? [absolute] : paths);
        return absolute;
      }) ?? given;
    if (options.timeLimit === Number.POSITIVE_INFINITY)
      throw new Error('timeLimit must be a finite number of seconds');
    type.validate?.(want);
    return { want, searches };
  } catch (caught) {
    const thrown = caught instanceof UnreadSource ? caught.cause : caught;
    if (!(thrown instanceof Error)) throw thrown;
    // An unknown key is the likely cause, as with `dest` for `path`.
    const message = redacted([thrown.message, ...advice, ...warnings].join('; '), revealed);
    const cause = revealed.length === 0 ? thrown : undefined;
    const error = thrown instanceof PlayError ? thrown : new Error(message, { cause });
    Error.captureStackTrace(error, call);
    if (thrown === caught) throw Object.defineProperty(error, INVALID, { value: true });
    // Only the missing sources decide whether an earlier task can resolve the error.
    const missing = new Map([...searches].filter(([path]) => !existsSync(path)));
    return {
      want,
      searches: missing.size > 0 ? missing : searches,
      advice,
      unread: asInputError(error, earlier?.unread?.where ?? ownPlace(error)),
    };
  }
}

/** Whether {@link validateTask} has thrown the error. */
export function isValidationError(thrown: unknown): boolean {
  return INVALID in Object(thrown);
}

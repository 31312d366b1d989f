import { isAbsolute } from 'node:path';
import { PlayError } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';
import { runSources } from '../util/run-sources.ts';
import { callerFolder } from '../util/stack.ts';
import { renewable, renewed, unmade, wouldWait } from './flow/renewal.ts';
import { type Retry, refuseInvalidLimits } from './flow/retry.ts';
import { keysOf } from './keys.ts';
import { localPath } from './local-path.ts';
import { askingFor, checkPrograms } from './programs.ts';
import { refuseReplaced } from './replaced-secret.ts';
import { claimsOf, withClaims } from './resources/claims.ts';
import { predicted as predictedOf } from './resources/predicted.ts';
import { WHOLE_STATE, wholeState, wholeStateId } from './resources/whole-state.ts';
import { oddTexts } from './slips/odd-texts.ts';
import { checkArguments, checkKeys } from './slips/unknown-keys.ts';
import type { Assessment, Change, Handler, Predicted, Task, TaskOptions, TaskType } from './task.ts';

export const OPTIONS = keysOf<TaskOptions>({
  title: true,
  notify: keysOf<Handler>({
    name: true,
    script: true,
    afterUndo: true,
    claims: true,
    timeLimit: true,
    oneAtATime: true,
  }),
  tags: true,
  as: true,
  oneAtATime: true,
  timeLimit: true,
  retry: keysOf<Retry>({ attempts: true, delay: true, until: true }),
  ignoreFailure: true,
  on: true,
  once: true,
});

/** @returns warnings about unknown keys @throws PlayError `input` for a misspelt one */
export function checkTaskOptions(options: TaskOptions, type: string): readonly string[] {
  return checkKeys(options, { keys: OPTIONS, subject: `the options of task ${type}` });
}

/**
 * Defines the function that playbooks call: `const file = defineTask(fileType)`, then `file({ path: … })`.
 * That function throws the error of the type's `validate` for invalid arguments.
 */
export function defineTask<Want, State>(
  type: TaskType<Want, State>,
): (want: Want, options?: TaskOptions) => Task {
  return function make(given, options = {}): Task {
    const warnings = [...checkArguments(given, type, OPTIONS), ...checkTaskOptions(options, type.name)];
    if (wouldWait(make, [given, options])) return draftOf(type, make, given, options, warnings);
    const want = checked(type, given, options, make, warnings);
    const fact = type.fact(want);
    const expects = type.expects?.(want);
    const own = type.resources?.(want) ?? [];
    const claims = { ...type.claims?.(want), ...claimsOf(own) };
    const resources = type.claims ? withClaims(own, claims) : own;
    const programs = type.programs?.(want) ?? [];
    const probe = { script: askingFor(programs, fact.script), as: options.as ?? fact.as, joint: fact.joint };
    const stateId = () => wholeStateId(type.name, probe);
    return renewable(make, [want, options], {
      type: type.name,
      title: options.title ?? type.title(want),
      always: type.always ?? false,
      wait: type.wait?.(want),
      judge: type.judge?.(want),
      ...(type.call && { call: type.call(want) }),
      download: type.download?.(want),
      options,
      warnings,
      odd: oddTexts([given, options]),
      given: () => [want, type.title(want)],
      claims,
      resources,
      sideEffects: type.sideEffects && ((changes) => type.sideEffects?.(want, changes)),
      isVerifiable: expects !== undefined,
      hasUndo: type.undo !== undefined,
      predicts: type.predict !== undefined,
      accounts: type.accounts?.(want),
      probe,
      assess(answer, pending, predicted, step) {
        const [reply, possible] = checkPrograms<Change>(programs, answer);
        const whole = type.after && pending.length > 0 && predictedOf(pending, WHOLE_STATE, stateId());
        // The id keeps the states of each task type apart.
        const left = predicted ?? (whole ? (whole['whole'] as Predicted) : undefined);
        const read = left ? (left.state as State) : fact.parse(reply);
        const found = type.predict && pending.length > 0 ? type.predict(read, want, pending) : read;
        const state = type.beside && step ? type.beside(found, want, step) : found;
        const assessment = (changes: readonly Change[]): Assessment => ({
          want,
          state,
          changes,
          ...(type.warnings && { warnings: type.warnings(state, want) }),
          consequences() {
            const more = type.consequences?.(want, changes, state, pending);
            return more && { ...more, parse: (later) => assessment([...changes, ...more.parse(later)]) };
          },
          after: () => type.after && { state: type.after(state, want, changes) },
          expected: () => expects?.(state),
          undo: () => type.undo?.(want, state),
          leaves: () => [
            ...resources,
            ...(type.leaves?.(state, want) ?? []),
            ...(type.after ? [wholeState(stateId(), type.after(state, want, changes))] : []),
          ],
          apply() {
            const made = type.apply(want, changes, state);
            return 'script' in made ? made : { script: made };
          },
        });
        return assessment(possible(type.diff(state, want, pending)));
      },
    });
  };
}

/** The fields that a draft lacks. Reading one makes the task. */
const UNKNOWN = [
  'wait',
  'judge',
  'call',
  'download',
  'given',
  'claims',
  'resources',
  'sideEffects',
  'isVerifiable',
  'predicts',
  'accounts',
  'probe',
] as const;

/** A task whose secret comes from a command. The run makes it when it has read the secret, so that the process never waits. */
function draftOf<Want, State>(
  type: TaskType<Want, State>,
  make: (want: Want, options?: TaskOptions) => Task,
  given: Want,
  options: TaskOptions,
  warnings: readonly string[],
): Task {
  const want = type.localPaths?.(given, (path) => localPath(callerFolder(), path)) ?? given;
  const made = () => renewed(draft) as Task;
  const assess: Task['assess'] = (...args) => made().assess(...args);
  const title = options.title ?? type.title(want);
  const draft: object = unmade(make, [want, options], {
    type: type.name,
    title,
    always: type.always ?? false,
    options,
    warnings,
    odd: oddTexts([given, options]),
    assess,
  });
  for (const field of UNKNOWN) Object.defineProperty(draft, field, { get: () => made()[field] });
  return draft as Task;
}

/** The files and folders of the controller that the tasks of the current run read. */
export const localSources = perRun(() => new Set<string>());

/** Checks the arguments and makes local paths absolute. Errors get the stack of the caller. */
function checked<Want, State>(
  type: TaskType<Want, State>,
  given: Want,
  options: TaskOptions,
  call: (want: Want) => Task,
  warnings: readonly string[],
): Want {
  const sources = type.name === 'template' ? 'templates' : 'files';
  try {
    const want = type.localPaths?.(given, (path) => {
      const absolute = isAbsolute(path)
        ? path
        : localPath(callerFolder(), path, type.download ? undefined : sources);
      if (type.download === undefined)
        for (const sources of [localSources, runSources]) sources().add(absolute);
      return absolute;
    });
    refuseReplaced(want ?? given);
    type.validate?.(want ?? given);
    if (options.on !== undefined && options.notify !== undefined) {
      throw new Error(`a task with on: '${options.on}' can't notify handlers`);
    }
    refuseInvalidLimits(options);
    return want ?? given;
  } catch (thrown) {
    if (!(thrown instanceof Error)) throw thrown;
    // An unknown key is the likely cause, as with `dest` for `path`.
    const message = [thrown.message, ...warnings].join('; ');
    const error = thrown instanceof PlayError ? thrown : new Error(message, { cause: thrown });
    Error.captureStackTrace(error, call);
    throw error;
  }
}

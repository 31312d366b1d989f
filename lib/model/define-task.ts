import { withoutWaiting } from '../util/secrets/slow-secrets.ts';
import { collectingUnsetReads } from '../util/secrets/unset-reads.ts';
import { callerFolder, callSite } from '../util/stack.ts';
import type { Checked } from '../validation/arguments/check.ts';
import { containsPlainSecrets, recordRevealedSecrets } from '../validation/arguments/plain-secrets.ts';
import { oddTexts } from '../validation/mistakes/odd-texts.ts';
import { withRules } from '../validation/rules/warning.ts';
import { type FactRule, parseQueried } from './fact-failure.ts';
import { deferralFields } from './flow/deferral.ts';
import { BUILT_IN_REMOVAL, REMOVAL } from './flow/pruning.ts';
import { NO_RUN, renewable, renewed, wouldWait } from './flow/renewal.ts';
import { localPath } from './local-path.ts';
import { askingFor, checkPrograms } from './programs.ts';
import { predicted as predictedOf } from './resources/predicted.ts';
import { WHOLE_STATE, wholeState, wholeStateId } from './resources/whole-state.ts';
import type {
  Assessment,
  BuiltInType,
  Change,
  GivenTaskOptions,
  Predicted,
  Task,
  TaskOptions,
  TaskType,
} from './task.ts';
import { checkTaskArguments, checkTaskOptions } from './task-arguments.ts';
import { CUSTOM_TYPE } from './type-traits.ts';
import { placeholderType } from './unread-source.ts';
import { type Validated, validateTask } from './validate-task.ts';

/** By the arguments with which a task is created again: where its missing sources are searched. */
const unreadTasks = new WeakMap<object, Validated<unknown>>();

/** Turns a task type into the function that creates its tasks. @param isCustom whether the type is from outside the library */
export function defineTask<Want, State>(
  declared: BuiltInType<Want, State>,
  isCustom = false,
): (want: Want, options?: GivenTaskOptions) => Task {
  const mark = isCustom && { [CUSTOM_TYPE]: declared.name };
  function make(given: Want, givenOptions: GivenTaskOptions = {}): Task {
    return collectingUnsetReads(create.bind(undefined, given, givenOptions));
  }
  function create(given: Want, givenOptions: GivenTaskOptions, unsetSecrets: readonly unknown[]): Task {
    const checkedOptions = checkTaskOptions(givenOptions, declared.name);
    const options = checkedOptions.value;
    if (wouldWait(make, [given, options])) return draftOf(declared, make, given, checkedOptions, mark);
    const args = checkTaskArguments(given, declared);
    const warnings = [...args.warnings, ...checkedOptions.warnings];
    const validated = validateTask(declared, args, options, make, warnings, unreadTasks.get(given as object));
    const { want, searches, unread } = validated;
    const type: typeof declared = unread ? placeholderType(declared, unread) : declared;
    const written = asWritten(given, args.value, want);
    if (unread) unreadTasks.set(written as object, validated);
    const hasPlainSecrets = containsPlainSecrets(args);
    recordRevealedSecrets(args);
    const fact = type.fact(want);
    const expects = type.expects?.(want);
    const resources = type.resources?.(want) ?? [];
    const programs = type.programs?.(want) ?? [];
    const probe = {
      script: askingFor(programs, fact.script),
      as: options.as ?? fact.as,
      joint: fact.joint,
      ...(fact.isPrivate && { isPrivate: true }),
      ...(fact.guess !== undefined && { guess: fact.guess }),
    };
    const reader = type.argumentShape ? 'built-in' : 'task';
    const stateId = () => wholeStateId(type.name, probe);
    return renewable(make, [written, givenOptions], {
      type: type.name,
      ...mark,
      title: options.title ?? type.title(want),
      ...(type.label && options.title === undefined && { label: type.label(want) }),
      always: type.always ?? false,
      ...type.logStyle,
      wait: type.wait?.(want),
      judge: type.judge?.(want),
      ...(type.hasSecretOutput?.(want) && { hasSecretOutput: true }),
      ...(type.call && { call: type.call(want) }),
      download: type.download?.(want),
      ...(searches.size > 0 && {
        sources: {
          paths: [...searches.values()].flat(),
          error: unread,
          reread: () => make(written, givenOptions),
        },
      }),
      options,
      ...(options.once && { callSite: callSite() }),
      warnings,
      odd: oddTexts([given, options]),
      given: () => [want, type.title(want)],
      unsetSecrets,
      resources,
      sideEffects: type.sideEffects && ((changes) => type.sideEffects?.(want, changes)),
      isVerifiable: expects !== undefined,
      ...(type.assumes && { canAssume: true }),
      ...(type.reads && { reads: type.reads(want) }),
      ...(type.deferral && deferralFields(type.deferral, want)),
      ...(type.removal && { [REMOVAL]: () => type.removal?.(want) }),
      ...(type.builtInRemoval && {
        [BUILT_IN_REMOVAL]: (name: string, as?: string) => type.builtInRemoval?.(want, name, as),
      }),
      hasUndo: type.undo !== undefined,
      predicts: type.predict !== undefined,
      accounts: type.accounts?.(want),
      probe,
      ...(type.preview && {
        preview(pending) {
          const future = type.preview?.(want, pending);
          return future && { ...future, as: probe.as, parse: (reply) => ({ state: future.parse(reply) }) };
        },
      }),
      assess(answer, pending, predicted, step, origin) {
        const [reply, possible] = checkPrograms<Change>(programs, answer);
        const whole = type.after && pending.length > 0 && predictedOf(pending, WHOLE_STATE, stateId());
        // The id keeps the states of each task type apart.
        const left = predicted ?? (whole ? (whole['whole'] as Predicted) : undefined);
        const failures: [string, FactRule][] = [];
        const read = left
          ? (left.state as State)
          : parseQueried(fact, reply, (...failure) => failures.push(failure), reader);
        const found = type.predict && pending.length > 0 ? type.predict(read, want, pending) : read;
        const inStep = type.beside && step ? type.beside(found, want, step) : found;
        const state = type.withOrigin && origin ? type.withOrigin(inStep, want, origin) : inStep;
        const assessment = (changes: readonly Change[]): Assessment => ({
          want,
          state,
          changes,
          ...(type.notifies && { notifies: type.notifies(changes) }),
          ...((type.warnings || failures.length > 0) &&
            withRules((rule) => [
              ...failures.flatMap(([text, code]) => rule(code, [text])),
              ...(type.warnings?.(state, want, rule) ?? []),
            ])),
          ...(type.dependsOn && {
            dependsOn: pending.filter((each) => type.dependsOn?.(each, want, state)).map(({ task }) => task),
          }),
          consequences() {
            const more = type.consequences?.(want, changes, state, pending);
            return more && { ...more, parse: (later) => assessment([...changes, ...more.parse(later)]) };
          },
          after: () => type.after && { state: type.after(state, want, changes) },
          deferred() {
            const next = type.deferral?.after(state, want);
            return next === undefined ? undefined : { state: next };
          },
          expected: () => expects?.(state),
          assumed: () => type.assumes?.(want, state, left ? fact.parse(reply) : read, changes),
          undo: () => type.undo?.(want, state),
          leaves: () => [
            ...resources,
            ...(type.leaves?.(state, want) ?? []),
            ...(type.after ? [wholeState(stateId(), type.after(state, want, changes))] : []),
          ],
          apply() {
            const made = type.apply(want, changes, state);
            const apply = 'script' in made ? made : { script: made };
            return hasPlainSecrets ? { ...apply, hasPlainSecrets } : apply;
          },
        });
        return assessment(possible(type.diff(state, want, pending)));
      },
    });
  }
  return make;
}

/**
 * The arguments before their conversion, but with absolute local paths. Another run starts from them, so that it reveals and
 * hides their secrets itself.
 */
function asWritten<Want>(given: Want, converted: Want, located: Want): Want {
  if (given === converted) return located;
  const paths = Object.entries(Object(located)).filter(
    ([key, value]) => value !== Reflect.get(Object(converted), key),
  );
  return { ...converted, ...given, ...Object.fromEntries(paths) };
}

/** The fields that a draft lacks. Reading one makes the task. */
const UNKNOWN = [
  'wait',
  'judge',
  'call',
  'download',
  'given',
  'resources',
  'sideEffects',
  'isVerifiable',
  'canAssume',
  'reads',
  'predicts',
  'accounts',
  'probe',
  'preview',
] as const;

/** A task whose secret comes from a command. The run makes it when it has read the secret, so that the process never waits. */
function draftOf<Want, State>(
  type: TaskType<Want, State>,
  make: (want: Want, options?: TaskOptions) => Task,
  given: Want,
  { value: options, warnings: optionWarnings }: Checked<TaskOptions>,
  mark: object | false,
): Task {
  // The conversion itself may need the secret.
  const args = withoutWaiting(() => checkTaskArguments(given, type)).value;
  const converted = args ? args.value : given;
  const warnings = [...(args?.warnings ?? []), ...optionWarnings];
  const want = type.localPaths?.(converted, (path) => localPath(callerFolder(), path)) ?? converted;
  const made = () => renewed(draft) as Task;
  const assess: Task['assess'] = (...args) => made().assess(...args);
  const title = options.title ?? type.title(want);
  const known = {
    type: type.name,
    ...mark,
    title,
    always: type.always ?? false,
    ...(type.hasSecretOutput?.(want) && { hasSecretOutput: true }),
    options,
    ...(options.once && { callSite: callSite() }),
    warnings,
    odd: oddTexts([given, options]),
    assess,
  };
  const draft: object = renewable(make, [asWritten(given, converted, want), options], known, NO_RUN);
  for (const field of UNKNOWN) Object.defineProperty(draft, field, { get: () => made()[field] });
  return draft as Task;
}

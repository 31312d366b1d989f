import { isDeepStrictEqual } from 'node:util';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { ArgumentError } from '../../../model/arguments/argument-error.ts';
import type { CheckedVars } from '../../../model/host-view.ts';
import { nestedValues } from '../../../model/mistakes/nested-values.ts';
import { argumentCode, MISTAKE } from '../../../model/mistakes/unknown-keys.ts';
import { strictError } from '../../../model/results/strict.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import { isFatal, type StrictCode } from '../../../model/results/warning-codes.ts';
import type { Layout, StepContext } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import { inputError, type PlayError } from '../../../util/errors.ts';
import { reportLateWarnings, warnLater } from '../../../util/late-warnings.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { perRun } from '../../../util/run-scope.ts';
import { hasDeferredSecrets } from '../../../util/secrets/deferred-secret.ts';
import { Script } from '../../../util/sh.ts';
import { secretArguments } from '../../../util/shell/secret-arguments.ts';
import { misquotedScripts } from '../../../util/shell/warnings.ts';
import { ownPlace } from '../../../util/stack.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import { UnsetValue } from '../../../util/unset-value.ts';
import { hasSideEffects, type PlannedStep, type Reading } from '../steps/planned-step.ts';
import { comparedSecrets } from './compared-secrets.ts';
import { findMaskedSecret, sentValues } from './masked-secrets.ts';
import { copiedTemplates, evaluateTexts, undefinedTexts } from './odd-texts.ts';
import { findOddVar, findUnsetVars } from './unset-vars.ts';
import { type OnUnset, watchContext, watchHost } from './watch.ts';

/** A call of a step, and the tasks that it has given, by host. */
export interface StepCall {
  readonly plannedStep: PlannedStep;
  /** The step's context, and the variable reads before its call. The step is called again only if it has read a variable. */
  readonly step?: { readonly context: StepContext<CheckedVars>; readonly reads: number };
  readonly layout: Layout<CheckedVars>;
  readonly hosts: readonly InventoryHost[];
  /** The host with the tasks that run once. */
  readonly first: string | undefined;
  readonly tasks: ReadonlyMap<string, readonly Task[]>;
  /** Missing before the run. */
  reading?(host: InventoryHost): Reading;
}

/** The checks that could not be completed before the run. They get the tasks of a step, and throw to stop it. */
export const lateChecks = perRun(
  (): { tags?(tasks: readonly Task[], plannedStep: PlannedStep, warn: CodedWarn): Promise<void> } => ({}),
);

/** By host: how the tasks of another program have changed its login, which typed tasks do not follow. */
export const changedLogins = perRun(() => new Map<string, readonly string[]>());

/** Reports the warnings of the tasks, once in a run. @returns by host, the error for tasks that must not run */
export async function taskMistakes(
  { plannedStep, step, layout, hosts, first, tasks, reading }: StepCall,
  warn: CodedWarn,
): Promise<ReadonlyMap<string, PlayError>> {
  for (const text of [...tasks.values()].flat().flatMap(({ warnings = [] }) => warnings))
    if (argumentCode(text) === 'arguments') warnLater(text, 'arguments');
  const selected = new Map([...tasks].map(([host, own]) => [host, own.filter(plannedStep.selected)]));
  if (reading) await lateChecks().tags?.([...tasks.values()].flat(), plannedStep, warn);
  const layOutAgain = async (host: InventoryHost, again: typeof layout, onUnset: OnUnset) => {
    const watched: typeof layout = (view) => again(watchHost(view, onUnset));
    const own = reading
      ? plannedStep.layOutReading(host, watched, first, reading(host))
      : plannedStep.layOut(host, watched, first);
    return ((await own) ?? []).filter(plannedStep.selected);
  };
  const context = step && plannedStep.planned.views.reads > step.reads && step.context;
  const unset = await findUnsetVars(selected, async (onUnset) => {
    const again =
      context && plannedStep.hasContext && !hasSideEffects(plannedStep)
        ? await plannedStep.step(watchContext(context, onUnset)).catch(() => layout)
        : layout;
    return async (name) => {
      const host = hosts.find((each) => each.name === name);
      return host ? layOutAgain(host, again, onUnset) : [];
    };
  });
  const compared = hasDeferredSecrets() ? comparedSecrets(plannedStep, hosts) : [];
  const found = new Map<string, PlayError>();
  for (const host of hosts) {
    const own = selected.get(host.name) ?? [];
    const mistakes = new Mistakes();
    const raise = (code: StrictCode, texts: readonly string[]) => {
      if (isFatal(code, plannedStep)) for (const text of texts) mistakes.add(strictError(text, code));
    };
    const odd = own.filter((task) => task.odd);
    let error = findMaskedSecret(own, host) ?? unset.get(host.name);
    if (odd.length > 0 && !error) {
      const vars = plannedStep.vars(host);
      const hasUncheckedReads = Boolean(context) && hasSideEffects(plannedStep);
      raise('undefined-in-text', undefinedTexts(odd, host, vars, !reading, hasUncheckedReads));
      error =
        (await findOddVar(odd, (onUnset) => layOutAgain(host, layout, onUnset), [vars, host.vars])) ??
        evaluateTexts(odd, host, vars, (text) => raise('jinja-in-text', [text]));
    }
    if (error) mistakes.add(error);
    raise(
      'unknown-key',
      own.flatMap(({ warnings = [] }) => warnings).filter((text) => argumentCode(text) === 'unknown-key'),
    );
    raise('jinja-in-text', copiedTemplates(own));
    raise('secret-argument', faultsIn(own, secretArguments));
    raise('script-quoting', faultsIn(own, misquotedScripts));
    if (plannedStep.includes(host)) raise('compared-secret', compared);
    for (const { say, options } of plannedStep.use?.foreign ? [] : own)
      if (say === undefined) raise('ignored-login', changedLogins().get(options.on ?? host.name) ?? []);
    if (mistakes.error) found.set(host.name, mistakes.error.at({ host: host.name }));
  }
  reportLateWarnings(warn);
  return found;
}

/** What is known about the scripts of these tasks, which may be older than the run. */
function faultsIn(tasks: readonly Task[], { hasAny, found }: typeof misquotedScripts): readonly string[] {
  if (!hasAny) return [];
  return nestedValues(tasks.map((task) => [sentValues(task), task.probe.script])).flatMap(
    (value) => (value instanceof Script && value.source && found.get(value.source)) || [],
  );
}

/**
 * The tasks of a host before the run. An undefined value is a mistake only if it comes from a variable: an earlier play may still
 * set one of the playbook's own.
 */
export function layOutEarly(
  { plannedStep, layout, first }: Pick<StepCall, 'plannedStep' | 'layout' | 'first'>,
  host: InventoryHost,
): readonly Task[] | undefined {
  try {
    return plannedStep.layOut(host, layout, first);
  } catch (thrown) {
    if (thrown instanceof ArgumentError) throw thrown.at({ host: host.name, role: plannedStep.role });
    if (!(thrown instanceof UnsetValue)) throw thrown;
    const unset = new Set<string>();
    let next: string | undefined;
    const fill = (path: string, siblings?: () => readonly string[]) => {
      next ??= siblings && didYouMean(path, siblings());
      unset.add(path);
      return 'unset';
    };
    const watcher = thrown.isNull ? Object.assign(() => undefined, { onNull: fill }) : fill;
    try {
      plannedStep.layOut(host, (view) => layout(watchHost(view, watcher)), first);
    } catch (again) {
      // If the same call now rejects the placeholder, a variable is the cause. Otherwise the run reports the error.
      const isRejected =
        again instanceof Error &&
        !(again instanceof UnsetValue) &&
        isDeepStrictEqual(ownPlace(again), ownPlace(thrown));
      if (!isRejected) throw thrown;
    }
    throw inputError(thrown.message, {
      where: { host: host.name, ...ownPlace(thrown) },
      why: `not set: ${[...unset].join(', ')}`,
      next,
      // With another copy of the library, as under the command line, released playbooks may fall back to a later value.
      cause: Object.getPrototypeOf(thrown) === UnsetValue.prototype ? MISTAKE : thrown,
    });
  }
}

import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Task } from '../../model/task.ts';
import { hasSideEffects } from '../../run/prepare/steps/planned-step.ts';
import type { StepCall } from '../../run/prepare/steps/step-call.ts';
import { lateChecks } from '../../run/prepare/steps/step-call.ts';
import type { PlayError } from '../../util/errors.ts';
import { reportLateWarnings, warnLater } from '../../util/late-warnings.ts';
import { Mistakes } from '../../util/mistakes.ts';
import { perRun } from '../../util/run-scope.ts';
import { hasDeferredSecrets } from '../../util/secrets/deferred-secret.ts';
import { Script } from '../../util/sh.ts';
import { secretArguments } from '../../util/shell/secret-arguments.ts';
import { misquotedScripts } from '../../util/shell/warnings.ts';
import { nestedValues } from '../../validation/mistakes/nested-values.ts';
import { oddTextsOf } from '../../validation/mistakes/odd-texts.ts';
import { argumentCode } from '../../validation/mistakes/unknown-keys.ts';
import { strictError } from '../../validation/rules/strict.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { isFatal, type StrictCode } from '../../validation/rules/warning-codes.ts';
import { type OnUnset, watchContext, watchHost } from '../../variables/watch.ts';
import { comparedSecrets } from './compared-secrets.ts';
import { findMaskedSecret, sentValues } from './masked-secrets.ts';
import { copiedTemplates, evaluateTexts, undefinedTexts } from './odd-texts.ts';
import { refusedScripts } from './refused-scripts.ts';
import { findOddVar, findUnsetVars } from './unset-vars.ts';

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
    const odd = own.filter(oddTextsOf);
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
    for (const refusal of refusedScripts(own)) mistakes.add(refusal);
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

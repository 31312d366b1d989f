// `group` and `query` for steps and gates. A result that lacks hosts breaks a rule.

import type { PlayError } from '../../util/errors.ts';
import { someOf } from '../../util/text/some-of.ts';
import { isIncompleteAllowed } from '../../validation/rules/strict.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { type WarningCode, withDeclaration } from '../../validation/rules/warning-codes.ts';
import type { StepMode, StepView } from '../prepare/steps/step-context.ts';
import type { Running } from './running.ts';

/** The most hosts that an error names. */
const MOST_NAMES = 10;

/** Shows a warning with its declaration, unless the run has already shown it. */
export function warnOnce({ shownWarnings, emit }: Running, text: string, code: WarningCode, host = ''): void {
  if (!shownWarnings.has(host + text))
    emit({ type: 'warning', code, ...(host && { host }), text: withDeclaration(text, code) });
  shownWarnings.add(host + text);
}

/** Adds the rule `incomplete-query` to a query. @param unread where the query stores its errors, by host */
export function completeQuery(
  query: StepMode['query'],
  unread: ReadonlyMap<string, PlayError>,
  warn: CodedWarn,
): StepMode['query'] {
  return async (hosts, fact, options) => {
    const mayLackHosts = isIncompleteAllowed(options);
    const answers = await query(hosts, fact, options);
    const missing = hosts.flatMap(({ name }) => (answers.has(name) ? [] : name));
    const cause = unread.get(missing[0] ?? '')?.what;
    if (missing.length > 0 && !mayLackHosts)
      warn(
        `the result of the query "${fact?.name}" lacks ${someOf(missing, MOST_NAMES)}: ${cause}`,
        'incomplete-query',
      );
    return answers;
  };
}

/**
 * Adds the rule `incomplete-query` to queries of a step's `hosts`, which lack the hosts that the play has lost.
 * @param lost the step's hosts that are unreachable or have failed
 */
export function withLostHosts(
  view: StepView,
  mode: StepMode,
  lost: readonly string[],
  warn: CodedWarn,
): [StepView, StepMode] {
  if (lost.length === 0) return [view, mode];
  const given = new WeakSet<object>();
  const hosts: StepView['hosts'] = () => {
    const remaining = view.hosts();
    for (const host of remaining) given.add(host);
    return remaining;
  };
  const query: StepMode['query'] = async (asked, fact, options) => {
    if (asked.some((host) => given.has(host)) && !isIncompleteAllowed(options))
      warn(
        `the result of the query "${fact?.name}" lacks ${someOf(lost, MOST_NAMES)}: the step's hosts do not include hosts that are unreachable or have failed`,
        'incomplete-query',
      );
    return mode.query(asked, fact, options);
  };
  return [
    { ...view, hosts },
    { ...mode, query },
  ];
}

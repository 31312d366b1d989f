// What a result of Ansible means here.

import { NOT_CHECKED } from '../../../model/results/events.ts';
import type { Change } from '../../../model/task.ts';
import { failedError, type PlayError } from '../../../util/errors.ts';
import { isMap } from '../../../util/is-map.ts';
import type { ExternalJob, ExternalOutcome } from '../run/jobs.ts';
import type { Result, ResultMessage } from './messages.ts';

/** The modules that have no state, and so no drift. */
const ACTIONS = new Set(['command', 'shell', 'raw', 'script']);
/** The keys of a result of `debug` that are not its message. */
const NO_MESSAGE =
  /^(?:_ansible|ansible_(?:loop|loop_var|index_var)$|changed$|failed$|skipped$|warnings$|deprecations$)/;

export function outcomeOf(
  { status, result, action, isReal, place }: ResultMessage,
  { check, drift }: Pick<ExternalJob, 'check' | 'drift'>,
): ExternalOutcome {
  const parts = partsOf(result);
  if (status === 'unreachable') return { status: 'failed', changes: [], error: failureOf(result) };
  if (status !== 'ok' && status !== 'skipped')
    return { status, changes: [], error: failureOf(result), builtAt: place ?? undefined };
  if (status === 'ok' && result['changed'] === true) {
    const changes = parts
      .filter((part) => part['changed'] !== false)
      .flatMap((part) => [...itemChange(part), ...changesIn(part)]);
    return { status: check && !isReal ? 'would change' : 'changed', changes };
  }
  // A condition gives a `skip_reason`, and a module without check mode a message.
  const unrun = parts.find((part) => part['skipped'] === true && /check[ _]mode/i.test(textOf(part['msg'])));
  const isBlind = unrun !== undefined || (status === 'skipped' && parts.some(isBare) && ACTIONS.has(action));
  // Later tasks of the role may depend on its result.
  if (drift && isBlind && ACTIONS.has(action))
    return { status, changes: [], reason: `${NOT_CHECKED}drift does not run ${action}` };
  if (check && isBlind)
    return { status: 'unknown', changes: [], reason: `${action} does not run in check mode` };
  const reason = textOf(result['skip_reason'] ?? result['skipped_reason'] ?? result['msg']);
  return { status, changes: [], ...(status === 'skipped' && reason && { reason }) };
}

/** What a task of `debug` prints. */
export function messagesOf({ action, status, result }: ResultMessage): readonly string[] {
  if (action !== 'debug' || status !== 'ok' || 'censored' in result) return [];
  return partsOf(result)
    .filter((part) => part['skipped'] !== true)
    .map((part) => {
      const shown = Object.entries(part).filter(([key]) => !NO_MESSAGE.test(key));
      return 'msg' in part ? textOf(part['msg']) : textOf(Object.fromEntries(shown));
    });
}

/** The results of a loop's items, or else the result itself. */
function partsOf(result: Result): readonly Result[] {
  const { results } = result;
  const items = Array.isArray(results) ? results.filter((item) => isMap(item)) : [];
  return items.some((item) => 'ansible_loop_var' in item) ? items : [result];
}

function isBare(result: Result): boolean {
  // An item that `creates` or `removes` has skipped explains this in its message.
  if ('ansible_loop_var' in result && 'msg' in result) return false;
  return !['skip_reason', 'skipped_reason', 'censored', 'results'].some((key) => key in result);
}

function failureOf(result: Result): PlayError {
  if ('censored' in result) return failedError('no_log hides the reason');
  // `gather_facts` has the results of its modules there.
  const inner = isMap(result['failed_modules']) ? Object.values(result['failed_modules']).filter(isMap) : [];
  const parts = inner.length > 0 ? inner : partsOf(result);
  const failed = parts.filter((part) => part['failed'] === true || part['unreachable'] === true);
  const texts = (failed.length > 0 ? failed : [result]).flatMap((part) => {
    const item = itemOf(part);
    const code = typeof part['rc'] === 'number' && part['rc'] !== 0 ? ` (exit code ${part['rc']})` : '';
    const fallback = part['failed_when_result'] ? 'failed_when is true' : 'the task has failed';
    const [first, ...rest] = (textOf(part['msg'] ?? part['reason']).trim() || fallback).split('\n');
    const output = ['assertion', 'stderr', 'stdout', 'module_stderr', 'module_stdout'].map((key) =>
      textOf(part[key]).trim(),
    );
    return [`${item === undefined ? '' : `item ${oneLine(item)}: `}${first}${code}`, ...rest, ...output];
  });
  const [what = '', ...why] = texts.filter(Boolean);
  return failedError(what, { why: why.join('\n') || undefined });
}

/** The label of a loop's item. Undefined outside of a loop, and with `no_log`. */
function itemOf(result: Result): unknown {
  return 'censored' in result
    ? undefined
    : (result['_ansible_item_label'] ?? result[textOf(result['ansible_loop_var'])]);
}

function itemChange(result: Result): readonly Change[] {
  const item = itemOf(result);
  return item === undefined ? [] : [{ what: `item ${oneLine(item)}` }];
}

function changesIn(result: Result): readonly Change[] {
  return [result['diff']].flat().flatMap((diff): readonly Change[] => {
    if (!isMap(diff)) return [];
    const { before = '', after = diff['prepared'] ?? '' } = diff;
    if (isMap(before) && isMap(after))
      return Object.keys({ ...before, ...after })
        .map((what) => ({ what, from: oneLine(before[what]), to: oneLine(after[what]) }))
        .filter(({ from, to }) => from !== to);
    const path = textOf(diff['before_header'] ?? result['dest'] ?? result['path']).replace(
      / \(content\)$/,
      '',
    );
    const text = { before: textOf(before), after: textOf(after), ...(path && { path }) };
    return text.before === text.after ? [] : [{ what: 'content', text }];
  });
}

function textOf(value: unknown): string {
  if (typeof value === 'string' || value === null) return value ?? '';
  return JSON.stringify(value, undefined, 2) ?? '';
}

function oneLine(value: unknown): string | undefined {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

import type { Called } from '../../../model/call.ts';
import type { Change } from '../../../model/task.ts';
import { splitLines } from '../../../template/filters/text-filters.ts';
import { isMap } from '../../../util/is-map.ts';
import { MASK } from '../../../util/secrets/conversions.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { failureOf, messageOf } from './failure.ts';
import type { Answer, ModuleResult, Verdicts } from './result.ts';
import type { Item } from './script.ts';

/** Ansible's replacement for a value with `no_log`, and the password in a URL. */
const HIDDEN = /VALUE_SPECIFIED_IN_NO_LOG_PARAMETER|(?<=:\/\/[^\s"\\/:]*:)(?:[^\s"\\/]|\\.)+(?=@)/g;

/** What a task makes of its module's answer. @param subject names a diff that has no header */
export function readAnswer(
  text: string,
  isCheck: boolean,
  {
    secrets,
    subject,
    changedWhen,
    failedWhen,
  }: Pick<Item, 'secrets'> & Verdicts<ModuleResult> & { readonly subject: string },
): Called<Change> {
  const answer = withSecrets(text, secrets);
  const { ts_play_arguments: shown, _ansible_new_secrets: registered, ...given } = resultOf(answer);
  const noLog = [...(answer.noLog ?? []), ...listOf(registered).map(String)];
  for (const value of noLog) runRedactor().learn(value);
  // The run masks only strings, and not the shortest ones.
  const mask = (_: string, value: unknown) => (noLog.includes(String(value)) ? MASK : value);
  const isSkipped = Boolean(given.skipped) && !given.failed;
  const judge = (verdict: Verdicts<ModuleResult>['changedWhen'], usual: boolean) =>
    answer.result && !isSkipped
      ? typeof verdict === 'function'
        ? Boolean(verdict(given))
        : (verdict ?? usual)
      : usual;
  const result = {
    ...given,
    changed: judge(changedWhen, given.changed),
    failed: judge(failedWhen, given.failed),
  };
  const noise =
    answer.stdout && !result.failed
      ? [`the module printed extra output in addition to its result: ${answer.stdout}`]
      : [];
  const failure = given.failed
    ? failureOf(answer)
    : { what: 'failedWhen is true', why: messageOf(given.msg) || 'the module has succeeded' };
  const reply = { code: Number(result.failed), stdout: JSON.stringify(result), stderr: answer.stderr ?? '' };
  const reason = messageOf(given.msg) || 'the module skipped the task';
  return {
    reply,
    arguments: isMap(shown) ? JSON.parse(JSON.stringify(shown, mask).replaceAll(HIDDEN, MASK)) : undefined,
    changes: result.changed ? changesOf(given['diff'], subject, secrets.length > 0) : [],
    ...(result.failed && { failure, isUnstarted: answer.problem !== undefined }),
    skipped: isSkipped
      ? isCheck && reason.includes('check mode')
        ? 'the module has no check mode'
        : reason
      : undefined,
    warnings: [
      ...listOf(given['warnings']).map(messageOf),
      ...listOf(given['deprecations']).map(deprecationOf),
      ...noise,
    ],
  };
}

/** The host has replaced the secrets of the arguments with their numbers. */
function withSecrets(text: string, secrets: Item['secrets']): Answer {
  const { mark, ...answer } = JSON.parse(text) as Answer & { readonly mark?: string };
  if (mark === undefined) return answer;
  const restore = (part: string, i: number) =>
    i % 2 === 0 ? part : (secrets[Number(part)]?.secret.reveal() ?? '');
  return JSON.parse(JSON.stringify(answer), (_, value: unknown) =>
    typeof value === 'string' ? value.split(mark).map(restore).join('') : value,
  );
}

/** With the fields that Ansible's controller adds. */
function resultOf(answer: Answer): ModuleResult {
  const result = answer.result ?? { msg: failureOf(answer).what };
  const lines = ['stdout', 'stderr'].flatMap((name) => {
    const text = result[name];
    return typeof text === 'string' ? [[`${name}_lines`, splitLines(text)]] : [];
  });
  return {
    ...Object.fromEntries(lines),
    ...result,
    // Since 2.19, a module returns objects.
    ...(result['warnings'] !== undefined && { warnings: listOf(result['warnings']).map(messageOf) }),
    changed: Boolean(result['changed']),
    failed: answer.failed ?? true,
  };
}

function listOf(value: unknown): readonly unknown[] {
  return [value ?? []].flat();
}

function deprecationOf(value: unknown): string {
  const end = isMap(value) && (value['version'] || value['date']);
  return `deprecated: ${messageOf(value)}${end ? ` (it will be removed in ${end})` : ''}`;
}

/** With these, no plan would still hold a second later. */
const TIMES = ['atime', 'mtime'];

/**
 * The changes of a module that reports one, with the texts of its `diff`.
 * @param hasSecrets then the old text is hidden: it may have the old secret
 */
function changesOf(diff: unknown, subject: string, hasSecrets: boolean): readonly Change[] {
  const texts = [diff].flat().flatMap((each) => {
    if (!isMap(each)) return [];
    const [before, after] = [textOf(each['before']), textOf(each['after'] ?? each['prepared'])];
    if (before === after || each['src_binary'] || each['dst_binary'] || `${before}${after}`.includes('\0'))
      return [];
    const header = each['after_header'] ?? each['before_header'];
    const kept = new Set(after.split('\n'));
    return {
      before: hasSecrets ? before.replaceAll(/[^\n]+/g, (line) => (kept.has(line) ? line : '***')) : before,
      after,
      path: typeof header === 'string' && header ? header.replace(/ \(content\)$/, '') : subject,
      hidesContext: hasSecrets || typeof each['before'] === 'string',
    };
  });
  return texts.length === 0 ? [{ what: 'run' }] : texts.map((text) => ({ what: 'run', text }));
}

function textOf(value: unknown): string {
  if (typeof value === 'string' || value === undefined || value === null) return value ?? '';
  const sorted = (_: string, item: unknown) =>
    isMap(item)
      ? Object.fromEntries(
          Object.entries(item)
            .filter(([key]) => !TIMES.includes(key))
            .sort(([a], [b]) => (a < b ? -1 : 1)),
        )
      : item;
  return `${JSON.stringify(value, sorted, 2)}\n`;
}

import { defineTask } from '../../model/define-task.ts';
import { reveal, type Secret } from '../../util/secrets/secret.ts';
import { withPythonForms } from '../../util/text/python-regex.ts';
import { unmarked } from '../../validation/rules/warning.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { withGroups } from './edit.ts';
import { type EditedFile, editType, type FileEdit, isSecretText } from './edited-file.ts';
import type { HostText } from './host-text.ts';

/**
 * Patterns are JavaScript regular expressions that may span lines; `^` and `$` match the start and end of each line.
 * The replacement must be idempotent: the task fails if a second run would change the file again.
 */
export interface ReplaceWant extends EditedFile {
  /** The pattern to replace. */
  readonly match: string | RegExp;
  /**
   * The new text. As in Ansible, `\1` and `\g<name>` insert captured groups. `\n` inserts a newline, `\t` a tab, and
   * `\\` a backslash.
   */
  readonly with: string | Secret;
  /**
   * Replace only in the text that follows the first match of this pattern. In the pattern, `.` also matches newlines.
   */
  readonly after?: string | RegExp | undefined;
  /**
   * Replace only in the text that precedes the last match of this pattern. If you also set `after`, replace only
   * between the first match of `after` and the next match of `before`.
   */
  readonly before?: string | RegExp | undefined;
}

const editingType = editType<ReplaceWant>(
  {
    name: 'replace',
    argumentShape: SHAPES.ReplaceWant,
    title: ({ path, match, secret }) => `replace in ${path}: ${secret ? '***' : match}`,
    validate({ path, match, with: text }) {
      if (!match) throw new Error(`replace in ${path} needs match and with`);
      const { source, flags } = inLines(match);
      const groups = (new RegExp(`|${source}`, flags).exec('')?.length ?? 1) - 1;
      const number = typeof text === 'string' && !/\\[\dg]/.test(text) && /(?<!\\)\$([1-9])/.exec(text)?.[1];
      if (number && Number(number) <= groups)
        throw new Error(
          `replace in ${path}: write '\\\\${number}' for the group, or '\\\\$${number}' for the text $${number}`,
        );
    },
  },
  fileEdit,
);

/**
 * Replaces every match of a pattern in a file.
 * @example
 * replace({ path: '/etc/hosts', match: /(\w+)\.old\.example$/, with: '\\1.example.org' })
 */
export const replace = defineTask<ReplaceWant, HostText>({
  ...editingType,
  warnings: (state, want, rule = unmarked) => [
    ...(editingType.warnings?.(state, want, rule) ?? []),
    ...rule('unmatched-bounds', unmatched(state, want)),
  ],
});

function unmatched({ text }: HostText, want: ReplaceWant): readonly string[] {
  const [after, before] = boundsOf(want);
  if (rangeOf(text, after, before)) return [];
  const name = rangeOf(text, after) ? 'before' : 'after';
  return [`nothing is replaced in ${want.path}, because the pattern in "${name}" does not match`];
}

function boundsOf({ after, before }: ReplaceWant): readonly (RegExp | undefined)[] {
  return [after, before].map((each) => (each ? inLines(each, 's') : undefined));
}

const ESCAPES: Readonly<Record<string, string>> = { '\\n': '\n', '\\r': '\r', '\\$': '$' };

function fileEdit(want: ReplaceWant): FileEdit {
  const match = inLines(want.match);
  const [after, before] = boundsOf(want);
  const template = reveal(want.with).replace(/\\./g, (each) => ESCAPES[each] ?? each);
  const replaced = (text: string) => {
    const [start, end] = rangeOf(text, after, before) ?? [];
    if (start === undefined) return text;
    let [result, done] = ['', 0];
    for (const found of text.slice(start, end).matchAll(match)) {
      result += text.slice(done, start + found.index) + withGroups(template, found, want.match);
      done = start + found.index + found[0].length;
    }
    return result + text.slice(done);
  };
  const patterns = [want.match, want.after, want.before].join(' ').trim();
  return {
    file: want,
    hasSecret: isSecretText(want.with),
    part: `matches of ${want.secret ? fingerprint(patterns) : patterns}`,
    desired: fingerprint(want.with),
    change: { what: 'content' },
    isWithinLines: true,
    ifMissing: 'fail',
    edit(text) {
      const next = replaced(text);
      if (replaced(next) === next) return next;
      throw new Error(
        `a second run would change ${want.path} again: make sure that match does not match the replacement`,
      );
    },
  };
}

/** A global pattern. JavaScript's own `^` and `$` would also match between CR and LF. */
function inLines(given: string | RegExp, more = ''): RegExp {
  const anchors = { '^': '(?<![^\\n])', $: '(?:(?=\\r\\n)|(?<!\\r)(?![^\\n]))' };
  const { source, flags } = withPythonForms(given, anchors);
  return new RegExp(source, [...new Set(`g${more}${flags.replace(/[my]/g, '')}`)].join(''));
}

function rangeOf(text: string, after?: RegExp, before?: RegExp): readonly [number, number] | undefined {
  const [first] = after ? text.matchAll(after) : [];
  if (after && !first) return undefined;
  const start = first ? first.index + first[0].length : 0;
  if (!before) return [start, text.length];
  const end = [...text.matchAll(before)].filter(({ index }) => index >= start).at(after ? 0 : -1);
  return end && [start, end.index];
}

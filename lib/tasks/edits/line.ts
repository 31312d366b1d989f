import { defineTask } from '../../model/define-task.ts';
import type { Removable } from '../../model/resources/removable.ts';
import { reveal, type Secret } from '../../util/secrets/secret.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { hostPath } from '../support/paths.ts';
import { CANDIDATE, removablePath } from '../support/removable.ts';
import { type Edit, expanded, linesOf, pattern, placeOf, withLine, withoutLine } from './edit.ts';
import { type EditedFile, editType, type FileEdit, ifMissing, isSecretText } from './edited-file.ts';
import type { HostText } from './host-text.ts';

/** The task works like Ansible's `lineinfile`. Patterns are JavaScript regular expressions. */
export interface LineWant extends EditedFile {
  /** The line, without a line ending. With `state: 'absent'`, every occurrence of this line is removed. */
  readonly line?: string | Secret | undefined;
  /** `line` replaces the last matching line. With `state: 'absent'`, all matching lines are removed. */
  readonly match?: string | RegExp | undefined;
  /**
   * Replace `\1` and `\g<name>` in `line` with the groups that `match` captured. If nothing matches, the task does not
   * add `line`.
   */
  readonly backrefs?: boolean | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** Where to insert a new line: after the last line that matches, or at the end if none does. */
  readonly insertAfter?: string | RegExp | undefined;
  /** Where to insert a new line: before the last line that matches. `'top'` means the start of the file. */
  readonly insertBefore?: string | RegExp | undefined;
  /** Use the first matching line instead of the last. */
  readonly firstMatch?: boolean | undefined;
  /** Create the file if it does not exist. */
  readonly create?: boolean | undefined;
}

export const lineType = editType<LineWant>(
  {
    name: 'line',
    argumentShape: SHAPES.LineWant,
    title: ({ path, line, match, state, secret }) =>
      `line ${state === 'absent' ? 'absent from' : 'in'} ${path}: ${secret || isSecretText(line) ? '***' : (line ?? String(match))}`,
    validate,
    builtInRemoval,
  },
  fileEdit,
);

/**
 * Adds, replaces or removes a line in a file.
 * @example
 * line({ path: '/etc/ssh/sshd_config', match: /^#?PermitRootLogin/, line: 'PermitRootLogin no' })
 */
export const line = defineTask(lineType);

function builtInRemoval(want: LineWant, name: string): readonly Removable<HostText>[] | undefined {
  const { path, line: wanted = '', match, secret } = want;
  const own: Removable<HostText> = {
    type: 'line',
    names: [`line ${hostPath(path)} ${reveal(wanted)}`, ...(match ? [name] : [])],
    want: { path, line: wanted, secret, validate: want.validate?.(CANDIDATE) },
    isCreated: (_, { text }) =>
      !linesOf(text).some((row) => row === reveal(wanted) || pattern(match)?.test(row)),
  };
  return want.backrefs ? undefined : [...(want.create ? [removablePath(want, 'emptied')] : []), own];
}

function fileEdit(want: LineWant): FileEdit {
  const { path, line: wanted, match, state } = want;
  const open = isSecretText(wanted) || want.secret ? undefined : reveal(wanted ?? '');
  const shown = open ?? fingerprint(wanted);
  return {
    file: want,
    hasSecret: isSecretText(wanted),
    part: String(match ?? shown),
    desired: state === 'absent' ? 'absent' : shown,
    change: {
      what: 'line',
      ...(state === 'absent' ? { from: 'present', to: 'absent' } : { to: open ?? '***' }),
    },
    ifMissing: ifMissing(state, want.create),
    edit(text) {
      const next = edited(text, want);
      if (edited(next, want) !== next)
        throw new Error(
          `a second run would change ${path} again: change match so that it matches only one line, or also matches the new line without changing it`,
        );
      return next;
    },
  };
}

function validate(want: LineWant): void {
  const { line: wanted, match, state, insertAfter, insertBefore } = want;
  if (wanted === undefined && state !== 'absent') throw new Error(`line in ${want.path} needs the line`);
  if (wanted === undefined && match === undefined)
    throw new Error(`line in ${want.path} needs line or match`);
  if (wanted !== undefined && /[\n\r\0]/.test(reveal(wanted))) {
    throw new Error(`line in ${want.path} must be a single line`);
  }
  if (insertAfter !== undefined && insertBefore !== undefined) {
    throw new Error(`line in ${want.path} takes either insertAfter or insertBefore`);
  }
  if (
    want.backrefs &&
    (match === undefined || state === 'absent' || (insertAfter ?? insertBefore) !== undefined)
  )
    throw new Error(`line in ${want.path}: backrefs needs match, and neither inserts nor removes a line`);
  if (want.firstMatch && state === 'absent')
    throw new Error(`line in ${want.path}: state 'absent' removes every match, so it takes no firstMatch`);
  editOf(want);
}

function edited(text: string, want: LineWant): string {
  // A byte order mark belongs to the file, not to its first line.
  if (text.startsWith('\ufeff')) return `\ufeff${edited(text.slice(1), want)}`;
  const edit = editOf(want);
  if (want.backrefs && edit.match) {
    const filled = expanded(text, edit, edit.match);
    return filled === undefined ? text : withLine(text, { ...edit, line: filled });
  }
  return want.state === 'absent' || edit.line === undefined
    ? withoutLine(text, edit)
    : withLine(text, { ...edit, line: edit.line });
}

function editOf({ line: wanted, match, insertAfter, insertBefore, firstMatch }: LineWant): Edit {
  return {
    firstMatch,
    line: wanted === undefined ? undefined : reveal(wanted),
    match: pattern(match),
    ...placeOf(insertAfter, insertBefore),
  };
}

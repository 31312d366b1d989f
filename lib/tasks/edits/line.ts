import { defineFact, type Reply } from '../../model/fact.ts';
import { keysOf } from '../../model/keys.ts';
import { type Change, type Claims, defineTask, type Pending, type TaskType } from '../../model/task.ts';
import { LIMITS } from '../../util/limits.ts';
import { reveal, Secret } from '../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  setChanged,
  validateAttributes,
} from '../files/support/attributes.ts';
import { bytesOf, escapeBytes, textOf } from '../files/support/bytes.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { DIFF_LIMIT, textContent } from '../files/support/content.ts';
import { type Entry, entryProbe, exists, parseEntry } from '../files/support/entry.ts';
import { replaceFile, type Validate } from '../files/support/replace.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { leftText, pathResource, textAfter } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { requireParent, willExist } from '../support/pending.ts';
import { type Edit, expanded, withLine, withoutLine } from './edit.ts';

/** One line of a text file. The rest of the file stays as it is. Patterns are JavaScript regular expressions. */
export interface LineWant extends Attributes {
  /** Absolute path; a symbolic link is followed. */
  readonly path: string;
  /**
   * Without a line ending; required unless `match` finds the lines to remove. With `state: 'absent'` every equal line is
   * removed.
   */
  readonly line?: string | Secret | undefined;
  /**
   * Searched in each line: `line` replaces the last one that matches; with `state: 'absent'` all matches are removed.
   */
  readonly match?: string | RegExp | undefined;
  /** In `line`, `\1` and `\g<name>` stand for the groups of `match`. If no line matches, none is added. */
  readonly backrefs?: boolean | undefined;
  /** Whether it must exist. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** Where to insert a new line: after the last line that matches, or at the end if none does. */
  readonly insertAfter?: string | RegExp | undefined;
  /** Where to insert a new line: before the last line that matches, or at the `top`. */
  readonly insertBefore?: string | RegExp | undefined;
  /** Create the file if it does not exist. */
  readonly create?: boolean | undefined;
  /** Never show the file's content. */
  readonly secret?: boolean | undefined;
  /** Checks the new content before it replaces the old one, as for `file`. */
  readonly validate?: Validate | undefined;
  /** Keep the old file as `PATH.YYYYmmdd-HHMMSS~`. */
  readonly backup?: boolean | undefined;
}

export interface LineState {
  readonly entry: Entry;
  /** The file's content; empty if it does not exist. */
  readonly text: string;
}

export const lineType: TaskType<LineWant, LineState> = {
  name: 'line',
  keys: keysOf<LineWant>({
    path: true,
    line: true,
    match: true,
    backrefs: true,
    state: true,
    insertAfter: true,
    insertBefore: true,
    create: true,
    secret: true,
    validate: true,
    backup: true,
    owner: true,
    group: true,
    mode: true,
  }),
  title: ({ path, line, match, state, secret }) =>
    `line ${state === 'absent' ? 'absent from' : 'in'} ${path}: ${secret ? '***' : (line ?? String(match))}`,
  claims,
  validate,
  fact: ({ path }) =>
    defineFact({
      name: `lines of ${path}`,
      script: lines(
        entryProbe(hostPath(path)),
        sh`if [ -f "$p" ] && [ "\${s%%:*}" -le ${LIMITS.editedFile} ]; then base64 <"$p" || echo unreadable; fi`,
      ),
      parse: (reply) => parse(reply, path),
    }),
  accounts: accountsOf,
  diff,
  resources: (want) => [pathResource(want.path, { exists: true, type: 'file', content: 'lines' }, want)],
  leaves: ({ entry, text }, want) => [leftText(want, entry, edited(text, want), hidden(want))],
  predict: (now, { path }, pending) => textAfter(pending, path, now),
  apply,
};

/**
 * One line of a file, present or absent; the rest of the file stays as it is.
 * @example
 * line({ path: '/etc/ssh/sshd_config', match: /^#?PermitRootLogin/, line: 'PermitRootLogin no' })
 */
export const line = defineTask(lineType);

function claims(want: LineWant): Claims {
  const path = hostPath(want.path);
  const subject = want.match === undefined ? shown(want) : String(want.match);
  const value = want.state === 'absent' ? 'absent' : shown(want);
  return {
    [`file ${path}`]: 'lines',
    [`line ${path} ${subject}`]: value,
    ...(hidden(want) ? { [`secret file ${path}`]: 'yes' } : {}),
  };
}

function shown({ line: wanted, secret }: LineWant): string {
  return wanted instanceof Secret || secret ? fingerprint(wanted) : (wanted ?? '');
}

function validate(want: LineWant): void {
  hostPath(want.path);
  validateAttributes(want);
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
  editOf(want);
}

function parse({ stdout }: Reply, path: string): LineState {
  const [first, ...base64] = stdout.split('\n');
  const entry = parseEntry(first, path);
  if (!exists(entry)) return { entry, text: '' };
  if (entry.kind !== 'file') throw new Error(`${path} is not a regular file`);
  if (entry.size > LIMITS.editedFile)
    throw new Error(
      `${path} is too large to edit: it has ${entry.size} bytes, and the limit is ${LIMITS.editedFile}`,
    );
  if (base64.at(-1) === 'unreadable') throw new Error(`can't read ${path} on the host`);
  const text = textOf(Buffer.from(base64.join(''), 'base64'));
  if (text.includes('\0'))
    throw new Error(`${path} has NUL bytes, as binary and UTF-16 files do, so its lines can't be edited`);
  return { entry, text };
}

function diff({ entry, text }: LineState, want: LineWant, pending: readonly Pending[]): readonly Change[] {
  const { path, state, create } = want;
  const after = edited(text, want);
  if (want.backrefs && edited(after, want) !== after)
    throw new Error(
      `a second run would change ${path} again: make match fit only one line, and not extend its own result`,
    );
  if (!exists(entry)) {
    if (state === 'absent') return [];
    if (!create && !willExist(pending, hostPath(path), false))
      throw new Error(`${path} doesn't exist: set create: true to create it`);
    requireParent(entry, hostPath(path), pending);
    return [{ what: 'file', from: 'absent', to: 'present', ...texts(text, after, want) }];
  }
  const changes: Change[] = [];
  if (after !== text) {
    const direction =
      state === 'absent'
        ? { from: 'present', to: 'absent' }
        : { to: String(hidden(want) ? '***' : want.line) };
    changes.push({ what: 'line', ...direction, ...texts(text, after, want, (entry.mode & 0o004) === 0) });
  }
  return [...changes, ...attributeChanges(entry, want)];
}

function apply(want: LineWant, changes: readonly Change[], { entry, text }: LineState): Script {
  const { owner, group, mode, validate: check, backup } = want;
  const path = hostPath(want.path);
  if (!changes.some(({ what }) => what === 'file' || what === 'line')) {
    return setChanged(sh`${path}`, want, changes);
  }
  return replaceFile({
    path,
    content: textContent(edited(text, want), hidden(want)),
    attributes: { owner, group, mode },
    validate: check,
    backup,
    expect: exists(entry) ? sha256Of(bytesOf(text)) : 'absent',
  });
}

function edited(text: string, want: LineWant): string {
  const edit = editOf(want);
  if (want.backrefs && edit.match) {
    const filled = expanded(text, edit.line ?? '', edit.match);
    return filled === undefined ? text : withLine(text, { ...edit, line: filled });
  }
  return want.state === 'absent' || edit.line === undefined
    ? withoutLine(text, edit)
    : withLine(text, { ...edit, line: edit.line });
}

function editOf({ line: wanted, match, insertAfter, insertBefore }: LineWant): Edit {
  return {
    line: wanted === undefined ? undefined : reveal(wanted),
    match: pattern(match),
    insertAfter: pattern(insertAfter),
    insertBefore: insertBefore === 'top' ? 'top' : pattern(insertBefore),
  };
}

function pattern(source: string | RegExp | undefined): RegExp | undefined {
  if (source === undefined) return undefined;
  // Never global or sticky: those patterns keep their last position.
  return typeof source === 'string'
    ? new RegExp(source)
    : new RegExp(source.source, source.flags.replace(/[gy]/g, ''));
}

function hidden({ line: wanted, secret }: LineWant): boolean {
  return wanted instanceof Secret || secret === true;
}

function texts(before: string, after: string, want: LineWant, isPrivate = false): Pick<Change, 'text'> {
  if (hidden(want) || Math.max(before.length, after.length) > DIFF_LIMIT) return {};
  return {
    text: {
      before: escapeBytes(before),
      after: escapeBytes(after),
      path: want.path,
      ...(isPrivate ? { hidesContext: true } : {}),
    },
  };
}

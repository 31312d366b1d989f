import type { Deferral } from '../../model/flow/deferral.ts';
import type { Apply, BuiltInType, Change, Pending } from '../../model/task.ts';
import { currentStack } from '../../util/caller.ts';
import type { Origin } from '../../util/secrets/origin.ts';
import { findOrigin, hasPlainValues } from '../../util/secrets/plain-values.ts';
import { hasPrivateKey } from '../../util/secrets/private-key.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import { callerFile } from '../../util/stack.ts';
import { bytesOf } from '../../util/text/bytes.ts';
import { containsRevealedSecret } from '../../validation/arguments/plain-secrets.ts';
import { unmarked } from '../../validation/rules/warning.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  setChanged,
  validateAttributes,
  withAttributes,
} from '../files/support/attributes.ts';
import { type BackupLocation, validateBackup } from '../files/support/backup.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { textContent } from '../files/support/content.ts';
import { exists, isPrivate, newEntry } from '../files/support/entry.ts';
import { jointText } from '../files/support/joint-paths.ts';
import { withOwnerAliases } from '../files/support/owner-aliases.ts';
import type { Validate } from '../files/support/replace.ts';
import { fragmentOrigin, modeWarnings, secretMode } from '../files/support/secret-mode.ts';
import { jointWrite } from '../files/support/write-many.ts';
import { assumedEntry, base64Rows, expectedText } from '../support/expected.ts';
import { losses, MOST_NAMED } from '../support/losses.ts';
import { editedResource, leftText, textAfter } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { requireParent, willExist } from '../support/pending.ts';
import { type HostText, parseText, shownTexts, textProbe, writeText } from './host-text.ts';
import { addedLines, lostLines, successorsOf } from './lost-lines.ts';

/** The arguments of every task type that changes a part of a file. */
export interface EditedFile extends Attributes, BackupLocation {
  /** Absolute path; a symbolic link is followed. */
  readonly path: string;
  /** `true` never shows the file's content, and keeps no copy for `undo`. `false` shows the old text of a private file. Default: unset, which hides a private file's old values. */
  readonly secret?: boolean | undefined;
  /** Checks the new file before it is installed; see the `file` task. */
  readonly validate?: Validate | undefined;
  /** Keep the old file as `PATH.YYYYmmdd-HHMMSS~`. */
  readonly backup?: boolean | undefined;
}

/** What one task does to a file. */
export interface FileEdit {
  readonly file: EditedFile;
  /** Whether the task's own text has a secret. */
  readonly hasSecret: boolean;
  /** Names the part of the file that the task manages. */
  readonly part: string;
  /** The wanted state of that part, in one word or line. */
  readonly desired: string;
  /** Further parts that it manages, with their wanted states. */
  readonly more?: Readonly<Record<string, string>>;
  /** What a change of the text is reported as. */
  readonly change: Change;
  /** What to do without a file. `fail` is for types that have no argument `create`. */
  readonly ifMissing: 'create' | 'nothing' | 'ask for create' | 'fail';
  /** Names what the edit removes from this text. Default: its lines, as far as they may be shown. */
  readonly lost?: (text: string) => readonly string[];
  /** Whether the edit changes parts of lines, so that a line that differs is not lost as a whole. */
  readonly isWithinLines?: boolean;
  /** Returns the wanted text. Throws if there is none. */
  edit(text: string): string;
}

/** {@link FileEdit.ifMissing} for the usual arguments. */
export function ifMissing(
  state: 'present' | 'absent' | undefined,
  create: boolean | undefined,
): FileEdit['ifMissing'] {
  if (state === 'absent') return 'nothing';
  return create ? 'create' : 'ask for create';
}

/** {@link FileEdit.hasSecret} for one argument. */
export function isSecretText(value: unknown): boolean {
  return value instanceof Secret || (typeof value === 'string' && hasPrivateKey(value));
}

export interface EditType<Want> extends BuiltInType<Want, HostText> {
  apply(want: Want, changes: readonly Change[], state: HostText): Apply;
}

/** For a state with deferred edits: what the host still has, and the mode that the first edit has chosen. */
const deferred = new WeakMap<HostText, { readonly onHost: HostText; readonly mode: Attributes['mode'] }>();
/** The last edit of each state. Several functions of a task type need the result, which is slow to compute for a large file. */
const lastEdits = new WeakMap<HostText, { readonly want: unknown; readonly next: string }>();

const SECRET: Origin = { name: '', isCredential: true, description: 'a secret' };

/** The task type for a kind of edit. */
export function editType<Want>(
  own: Pick<BuiltInType<Want, HostText>, 'name' | 'argumentShape' | 'title' | 'validate' | 'builtInRemoval'>,
  editOf: (want: Want) => FileEdit,
): EditType<Want> {
  // The edits of shipped roles contain no secrets, but may contain a word that an encrypted file has, too.
  const ofUser = new WeakSet<object>();
  const originIn = (want: Want, text: string): Origin | undefined => {
    if (containsRevealedSecret(text, want)) return SECRET;
    return (ofUser.has(Object(want)) ? findOrigin(text) : undefined) ?? fragmentOrigin(text);
  };
  const editFor = (want: Want, state: HostText): FileEdit => {
    const edit = editOf(want);
    const cached = () => {
      const known = lastEdits.get(state);
      const next = known && known.want === want ? known.next : edit.edit(state.text);
      lastEdits.set(state, { want, next });
      return next;
    };
    return { ...edit, edit: cached };
  };
  /** The edit, with a private mode if it creates a file with a secret that code has got as a string. */
  const editOn = (want: Want, state: HostText): FileEdit => {
    const { entry, text } = state;
    const edit = editFor(want, state);
    const origin = exists(entry) || isHidden(edit) ? undefined : originIn(want, edit.edit(text));
    return origin
      ? { ...edit, file: { ...edit.file, mode: secretMode(edit.file.mode, entry, origin) } }
      : edit;
  };
  const secretWarnings = (state: HostText, want: Want, rule = unmarked): readonly string[] => {
    const { entry, text } = state;
    const edit = editFor(want, state);
    const isPublic = exists(entry) && !isPrivate(entry);
    const isCreated = !exists(entry) && edit.ifMissing === 'create' && !isHidden(edit);
    if (edit.file.mode !== undefined || !(isPublic || isCreated)) return [];
    const added = addedLines(text, edit.edit(text)).join('\n');
    if (added === '') return [];
    const origin = originIn(want, added);
    return rule('guessed-mode', modeWarnings(edit.file, entry, edit.hasSecret ? SECRET : origin));
  };
  const deferral: Deferral<Want, HostText> = {
    isValidated: (want) => Boolean(editOf(want).file.validate),
    key(want) {
      const edit = editOf(want);
      const { owner, group, mode, validate, backup, backupDirectory } = edit.file;
      const check = validate?.(sh`"$candidate"`).reveal();
      if (backup && !validate) return undefined;
      return JSON.stringify([owner, group, mode, isHidden(edit), check, !backup, backupDirectory]);
    },
    after(state, want) {
      const { entry, text } = state;
      const edit = editOn(want, state);
      const { file } = edit;
      const isPlain = exists(entry) ? attributeChanges(entry, file).length === 0 : entry.kind === 'absent';
      if (!file.validate && !isPlain) return undefined;
      // Each write to a kernel file has an effect. The size of such a file is not the size of its text.
      if (!deferred.has(state) && exists(entry) && entry.size !== bytesOf(text).length) return undefined;
      const base = exists(entry) ? entry : newEntry('file', isHidden(edit) ? 0o600 : 0o644);
      const next = { entry: withAttributes(base, file), text: edit.edit(text) };
      deferred.set(next, deferred.get(state) ?? { onHost: state, mode: file.mode });
      return next;
    },
  };
  return {
    ...own,
    validate(want) {
      own.validate?.(want);
      if (hasPlainValues() && callerFile(currentStack()) !== undefined) ofUser.add(Object(want));
      const { file } = editOf(want);
      hostPath(file.path);
      validateAttributes(file);
      validateBackup(file, [file.path]);
    },
    fact(want) {
      const { path } = editOf(want).file;
      return withOwnerAliases(editOf(want).file, {
        name: `lines of ${path}`,
        script: textProbe(hostPath(path)),
        joint: jointText(hostPath(path)),
        guess: 'absent',
        parse: ({ stdout }) => parseText(stdout.split('\n'), path),
      });
    },
    accounts: (want) => accountsOf(editOf(want).file),
    diff: (state, want, pending) => diff(state, editFor(want, state), pending),
    warnings: secretWarnings,
    resources(want) {
      const edit = editOf(want);
      const { file, part, desired } = edit;
      return [
        { ...editedResource(file.path, file), isSecret: isHidden(edit) },
        { kind: 'line', id: `${hostPath(file.path)} ${part}`, state: desired },
        ...Object.entries(edit.more ?? {}).map(([id, state]) => ({
          kind: 'line',
          id: `${hostPath(file.path)} ${id}`,
          state,
        })),
      ];
    },
    leaves(state, want) {
      const edit = editOn(want, state);
      return [leftText(edit.file, state.entry, edit.edit(state.text), isHidden(edit))];
    },
    expects: (want) => (state) =>
      expectedText(state.entry, editOn(want, state).file, editFor(want, state).edit(state.text)),
    assumes: (want, { entry, text }, found) =>
      assumedEntry(entry, found.entry, editOf(want).file, base64Rows(text)),
    predict: (now, want, pending) => textAfter(pending, editOf(want).file.path, now),
    deferral,
    apply: (want, changes, state) => apply(editOn(want, state), changes, state),
  };
}

function diff({ entry, text }: HostText, edit: FileEdit, pending: readonly Pending[]): readonly Change[] {
  const path = hostPath(edit.file.path);
  if (edit.ifMissing === 'nothing' && !exists(entry)) return [];
  const next = edit.edit(text);
  const hidesValues = isPrivate(entry) && edit.file.secret !== false;
  const texts = isHidden(edit) ? {} : shownTexts(edit.file.path, text, next, hidesValues);
  if (exists(entry)) {
    const attributes = attributeChanges(entry, edit.file);
    if (next === text) return attributes;
    const shown = isHidden(edit) ? 'number' : hidesValues ? 'name' : 'text';
    const lost = edit.lost?.(text) ?? lostLines(text, next, shown);
    const [from, ...others] = lost;
    const [to, ...later] = edit.isWithinLines ? successorsOf(lost, text, next, shown) : [];
    const further = losses('line', others).map((loss, at) =>
      to ? { ...loss, to: at < MOST_NAMED ? later[at] : 'rewritten' } : loss,
    );
    return [
      { ...edit.change, ...(from && { from }), ...(to && { to }), ...texts },
      ...attributes,
      ...further,
    ];
  }
  if (edit.ifMissing === 'fail') throw new Error(`${path} doesn't exist`);
  if (edit.ifMissing !== 'create' && !willExist(pending, path, false))
    throw new Error(`${path} doesn't exist: set create: true to create it`);
  requireParent(entry, path, pending);
  return [{ what: 'file', from: 'absent', to: 'present', ...texts }];
}

function apply(edit: FileEdit, changes: readonly Change[], state: HostText): Apply {
  const { owner, group, validate, backup, backupDirectory } = edit.file;
  const { onHost, mode } = deferred.get(state) ?? { onHost: state, mode: edit.file.mode };
  const path = hostPath(edit.file.path);
  if (!changes.some(({ what }) => what === 'file' || what === edit.change.what))
    return { script: setChanged(sh`${path}`, edit.file, changes) };
  const attributes = { owner, group, mode };
  const next = edit.edit(state.text);
  const script = writeText(onHost, next, {
    path,
    attributes,
    validate,
    backup,
    backupDirectory,
    isSecret: isHidden(edit),
  });
  if (validate || backup || changes.some(({ what }) => what === 'owner' || what === 'group'))
    return { script };
  const found = { entry: onHost.entry, sha256: sha256Of(bytesOf(onHost.text)) };
  return { script, joint: jointWrite(path, textContent(next, isHidden(edit)), attributes, found) };
}

function isHidden({ file, hasSecret }: FileEdit): boolean {
  return hasSecret || file.secret === true;
}

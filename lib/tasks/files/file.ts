import { defineTask } from '../../model/define-task.ts';
import type { Removable } from '../../model/resources/removable.ts';
import {
  type Apply,
  type BuiltInType,
  type Change,
  INLINE_UPLOAD_LIMIT,
  type Pending,
} from '../../model/task.ts';
import { perRun } from '../../util/run-scope.ts';
import { restoredSecret, secretOrigin } from '../../util/secrets/decrypted-secret.ts';
import { type Origin, UNKNOWN_ORIGIN } from '../../util/secrets/origin.ts';
import { findOrigin } from '../../util/secrets/plain-values.ts';
import { publicLines } from '../../util/secrets/redact.ts';
import { reveal, Secret } from '../../util/secrets/secret.ts';
import { type MaskedText, maskedTexts, maskedVersions } from '../../util/secrets/template-diff.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { unmarked } from '../../validation/rules/warning.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { existingPathError } from '../support/existing-path.ts';
import { assumedEntry, expectedEntry } from '../support/expected.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { fileResource, pathResource } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { requireParent } from '../support/pending.ts';
import { removablePath } from '../support/removable.ts';
import { type FileState, fileAfter, fileFact, hashedProbe } from './file-state.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  octal,
  setChanged,
  validateAttributes,
} from './support/attributes.ts';
import { type BackupLocation, validateBackup } from './support/backup.ts';
import { type Content, isLarge, localContent, textContent } from './support/content.ts';
import { type Entry, exists, isPrivate } from './support/entry.ts';
import { removeFile } from './support/joint-steps.ts';
import { modeAfter } from './support/mode.ts';
import { type Backup, keepOld, replaceFile, type Validate } from './support/replace.ts';
import {
  DECRYPTED,
  exposure,
  fragmentOrigin,
  isCertain,
  modeWarnings,
  secretMode,
} from './support/secret-mode.ts';
import { jointWrite } from './support/write-many.ts';

export type { Attributes } from './support/attributes.ts';
export type { Backup, Validate } from './support/replace.ts';

/** The arguments that `file` and `template` share. */
export interface FileOptions extends Attributes, BackupLocation {
  /** Absolute path. */
  readonly path: string;
  /** If false, a symbolic link at the path is replaced with a file. `absent` always removes the link itself. Default `true`. */
  readonly follow?: boolean | undefined;
  /** If false, an existing file keeps its content, owner and mode. Default `true`. */
  readonly update?: boolean | undefined;
  /** `true` never shows the content, and keeps no copy for `undo`. `false` shows the old text of a private file. A Secret is always hidden. Default: unset, which hides a private file's old values. */
  readonly secret?: boolean | undefined;
  /**
   * Filters the old and new content before a diff is shown, for example to mask passwords.
   */
  readonly shown?: ((text: string) => string) | undefined;
  /** Checks the new file before it is installed: ``(candidate) => sh`visudo -cf ${candidate}` ``. */
  readonly validate?: Validate | undefined;
  /**
   * `true` keeps the old file as `PATH.YYYYmmdd-HHMMSS~`. `'foreign'` backs up only files written or edited outside
   * ts-play. Default `false`.
   */
  readonly backup?: Backup | undefined;
}

/**
 * A new file gets mode 0644 and belongs to the user who runs the task. An existing file keeps its owner and mode unless
 * you set them. A private key or other secret content gets a [more restrictive mode](../../../docs/guide/secrets.md#file-modes).
 */
export type FileWant = FileOptions &
  (
    | {
        /** The file's content. */
        readonly content: string | Secret;
        readonly source?: undefined;
        /** The desired state. Default `'present'`. */
        readonly state?: 'present' | 'absent' | undefined;
      }
    | {
        /** A file on the controller, relative to the calling file. */
        readonly source: string;
        /** If false, a source that is encrypted with Ansible Vault is copied without decryption. Default `true`. */
        readonly decrypt?: boolean | undefined;
        readonly content?: undefined;
        readonly state?: 'present' | 'absent' | undefined;
      }
    | { readonly state: 'absent'; readonly content?: undefined; readonly source?: undefined }
  );

export const fileType: BuiltInType<FileWant, FileState> = {
  name: 'file',
  argumentShape: SHAPES.FileWant,
  title: ({ path, state }) => `file ${path}${state === 'absent' ? ' absent' : ''}`,
  resources: (want) => [
    Object.assign(fileResource(want.path, want, fingerprint(contentOf(want)?.sha256)), {
      isSecret: contentOf(want)?.secret ?? want.secret,
    }),
  ],
  leaves({ entry }, want) {
    const { sha256, inline } = contentOf(want) ?? {};
    return sha256
      ? [pathResource(want.path, { sha256, text: inline && reveal(inline) }, wantedAttributes(want, entry))]
      : [];
  },
  predict: fileAfter,
  localPaths: (want, absolute) =>
    want.source === undefined || want.state === 'absent' ? want : { ...want, source: absolute(want.source) },
  validate,
  fact: (want) => fileFact(want, contentOf(want), maskedTextOf(want) !== undefined),
  accounts: accountsOf,
  builtInRemoval: fileRemoval,
  diff,
  warnings: (state, want, rule = unmarked) => rule('guessed-mode', warnings(state, want)),
  apply,
  expects(want) {
    const content = contentOf(want);
    if (content === undefined) return () => sh`absent`;
    if (content.upload && content.size > INLINE_UPLOAD_LIMIT) return undefined;
    return ({ entry }) =>
      sh`${expectedEntry('file', entry, wantedAttributes(want, entry))}${`\n${content.sha256}`}`;
  },
  assumes(want, { entry, sha256 }, found) {
    if (want.state === 'absent') return sh`${entry.kind === 'dangling' ? 'present' : 'absent'}`;
    return assumedEntry(entry, found.entry, want, sh`${`\n${sha256 ?? 'unknown'}`}*`);
  },
};

/**
 * Writes or removes a file.
 * @example
 * file({
 *   path: '/etc/sudoers.d/deploy',
 *   content: 'deploy ALL=(app) ALL\n',
 *   mode: '0440',
 *   validate: (candidate) => sh`visudo -cf ${candidate}`,
 * })
 */
export const file = defineTask(fileType);

/** With `update: false`, others own the content. */
export function fileRemoval(want: FileOptions): readonly Removable[] {
  return [removablePath(want, want.update === false ? 'data' : 'file')];
}

const rendered = new WeakSet<FileWant>();

/** Writes the result of a template, which is a `Secret` if the template has read one. Its text is not searched for secrets. */
export const renderedFile: typeof file = defineTask<FileWant, FileState>({
  ...fileType,
  validate(want) {
    rendered.add(want);
    validate(want);
    const masked = maskedTextOf(want);
    if (masked === undefined) return;
    const text = reveal(want.content ?? '');
    const { after } = maskedVersions('', text, masked);
    publicLines().set(text, new Set((want.shown?.(after) ?? after).split('\n').map((line) => line.trim())));
  },
});

const contents = perRun(() => new WeakMap<FileWant, Content>());

/** The content as it was first read: a run sends exactly what it compared. */
function contentOf(want: FileWant): Content | undefined {
  const known = contents().get(want);
  if (known || want.state === 'absent') return known;
  const content =
    want.source === undefined
      ? textContent(rendered.has(want) ? want.content : restoredSecret(want.content), want.secret)
      : localContent(want.source, want.secret, want.decrypt);
  contents().set(want, content);
  return content;
}

function validate(want: FileWant): void {
  hostPath(want.path);
  validateAttributes(want);
  validateBackup(want, [want.path]);
  if (want.path.endsWith('/')) throw new Error(`'${want.path}' names a directory, not a file`);
  if (want.state !== 'absent' && (want.content === undefined) === (want.source === undefined)) {
    throw new Error(`file ${want.path} needs either content or source`);
  }
  // Reports an unreadable source.
  contentOf(want);
  if (secrecyOf(want)?.isMarked && want.mode !== undefined && (modeAfter(want.mode, 0o600) & 0o007) !== 0) {
    throw new Error(`file ${want.path} is secret, but mode ${want.mode} gives permissions to all users`);
  }
}

function diff(
  { entry, sha256, text }: FileState,
  want: FileWant,
  pending: readonly Pending[],
): readonly Change[] {
  if (want.state === 'absent') {
    return entry.kind === 'dangling' ? [{ what: 'file', from: 'present', to: 'absent' }] : [];
  }
  requireParent(entry, hostPath(want.path), pending);
  const content = contentOf(want);
  const isLink = want.follow === false && entry.kind === 'dangling';
  if (!exists(entry))
    return [
      { what: 'file', from: isLink ? 'link' : 'absent', to: 'present', ...shownTexts('', entry, want) },
    ];
  if (entry.kind !== 'file')
    throw existingPathError(
      want.path,
      `${want.path} is ${entry.kind === 'directory' ? 'a directory' : 'not a regular file'}`,
    );
  if (want.update === false) return [];
  const changes: Change[] = [];
  if (sha256 !== content?.sha256) changes.push({ what: 'content', ...shownTexts(text, entry, want) });
  return [...changes, ...attributeChanges(entry, wantedAttributes(want, entry))];
}

function apply(want: FileWant, changes: readonly Change[], state: FileState): Script | Apply {
  const { entry } = state;
  const path = hostPath(want.path);
  const content = contentOf(want);
  if (!content) {
    const removal = removeFile(path);
    return want.backup
      ? lines(sh`umask 077`, keepOld(want.backup, path, want.backupDirectory), removal.script)
      : removal;
  }
  const wanted = wantedAttributes(want, entry);
  if (!changes.some(({ what }) => what === 'file' || what === 'content')) {
    return setChanged(sh`${path}`, wanted, changes);
  }
  const { validate: check, backup, backupDirectory } = want;
  const replacesLink = want.follow === false;
  const script = replaceFile({
    path,
    content,
    attributes: wanted,
    validate: check,
    backup,
    backupDirectory,
    replacesLink,
  });
  const isSimple =
    !check && !backup && !replacesLink && !changes.some(({ what }) => what === 'owner' || what === 'group');
  if (content.upload === undefined)
    return { script, ...(isSimple && { joint: jointWrite(path, content, wanted, state) }) };
  if (!isLarge(content)) return { script, uploads: [content.upload] };
  return {
    script,
    uploads: [{ ...content.upload, isVerifiedByScript: true }],
    ...(!check && { probe: hashedProbe(want, content) }),
  };
}

/** The texts for `--diff`, if they may be shown. */
function shownTexts(before: string | undefined, entry: Entry, want: FileWant): Pick<Change, 'text'> {
  const { path, shown = (each: string) => each } = want;
  const masked = maskedTextOf(want);
  const after = masked ? reveal(want.content ?? '') : contentOf(want)?.text;
  if (before === undefined || after === undefined) return {};
  const texts = masked
    ? maskedVersions(before, after, masked)
    : { before, after, ...(isPrivate(entry) && !want.shown && want.secret !== false && { isPrivate: true }) };
  return { text: { ...texts, before: shown(texts.before), after: shown(texts.after), path } };
}

/** What a diff may show of a template with a secret. */
function maskedTextOf({ content, secret }: FileWant): MaskedText | undefined {
  return secret ? undefined : maskedTexts.get(Object(content));
}

function secrecyOf(want: FileWant): Origin | undefined {
  const content = contentOf(want);
  if (content?.secret) {
    const origin =
      content.inline instanceof Secret && !want.source ? secretOrigin(content.inline) : UNKNOWN_ORIGIN;
    if (want.secret) return { name: origin.name, isCredential: true, isMarked: true };
    if (origin.isMarked) return origin;
    // An encrypted template or lookup file is no variable.
    return content.secrecy ?? (origin === UNKNOWN_ORIGIN ? DECRYPTED : origin);
  }
  if (content?.secrecy || typeof want.content !== 'string' || !content) return content?.secrecy;
  return (rendered.has(want) ? undefined : findOrigin(want.content)) ?? fragmentOrigin(want.content);
}

function warnings({ entry, sha256 }: FileState, want: FileWant): readonly string[] {
  if (want.mode !== undefined || (exists(entry) && want.update === false)) return [];
  const origin = secrecyOf(want);
  // This is no guess, so `allow` does not permit it.
  if (origin && isCertain(origin) && entry.kind === 'file' && !isPrivate(entry))
    throw existingPathError(want.path, exposure(want.path, origin));
  return sha256 === contentOf(want)?.sha256 ? [] : modeWarnings(want, entry, origin);
}

/** The attributes that were given, and the defaults for the others. */
function wantedAttributes(want: FileWant, entry: Entry): Attributes {
  const { owner, group } = want;
  const chosen = secretMode(want.mode, entry, secrecyOf(want));
  // Hidden content would otherwise get 0600, even if it only equals a word of an encrypted file.
  const isNewAndHidden = !exists(entry) && contentOf(want)?.secret && !secrecyOf(want)?.isMarked;
  const mode = isNewAndHidden ? octal(modeAfter(chosen ?? '0644', 0o644)) : chosen;
  return { owner, group, mode };
}

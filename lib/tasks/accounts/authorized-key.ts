import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { defineTask } from '../../model/define-task.ts';
import type { Resource } from '../../model/resources/resource.ts';
import type { BuiltInType, Change, Pending } from '../../model/task.ts';
import { reveal, type Secret } from '../../util/secrets/secret.ts';
import { linesOf, mapLines, spliced, withOnly } from '../edits/edit.ts';
import { accountsOf } from '../files/support/attributes.ts';
import { exists } from '../files/support/entry.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { ACCOUNT, validateName } from '../support/names.ts';
import { editedResource } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { requireParent } from '../support/pending.ts';
import {
  expectedKeyFile,
  isIgnoredBySshd,
  type KeyFile,
  keyFileFact,
  withKeys,
  writeKeyFile,
} from './key-file.ts';
import { keyFileAfter, keyFileLeaves, refuseWholeFile } from './key-resources.ts';

/** A line of `authorized_keys`, as sshd(8) describes it. */
interface PublicKey {
  readonly options: string;
  readonly type: string;
  /** In base64. It identifies the key. */
  readonly data: string;
  readonly comment: string;
}

const KEY_LINE =
  /^(?!#)(?:((?:[^\s"]|"(?:\\"|\\(?!")|[^"\\])*")+)\s+)??((?:ssh|ecdsa|sk|rsa)-\S+)\s+([A-Za-z0-9+/]+=*)(?:\s+(.*))?$/;

/**
 * An existing key matches regardless of its options and comment. A change sets `~/.ssh` to mode 0700 and
 * `authorized_keys` to 0600. Symbolic links in the home are followed with the permissions of `user`.
 */
export interface AuthorizedKeyWant {
  /** The account that the keys give access to. */
  readonly user: string;
  /** Public keys, one on each line, as in a `.pub` file. */
  readonly key: string | Secret | readonly (string | Secret)[];
  /** Key options, such as `'restrict,from="192.0.2.0/24"'`. Default: taken from `key`. */
  readonly options?: string | undefined;
  /** The comment at the end of each key's line. Default: taken from `key`. */
  readonly comment?: string | undefined;
  /** Remove all keys that are not in `key`; with `key: []`, remove every key. */
  readonly exclusive?: boolean | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /**
   * An alternative key file outside the home directory. An existing file keeps its owner and mode. Default
   * `~/.ssh/authorized_keys`.
   */
  readonly path?: string | undefined;
}

const authorizedKeyType: BuiltInType<AuthorizedKeyWant, KeyFile> = {
  name: 'authorizedKey',
  argumentShape: SHAPES.AuthorizedKeyWant,
  title(want) {
    const names = wantedKeys(want).map((key) => key.comment || describeKey(key));
    return `key ${want.state === 'absent' ? 'absent for' : 'of'} ${want.user}: ${names.join(', ') || 'none'}`;
  },
  validate(want) {
    const { user = '', exclusive } = want;
    validateName('user', user, ACCOUNT);
    if (want.path !== undefined) hostPath(want.path);
    // An empty text is more likely an unset variable or an empty file than a decision.
    const revokesAll = exclusive && Array.isArray(want.key) && want.key.length === 0;
    if (wantedKeys(want).length === 0 && !revokesAll)
      throw new Error(`key of ${user} is empty: to remove all keys, set key: [] and exclusive: true`);
  },
  resources: (want) => [...resources(want), ...(want.path === undefined ? [] : [editedResource(want.path)])],
  leaves: (state, want) => keyFileLeaves(state, edited(state.text, want), want),
  predict: keyFileAfter,
  beside(state, want, step) {
    if (edited(state.text, want) !== state.text) refuseWholeFile(state, want, step());
    return state;
  },
  warnings,
  undo: (want, state) =>
    state.newHome !== undefined && want.path === undefined
      ? { files: keyFileLeaves(state, state.text, want, state.newHome) }
      : {},
  builtInRemoval: ({ user, path, ...want }) =>
    wantedKeys({ user, ...want }).map((key) => ({
      type: 'key',
      names: [`key ${describeKey({ ...key, comment: '' })} of ${path ?? user}`],
      want: { user, path, key: formatKey(key) },
      label: `key ${describeKey(key)} of ${user}`,
      isCreated: (_, { text }) => !linesOf(text).some((row) => parseKey(row)?.data === key.data),
    })),
  accounts: ({ user, state }) => (state === 'absent' ? [] : accountsOf({ owner: user })),
  fact: ({ user, path }) => keyFileFact(user, path),
  diff,
  after,
  apply: (want, _changes, state) => writeKeyFile(state.onHost ?? state, edited(state.text, want), want),
  expects: (want) => (state) => expectedKeyFile(after(state, want)),
  assumes({ user }, state, found) {
    const { entry } = state;
    // For other attributes, only the real ids tell whether sshd accepts the file.
    const isPrivate = !exists(entry) || (entry.user === user && entry.mode === 0o600);
    return isPrivate || isDeepStrictEqual(entry, found.entry) ? expectedKeyFile(state) : undefined;
  },
  deferral: {
    key: () => 'keys',
    after(state, want) {
      const next = after(state, want);
      return state.account && next.text !== state.text
        ? { ...next, onHost: state.onHost ?? state }
        : undefined;
    },
  },
};

/**
 * Adds or removes a user's authorized SSH keys.
 * @example
 * authorizedKey({
 *   user: 'deploy',
 *   key: 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB ci',
 *   options: 'restrict',
 * })
 */
export const authorizedKey = defineTask(authorizedKeyType);

function after(state: KeyFile, want: AuthorizedKeyWant): KeyFile {
  return withKeys(state, edited(state.text, want), want);
}

function resources(want: AuthorizedKeyWant): readonly Resource[] {
  const { user, path = user, exclusive } = want;
  const byKey = Map.groupBy(wantedKeys(want), (key) => describeKey({ ...key, comment: '' }));
  const keys = [...byKey].map(([name, entries]) => {
    const joined = (field: 'options' | 'comment') => entries.map((entry) => entry[field]).join('\n');
    return {
      kind: 'key',
      id: `${name} of ${path}`,
      state:
        want.state === 'absent'
          ? 'absent'
          : { exists: true, options: joined('options'), comment: joined('comment') },
    };
  });
  if (want.state === 'absent') return keys;
  const ids = keys.map(({ id }) => id);
  const all: Resource = {
    kind: 'keys',
    id: `of ${path}`,
    state: { keys: ids, exclusive: exclusive || undefined },
    tolerates: (_property, other) =>
      !exclusive || [other['keys']].flat().every((id) => ids.includes(String(id))),
  };
  return [...keys, all];
}

/** The errors never show the text, which may be a private key. */
function wantedKeys({ user, key = [], options, comment, state }: AuthorizedKeyWant): readonly PublicKey[] {
  const keys = linesOf([key].flat().map(reveal).join('\n')).flatMap((line, index) => {
    if (/^\s*(?:#|$)/.test(line)) return [];
    const given = parseKey(line);
    if (!given || (state !== 'absent' && !isComplete(given)))
      throw new Error(
        `line ${index + 1} of the key of ${user} is not a complete public key: give the contents of a .pub file`,
      );
    const text = formatKey({
      ...given,
      options: options ?? given.options,
      comment: comment ?? given.comment,
    });
    const wanted = parseKey(text);
    if (wanted?.data !== given.data || /[\n\r\0]/.test(text))
      throw new Error(
        `key of ${user}: options and comment must be one line, and spaces in options need quotes`,
      );
    return [wanted];
  });
  const identity = (each: PublicKey) => (state === 'absent' ? each.data : `${each.data} ${each.options}`);
  return [...new Map(keys.map((each) => [identity(each), each])).values()];
}

function edited(text: string, want: AuthorizedKeyWant): string {
  const wanted = wantedKeys(want);
  const isOther = (key: PublicKey | undefined) => key && !wanted.some(({ data }) => data === key.data);
  return [...Map.groupBy(wanted, ({ data }) => data)].reduce(
    (rest, [data, entries]) =>
      withKeyLines(rest, data, want.state === 'absent' ? [] : entries.map(formatKey)),
    mapLines(text, (line) =>
      want.exclusive && want.state !== 'absent' && isOther(parseKey(line)) ? undefined : line,
    ),
  );
}

/** Returns the text with exactly these lines for one key, in this order: sshd uses the first line that permits the login. */
function withKeyLines(text: string, data: string, [first, ...others]: readonly string[]): string {
  const hasKey = (line: string) => parseKey(line)?.data === data;
  const next = withOnly(text, hasKey, first);
  return others.length === 0 ? next : spliced(next, linesOf(next).findIndex(hasKey) + 1, 0, others);
}

function diff(state: KeyFile, want: AuthorizedKeyWant, pending: readonly Pending[]): readonly Change[] {
  const changes = keyChanges(keysIn(state.text), keysIn(edited(state.text, want)));
  if (want.state === 'absent' || wantedKeys(want).length === 0) return changes;
  if (want.path !== undefined) {
    requireParent(state.entry, hostPath(want.path), pending);
    return changes;
  }
  requireParent(state.folder, `${state.account?.home}/.ssh`, pending);
  return state.account && isIgnoredBySshd(state)
    ? [...changes, { what: 'permissions', to: `private to ${want.user}` }]
    : changes;
}

function warnings(
  { text, account, isLogin, isHomeOpen, isHomeForeign }: KeyFile,
  want: AuthorizedKeyWant,
): readonly string[] {
  const [before, left] = [keysIn(text), keysIn(edited(text, want))];
  const lost = before.filter((key) => !left.some(({ data }) => data === key.data));
  const found = [];
  if (isLogin && lost.length > 0 && (want.exclusive || lost.length === before.length))
    found.push(
      `this run logs in as ${want.user}, who loses the keys ${lost.map(describeKey).join(', ')}: if it uses one of them, the next login fails`,
    );
  if (isHomeOpen && want.state !== 'absent' && left.length > 0)
    found.push(
      `sshd ignores the keys of ${want.user}, because others can write to ${account?.home}: add permissions({ path: '${account?.home}', mode: 'go-w' })`,
    );
  if (isHomeForeign && want.state !== 'absent' && left.length > 0)
    found.push(
      `sshd ignores the keys of ${want.user}, because another user owns ${account?.home}: give ${want.user} another home, or add permissions({ path: '${account?.home}', owner: '${want.user}' })`,
    );
  return found;
}

function keysIn(text: string): readonly PublicKey[] {
  return linesOf(text).flatMap((line) => parseKey(line) ?? []);
}

function keyChanges(before: readonly PublicKey[], after: readonly PublicKey[]): readonly Change[] {
  return [...new Set([...before, ...after].map(({ data }) => data))].flatMap((data) => {
    const [from, to] = [before, after].map(
      (keys) =>
        keys
          .filter((key) => key.data === data)
          .map((key) => `${key.options} ${describeKey(key)}`.trim())
          .join(', ') || 'absent',
    );
    return from === to ? [] : [{ what: 'key', from, to }];
  });
}

/** Undefined for a comment, and for any other line that has no key. */
function parseKey(line: string): PublicKey | undefined {
  const [, options = '', type, data, comment = ''] = KEY_LINE.exec(line.trim()) ?? [];
  return type && data ? { options, type, data, comment } : undefined;
}

function formatKey({ options, type, data, comment }: PublicKey): string {
  return [options, type, data, comment].filter(Boolean).join(' ');
}

/** The fingerprint as `ssh-keygen -l` prints it, and the comment. */
function describeKey({ data, comment }: PublicKey): string {
  return `SHA256:${createHash('sha256').update(data, 'base64').digest('base64').replace(/=$/, '')} ${comment}`.trim();
}

/** False for a key that was cut off: its data are fields with a length, of which the first is the type. */
function isComplete({ type, data }: PublicKey): boolean {
  const bytes = Buffer.from(data, 'base64');
  let [at, fields] = [0, 0];
  for (; at + 4 <= bytes.length; fields += 1) at += 4 + bytes.readUInt32BE(at);
  return at === bytes.length && fields > 1 && bytes.toString('latin1', 4, 4 + type.length) === type;
}

import { defineTask } from '../../model/define-task.ts';
import type { Apply, Change, Expectation, Pending, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  setChanged,
  validateAttributes,
  withOctalMode,
} from '../files/support/attributes.ts';
import { type Entry, entryProbe, exists, isPrivate, parseEntry } from '../files/support/entry.ts';
import { newParents } from '../files/support/home-parents.ts';
import { withOwnerAliases } from '../files/support/owner-aliases.ts';
import { replaceFile } from '../files/support/replace.ts';
import { exposure, PRIVATE_KEY, privateKeyTest } from '../files/support/secret-mode.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { existingPathError } from '../support/existing-path.ts';
import { expectedEntry } from '../support/expected.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { fetchedResource, fileResource, pathAfter, pathResource } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { forChanges } from '../support/programs.ts';
import {
  contentProbe,
  MODIFIED,
  NO_RECORD,
  OTHER_URL,
  originProbe,
  recordOrigin,
  UNRECORDED,
} from './download-origin.ts';
import {
  absoluteSource,
  assumedNew,
  isSmall,
  knownSum,
  localSource,
  obtain,
  parseSource,
  type Sourced,
  type SourceState,
  sourceProbe,
  sourcePrograms,
  sourceRow,
  sourceSum,
  validateSource,
} from './source.ts';

/**
 * The task copies a file without showing a diff. A new file gets mode 0644, or 0600 if it is a private key. Any other
 * copy of an `onHost` file gets the original's mode. Without `sha256`, a file is downloaded again when its URL changes;
 * the task fails instead if the file was modified after its download. A file that ts-play has not downloaded is
 * compared with the URL once, and replaced if it differs.
 */
export interface DownloadWant extends Sourced, Attributes {
  /** Absolute path on the host; missing parents are created. */
  readonly to: string;
  /**
   * If true, a URL without `sha256` is downloaded and compared on every run, even in check mode. If false, an existing
   * file keeps its content, owner and mode. Default: the file is updated when its source or URL changes. With `sha256` or a
   * source that is not a URL, a modified file is also replaced, with a warning.
   */
  readonly update?: boolean | undefined;
}

interface DownloadState {
  readonly entry: Entry;
  /** Empty if there is no file. */
  readonly sha256: string;
  readonly source?: SourceState;
  /** The checksum of what the URL returns now, if it was asked. */
  readonly served: string | undefined;
  /** What the records of earlier downloads say about the file. */
  readonly origin: (typeof ORIGINS)[number] | undefined;
  /** Whether the source is a private key. For a URL that was not asked, the existing file stands for it. */
  readonly hasPrivateKey: boolean;
}

const ORIGINS = [OTHER_URL, MODIFIED, UNRECORDED, NO_RECORD] as const;

/** The last row of a probe that has found a private key. */
const KEY_ROW = 'private key';

export const downloadType: TaskType<DownloadWant, DownloadState> = {
  name: 'download',
  argumentShape: SHAPES.DownloadWant,
  title: ({ to }) => `download ${to}`,
  resources: (want) => [
    fileResource(want.to, want, fingerprint(knownSum(want) ?? JSON.stringify(want.source))),
  ],
  leaves: (state, want) => [
    pathResource(
      want.to,
      {
        sha256: knownSum(want) ?? state.source?.sha256 ?? state.served,
        ...(want.update === false && { content: 'download' }),
      },
      attributesAfter(want, state),
    ),
  ],
  predict(now, { to }, pending) {
    const { entry, sha256 = '' } = pathAfter(pending, to, now);
    const isModified = now.origin === OTHER_URL && sha256 !== now.sha256;
    return { ...now, entry, sha256, origin: isModified ? MODIFIED : now.origin };
  },
  undo: ({ to }) => ({ files: [fetchedResource(to, 'file')] }),
  localPaths: absoluteSource,
  validate(want) {
    hostPath(want.to);
    validateAttributes(want);
    validateSource('a download', want);
  },
  fact: (want) =>
    withOwnerAliases(want, {
      name: `checksum of ${want.to}`,
      script: lines(
        sourceProbe(want),
        entryProbe(hostPath(want.to)),
        sh`if [ -f "$p" ]; then sum=$(sha256sum <"$p"); echo "$sum"; fi`,
        want.update === undefined &&
          ('url' in want.source && want.sha256 === undefined
            ? originProbe(hostPath(want.to), want.source.url, servedProbe(want))
            : contentProbe(hostPath(want.to))),
        isAskedAgain(want) && servedProbe(want),
        mayGetKey(want) && keyProbe('onHost' in want.source ? sh`${hostPath(want.source.onHost)}` : sh`"$p"`),
      ),
      parse: (reply) => parse(reply, want),
    }),
  accounts: accountsOf,
  programs: (want) => sourcePrograms(want, isAskedAgain(want) ? undefined : forChanges('file')),
  warnings,
  diff,
  apply,
  expects: (want) => (isSmall(want) && !isAskedAgain(want) ? (state) => expected(want, state) : undefined),
  assumes: (_, state) => assumedNew(state),
};

/**
 * Copies a file from a URL, the controller or the host, without showing a diff.
 * @example
 * download({ source: { url: 'https://example.org/tool-1.4' }, to: '/opt/tool-1.4', mode: '0755' })
 */
export const download = defineTask(downloadType);

function warnings({ entry, origin }: DownloadState, want: DownloadWant): readonly string[] {
  const loss = `${want.to} is replaced, although it may have been modified: its content matches no recorded download. Set update: true to always replace it, or update: false to keep it`;
  return origin === UNRECORDED && exists(entry) ? [loss] : [];
}

function isAskedAgain({ update, source, sha256 }: DownloadWant): boolean {
  return update === true && 'url' in source && sha256 === undefined;
}

/** Whether only the host can tell that the content needs a private mode. */
function mayGetKey({ mode, source, update }: DownloadWant): boolean {
  return mode === undefined && update !== false && !('path' in source);
}

/** Prints {@link KEY_ROW} if the file is a private key. */
function keyProbe(file: Script): Script {
  return sh`if [ -f ${file} ] && [ -r ${file} ] && ${privateKeyTest(file)}; then echo ${KEY_ROW}; fi`;
}

/** Makes a new private key private, and refuses to put one into a world-readable file. */
function protectKey({ to }: DownloadWant, entry: Entry): Script {
  const action = exists(entry)
    ? sh`printf '%s\n' ${exposure(to, PRIVATE_KEY)} >&2; exit 1`
    : sh`chmod 600 "$candidate"`;
  return sh`if ${privateKeyTest(sh`"$candidate"`)}; then ${action}; fi`;
}

/** Prints the checksum of the URL's content, if there is a file to compare it with. */
function servedProbe(want: DownloadWant): Script {
  return sh`if [ -f "$p" ]; then (
set -e
copy=$(mktemp /var/tmp/ts-play.XXXXXX); trap 'rm -f -- "$copy"' EXIT; trap 'exit 143' HUP INT TERM
${obtain(want, undefined, sh`"$copy"`).script}
sha256sum <"$copy"
${mayGetKey(want) ? keyProbe(sh`"$copy"`) : sh`:`}
); [ $? = 0 ] || echo failed; fi`;
}

function parse({ stdout, stderr }: Reply, want: DownloadWant): DownloadState {
  const { to } = want;
  const { rows, ...source } = parseSource(stdout);
  const [first, sum = '', served] = rows.filter((row) => row !== KEY_ROW);
  const entry = parseEntry(first, to);
  if (entry.kind === 'directory')
    throw existingPathError(to, `${to} is a directory: add the name of the file`);
  if (entry.kind === 'other') throw existingPathError(to, `${to} is not a regular file`);
  if (entry.kind === 'broken') throw new Error(`${to} is a dangling symbolic link`);
  if (served === 'failed') {
    const advice = want.update
      ? ''
      : '; to keep the existing file without a comparison, set sha256 or update: false';
    throw new Error(`can't download the source of ${to}: ${stderr.trim()}${advice}`);
  }
  const sha256 = sum.slice(0, 64);
  const origin = ORIGINS.find((each) => each === served);
  // An unrecorded file matters only if the source is known to replace it.
  const isKept = origin === UNRECORDED && (knownSum(want) ?? source.source?.sha256 ?? sha256) === sha256;
  return {
    entry,
    sha256,
    ...source,
    served: served && !origin ? served.slice(0, 64) : undefined,
    origin: isKept ? undefined : origin,
    hasPrivateKey: rows.includes(KEY_ROW),
  };
}

function diff(
  { entry, sha256, source, served, origin, hasPrivateKey }: DownloadState,
  want: DownloadWant,
  pending: readonly Pending[],
): readonly Change[] {
  if (want.update === false && exists(entry)) return [];
  if (origin === MODIFIED && exists(entry))
    throw new Error(
      `${want.to} has a new URL, but was modified after its download: delete it to download it again, set update: true to replace it whenever it differs, or set update: false to keep it`,
    );
  const secrecy = hasPrivateKey ? PRIVATE_KEY : localSource(want)?.secrecy;
  if (secrecy && want.mode === undefined && exists(entry) && !isPrivate(entry))
    throw existingPathError(want.to, exposure(want.to, secrecy));
  const wanted = served ?? (sha256 === knownSum(want) ? sha256 : sourceSum(want, source, pending));
  // The checksum of a guessable secret would reveal it.
  const isSecret = localSource(want)?.decrypted !== undefined;
  const to = isSecret || wanted === undefined ? 'present' : wanted.slice(0, 12);
  if (!exists(entry)) return [{ what: 'file', from: 'absent', to }];
  if (origin === OTHER_URL)
    return [{ what: 'file', from: 'previous URL', to: 'new URL' }, ...attributeChanges(entry, want)];
  const sums = isSecret ? {} : { from: sha256.slice(0, 12), to };
  const content = (wanted ?? sha256) === sha256 ? [] : [{ what: 'file', ...sums }];
  return [...content, ...attributeChanges(entry, want)];
}

function apply(want: DownloadWant, changes: readonly Change[], state: DownloadState): Apply {
  const { entry, source, sha256 } = state;
  const path = hostPath(want.to);
  const url = 'url' in want.source ? want.source.url : undefined;
  const isFirstComparison = state.served !== undefined && !isAskedAgain(want);
  if (!changes.some(({ what }) => what === 'file')) {
    const attributes = changes.length > 0 ? setChanged(sh`${path}`, want, changes) : sh``;
    return { script: isFirstComparison ? sh`${attributes}${recordOrigin(path, url)}` : attributes };
  }
  const { script, uploads } = obtain(want, sourceSum(want, source, []), sh`"$candidate"`);
  const content = lines(
    script,
    sh`[ "$from" = "$candidate" ] || cat <"$from" >"$candidate"`,
    url !== undefined && mayGetKey(want) && !isPrivate(entry) && protectKey(want, entry),
  );
  const attributes = attributesAfter(want, state);
  const write = lines(newParents(path), replaceFile({ path, content, attributes }));
  return {
    script: sh`${write}${recordOrigin(path, url, isFirstComparison && exists(entry) ? sha256 : undefined)}`,
    uploads,
    // Some URLs return something else each time.
    ...(isAskedAgain(want) && { probe: downloadType.fact({ ...want, update: false }).script }),
  };
}

/** Any further row, such as that of a private key, needs the controller. */
function expected(want: DownloadWant, state: DownloadState): Expectation {
  const sum = knownSum(want) ?? state.source?.sha256;
  const line = expectedEntry('file', state.entry, attributesAfter(want, state));
  return {
    test: sh`case $answer in *'  -'?*) false ;; ${sourceRow(state.source)}${line}${'\n'}${sum ?? sh`*`}'  -') ;; *) false ;; esac`,
  };
}

function attributesAfter(want: DownloadWant, { entry, source, hasPrivateKey }: DownloadState): Attributes {
  if (exists(entry)) return want;
  if (hasPrivateKey || localSource(want)?.secrecy) return withOctalMode(want, 0o600);
  return source ? withOctalMode(want, source.mode & 0o777) : want;
}

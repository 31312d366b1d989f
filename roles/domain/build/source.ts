import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { inputError, messageOf, type ValidateContext, workingDirectory } from '../../../lib/index.ts';

/** Where a source archive comes from: a file on the controller, or a URL that the building host downloads. */
export type Source = { readonly path: string } | { readonly url: string; readonly isUpstream?: true };

/** Parses the value of a source variable. */
export function sourceOf(text: string): Source {
  return /^[a-z]+:\/\//i.test(text) ? { url: text } : { path: resolve(workingDirectory(), text) };
}

/** Where the makers of a program publish its source. */
export interface Upstream {
  /** Also the prefix of its variables. */
  readonly name: string;
  url(version: string): string;
  /** The sha256 of archives, by version. */
  readonly sums: Readonly<Record<string, string>>;
  /** How the user gets the sha256 of another version. */
  findSum(version: string): string;
}

/** An archive, and the sha256 that it must have. */
interface PinnedSource {
  readonly source: Source;
  readonly sha256: string;
}

/**
 * The source of a build. What the variables don't set follows from the version.
 * @throws PlayError `input` when the sha256 is unknown
 */
export function requireSource(
  { name, url, sums, findSum }: Upstream,
  version: string,
  text: string | undefined,
  sha256 = sums[version],
): PinnedSource {
  if (sha256 !== undefined)
    return { source: text === undefined ? { url: url(version), isUpstream: true } : sourceOf(text), sha256 };
  throw inputError(`${name}_sha256 is missing: a build of version ${version} from source needs it`, {
    why: `it is built in only for the versions ${Object.keys(sums).join(', ')}`,
    next: `set ${name}_sha256: ${findSum(version)}\nor use the distribution's package: ${name}_install: package`,
  });
}

/** Checks a source without contacting a host: a local file must exist and have the sha256. */
export function validateSource(
  { name, source, sha256 }: PinnedSource & Pick<Upstream, 'name'>,
  { designOnly = false }: Pick<ValidateContext, 'designOnly'> = {},
): void {
  const names = { source: `${name}_source`, sha256: `${name}_sha256` };
  if ('url' in source) {
    const url = URL.canParse(source.url) ? new URL(source.url) : undefined;
    if (!url || !/^https?:$/.test(url.protocol)) {
      throw inputError(`${names.source} is neither a path nor an http(s) URL: ${source.url}`);
    }
    if (url.username || url.password) {
      throw inputError(`${names.source} must not contain a login: every user of the host could read it`);
    }
    return;
  }
  if (designOnly) return;
  const actual = localSha256(source.path, names.source);
  if (actual === sha256) return;
  throw inputError(
    `${source.path} does not match ${names.sha256}: its sha256 is ${actual}, expected ${sha256}`,
    { next: `check which of the two is right before you change ${names.sha256}` },
  );
}

const hashes = new Map<string, string>();

/** Hashes a file again only if its size or ctime has changed. */
function localSha256(path: string, variable: string): string {
  try {
    const { size, ctimeMs } = statSync(path);
    const key = `${path}\0${size}\0${ctimeMs}`;
    return hashes.getOrInsertComputed(key, () =>
      createHash('sha256').update(readFileSync(path)).digest('hex'),
    );
  } catch (cause) {
    throw inputError(`${variable} names a file that the controller can't read: ${path}`, {
      why: messageOf(cause),
      next: `download the source, or set ${variable} to its http(s) URL`,
      cause,
    });
  }
}

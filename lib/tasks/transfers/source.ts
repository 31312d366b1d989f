import { posix } from 'node:path';
import type { Program } from '../../model/programs.ts';
import { INLINE_UPLOAD_LIMIT, type Pending, type Upload, uploadedPath } from '../../model/task.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { requireSha256, validateSha256 } from '../files/support/checksum.ts';
import type { Entry } from '../files/support/entry.ts';
import { type SourceFile, sourceFile, uploadOf } from '../files/support/source-file.ts';
import { validateLogin } from '../support/curl-config.ts';
import { type DownloadOptions, downloadTo, hasLogin, validateUrl, verify } from '../support/download.ts';
import { hostPath } from '../support/paths.ts';
import { willExist } from '../support/pending.ts';

/** Where a file comes from. */
export interface Sourced extends DownloadOptions {
  /** A path on the controller, a URL (needs curl or wget on the host), or an absolute path on the host. */
  readonly source: { readonly path: string } | { readonly url: string } | { readonly onHost: string };
  /** The checksum in hex. Without it, downloads are not verified and changes at the URL are not detected. */
  readonly sha256?: string;
  /** If false, a controller file that is encrypted with Ansible Vault is copied without decryption. Default `true`. */
  readonly decrypt?: boolean | undefined;
}

/** A source on the host. */
export interface SourceState {
  readonly sha256: string;
  readonly mode: number;
}

/** Makes a path on the controller absolute. */
export function absoluteSource<W extends Sourced>(want: W, absolute: (path: string) => string): W {
  return 'path' in want.source ? { ...want, source: { path: absolute(want.source.path) } } : want;
}

/** Throws for a wrong checksum or source. @param what the thing at the source, as in `an archive` */
export function validateSource(what: string, want: Sourced): void {
  const { source, sha256 } = want;
  // Neither an unset variable nor another name for the checksum must turn the check off.
  const other = Object.keys(want).find((key) => /^(?:sha|md5|checksum)/i.test(key));
  if ('sha256' in want) validateSha256(String(sha256));
  else if (other) throw new Error(`${what} has no argument ${other}: use sha256`);
  if ('url' in source) validateUrl(what, source.url, '; use user and password');
  else if ('onHost' in source) hostPath(source.onHost);
  if (!('path' in source) && want.decrypt)
    throw new Error(`only a file on the controller can be decrypted: remove decrypt from ${what}`);
  const { ca, insecure, timeout } = want;
  if (!('url' in source) && (ca ?? insecure ?? timeout) !== undefined)
    throw new Error(`ca, insecure and timeout are for a URL: remove them from ${what}`);
  if (!('url' in source) && (want.user ?? want.password ?? want.headers) !== undefined)
    throw new Error(
      `user, password and headers are for a URL: remove them from ${what}; use owner to set the owner of the files`,
    );
  if (want.user !== undefined && want.password === undefined)
    throw new Error(`${what} has a user, but no password: give one, or use owner for the owner of the files`);
  validateLogin(what, want);
  if (ca !== undefined) hostPath(ca);
  if ('path' in source) validateLocal(sourceFile(source.path, want.decrypt), sha256);
}

function validateLocal(file: SourceFile, sha256 = file.sha256): void {
  if (file.decrypted && file.sha256 !== sha256.toLowerCase())
    throw new Error(
      `the decrypted content of ${file.path} does not have sha256 ${sha256}: correct sha256, or set decrypt: false`,
    );
  requireSha256(file, sha256);
}

/** The source, if it is on the controller. */
export function localSource({ source, decrypt }: Sourced): SourceFile | undefined {
  return 'path' in source ? sourceFile(source.path, decrypt) : undefined;
}

/** The name of the file, without its directory. */
export function sourceName({ source }: Sourced): string {
  if ('url' in source) return posix.basename(new URL(source.url).pathname);
  return posix.basename('path' in source ? source.path : source.onHost);
}

/** The checksum, if the controller knows it. */
export function knownSum(want: Sourced): string | undefined {
  return want.sha256?.toLowerCase() ?? localSource(want)?.sha256;
}

/** What the host needs to get the source. */
export function sourcePrograms(want: Sourced, isFor: Program['isFor']): readonly Program[] {
  if (!('url' in want.source)) return [];
  if (hasLogin(want)) return [{ name: 'curl', isFor }];
  return [{ name: 'curl or wget', from: 'curl', test: sh`command -v curl || command -v wget`, isFor }];
}

/** Prints the first row of a probe, if the source is a readable file on the host. */
export function sourceProbe({ source }: Sourced): Script | undefined {
  if (!('onHost' in source)) return undefined;
  return sh`p=${hostPath(source.onHost)}
if [ -f "$p" ] && h=$(sha256sum <"$p"); then echo "source \${h%% *} $(stat -L -c %a -- "$p")"; fi`;
}

/** Whether the change can share a round trip with others. */
export function isSmall(want: Sourced): boolean {
  return (localSource(want)?.size ?? 0) <= INLINE_UPLOAD_LIMIT;
}

/** What {@link sourceProbe} prints for this state. */
export function sourceRow(source: SourceState | undefined): Script {
  return source ? sh`${`source ${source.sha256} ${source.mode.toString(8)}\n`}` : sh``;
}

/** The `assumes` of a destination that does not exist yet. Its script creates the missing parents. */
export function assumedNew({
  entry,
  source,
}: {
  readonly entry: Entry;
  readonly source?: SourceState;
}): Script | undefined {
  const row = sourceRow(source);
  return entry.kind === 'absent' || entry.kind === 'orphan' ? sh`${row}absent|${row}orphan` : undefined;
}

/** Separates the row of {@link sourceProbe} from the others. */
export function parseSource(stdout: string): {
  readonly source?: SourceState;
  readonly rows: readonly string[];
} {
  const rows = stdout.split('\n');
  const [, sha256, mode = ''] = /^source (\w{64}) (\d+)/.exec(stdout) ?? [];
  return sha256 === undefined
    ? { rows }
    : { source: { sha256, mode: Number.parseInt(mode, 8) }, rows: rows.slice(1) };
}

/** The checksum of the source; undefined for a URL without one. Throws if a source on the host can't be used. */
export function sourceSum(
  want: Sourced,
  found: SourceState | undefined,
  pending: readonly Pending[],
): string | undefined {
  const known = knownSum(want);
  if (!('onHost' in want.source)) return known;
  const path = hostPath(want.source.onHost);
  if (willExist(pending, path, false)) throw new Error(`the content of ${path} is not known yet`);
  if (!found || !willExist(pending, path, true))
    throw new Error(`${path} is not a readable file on the host`);
  if (known !== undefined && known !== found.sha256)
    throw new Error(`${path} has sha256 ${found.sha256}, not ${known}`);
  return found.sha256;
}

/**
 * Sets `$from` to the path of a file with the verified content.
 * @param spare where to download it, as a quoted shell word
 */
export function obtain(
  want: Sourced,
  sha256: string | undefined,
  spare: Script,
): { readonly script: Script; readonly uploads: readonly Upload[] } {
  const { source } = want;
  if ('path' in source) {
    const local = sourceFile(source.path, want.decrypt);
    const upload = uploadOf({ ...local, sha256: sha256 ?? local.sha256 });
    const from = sh`from=${uploadedPath(upload)}`;
    const check = local.decrypted && verify(local.path, new Secret(local.sha256), sh`"$from"`);
    return { script: check ? lines(from, check) : from, uploads: [upload] };
  }
  const script =
    'url' in source
      ? lines(downloadTo(source.url, sha256, spare, 'give the source as a path', want), sh`from=${spare}`)
      : lines(sh`from=${source.onHost}`, sha256 !== undefined && verify(source.onHost, sha256, sh`"$from"`));
  return { script, uploads: [] };
}

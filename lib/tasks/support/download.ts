import type { Secret } from '../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { PositiveInteger } from '../../util/shapes/scalars.ts';
import type { Login } from './curl-config.ts';
import { requireProgram } from './programs.ts';
import { followRedirects } from './redirects.ts';

/** How the host reaches a URL. A login and headers need curl. After a redirect, another server does not get the login. */
export interface DownloadOptions extends Login {
  /** A CA certificate file on the host. Default: the system's CAs. */
  readonly ca?: string | undefined;
  /** Accept any TLS certificate. Set `sha256` as well, or the download is not verified at all. */
  readonly insecure?: boolean | undefined;
  /** The connection timeout in seconds. Default 20. */
  readonly timeout?: PositiveInteger | undefined;
}

/** Throws if it is not an http(s) URL, or contains a login. @param what the thing at the URL, as in `an archive` */
export function validateUrl(what: string, url: string, advice = ''): void {
  const parsed = URL.canParse(url) && !/\s/.test(url) ? new URL(url) : undefined;
  if (!parsed || !/^https?:$/.test(parsed.protocol)) throw new Error(`'${url}' is not an http(s) URL`);
  if (parsed.username || parsed.password)
    throw new Error(
      `the URL of ${what} can't contain credentials: every user of the host could read it${advice}`,
    );
}

/**
 * Returns shell code that downloads a URL to a file with curl or wget, and verifies its checksum.
 * @param file the path, as a quoted shell word
 * @param otherwise what to do if the host can't download, as in `give the archive as a path`
 */
export function downloadTo(
  url: string,
  sha256: string | undefined,
  file: Script,
  otherwise: string,
  options: DownloadOptions = {},
): Script {
  const { ca, insecure, timeout = 20 } = options;
  const curl = [timeout, ...(ca ? ['--cacert', ca] : []), ...(insecure ? ['--insecure'] : [])];
  const check = sha256 === undefined ? sh`:` : verify(url, sha256, file);
  if (hasLogin(options)) {
    const ask = sh`next=$(printf %s "$request" | curl -fgsS --retry 3 --connect-timeout ${curl} -K - -o ${file} -w '%{redirect_url}') || exit`;
    return lines(requireProgram('curl'), followRedirects(url, options, ask), check);
  }
  const wget = [
    timeout,
    ...(ca ? ['--ca-certificate', ca] : []),
    ...(insecure ? ['--no-check-certificate'] : []),
  ];
  return sh`if command -v curl >/dev/null; then
  curl -fgsSL --retry 3 --connect-timeout ${curl} -o ${file} -- ${url} </dev/null
elif command -v wget >/dev/null; then
  wget -q -T ${wget} -O ${file} -- ${url} </dev/null
else printf 'the host has neither curl nor wget: install one, or %s\n' ${otherwise} >&2; exit 1; fi
${check}`;
}

/** Whether a download needs curl. */
export function hasLogin({ user, headers = {} }: Login): boolean {
  return user !== undefined || Object.keys(headers).length > 0;
}

/** Ends the script if a file, a quoted shell word, has another checksum. */
export function verify(name: string, sha256: string | Secret, file: Script): Script {
  return sh`got=$(sha256sum <${file})
if [ "\${got%% *}" != ${sha256} ]; then
  printf '%s has sha256 %s, not %s\n' ${name} "\${got%% *}" ${sha256} >&2; exit 1
fi`;
}

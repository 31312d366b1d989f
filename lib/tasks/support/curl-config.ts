// Options that curl reads from its stdin: every user of a host can read a command line.

import { publicLines } from '../../util/secrets/redact.ts';
import { reveal, Secret } from '../../util/secrets/secret.ts';
import { validateName } from './names.ts';

/** Who asks a server. */
export interface Login {
  /**
   * Request headers. After a redirect to another server, only the `Accept…`, `Range` and `User-Agent` headers are sent.
   */
  readonly headers?: Readonly<Record<string, string | Secret>> | undefined;
  /** The user name for basic authentication. */
  readonly user?: string | undefined;
  /** The password for `user`. */
  readonly password?: string | Secret | undefined;
}

export type Open = (value: string | number | Secret) => string;
export type CurlOption = readonly [string, string | number | boolean | Secret | undefined];

/** A text that is secret if one of its parts is. */
export function composed(make: (open: Open) => string): string | Secret {
  let isSecret = false;
  const text = make((value) => {
    isSecret ||= value instanceof Secret;
    return value instanceof Secret ? value.reveal() : String(value);
  });
  if (!isSecret) return text;
  // Only the lines with a secret part are masked in output.
  publicLines().set(
    text,
    new Set(make((value) => (value instanceof Secret ? '\0' : String(value))).split('\n')),
  );
  return new Secret(text);
}

/** @param name the request, for errors */
export function validateLogin(name: string, { headers = {}, user, password }: Login): void {
  for (const [header, value] of Object.entries(headers)) {
    validateName('header', header, /^[\w.-]+$/);
    if (/[\n\r\0]/.test(reveal(value)))
      throw new Error(`${name}: the header ${header} must be one line of text`);
  }
  if (password !== undefined && user === undefined) throw new Error(`${name} has a password, but no user`);
}

export function loginOptions(
  { headers = {}, user, password = '' }: Login,
  open: Open,
): readonly CurlOption[] {
  return [
    ...Object.entries(headers).map(([name, value]) => ['header', `${name}: ${open(value)}`] as const),
    ['user', user !== undefined && `${user}:${open(password)}`],
  ];
}

/** In the format of `curl --config`. */
export function curlConfig(options: readonly CurlOption[], open: Open): string {
  return options
    .flatMap(([name, value = false]) => {
      if (typeof value === 'boolean') return value ? [name] : [];
      return [`${name} = ${JSON.stringify(open(value))}`];
    })
    .join('\n');
}

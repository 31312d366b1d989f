import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import { homeDirectory, localUser } from '../../../util/files/home.ts';
import { absolutePath } from '../../../util/working-directory.ts';

/** The values of OpenSSH's tokens, such as `%h`. */
export interface Tokens {
  /** `%n`: the name as given. */
  readonly name: string;
  /** `%h`: the address to connect to. */
  readonly address: string;
  readonly port: number;
  /** `%r`: the login user. */
  readonly user: string;
  readonly hostKeyAlias?: string | undefined;
}

/** By the letter after `%`. */
const VALUES: Readonly<Record<string, (tokens: Tokens) => string>> = {
  '%': () => '%',
  h: ({ address }) => address,
  n: ({ name }) => name,
  p: ({ port }) => String(port),
  r: ({ user }) => user,
  k: ({ name, hostKeyAlias }) => hostKeyAlias ?? name,
  d: () => homeDirectory(),
  u: () => localUser(),
  i: () => String(process.getuid?.() ?? ''),
  l: () => hostname(),
  L: () => hostname().replace(/\..*$/s, ''),
  j: () => '',
  C: ({ address, port, user }) =>
    createHash('sha1').update(`${hostname()}${address}${port}${user}`).digest('hex'),
};

/** Makes a path absolute: `~` is the home folder, and a relative path starts in the current folder. */
export function absolute(path: string): string {
  return absolutePath(path.replace(/^(?:~|%d)(?=\/|$)/, homeDirectory()));
}

/** Replaces OpenSSH's tokens. @throws Error with one sentence for an unknown one */
export function expandTokens(text: string, tokens: Tokens): string {
  return text.replace(/%(.?)/gs, (token, letter: string) => {
    const value = VALUES[letter]?.(tokens);
    if (value === undefined) throw new Error(`the token ${token} is unknown: ${text}`);
    return value;
  });
}

/** A path from an ssh_config file: with tokens, `~` and variables of the environment. @throws Error */
export function expandPath(path: string, tokens: Tokens): string {
  const expanded = expandTokens(path, tokens).replace(/\$\{(\w+)\}/g, (_, name: string) => {
    const value = process.env[name];
    if (value === undefined) throw new Error(`the environment variable ${name} is not set: ${path}`);
    return value;
  });
  return absolute(expanded);
}

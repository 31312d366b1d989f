import { createHash } from 'node:crypto';
import { homedir, hostname, userInfo } from 'node:os';
import { resolve } from 'node:path';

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

/** Makes a path absolute: `~` is the home folder, and a relative path starts in the current folder. */
export function absolute(path: string): string {
  return resolve(path.replace(/^(?:~|%d)(?=\/|$)/, homedir()));
}

/** Replaces OpenSSH's tokens. @throws Error with one sentence for an unknown one */
export function expandTokens(text: string, tokens: Tokens): string {
  return text.replace(/%(.?)/gs, (token, letter: string) => {
    const value = tokenValue(letter, tokens);
    if (value === undefined) throw new Error(`the token ${token} is unknown: ${text}`);
    return value;
  });
}

/** A path from an ssh_config file: with tokens, `~` and variables of the environment. @throws Error */
export function expandPath(path: string, tokens: Tokens): string {
  const expanded = expandTokens(path, tokens).replace(/\$\{(\w+)\}/g, (_, name: string) => {
    const value = process.env[name];
    if (value === undefined) throw new Error(`the environment has no variable ${name}: ${path}`);
    return value;
  });
  return absolute(expanded);
}

function tokenValue(letter: string, { name, address, port, user, hostKeyAlias }: Tokens): string | undefined {
  switch (letter) {
    case '%':
      return '%';
    case 'h':
      return address;
    case 'n':
      return name;
    case 'p':
      return String(port);
    case 'r':
      return user;
    case 'k':
      return hostKeyAlias ?? name;
    case 'd':
      return homedir();
    case 'u':
      return userInfo().username;
    case 'i':
      return String(process.getuid?.() ?? '');
    case 'l':
      return hostname();
    case 'L':
      return hostname().replace(/\..*$/s, '');
    case 'j':
      return '';
    case 'C':
      return createHash('sha1').update(`${hostname()}${address}${port}${user}`).digest('hex');
  }
  return undefined;
}

import type { AlgorithmOption, HostKeyChecking, SharedSettings } from '../target.ts';
import { splitWords } from './words.ts';

/** What a host is reached through: the value of ProxyJump or of ProxyCommand. */
export interface ProxyOption {
  readonly kind: 'jump' | 'command' | 'none';
  readonly value: string;
  /** The place where it is set, as `file:line`. */
  readonly from?: string;
  /** `ProxyJump none`: a later ProxyCommand still counts, as in OpenSSH. */
  readonly isOnlyJump?: boolean;
}

/** The options that list algorithms, by their names in lower case. */
const ALGORITHMS: Readonly<Record<string, AlgorithmOption>> = {
  kexalgorithms: 'KexAlgorithms',
  ciphers: 'Ciphers',
  macs: 'MACs',
  hostkeyalgorithms: 'HostKeyAlgorithms',
  pubkeyacceptedalgorithms: 'PubkeyAcceptedAlgorithms',
  pubkeyacceptedkeytypes: 'PubkeyAcceptedAlgorithms',
  casignaturealgorithms: 'CASignatureAlgorithms',
};

/** Settings in the words of OpenSSH, from an inventory's options or from ssh_config. Missing ones are not set. */
export interface SshOptions extends SharedSettings {
  /** The address to connect to, perhaps with the token `%h`. */
  readonly hostName?: string | undefined;
  readonly port?: number | undefined;
  readonly user?: string | undefined;
  readonly identityFiles?: readonly string[] | undefined;
  /** The path of an agent's socket, `none`, or the name of a variable of the environment. */
  readonly identityAgent?: string | undefined;
  /** `yes`, `no`, the path of an agent's socket, or the name of an environment variable. */
  readonly forwardAgent?: string | undefined;
  readonly userKnownHostsFiles?: readonly string[] | undefined;
  readonly globalKnownHostsFiles?: readonly string[] | undefined;
  readonly hostKeyChecking?: HostKeyChecking | undefined;
  /** The names of authentication methods, in order. */
  readonly preferredAuthentications?: readonly string[] | undefined;
  /** Which authentication methods are allowed, by name; missing ones are. */
  readonly authentications?: Readonly<Record<string, boolean>> | undefined;
  readonly hashKnownHosts?: boolean | undefined;
  readonly proxy?: ProxyOption | undefined;
  /** `-F`: read this file instead of the user's and the system's ssh_config; `none` reads no file. */
  readonly configFile?: string | undefined;
  /** Unsupported options that would make a difference, as written. */
  readonly ignored: readonly string[];
  /** The places of the settings for address, port, login user and jump hosts: `HostName` to `file:line`. */
  readonly from?: Readonly<Record<string, string>> | undefined;
}

/** Options that are still being collected. */
export type Found = { -readonly [Key in keyof SshOptions]: SshOptions[Key] } & { ignored: string[] };

/** The settings whose places errors show: their names, and where they are in {@link SshOptions}. */
const SHOWN: Readonly<Record<string, readonly [string, keyof SshOptions]>> = {
  hostname: ['HostName', 'hostName'],
  port: ['Port', 'port'],
  user: ['User', 'user'],
  proxyjump: ['ProxyJump', 'proxy'],
  proxycommand: ['ProxyCommand', 'proxy'],
};

/** The options that forbid an authentication method. */
const AUTHENTICATIONS: Readonly<Record<string, string>> = {
  pubkeyauthentication: 'publickey',
  passwordauthentication: 'password',
  kbdinteractiveauthentication: 'keyboard-interactive',
  challengeresponseauthentication: 'keyboard-interactive',
};

type Setter = (found: Found, value: string, name: string, words: readonly string[]) => void;

/** An option whose first value counts. If `read` returns undefined, the option stays unset. */
function first<Key extends keyof Found>(
  key: Key,
  read: (value: string, name: string, words: readonly string[]) => Found[Key] | undefined,
): Setter {
  return (found, ...given) => {
    const value = found[key] ?? read(...given);
    if (value !== undefined) found[key] = value;
  };
}

/** An option of which all values count. */
function all(key: 'identityFiles' | 'certificateFiles'): Setter {
  return (found, value) => {
    found[key] = [...(found[key] ?? []), value];
  };
}

const isYes = (value: string) => /^(yes|true)$/i.test(value);

/** The options other than those for proxies and authentication methods. */
const PLAIN: Readonly<Record<string, Setter>> = {
  hostname: first('hostName', String),
  port: first('port', (value, name) => wholeNumber(name, value, 1, 65535)),
  user: first('user', String),
  identityfile: all('identityFiles'),
  certificatefile: all('certificateFiles'),
  identitiesonly: first('identitiesOnly', isYes),
  pkcs11provider: first('keyProvider', String),
  identityagent: first('identityAgent', String),
  forwardagent: first('forwardAgent', String),
  userknownhostsfile: first('userKnownHostsFiles', (_value, _name, words) => words),
  globalknownhostsfile: first('globalKnownHostsFiles', (_value, _name, words) => words),
  stricthostkeychecking: first('hostKeyChecking', hostKeyChecking),
  hostkeyalias: first('hostKeyAlias', String),
  preferredauthentications: first('preferredAuthentications', (value) => value.split(',')),
  hashknownhosts: first('hashKnownHosts', isYes),
  // `none` means the system's own limit, which is minutes; the default limit is more useful.
  connecttimeout: first('connectTimeoutMs', (value, name) =>
    value.toLowerCase() === 'none' ? undefined : wholeNumber(name, seconds(value), 1, 86_400) * 1000,
  ),
  connectionattempts: first('connectionAttempts', (value, name) => wholeNumber(name, value, 1, 2 ** 31)),
  requiredrsasize: first('requiredRsaBits', (value, name) => wholeNumber(name, value, 0, 2 ** 31)),
  ...Object.fromEntries(
    Object.entries(ALGORITHMS).map(([key, option]): [string, Setter] => [
      key,
      (found, value) => {
        found.algorithms = { [option]: value, ...found.algorithms };
      },
    ]),
  ),
  serveraliveinterval: first(
    'keepaliveIntervalMs',
    (value, name) => wholeNumber(name, seconds(value), 0, 86_400) * 1000,
  ),
  serveralivecountmax: first('keepaliveCountMax', (value, name) => wholeNumber(name, value, 1, 1000)),
  addressfamily: first('addressFamily', (value) =>
    /^inet6?$/i.test(value) ? (value.endsWith('6') ? 6 : 4) : undefined,
  ),
};

const SUPPORTED = new Set([...Object.keys({ ...AUTHENTICATIONS, ...PLAIN }), 'proxyjump', 'proxycommand']);

/** Whether {@link setOption} knows the option. */
export function isSupported(name: string): boolean {
  return SUPPORTED.has(name.toLowerCase());
}

/**
 * Sets an option like OpenSSH: the first value counts, except that all identity files and certificates count.
 * @param from the place of the option, as `file:line`
 * @returns false for an option that is not supported
 * @throws Error with one sentence for an invalid value
 */
export function setOption(found: Found, name: string, value: string, from?: string): boolean {
  const option = name.toLowerCase();
  if (!SUPPORTED.has(option)) return false;
  const [shown, key] = SHOWN[option] ?? [];
  if (from !== undefined && shown !== undefined && key !== undefined && found[key] === undefined)
    found.from = { ...found.from, [shown]: from };
  if (option === 'proxyjump' || option === 'proxycommand') {
    if (found.proxy === undefined || (found.proxy.isOnlyJump && option === 'proxycommand'))
      found.proxy = proxyOf(option === 'proxyjump', value, from);
    return true;
  }
  const method = AUTHENTICATIONS[option];
  if (method !== undefined) {
    found.authentications = { [method]: !/^(no|false)$/i.test(value), ...found.authentications };
    return true;
  }
  const words = splitWords(value);
  PLAIN[option]?.(found, words.join(' '), name, words);
  return true;
}

function proxyOf(isJump: boolean, value: string, from: string | undefined): ProxyOption {
  const isNone = value.toLowerCase() === 'none';
  return {
    kind: isNone ? 'none' : isJump ? 'jump' : 'command',
    value,
    ...(from === undefined ? {} : { from }),
    ...(isNone && isJump ? { isOnlyJump: true } : {}),
  };
}

function hostKeyChecking(value: string): HostKeyChecking {
  const word = value.toLowerCase();
  if (word === 'accept-new') return 'accept-new';
  if (word === 'no' || word === 'off' || word === 'false') return 'off';
  if (word === 'yes' || word === 'ask' || word === 'true') return 'strict';
  throw new Error(`the ssh option StrictHostKeyChecking must be yes, no or accept-new, not ${value}`);
}

const SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 };

/** A duration such as `1m30s` in seconds, as text; anything else unchanged. */
function seconds(value: string): string {
  if (!/^(\d+[smhdw])+\d*$/i.test(value)) return value;
  const parts = value.toLowerCase().matchAll(/(\d+)([smhdw]?)/g);
  return String(
    [...parts].reduce((sum, [, count, unit]) => sum + Number(count) * (SECONDS[unit || 's'] ?? 1), 0),
  );
}

function wholeNumber(name: string, value: string, min: number, max: number): number {
  const number = /^\d+$/.test(value) ? Number(value) : Number.NaN;
  if (number >= min && number <= max) return number;
  throw new Error(`the ssh option ${name} must be a whole number from ${min} to ${max}, not ${value}`);
}

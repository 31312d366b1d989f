import type { Duplex } from 'node:stream';
import type { Secret } from '../../util/secrets/secret.ts';
import type { KeyOwner } from './host-keys/known-hosts-append.ts';

/**
 * `strict`: a host key must be known. `accept-new`: the key of a new host is added to known_hosts.
 * `off`: every key is accepted, except a revoked one; a password is then never sent to a host whose key has changed.
 */
export type HostKeyChecking = 'strict' | 'accept-new' | 'off';

export type AlgorithmOption =
  | 'KexAlgorithms'
  | 'Ciphers'
  | 'MACs'
  | 'HostKeyAlgorithms'
  | 'PubkeyAcceptedAlgorithms'
  | 'CASignatureAlgorithms';
/** Lists of algorithms, as they are written in ssh_config. */
export type AlgorithmLists = { readonly [Option in AlgorithmOption]?: string };

/** The settings that a target has in common with the options of OpenSSH. */
export interface SharedSettings {
  /** Only IPv4 or only IPv6. Default: both. */
  readonly addressFamily?: 4 | 6 | undefined;
  /** User certificates, in addition to those next to the key files. */
  readonly certificateFiles?: readonly string[] | undefined;
  /** Use only the agent's keys that are also among the files. */
  readonly identitiesOnly?: boolean | undefined;
  /** A PKCS#11 library, whose keys only OpenSSH can use, or `none`. */
  readonly keyProvider?: string | undefined;
  /** The name to look up in known_hosts instead of the address and the port. */
  readonly hostKeyAlias?: string | undefined;
  readonly algorithms?: AlgorithmLists | undefined;
  /** The minimum size of RSA keys. */
  readonly requiredRsaBits?: number | undefined;
  /** The value of `ConnectionAttempts`, which only the first login of a run uses. */
  readonly connectionAttempts?: number | undefined;
  /** For one attempt, from the TCP connect to the end of the login. Default 10000. */
  readonly connectTimeoutMs?: number | undefined;
  /** Default 15000; 0 turns it off. */
  readonly keepaliveIntervalMs?: number | undefined;
  /** How many keepalives may stay unanswered before the connection counts as lost. Default 3. */
  readonly keepaliveCountMax?: number | undefined;
}

/** The address of one host's sshd, and how to log in. */
export interface SshTarget extends SharedSettings {
  /** The name in the inventory, for messages. */
  readonly host: string;
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** Opens the byte stream to sshd. Default: TCP with TCP_NODELAY. */
  readonly dial?: ((address: string, port: number) => Promise<Duplex>) | undefined;
  /** What the stream goes through, for messages, such as `the jump host bastion (hosts.yml:3)`. */
  readonly through?: string | undefined;
  /** Whether other hosts are reached through this one: messages then name the settings of jump hosts. */
  readonly isJump?: boolean | undefined;
  /** Where the address, the port and the user come from, if not from variables of the inventory. For messages. */
  readonly settings?: readonly string[] | undefined;
  /** Tried in order. An unusable one is reported only when no other credential works. */
  readonly privateKeyFiles: readonly string[];
  /** Whether the key files were named, and are not just the usual ones. */
  readonly hasOwnKeys?: boolean | undefined;
  /** For encrypted private keys. */
  readonly passphrase?: Secret | undefined;
  /** For encrypted private keys whose passphrase was asked for: by file. */
  readonly passphrases?: ReadonlyMap<string, Secret> | undefined;
  /** Path of an ssh-agent's socket. Its keys are tried first: those that are also among the files, then the others. */
  readonly agent?: string | undefined;
  /** Path of the socket of an ssh-agent that commands on the host may use. Default: none. */
  readonly forwardedAgent?: string | undefined;
  /** The allowed authentication methods in order. Default: keys, then the password. */
  readonly authentications?: readonly string[] | undefined;
  /** Tried last. */
  readonly password?: Secret | undefined;
  /** `accept-new` writes to the first one. */
  readonly knownHostsFiles: readonly string[];
  /** Whether `accept-new` writes hashes instead of names. */
  readonly hashesNames?: boolean | undefined;
  readonly hostKeyChecking: HostKeyChecking;
  /** How long to retry a host that drops connections before the end of the handshake. Default 15000. */
  readonly retryMs?: number | undefined;
}

export const CONNECT_TIMEOUT_MS = 10_000;
export const RETRY_MS = 15_000;
export const KEEPALIVE_INTERVAL_MS = 15_000;
export const KEEPALIVE_COUNT_MAX = 3;

/** The name and the port to look up in known_hosts. */
export function keyOwner({ address, port, hostKeyAlias, hashesNames: isHashed }: SshTarget): KeyOwner {
  return hostKeyAlias === undefined
    ? { address, port, isHashed }
    : { address: hostKeyAlias, port: 22, isHashed };
}

/** `address:port`, with an IPv6 address in brackets. */
export function endpoint({ address, port }: Pick<SshTarget, 'address' | 'port'>): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

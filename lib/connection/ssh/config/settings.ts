import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { homeDirectory, localUser } from '../../../util/files/home.ts';
import type { Secret } from '../../../util/secrets/secret.ts';
import type { SshTarget } from '../target.ts';
import type { SshOptions } from './options.ts';
import { expandPath, type Tokens } from './paths.ts';

/** The key files that ssh looks for in `~/.ssh`. */
const USUAL_KEYS = ['id_ed25519', 'id_ecdsa', 'id_rsa', 'id_mldsa44_ed25519', 'id_ed25519_sk', 'id_ecdsa_sk'];

/** One host to connect to: the settings that override those of ssh_config. */
export interface Wanted {
  /** For messages: the name in the inventory, or that of a jump host. */
  readonly host: string;
  /** The name that ssh_config is asked for: the address in the inventory. */
  readonly name: string;
  readonly options: SshOptions;
  readonly passphrase?: Secret | undefined;
  readonly password?: Secret | undefined;
  readonly isJump?: boolean;
}

/**
 * The target that the complete options describe.
 * @throws Error with one sentence for a path that can't be expanded
 */
export function targetOf(
  { host, name, passphrase, password, isJump }: Wanted,
  options: SshOptions,
): SshTarget {
  const address = (options.hostName ?? name).replace(/%([%h])/g, (_, letter) =>
    letter === 'h' ? name : '%',
  );
  const port = options.port ?? 22;
  const user = options.user ?? localUser();
  const tokens = { name, address, port, user, hostKeyAlias: options.hostKeyAlias };
  const ssh = join(homeDirectory(), '.ssh');
  const paths = (files: readonly string[]) =>
    files.filter((file) => file !== 'none').map((file) => expandPath(file, tokens));
  const ownKnownHosts = paths(options.userKnownHostsFiles ?? [join(ssh, 'known_hosts')]);
  return {
    host,
    address,
    port,
    user,
    password,
    passphrase,
    isJump,
    privateKeyFiles: options.identityFiles
      ? [...new Set(paths(options.identityFiles))]
      : USUAL_KEYS.map((file) => join(ssh, file)).filter(existsSync),
    hasOwnKeys: options.identityFiles !== undefined,
    certificateFiles: options.certificateFiles && paths(options.certificateFiles),
    authentications: authenticationsOf(options),
    keyProvider: options.keyProvider,
    identitiesOnly: options.identitiesOnly,
    agent: agentSocket(options.identityAgent, tokens),
    forwardedAgent: forwardedAgent(options, tokens),
    knownHostsFiles: [
      // New keys go to the first file, which must never be the system's.
      ...(ownKnownHosts.length === 0 ? ['/dev/null'] : ownKnownHosts),
      ...paths(options.globalKnownHostsFiles ?? ['/etc/ssh/ssh_known_hosts']),
    ],
    hostKeyAlias: options.hostKeyAlias,
    hashesNames: options.hashKnownHosts,
    hostKeyChecking: options.hostKeyChecking ?? 'strict',
    algorithms: options.algorithms,
    requiredRsaBits: options.requiredRsaBits,
    connectionAttempts: options.connectionAttempts,
    connectTimeoutMs: options.connectTimeoutMs,
    keepaliveIntervalMs: options.keepaliveIntervalMs,
    keepaliveCountMax: options.keepaliveCountMax,
    addressFamily: options.addressFamily,
    settings: Object.entries(options.from ?? {}).map(([setting, place]) => `${setting} from ${place}`),
  };
}

function authenticationsOf({ preferredAuthentications: preferred, authentications = {} }: SshOptions) {
  const isLimited = preferred !== undefined || Object.values(authentications).includes(false);
  const methods = preferred ?? ['publickey', 'password', 'keyboard-interactive'];
  return isLimited ? methods.filter((method) => authentications[method] !== false) : undefined;
}

/** The socket of the agent that ForwardAgent lets the host use. */
export function forwardedAgent(
  { forwardAgent = 'no', identityAgent }: SshOptions,
  tokens: Tokens,
): string | undefined {
  if (/^(no|false)$/i.test(forwardAgent)) return undefined;
  return agentSocket(/^(yes|true)$/i.test(forwardAgent) ? identityAgent : forwardAgent, tokens);
}

/** The socket of the ssh-agent: that of the environment, unless IdentityAgent names another one. */
function agentSocket(named: string | undefined, tokens: Tokens): string | undefined {
  const ofEnvironment = (variable: string) => process.env[variable] || undefined;
  if (named === undefined || named === 'SSH_AUTH_SOCK') return ofEnvironment('SSH_AUTH_SOCK');
  if (named === 'none') return undefined;
  return /^\$\w+$/.test(named) ? ofEnvironment(named.slice(1)) : expandPath(named, tokens);
}

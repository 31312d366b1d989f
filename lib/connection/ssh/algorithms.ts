// Applies the algorithm options of ssh_config to the built-in client.
import { type PlayError, unreachableError } from '../../util/errors.ts';
import { Reader } from './auth/wire.ts';
import { listMatches } from './config/wildcard.ts';
import type { AlgorithmOption, SshTarget } from './target.ts';

const SIGNATURES = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
];

/** It comes last, because it takes seconds of CPU time. */
const GROUP_EXCHANGE = 'diffie-hellman-group-exchange-sha256';

/** The algorithms that the built-in client uses. */
const BUILT_IN: Readonly<Record<AlgorithmOption, readonly string[]>> = {
  KexAlgorithms: [
    ...['mlkem768x25519-sha256', 'curve25519-sha256@libssh.org', 'curve25519-sha256'],
    ...[256, 384, 521].map((bits) => `ecdh-sha2-nistp${bits}`),
    ...['14-sha256', '16-sha512', '15-sha512', '17-sha512', '18-sha512'].map(
      (group) => `diffie-hellman-group${group}`,
    ),
    GROUP_EXCHANGE,
  ],
  Ciphers: [
    'aes128-gcm@openssh.com',
    'aes256-gcm@openssh.com',
    'aes128-ctr',
    'aes192-ctr',
    'aes256-ctr',
    'chacha20-poly1305@openssh.com',
  ],
  MACs: ['sha2-256', 'sha2-512', 'sha1'].flatMap((hash) => [`hmac-${hash}-etm@openssh.com`, `hmac-${hash}`]),
  HostKeyAlgorithms: SIGNATURES,
  PubkeyAcceptedAlgorithms: SIGNATURES.flatMap((name) => [name, `${name}-cert-v01@openssh.com`]),
  CASignatureAlgorithms: SIGNATURES,
};

/** Whether an option allows an algorithm. A list with `+` or `^` only adds to the defaults, and a list with `-` removes from them. */
export function isAllowed({ algorithms }: SshTarget, option: AlgorithmOption, name: string): boolean {
  const list = algorithms?.[option];
  if (list === undefined || /^[+^]/.test(list)) return true;
  return listMatches(list.replace(/^-/, '').split(','), name) !== list.startsWith('-');
}

/** The algorithms for the SSH library. @throws PlayError `no-common-algorithm` for a restriction that the client cannot apply */
export function algorithmsOf(target: SshTarget) {
  const excluded = (option: AlgorithmOption) =>
    BUILT_IN[option].filter((name) => !isAllowed(target, option, name));
  for (const option of ['KexAlgorithms', 'Ciphers', 'MACs', 'HostKeyAlgorithms'] as const)
    if (excluded(option).length === BUILT_IN[option].length) throw unsupported(target, option);
  // The client does not negotiate these algorithms, so it cannot exclude any of them.
  for (const option of ['PubkeyAcceptedAlgorithms', 'CASignatureAlgorithms'] as const)
    if (excluded(option).length > 0) throw unsupported(target, option);
  return {
    kex: {
      remove: [GROUP_EXCHANGE, ...excluded('KexAlgorithms')],
      append: isAllowed(target, 'KexAlgorithms', GROUP_EXCHANGE) ? [GROUP_EXCHANGE] : [],
    },
    cipher: { remove: excluded('Ciphers') },
    hmac: { remove: excluded('MACs') },
  };
}

/** The error for a public key that `RequiredRSASize` excludes. Only OpenSSH's client can continue without that key. */
export function shortKeyError(target: SshTarget, key: Buffer | undefined): PlayError | undefined {
  if (key === undefined || target.requiredRsaBits === undefined) return undefined;
  const reader = new Reader(key);
  if (reader.string().toString() !== 'ssh-rsa') return undefined;
  const [, modulus] = [reader.string(), reader.string()];
  const bits = BigInt(`0x0${modulus.toString('hex')}`).toString(2).length;
  return bits < target.requiredRsaBits ? unsupported(target, 'RequiredRSASize') : undefined;
}

function unsupported({ host }: SshTarget, option: string): PlayError {
  return unreachableError(`the built-in SSH client cannot connect to ${host} with this value of ${option}`, {
    code: 'no-common-algorithm',
    where: { host },
    next: `install the OpenSSH client and use ansible_connection: ssh, or change ${option}`,
  });
}

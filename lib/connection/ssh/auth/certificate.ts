import { verify } from 'node:crypto';
import ssh2 from 'ssh2';
import { wildcardMatches } from '../config/wildcard.ts';
import { keyType } from '../host-keys/known-hosts.ts';
import { Reader, wireString } from './wire.ts';

/** The end of the types of certificates, as in `ssh-ed25519-cert-v01@openssh.com`. */
const SUFFIX = '-cert-v01@openssh.com';
/** How many strings the public key has in a certificate. */
const KEY_PARTS: Readonly<Record<string, number>> = {
  'ssh-ed25519': 1,
  'ssh-rsa': 2,
  'ecdsa-sha2-nistp256': 2,
  'ecdsa-sha2-nistp384': 2,
  'ecdsa-sha2-nistp521': 2,
};
/** The hash of each signature algorithm; null for the algorithm's own. SHA-1 is not accepted, as in OpenSSH. */
const HASHES: Readonly<Record<string, string | null>> = {
  'ssh-ed25519': null,
  'rsa-sha2-256': 'sha256',
  'rsa-sha2-512': 'sha512',
  'ecdsa-sha2-nistp256': 'sha256',
  'ecdsa-sha2-nistp384': 'sha384',
  'ecdsa-sha2-nistp521': 'sha512',
};
/** The length of each number in an ECDSA signature, in bytes, by hash. */
const NUMBER_SIZES: Readonly<Record<string, number>> = { sha256: 32, sha384: 48, sha512: 66 };
/** The type of a host certificate; that of a user certificate is 1. */
const HOST = 2;

/** A certificate in the format of OpenSSH's PROTOCOL.certkeys. */
export interface Certificate {
  /** The certified public key without the certificate, in SSH's wire format. */
  readonly key: Buffer;
  /** The public key of the authority that signed it. */
  readonly authority: Buffer;
  readonly isForHosts: boolean;
  readonly id: string;
  /** The host names that it is valid for; empty for all. */
  readonly principals: readonly string[];
  /** Seconds since 1970. */
  readonly validAfter: bigint;
  readonly validBefore: bigint;
  readonly hasCriticalOptions: boolean;
  /** Whether the authority's signature is right. */
  readonly isSigned: boolean;
}

/** The certificate in a host key; undefined for a plain key. @throws Error when it is malformed */
export function parseCertificate(blob: Buffer): Certificate | undefined {
  const type = keyType(blob);
  if (!type?.endsWith(SUFFIX)) return undefined;
  const plainType = type.slice(0, -SUFFIX.length);
  const parts = KEY_PARTS[plainType];
  if (parts === undefined) throw new Error(`certificates of type ${type} are not supported`);
  const reader = new Reader(blob);
  reader.string();
  reader.string(); // A random number.
  const keyStart = reader.at;
  for (let part = 0; part < parts; part++) reader.string();
  const key = Buffer.concat([wireString(plainType), blob.subarray(keyStart, reader.at)]);
  reader.uint64(); // The serial number.
  const isForHosts = reader.uint32() === HOST;
  const id = reader.string().toString();
  const principals = stringsIn(reader.string()).map(String);
  const validAfter = reader.uint64();
  const validBefore = reader.uint64();
  const hasCriticalOptions = reader.string().length > 0;
  reader.string(); // Extensions, which only user certificates have.
  reader.string(); // Reserved.
  const authority = reader.string();
  const isSigned = isSignedBy(authority, blob.subarray(0, reader.at), reader.string());
  return {
    key,
    authority,
    isForHosts,
    id,
    principals,
    validAfter,
    validBefore,
    hasCriticalOptions,
    isSigned,
  };
}

/** Why a certificate can't be used now; undefined if it can. */
export function timeProblem({ validAfter, validBefore }: Certificate): string | undefined {
  const now = BigInt(Math.floor(Date.now() / 1000));
  const time = (seconds: bigint) => new Date(Number(seconds) * 1000).toISOString();
  if (now < validAfter) return `it is not valid before ${time(validAfter)}`;
  return now >= validBefore ? `it expired on ${time(validBefore)}` : undefined;
}

/** Why a certificate does not prove that a host has this name; undefined if it does. */
export function certificateProblem(certificate: Certificate, host: string): string | undefined {
  const { isForHosts, isSigned, principals, hasCriticalOptions } = certificate;
  if (!isSigned) return 'its CA signature is invalid';
  if (!isForHosts) return 'it is for users, not for hosts';
  const time = timeProblem(certificate);
  if (time !== undefined) return time;
  if (hasCriticalOptions) return 'it has options that are not supported';
  const name = host.toLowerCase();
  if (principals.length === 0 || principals.some((each) => wildcardMatches(each.toLowerCase(), name)))
    return undefined;
  return `it is for ${principals.join(', ')}, not for ${host}`;
}

/** The certificate algorithms for a signature algorithm of host keys. */
export function certificateAlgorithm(algorithm: string): string {
  return `${algorithm}${SUFFIX}`;
}

/** The signature algorithm of a certificate algorithm; undefined for a plain one. */
export function plainAlgorithm(algorithm: string): string | undefined {
  return algorithm.endsWith(SUFFIX) ? algorithm.slice(0, -SUFFIX.length) : undefined;
}

function isSignedBy(authority: Buffer, signed: Buffer, signature: Buffer): boolean {
  const reader = new Reader(signature);
  const algorithm = reader.string().toString();
  const value = reader.string();
  const key = ssh2.utils.parseKey(authority);
  const hash = HASHES[algorithm];
  if (key instanceof Error || hash === undefined) return false;
  const isRsa = key.type === 'ssh-rsa' && algorithm.startsWith('rsa-sha2-');
  if (key.type !== algorithm && !isRsa) return false;
  const pem = key.getPublicPEM();
  if (!algorithm.startsWith('ecdsa-')) return verify(hash, signed, pem, value);
  // Two numbers; Node.js wants them with equal lengths.
  const size = NUMBER_SIZES[hash ?? ''] ?? 0;
  const pair = stringsIn(value).map((number) => {
    const bytes = number.subarray(Math.max(0, number.length - size));
    return Buffer.concat([Buffer.alloc(size - bytes.length), bytes]);
  });
  return verify(hash, signed, { key: pem, dsaEncoding: 'ieee-p1363' }, Buffer.concat(pair));
}

function stringsIn(bytes: Buffer): readonly Buffer[] {
  const reader = new Reader(bytes);
  const found: Buffer[] = [];
  while (reader.at < bytes.length) found.push(reader.string());
  return found;
}

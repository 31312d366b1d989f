import type { ServerHostKeyAlgorithm } from 'ssh2';
import { type PlayError, unreachableError } from '../../../util/errors.ts';
import type { Unsupported } from '../../openssh/needed.ts';
import { isAllowed, shortKeyError } from '../algorithms.ts';
import {
  type Certificate,
  certificateAlgorithm,
  certificateProblem,
  parseCertificate,
} from '../auth/certificate.ts';
import { keyOwner, type SshTarget } from '../target.ts';
import {
  badCertificate,
  changedKey,
  rememberError,
  revokedKey,
  twoKeysError,
  unknownKey,
} from './host-key-errors.ts';
import { compareKey, type KnownKey, lookup, type Verdict } from './known-hosts.ts';
import { rememberHostKey } from './known-hosts-append.ts';

/** The signature algorithms of each known_hosts key type. `ssh-rsa` (SHA-1) is left out, as in OpenSSH since 8.8. */
const SIGNATURES: Readonly<Record<string, readonly ServerHostKeyAlgorithm[]>> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256'],
};

/** Checks the key of one host, for all attempts to connect to it. */
export type HostKeyCheck = Awaited<ReturnType<typeof checkHostKey>>;

/** Reads the known keys of a host. */
export async function checkHostKey(target: SshTarget) {
  const known = await knownKeys(target);
  // As in OpenSSH: without a key for this port, the host's key for port 22 is accepted. A different key is unknown, not changed.
  const hasKeys = target.port === 22 || known.some(({ isAuthority }) => !isAuthority);
  const ofDefaultPort = hasKeys ? [] : await knownKeys({ ...target, port: 22 });
  let accepted: Evaluated | undefined;
  let error: PlayError | undefined;
  const isOffered = (name: string) => isAllowed(target, 'HostKeyAlgorithms', name);
  return {
    /** In order of preference: algorithms of the key types that are known for the host come first. */
    algorithms: inOrder([...known, ...ofDefaultPort]).filter(isOffered),
    /** Algorithms for certificates. Empty unless an authority is known for the host. */
    certificateAlgorithms: known.some(({ isAuthority }) => isAuthority)
      ? Object.values(SIGNATURES).flat().map(certificateAlgorithm).filter(isOffered)
      : [],
    /** Which of the known keys and authorities this client cannot use. */
    unsupported: target.hostKeyChecking === 'off' ? 'none' : unsupportedAmong(known, ofDefaultPort),
    /** Whether the key is accepted; if not, `error` returns why. */
    verify(presented: Buffer): boolean {
      const same = ofDefaultPort.filter((each) => each.key.equals(presented));
      const { key, verdict, problem } = evaluate(target, [...known, ...same], presented);
      const refused = refusal(target, verdict, key);
      // A second key exchange on the same connection must present the same key.
      if (accepted && !accepted.key.equals(key)) error = twoKeysError(target);
      else error = refused && verdict.verdict === 'unknown' ? (problem ?? refused) : refused;
      error ??= shortKeyError(target, key);
      if (!error) accepted = { key, verdict };
      return !error;
    },
    error: () => error,
    /** False when checking is off and the key differs from the known one: the server may be an attacker's. */
    maySendPassword: () => accepted?.verdict.verdict !== 'changed',
    /** The key that was accepted although it is not known. */
    newKey: () => (accepted?.verdict.verdict === 'unknown' ? accepted.key : undefined),
    /** With `accept-new`, adds a new host's key to known_hosts. Call it only after the login: the host then owns the key. */
    async remember() {
      const file = target.knownHostsFiles[0];
      if (accepted?.verdict.verdict !== 'unknown') return;
      if (target.hostKeyChecking !== 'accept-new' || file === undefined) return;
      const { key } = accepted;
      const before = await rememberHostKey(file, keyOwner(target), key).catch((error: Error) => {
        throw rememberError(target, file, error);
      });
      // Another process may have added a key for this host in the meantime; it must be the same key.
      if (before.verdict === 'changed') throw changedKey(target, before.known, key);
      if (before.verdict === 'revoked') throw revokedKey(target, before.known, key);
    },
  };
}

function refusal(target: SshTarget, verdict: Verdict, key: Buffer): PlayError | undefined {
  if (verdict.verdict === 'match') return undefined;
  if (verdict.verdict === 'revoked') return revokedKey(target, verdict.known, key);
  if (target.hostKeyChecking === 'off') return undefined;
  if (verdict.verdict === 'changed') return changedKey(target, verdict.known, key);
  // A host with known keys of other types is not new: an attacker could present a key of a type that the host never had.
  const isNew = verdict.others.length === 0;
  return isNew && target.hostKeyChecking === 'accept-new'
    ? undefined
    : unknownKey(target, verdict.others, key);
}

function unsupportedAmong(...lists: readonly KnownKey[][]): Unsupported {
  const trusted = lists.flat().filter(({ revoked }) => !revoked);
  const usable = trusted.filter(({ type }) => Object.hasOwn(SIGNATURES, type));
  if (usable.length === trusted.length) return 'none';
  return usable.length === 0 ? 'decisive' : 'some';
}

function inOrder(known: readonly KnownKey[]): ServerHostKeyAlgorithm[] {
  const types = Object.keys(SIGNATURES);
  const isKnown = (keyType: string) =>
    known.some(({ type, revoked, isAuthority }) => type === keyType && !revoked && !isAuthority);
  const first = types.filter(isKnown);
  return [...first, ...types.filter((keyType) => !isKnown(keyType))].flatMap(
    (keyType) => SIGNATURES[keyType] ?? [],
  );
}

async function knownKeys(target: SshTarget): Promise<KnownKey[]> {
  const owner = keyOwner(target);
  try {
    return await lookup(target.knownHostsFiles, owner.address, owner.port);
  } catch (error) {
    throw unreachableError(`can't check the host key of ${target.host}: a known_hosts file can't be read`, {
      code: 'connection-settings',
      where: { host: target.host },
      why: (error as Error).message,
      next: 'make the file readable for the user who runs ts-play',
      cause: error,
    });
  }
}

/** The result for a host key. The key of a certificate counts without it, too. */
interface Evaluated {
  readonly key: Buffer;
  readonly verdict: Verdict;
  /** Why a certificate does not count. */
  readonly problem?: PlayError;
}

/** Compares a host key or a host certificate with the known keys and authorities. */
function evaluate(target: SshTarget, known: readonly KnownKey[], presented: Buffer): Evaluated {
  let certificate: Certificate | undefined;
  try {
    certificate = parseCertificate(presented);
  } catch (error) {
    const problem = badCertificate(target, undefined, (error as Error).message);
    return { key: presented, verdict: { verdict: 'unknown', others: [] }, problem };
  }
  if (!certificate) return { key: presented, verdict: compareKey(known, presented) };
  const { key, authority } = certificate;
  const plain = compareKey(known, key);
  const revoked = known.find((each) => each.revoked && each.key.equals(authority));
  if (revoked) return { key, verdict: { verdict: 'revoked', known: revoked } };
  if (plain.verdict === 'revoked' || plain.verdict === 'match') return { key, verdict: plain };
  const trusted = known.find((each) => each.isAuthority && each.key.equals(authority));
  const why = trusted
    ? certificateProblem(certificate, target.hostKeyAlias ?? target.address)
    : 'no @cert-authority line for this host has the key that signed it';
  return trusted && why === undefined
    ? { key, verdict: { verdict: 'match', known: trusted } }
    : { key, verdict: plain, problem: badCertificate(target, certificate, why ?? '') };
}

import type { PlayError } from '../../../util/errors.ts';
import { type Certificate, certificateProblem, parseCertificate } from '../auth/certificate.ts';
import type { SshTarget } from '../target.ts';
import { badCertificate } from './host-key-errors.ts';
import { compareKey, type KnownKey, type Verdict } from './known-hosts.ts';

/** The result for a host key. The key of a certificate counts without it, too. */
export interface Evaluated {
  readonly key: Buffer;
  readonly verdict: Verdict;
  /** Why a certificate does not count. */
  readonly problem?: PlayError;
}

/** Compares a host key or a host certificate with the known keys and authorities. */
export function evaluate(target: SshTarget, known: readonly KnownKey[], presented: Buffer): Evaluated {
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

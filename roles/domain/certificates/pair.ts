import type { KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { inputError } from '../../../lib/index.ts';
import { dateFlaws, type Flaw } from './dates.ts';
import { type Chain, certificatesIn, isSelfSigned, type Pem, pathOf, subjectOf } from './pem.ts';
import { refuseWeak } from './strength.ts';

export type Warn = (text: string) => void;

/** A server's certificate with its key, and the names under which it is reached. */
export interface Pair {
  readonly certificate: Pem;
  /** Undefined if only the server can decrypt it. */
  key(): { readonly origin: string; readonly value: KeyObject } | undefined;
  /** Further certificates from which the server completes its chain. */
  readonly authorities?: readonly X509Certificate[];
  /** The names that clients use. It must be valid for each. */
  readonly required?: readonly string[];
  /** The names and addresses that the inventory has. DNS may know others, so a certificate for none of them is only a warning. */
  readonly known: readonly string[];
}

const PURPOSES = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' };
const ANY_PURPOSE = '2.5.29.37.0';

/**
 * Checks key, dates, chain and names. Refuses what no client can use, and warns of what only some can.
 * @throws PlayError `input`
 */
export function checkPair(pair: Pair, warn: Warn): Chain {
  const { certificate, authorities = [], required = [], known } = pair;
  const { origin } = certificate;
  const chain = certificatesIn(certificate);
  const [own, next] = chain;
  const key = pair.key();
  if (key && !own.checkPrivateKey(key.value)) {
    const whose = key.origin === origin ? 'its first certificate' : `the first certificate in ${origin}`;
    throw inputError(`the private key in ${key.origin} does not match ${whose}`, {
      next: chain.some((each) => each.checkPrivateKey(key.value))
        ? "put the server's own certificate first, and its issuers after it"
        : 'use the key with which this certificate was requested',
    });
  }
  refuseWeak(chain, origin);
  report(dateFlaws(chain, `in ${origin}`), warn);
  const missing = required.filter((name) => !isValidFor(own, name));
  if (missing.length > 0)
    throw inputError(`the certificate in ${origin} is not valid for ${missing.join(', ')}`, {
      why: `it is for ${namesOf(own)}`,
      next: 'get a certificate with these names, or correct rabbit_clients_tls_names',
    });
  if (required.length === 0 && !known.some((name) => isValidFor(own, name)))
    warn(
      `the certificate in ${origin} is only for ${namesOf(own)}, and clients that use another name reject it: set rabbit_clients_tls_names to the names that they use`,
    );
  if (!isSelfSigned(own) && pathOf([...chain, ...authorities]).length === 1)
    warn(
      next
        ? `the chain in ${origin} is wrong: ${subjectOf(next)} has not signed the first certificate, so clients that don't have its issuer reject it`
        : `the certificate in ${origin} has no chain, so clients that don't have its issuer reject it: put the issuer's certificate after it, as in fullchain.pem`,
    );
  if (!hasPurpose(own, 'serverAuth'))
    throw inputError(`the certificate in ${origin} lacks the extended key usage serverAuth`, {
      why: 'every client that verifies it would reject it',
      next: 'use a certificate that was issued for a server',
    });
  return chain;
}

/** Throws for the first fatal flaw, and warns of the others. */
export function report(flaws: readonly Flaw[], warn: Warn): void {
  const fatal = flaws.find(({ isFatal }) => isFatal);
  if (fatal)
    throw inputError(fatal.text, { next: "replace the certificate, or correct the controller's clock" });
  for (const { text } of flaws) warn(text);
}

export function isValidFor(certificate: X509Certificate, name: string): boolean {
  return (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name)) !== undefined;
}

export function namesOf(certificate: X509Certificate): string {
  return certificate.subjectAltName ?? subjectOf(certificate);
}

/** One without an extended key usage has all purposes. */
export function hasPurpose({ keyUsage }: X509Certificate, purpose: keyof typeof PURPOSES): boolean {
  return keyUsage?.some((each) => each === PURPOSES[purpose] || each === ANY_PURPOSE) ?? true;
}

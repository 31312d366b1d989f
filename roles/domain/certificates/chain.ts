import type { X509Certificate } from 'node:crypto';
import type { Chain } from './pem.ts';

export function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

export function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

/** The first certificate, its issuer, and so on, as far as the others have them. Of two issuers it takes the one that ends later. */
export function pathOf([first, ...others]: Chain): Chain {
  const [issuer] = others
    .filter((each) => !isSelfSigned(first) && hasSigned(each, first))
    .sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  return issuer ? [first, ...pathOf([issuer, ...others.filter((each) => each !== issuer)])] : [first];
}

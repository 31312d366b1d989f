import type { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { attempt } from '../errors.ts';
import { type Chain, hasSigned, isSelfSigned, pathOf, readableCertificates } from './pem.ts';

type Certificates = readonly X509Certificate[];

/** Where Debian, Red Hat and other systems keep their trusted roots. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/cert.pem',
];

/** The roots that the controller trusts. */
export function systemRoots(): Certificates {
  const { SSL_CERT_FILE: bundle, NODE_EXTRA_CA_CERTS: extra } = process.env;
  const paths = [...(bundle ? [bundle] : BUNDLES), ...(extra ? [extra] : [])];
  const files = paths.flatMap((path) => attempt(() => readFileSync(path, 'utf8')) ?? []);
  return readableCertificates([...files, ...rootCertificates].join('\n'));
}

/** The last certificate of a chain: its root, or else a certificate that the root has signed. */
function topOf(chain: Chain): X509Certificate {
  return pathOf(chain).at(-1) ?? chain[0];
}

/** As in `CN=Example Root`. */
export function rootName(chain: Chain): string {
  return topOf(chain).issuer?.replaceAll('\n', ', ') ?? 'without a name';
}

/** Whether a client with these authorities accepts the chain. It accepts a self-signed certificate only if it has that very one. */
export function isTrusted(chain: Chain, authorities: Certificates): boolean {
  const [own] = chain;
  if (isSelfSigned(own)) return authorities.some(({ raw }) => raw.equals(own.raw));
  return pathOf(chain).some((each) => authorities.some((authority) => hasSigned(authority, each)));
}

/** Whether a client that trusts only the root of the deployed chain accepts the renewed one. Either may omit its root. */
export function hasSameRoot(deployed: Chain, renewed: Chain): boolean {
  const top = topOf(deployed);
  if (isSelfSigned(top)) return isTrusted(renewed, [top]);
  return pathOf(renewed).some((each) => {
    const issuer = renewed.find((other) => hasSigned(other, each));
    if (issuer) return hasSigned(issuer, top);
    const [before, after] = [issuerKeyOf(top), issuerKeyOf(each)];
    return each.issuer === top.issuer && (!before || !after || before === after);
  });
}

/** The extension "authority key identifier", which Node.js does not decode. It tells two roots with one name apart. */
function issuerKeyOf({ raw }: X509Certificate): string | undefined {
  const [, size, rest] =
    /0603551d2304(?:81|82..)?..30(?:81|82..)?..80(..)(.*)/.exec(raw.toString('hex')) ?? [];
  return size && rest?.slice(0, 2 * Number.parseInt(size, 16));
}

import type { X509Certificate } from 'node:crypto';
import { inputError } from '../../../lib/index.ts';
import { type Chain, isSelfSigned, subjectOf } from './pem.ts';

/** The curves that TLS 1.3 can sign with, and that clients offer by default. */
const CURVES = ['prime256v1', 'secp384r1', 'secp521r1'];

/**
 * Refuses what OpenSSL refuses at security level 2, the default of current distributions, and keys that TLS has no use for.
 * @param sent the server's certificate, and the others that it sends
 * @throws PlayError `input`
 */
export function refuseWeak(sent: Chain, origin: string): void {
  for (const [index, each] of sent.entries()) {
    const flaw = weaknessOf(each) ?? (index === 0 ? unusableKeyOf(each) : undefined);
    if (flaw === undefined) continue;
    throw inputError(`the certificate ${subjectOf(each)} in ${origin} has ${flaw}`, {
      why: 'current versions of OpenSSL or Erlang reject it, in servers and in clients',
      next: `${index === 0 ? 'get a certificate' : 'leave it out if clients have its issuer, or get a chain'} with RSA of 2048 bits or more, or with P-256, signed with SHA-256`,
    });
  }
}

function weaknessOf(certificate: X509Certificate): string | undefined {
  // Clients do not verify the signature of a root certificate.
  if (hasWeakSignature(certificate) && !isSelfSigned(certificate))
    return 'a signature with a weak hash, such as SHA-1';
  // Loaded here, because most runs have no certificate.
  const { createSecureContext } = process.getBuiltinModule('node:tls');
  const cert = certificate.toString();
  try {
    // With `ca`, it does not load the public authorities.
    createSecureContext({ ciphers: 'DEFAULT:@SECLEVEL=2', cert, ca: cert });
    return undefined;
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    return code === 'ERR_SSL_EE_KEY_TOO_SMALL'
      ? `a key that is too short (${keyOf(certificate)})`
      : undefined;
  }
}

function unusableKeyOf(certificate: X509Certificate): string | undefined {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = certificate.publicKey;
  const isUsable = type === 'ec' ? CURVES.includes(details?.namedCurve ?? '') : type !== 'dsa';
  return isUsable ? undefined : `a key type that TLS 1.3 does not support (${keyOf(certificate)})`;
}

/** As in `RSA 1024`. */
function keyOf({ publicKey: { asymmetricKeyType: type, asymmetricKeyDetails: details } }: X509Certificate) {
  return `${type?.toUpperCase()} ${details?.namedCurve ?? details?.modulusLength}`;
}

/** The signature algorithms that use SHA-1 or an older hash, as OpenSSL names them. */
const WEAK_ALGORITHM = /^((md[245]|sha1)WithRSAEncryption|sha1WithRSA|dsaWithSHA1|ecdsa-with-SHA1)$/;
/** The identifier of RSA-PSS in DER, and the tag of its first parameter. */
const PSS_PARAMETERS = /06092a864886f70d01010a30(?:81)?..(..)/;
/** The tag of the hash in these parameters. DER omits the hash if it is the default, SHA-1 (RFC 4055). */
const PSS_HASH_TAG = 'a0';

/** Whether the certificate was signed with SHA-1 or an older hash. Whether OpenSSL rejects that depends on its version. */
export function hasWeakSignature({ raw, signatureAlgorithm = '' }: X509Certificate): boolean {
  return signatureAlgorithm === 'rsassaPss'
    ? PSS_PARAMETERS.exec(raw.toString('hex'))?.[1] !== PSS_HASH_TAG
    : WEAK_ALGORITHM.test(signatureAlgorithm);
}

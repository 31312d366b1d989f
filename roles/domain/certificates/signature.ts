import type { X509Certificate } from 'node:crypto';

/** The signature algorithms that use SHA-1 or an older hash, by DER-encoded object identifier (RFC 3279). */
const WEAK_ALGORITHMS: readonly string[] = [
  '2a864886f70d010102', // md2WithRSAEncryption
  '2a864886f70d010103', // md4WithRSAEncryption
  '2a864886f70d010104', // md5WithRSAEncryption
  '2a864886f70d010105', // sha1WithRSAEncryption
  '2b0e03021d', // sha1WithRSA, an obsolete identifier for the same algorithm
  '2a8648ce380403', // dsa-with-sha1
  '2a8648ce3d0401', // ecdsa-with-SHA1
];
const RSA_PSS = '2a864886f70d01010a';
/** The tag of the hash in the parameters of RSA-PSS. DER omits the hash if it is the default, SHA-1 (RFC 4055). */
const PSS_HASH_TAG = 0xa0;

/**
 * Whether the certificate was signed with SHA-1 or an older hash. Node.js 20 and 22 do not expose the signature algorithm,
 * and whether their OpenSSL rejects a weak one depends on its version, so the algorithm is read from the certificate.
 */
export function hasWeakSignature({ raw }: X509Certificate): boolean {
  const signedData = firstElement(firstElement(raw).content);
  const algorithm = firstElement(signedData.rest);
  const { content: identifier, rest: parameters } = firstElement(algorithm.content);
  const oid = identifier.toString('hex');
  return oid === RSA_PSS
    ? firstElement(parameters).content[0] !== PSS_HASH_TAG
    : WEAK_ALGORITHMS.includes(oid);
}

/** Splits DER data into the content of its first element and the bytes after that element. */
function firstElement(der: Buffer): { content: Buffer; rest: Buffer } {
  const [, marker = 0] = der;
  const lengthBytes = Math.max(marker - 0x80, 0);
  const start = 2 + lengthBytes;
  const end = start + (lengthBytes === 0 ? marker : der.readUIntBE(2, lengthBytes));
  return { content: der.subarray(start, end), rest: der.subarray(end) };
}

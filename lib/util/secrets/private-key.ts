// Recognizes private keys in the formats PEM, OpenSSH, PGP and DER, also among certificates or in a JSON string.

/** Larger files (in bytes) and other binary files are programs or data, whose embedded keys are mostly examples. */
export const KEY_FILE_LIMIT: number = 1024 * 1024;
/**
 * An extended regular expression for a text without line breaks, tabs and backslashes. The key's data must follow its header,
 * so documentation and parsers do not match.
 */
export const KEY_PATTERN: string =
  '-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(r?n)? *(Proc-Type:|Version:|Comment:|[A-Za-z0-9+/]{16})';

/**
 * An extended regular expression for the first {@link DER_START} bytes of a DER key, in hex: a sequence, its version, and the next field
 * of PKCS #8, PKCS #1 or SEC 1. Certificates and public keys do not begin with a version. Hosts use it too, as they may lack OpenSSL.
 */
export const DER_PATTERN: string = '^30([0-7].|81..|82....)0201(0[01]30|0002|0104(1c|20|30|42))';
export const DER_START: number = 9;

/** Whether a text contains a private key, or the bytes are one. */
export function hasPrivateKey(content: string | Buffer): boolean {
  if (content.length > KEY_FILE_LIMIT) return false;
  if (typeof content !== 'string' && new RegExp(DER_PATTERN).test(content.toString('hex', 0, DER_START)))
    return true;
  if (!content.includes('PRIVATE KEY') || content.includes('\0')) return false;
  return new RegExp(KEY_PATTERN).test(String(content).replaceAll(/[\r\n\t\\]/g, ''));
}

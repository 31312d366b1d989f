// Recognizes private keys in the formats PEM, OpenSSH and PGP, also among certificates or in a JSON string.

/** Larger files (in bytes) and binary files are programs or data, whose embedded keys are mostly examples. */
export const KEY_FILE_LIMIT: number = 1024 * 1024;
/**
 * An extended regular expression for a text without line breaks, tabs and backslashes. The key's data must follow its header,
 * so documentation and parsers do not match.
 */
export const KEY_PATTERN: string =
  '-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(r?n)? *(Proc-Type:|Version:|Comment:|[A-Za-z0-9+/]{16})';

/** Whether a text contains a private key. */
export function hasPrivateKey(content: string | Buffer): boolean {
  if (content.length > KEY_FILE_LIMIT || !content.includes('PRIVATE KEY') || content.includes('\0'))
    return false;
  return new RegExp(KEY_PATTERN).test(String(content).replaceAll(/[\r\n\t\\]/g, ''));
}

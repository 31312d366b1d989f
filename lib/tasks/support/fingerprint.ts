import { randomBytes } from 'node:crypto';
import { revealValue } from '../../util/secrets/secret.ts';
import { sha256Of } from '../../util/sha256.ts';

// Secrets may be guessable. The random key makes fingerprints useless outside this process.
const key = randomBytes(32).toString('hex');

/** A short string that differs for different values, without revealing secrets. For resources. */
export function fingerprint(...values: readonly unknown[]): string {
  let text = key;
  for (const value of values) text += `${String(revealValue(value))}\0`;
  return sha256Of(text, 12);
}

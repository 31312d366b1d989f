import { createHmac, randomBytes } from 'node:crypto';
import { Secret } from '../../util/secrets/secret.ts';

// Secrets may be guessable. The random key makes fingerprints useless outside this process.
const key = randomBytes(32);

/** A short string that differs for different values, without revealing secrets. For resources. */
export function fingerprint(...values: readonly unknown[]): string {
  const hash = createHmac('sha256', key);
  for (const value of values) hash.update(`${value instanceof Secret ? value.reveal() : String(value)}\0`);
  return hash.digest('hex').slice(0, 12);
}

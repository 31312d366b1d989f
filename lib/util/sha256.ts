import { createHash } from 'node:crypto';

/** The SHA-256 hash in hexadecimal. @param length the number of digits to keep; default: all */
export function sha256Of(content: string | Uint8Array, length?: number): string {
  return createHash('sha256').update(content).digest('hex').slice(0, length);
}

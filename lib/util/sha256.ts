import { hash } from 'node:crypto';

/** The SHA-256 hash in hexadecimal. @param length the number of digits to keep; default: all */
export function sha256Of(content: string | Uint8Array, length?: number): string {
  return hash('sha256', content).slice(0, length);
}

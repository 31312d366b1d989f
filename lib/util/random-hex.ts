import { randomBytes } from 'node:crypto';

const POOL_BYTES = 1024;
let pool = Buffer.alloc(0);

/** Random bytes as hexadecimal text, for markers and ids. They are generated in bulk, because each host needs many. */
export function randomHex(bytes: number): string {
  if (pool.length < bytes) pool = randomBytes(Math.max(bytes, POOL_BYTES));
  const text = pool.toString('hex', 0, bytes);
  pool = pool.subarray(bytes);
  return text;
}

import { createHash } from 'node:crypto';

/** Incompressible bytes that depend only on `SEED`, the length and the label. */
export function seededBytes(length: number, label = ''): Buffer {
  const input = `${process.env['SEED'] ?? 1} ${length} ${label}`;
  return createHash('shake256', { outputLength: length }).update(input).digest();
}

// The environment of a process, in a form that Temporal's history may have: without the key, its readers can't test guesses of a value.
import { createHmac } from 'node:crypto';
import { digest } from './fingerprint.ts';
import type { EnvironmentDigest } from './protocol.ts';
import { userKey } from './sealed.ts';

const HASH_LENGTH = 6;

/** `unknown` means that both processes have the variable, but different keys. */
export type Comparison = 'equal' | 'different' | 'only here' | 'unknown';

export function digestOfEnvironment(): EnvironmentDigest {
  const hash = keyedHash();
  const entries = Object.entries(process.env).map(([name, value]) => [idOf(name), hash(`${name}=${value}`)]);
  return { key: hash(''), variables: Object.fromEntries(entries) };
}

/** Compares a variable of this process with the digest of another process. */
export function compareVariable(
  name: string,
  value: string | undefined,
  other: EnvironmentDigest,
): Comparison {
  const expected = other.variables[idOf(name)];
  if (expected === undefined) return value === undefined ? 'equal' : 'only here';
  if (value === undefined) return 'different';
  const hash = keyedHash();
  if (hash('') !== other.key) return 'unknown';
  return hash(`${name}=${value}`) === expected ? 'equal' : 'different';
}

function idOf(name: string): string {
  return digest(name).slice(0, HASH_LENGTH);
}

function keyedHash(): (text: string) => string {
  const key = userKey().export({ format: 'der', type: 'pkcs8' });
  return (text) => createHmac('sha256', key).update(text).digest('hex').slice(0, HASH_LENGTH);
}

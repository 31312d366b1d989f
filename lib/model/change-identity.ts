import { createHmac } from 'node:crypto';
import { inspect } from 'node:util';
import { sha256Of } from '../util/sha256.ts';
import type { Apply } from './task.ts';

/** What a change does on its host. */
export interface Effect extends Pick<Apply, 'script' | 'identity' | 'uploads' | 'hasPlainSecrets'> {
  /** Who runs the script: the task's `as`, or else the play's user. Undefined for the login user. */
  readonly user: string | undefined;
}

/** Whether a hash of the change would let somebody test guesses of a secret. */
export function needsKey({ script, hasPlainSecrets = false }: Omit<Effect, 'user'>): boolean {
  return hasPlainSecrets || script.secrets.length > 0;
}

/**
 * Identifies a change: equal scripts that one user runs with equal uploads have the same 32 hex digits.
 * @param key With it, the values of secrets count. Whoever has both the key and the result can test guesses of a secret, so
 * keep them apart, or both private. Without it, only the places of secrets count, and nothing of a script with
 * `hasPlainSecrets`. A script without secrets has the same identity with every key.
 * @param text replaces the text of the script
 */
export function identifyChange(effect: Effect, key?: string | Uint8Array, text?: string): string {
  const { identity: script = effect.script, user, uploads = [], hasPlainSecrets } = effect;
  const hasSecrets = key !== undefined && needsKey(effect);
  const secrets = hasSecrets ? createHmac('sha256', key).update(script.reveal()).digest('hex') : null;
  const files = [...new Set(uploads.map(({ sha256 }) => sha256))].sort();
  const all = JSON.stringify([
    hasPlainSecrets ? null : (text ?? String(script)),
    user ?? null,
    files,
    secrets,
  ]);
  return sha256Of(all, 32);
}

/** Unlike JSON, it also has the items of maps and sets. */
const COMPLETE = {
  depth: null,
  maxArrayLength: null,
  maxStringLength: null,
  breakLength: Number.POSITIVE_INFINITY,
};

/** A short hash of any value. */
export function hashOf(value: unknown): string {
  return sha256Of(inspect(value, COMPLETE), 16);
}

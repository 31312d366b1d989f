import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defaultRunsFolder } from './folder.ts';

/**
 * The key for hashes of secrets in plans and journals. It is in neither, so their readers can't test guesses of a secret.
 * @returns undefined if none is given and none can be stored
 */
export function hashKey(): string | undefined {
  const given = process.env['TS_PLAY_HASH_KEY'];
  if (given) return given;
  const path = join(dirname(defaultRunsFolder()), 'hash-key.v1');
  try {
    if (!existsSync(path)) create(path);
    return readFileSync(path, 'utf8').trim() || undefined;
  } catch {
    // A read-only home does not stop a run. Its plan can't be applied if it has secrets.
    return undefined;
  }
}

/** Of several runs at the same time, the first one's key stays. */
function create(path: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const beside = `${path}.${randomBytes(6).toString('hex')}`;
  try {
    writeFileSync(beside, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600, flag: 'wx' });
    linkSync(beside, path);
  } catch (thrown) {
    if (!existsSync(path)) throw thrown;
  } finally {
    rmSync(beside, { force: true });
  }
}

// @ts-check
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/**
 * Runs SQL in one transaction. The example uses psql so that it needs no dependencies.
 * A driver such as `pg` reads the same PGHOST, PGUSER and PGPASSWORD variables.
 * @param {string} sql
 * @returns {Promise<string[]>} the rows
 */
export async function query(sql) {
  const { stdout } = await promisify(execFile)('psql', ['-XAtq', '-c', sql]);
  return stdout.split('\n').filter(Boolean);
}

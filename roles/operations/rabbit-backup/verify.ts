import { readFileSync, renameSync } from 'node:fs';
import { messageOf, PlayError } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { readRestorable } from '../support/backup-reader.ts';

/**
 * Reads a new backup from the disk as restore.ts does. A file that fails is renamed, so that it does not hide earlier backups.
 * @param path undefined in check mode, which verifies the document instead
 * @throws PlayError `failed` if it can't be restored into an empty cluster
 */
export function verifyBackup(path: string | undefined, document: string): void {
  try {
    const { missingExchanges } = readRestorable(path === undefined ? document : readFileSync(path, 'utf8'));
    if (missingExchanges.length > 0)
      throw new Error(`its bindings need exchanges that it lacks: ${few(missingExchanges)}`);
  } catch (error) {
    if (path !== undefined) renameSync(path, `${path}.rejected`);
    throw new PlayError({
      kind: 'failed',
      what: `restore.ts could not restore the exported definitions${path ? `, so they are saved as ${path}.rejected` : ''}`,
      why: messageOf(error),
      next: 'correct or delete the named item on the broker, and run this again; earlier backups are unchanged',
    });
  }
}

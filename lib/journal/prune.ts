import { readSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { openFile } from '../util/files/open-file.ts';
import { LIMITS } from '../util/limits.ts';
import { resultsFile, retryFile, runFile } from './folder.ts';

/** A journal with a longer first line counts as a real run. */
const HEAD_BYTES = 16 * 1024;

/**
 * Removes the oldest journals of the new run's kind. Dry runs and real runs have separate limits, so that scheduled drift
 * checks never remove a journal that `undo` needs. Another run may remove the same journals at the same time.
 * @param ids the earlier runs, oldest first
 */
export async function prune(folder: string, ids: readonly number[], isDryRun: boolean): Promise<void> {
  const journals = ids
    .toReversed()
    .map((id) => ({ id, size: statSync(runFile(folder, id), { throwIfNoEntry: false })?.size ?? 0 }));
  if (overLimit(journals).length === 0) return;
  const buffer = Buffer.alloc(HEAD_BYTES);
  const sameKind = journals.filter(({ id }) => recordsDryRun(runFile(folder, id), buffer) === isDryRun);
  const files = overLimit(sameKind).flatMap(({ id }) => [
    runFile(folder, id),
    retryFile(folder, id),
    resultsFile(runFile(folder, id)),
  ]);
  await Promise.all(files.map((file) => rm(file, { force: true })));
}

/** The size limit removes only journals that take more than their share, and never the newest, which `resume` may need. */
function overLimit<T extends { readonly size: number }>(newestFirst: readonly T[]): readonly T[] {
  const share = LIMITS.journalsSize / LIMITS.journals;
  const small = newestFirst.slice(1, LIMITS.journals - 1).filter(({ size }) => size <= share);
  let bytes = small.reduce((sum, { size }) => sum + size, 0);
  return newestFirst.filter(({ size }, index) => {
    if (index >= LIMITS.journals - 1) return true;
    if (index === 0 || size <= share) return false;
    if (bytes + size > LIMITS.journalsSize) return true;
    bytes += size;
    return false;
  });
}

function recordsDryRun(file: string, buffer: Buffer): boolean {
  try {
    using opened = openFile(file);
    const head = buffer.subarray(0, readSync(opened.fd, buffer));
    return JSON.parse(head.toString('utf8', 0, head.indexOf('\n'))).check === true;
  } catch {
    return false;
  }
}

import { type FileHandle, open } from 'node:fs/promises';
import type { RecordedEvent, RunStart } from '../model/results/recorded-run.ts';
import { LIMITS } from '../util/limits.ts';
import { processPath } from '../util/working-directory.ts';
import { runFile } from './folder.ts';
import { readEventLine } from './format.ts';
import { readStart, runIds } from './read.ts';

/** The bytes that are read first at both ends of a journal. It is small, because a run with `serial` lists all journals. */
const BLOCK = 4 * 1024;

/** What a list shows of a run: only the first and the last line of its journal. */
export interface RunSummary {
  readonly id: number;
  readonly start: RunStart;
  /** The recap, unless the run was killed or has not ended. */
  readonly last: RecordedEvent | undefined;
}

/** All runs, the newest first. Files that are not readable journals are left out. @throws PlayError `input` */
export async function listRuns(folder: string): Promise<readonly RunSummary[]> {
  const ids = await runIds(folder);
  const found = await Promise.all(
    ids.map((id) => summaryOf(id, runFile(processPath(folder), id)).catch(() => undefined)),
  );
  return found.filter((run) => run !== undefined).reverse();
}

async function summaryOf(id: number, file: string): Promise<RunSummary> {
  const handle = await open(file);
  try {
    const { size } = await handle.stat();
    const start = readStart(await firstLine(handle, size), file);
    const line = await lastLine(handle, size, BLOCK);
    return { id, start, last: line === undefined ? undefined : readEventLine(line) };
  } finally {
    await handle.close();
  }
}

async function firstLine(handle: FileHandle, size: number, length = BLOCK): Promise<string> {
  const text = await textAt(handle, 0, length);
  if (!text.includes('\n') && length < Math.min(size, LIMITS.wholeJournal))
    return firstLine(handle, size, length * 16);
  return text.slice(0, text.indexOf('\n'));
}

/** The last complete line after the first one, if there is one. */
async function lastLine(handle: FileHandle, size: number, length: number): Promise<string | undefined> {
  const text = await textAt(handle, Math.max(0, size - length), length);
  const end = text.lastIndexOf('\n');
  const begin = text.lastIndexOf('\n', end - 1);
  if (begin >= 0 && begin < end) return text.slice(begin + 1, end);
  return length >= size ? undefined : lastLine(handle, size, length * 16);
}

async function textAt(handle: FileHandle, position: number, length: number): Promise<string> {
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(length), 0, length, position);
  return buffer.toString('utf8', 0, bytesRead);
}

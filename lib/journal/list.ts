import { fstatSync, readSync } from 'node:fs';
import type { RecordedEvent, RunStart } from '../model/results/recorded-run.ts';
import { openFile } from '../util/files/open-file.ts';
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

/**
 * The runs, the newest first. Files that are not readable journals are left out. The reads are synchronous, because
 * hundreds of small asynchronous reads take several times as long.
 * @throws PlayError `input`
 */
export async function listRuns(
  folder: string,
  isWanted: (start: RunStart) => boolean = () => true,
): Promise<readonly RunSummary[]> {
  return (await runIds(folder)).toReversed().flatMap((id) => {
    try {
      return summaryOf(id, runFile(processPath(folder), id), isWanted) ?? [];
    } catch {
      return [];
    }
  });
}

function summaryOf(id: number, file: string, isWanted: (start: RunStart) => boolean): RunSummary | undefined {
  using opened = openFile(file);
  const { size } = fstatSync(opened.fd);
  const start = readStart(firstLine(opened.fd, size), file);
  if (!isWanted(start)) return undefined;
  const line = lastLine(opened.fd, size, BLOCK);
  return { id, start, last: line === undefined ? undefined : readEventLine(line) };
}

function firstLine(fd: number, size: number, length = BLOCK): string {
  const text = textAt(fd, 0, length);
  if (!text.includes('\n') && length < Math.min(size, LIMITS.wholeJournal))
    return firstLine(fd, size, length * 16);
  return text.slice(0, text.indexOf('\n'));
}

/** The last complete line after the first one, if there is one. */
function lastLine(fd: number, size: number, length: number): string | undefined {
  const text = textAt(fd, Math.max(0, size - length), length);
  const end = text.lastIndexOf('\n');
  const begin = text.lastIndexOf('\n', end - 1);
  if (begin >= 0 && begin < end) return text.slice(begin + 1, end);
  return length >= size ? undefined : lastLine(fd, size, length * 16);
}

function textAt(fd: number, position: number, length: number): string {
  const buffer = Buffer.allocUnsafe(length);
  return buffer.toString('utf8', 0, readSync(fd, buffer, 0, length, position));
}

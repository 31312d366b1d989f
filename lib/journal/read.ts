import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import type { RecordedEvent, RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import { inputError, messageOf, PlayError } from '../util/errors.ts';
import { LIMITS } from '../util/limits.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { processPath } from '../util/working-directory.ts';
import { idsIn, runFile } from './folder.ts';
import { FORMAT, type JournalHead, readEventLine } from './format.ts';
import { OutputCap } from './output-cap.ts';
import { flawOf } from './shape.ts';

/**
 * Reads the journal of a run.
 * @param run the number of a run, or the path of a journal; default: the newest run
 * @param folder the folder of the journals
 * @throws PlayError `input` if there is no such run, or if the file is not a journal
 */
export async function readRun(
  run: string | undefined,
  folder: string,
): Promise<RecordedRun & { readonly file: string }> {
  const file =
    run === undefined || /^\d+$/.test(run) ? await knownFile(run, processPath(folder)) : processPath(run);
  const events: RecordedEvent[] = [];
  // Earlier versions recorded all output.
  const isHuge = await stat(file).then(
    ({ size }) => size > LIMITS.wholeJournal,
    () => false,
  );
  const cap = new OutputCap((event) => events.push(event));
  let start: RunStart | undefined;
  await eachLine(file, (line, number) => {
    if (start === undefined) start = readStart(line, file);
    else if (isHuge) cap.take(readEvent(line, file, number));
    else events.push(readEvent(line, file, number));
  });
  cap.end();
  return { file, start: start ?? readStart('', file), events };
}

/** The numbers of all runs, oldest first; empty if there is no such folder. @throws PlayError `input` */
export async function runIds(folder: string): Promise<readonly number[]> {
  const names = await readdir(processPath(folder)).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw inputError(`can't read the journal directory: ${folder}`, { why: error.message });
  });
  return idsIn(names);
}

/** Reads the first line of a journal. @throws PlayError `input` */
export function readStart(line: string, file: string): RunStart {
  const start = orUndefined(() => JSON.parse(line) as Partial<JournalHead> | null);
  if (start?.type !== 'journal' || typeof start.version !== 'number') {
    throw inputError(`not the journal of a run: ${file}`, { next: 'ts-play runs lists the runs' });
  }
  if (start.version > FORMAT) {
    throw inputError(`the journal has the format ${start.version}, but this ts-play reads ${FORMAT}`, {
      where: { file },
      next: /* verbatim */ `use ts-play ${start.program ?? ''} or later`,
    });
  }
  const why = flawOf(start);
  if (why !== undefined)
    throw inputError('the line is not the start of a run', { where: { file, line: 1 }, why });
  return start as JournalHead;
}

function readEvent(line: string, file: string, number: number): RecordedEvent {
  try {
    return readEventLine(line);
  } catch (thrown) {
    const why = thrown instanceof SyntaxError ? 'it is not JSON' : messageOf(thrown);
    throw inputError('the line is not an event of a run', { where: { file, line: number }, why });
  }
}

async function knownFile(run: string | undefined, folder: string): Promise<string> {
  const ids = await runIds(folder);
  const id = run === undefined ? ids.at(-1) : ids.find((each) => each === Number(run));
  if (id !== undefined) return runFile(folder, id);
  throw inputError(run === undefined ? `no runs in ${folder}` : `no run ${run} in ${folder}`, {
    next: run === undefined ? 'every run of a playbook writes a journal' : 'ts-play runs lists the runs',
  });
}

/**
 * Calls `take` with each line of a journal, or each item of a plan, and its number. A run that was killed may have written only a
 * part of its last line, which is left out.
 * @throws PlayError `input`
 */
async function eachLine(file: string, take: (line: string, number: number) => void): Promise<void> {
  let rest = '';
  let count = 0;
  let isList: boolean | undefined;
  try {
    for await (const read of createReadStream(file, 'utf8') as AsyncIterable<string>) {
      // An editor may have added a byte order mark.
      const chunk = isList === undefined ? read.replace(/^\ufeff/, '') : read;
      isList ??= /^\s*\[/.test(chunk);
      const [first = '', ...others] = isList ? [chunk] : chunk.split('\n');
      rest += first;
      for (const next of others) {
        count += 1;
        if (rest.trim() !== '') take(rest, count);
        rest = next;
      }
      if (!isList && rest.length > LIMITS.wholeJournal)
        throw inputError('the line is too long for an event of a run', { where: { file, line: count + 1 } });
    }
  } catch (thrown) {
    if (thrown instanceof PlayError) throw thrown;
    throw inputError(`can't read the journal ${file}`, {
      why: messageOf(thrown),
      next: 'give the path of an existing file, or a number that `ts-play runs` lists',
    });
  }
  if (isList) for (const [index, item] of itemsOf(rest, file).entries()) take(item, index + 1);
  else if (orUndefined(() => JSON.parse(rest)) !== undefined) take(rest, count + 1);
}

function itemsOf(text: string, file: string): readonly string[] {
  try {
    return (JSON.parse(text) as readonly unknown[]).map((each) => JSON.stringify(each));
  } catch {
    throw inputError('the file is incomplete or not valid JSON', { where: { file } });
  }
}

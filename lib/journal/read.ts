import { readdir, stat } from 'node:fs/promises';
import type { RecordedEvent, RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import { inputError, messageOf } from '../util/errors.ts';
import { LIMITS } from '../util/limits.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { processPath } from '../util/working-directory.ts';
import { idsIn, runFile } from './folder.ts';
import { FORMAT, type JournalHead, readEventLine } from './format.ts';
import { eachLine } from './lines.ts';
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

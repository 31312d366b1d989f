import { createWriteStream, mkdirSync, openSync, readdirSync, type WriteStream } from 'node:fs';
import type { RecordedEvent, RunStart } from '../model/results/recorded-run.ts';
import { isError } from '../util/errors.ts';
import { idsIn, runFile } from './folder.ts';
import { eventLine, headLine } from './format.ts';
import { prune } from './prune.ts';

/** Lines are written together when they have this many characters, or when the run waits for something. */
const BLOCK = 64 * 1024;

/** Writes the journal of a run. It never throws, and never waits for the disk during the run. */
export interface JournalWriter {
  /** The number of the run; undefined before the first event, and if the journal can't be written. */
  readonly id: number | undefined;
  /** Why the journal cannot be written, as far as that is known yet. */
  readonly failure: Error | undefined;
  take(event: RecordedEvent): void;
  /** Resolves when everything is written. @returns why the journal is incomplete or missing, if it is */
  end(): Promise<Error | undefined>;
}

/**
 * The writer for a run's journal. It creates the file with the first event, so a run that contacts no host leaves none.
 * @param start is called with the first event, when all secrets on the command line are known
 */
export function journalWriter(folder: string, start: () => RunStart): JournalWriter {
  let id: number | undefined;
  let stream: WriteStream | undefined;
  let pruned: Promise<void> | undefined;
  let failure: Error | undefined;
  let lines = '';
  const fail = (error: Error) => {
    failure ??= error;
  };

  function flush(): void {
    if (failure === undefined && lines !== '') stream?.write(lines);
    lines = '';
  }

  function open(): void {
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      const ids = idsIn(readdirSync(folder));
      const file = createFile(folder, (ids.at(-1) ?? 0) + 1);
      id = file.id;
      stream = createWriteStream('', { fd: file.fd }).on('error', fail);
      const head = start();
      stream.write(`${headLine(head)}\n`);
      pruned = prune(folder, ids, head.check).catch(fail);
    } catch (thrown) {
      fail(isError(thrown) ? thrown : new Error(String(thrown)));
    }
  }

  return {
    get id() {
      return failure === undefined ? id : undefined;
    },
    get failure() {
      return failure;
    },
    take(event) {
      if (stream === undefined && failure === undefined) open();
      if (failure !== undefined) return;
      if (lines === '') setImmediate(flush);
      lines += `${eventLine(event)}\n`;
      if (lines.length > BLOCK) flush();
    },
    async end() {
      flush();
      await Promise.all([pruned, stream && closed(stream)]);
      return failure;
    },
  };
}

/** Only the user can read the file: the output of hosts may contain anything. */
function createFile(folder: string, id: number): { readonly id: number; readonly fd: number } {
  try {
    return { id, fd: openSync(runFile(folder, id), 'wx', 0o600) };
  } catch (error) {
    // Another run started at the same time.
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return createFile(folder, id + 1);
    throw error;
  }
}

function closed(stream: WriteStream): Promise<void> {
  // It closes itself after an error.
  if (stream.closed) return Promise.resolve();
  return new Promise((resolve) => {
    stream.on('close', () => resolve());
    stream.end();
  });
}

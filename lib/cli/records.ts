import { writeFileSync } from 'node:fs';
import { defaultRunsFolder, retryFile } from '../journal/folder.ts';
import { OutputCap } from '../journal/output-cap.ts';
import { Progress } from '../journal/progress.ts';
import { journalWriter } from '../journal/write.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RecordedEvent, RunStart } from '../model/results/recorded-run.ts';
import { junitAt, pageAt, type RunDocument, refuseUnwritable, writeDocument } from '../report/documents.ts';
import type { Reporter } from '../report/options.ts';
import { appliedPlan } from '../saved-plan/file.ts';
import { asPlayError, messageOf } from '../util/errors.ts';
import { version } from '../util/package.ts';
import { quote } from '../util/sh.ts';
import type { RunFlags } from './context.ts';
import { printError } from './process/failed.ts';
import { writeErr } from './process/terminal.ts';

/** What a run is called with. */
interface Given {
  /** The path of the playbook. */
  readonly given: string;
  /** The words of the command line without secrets. It is called after the first event, when all secrets are known. */
  args(): readonly string[];
  /** Files to write, in addition to those of the flags. */
  readonly documents: readonly RunDocument[];
}

/** Writes the files that describe a run. */
export interface Records extends Reporter {
  /** After `end`: whether a file that the user asked for is missing. */
  readonly isIncomplete: boolean;
}

/**
 * Writes the journal and the reports of a run. Without a journal the run goes on, and a warning follows its output.
 * @throws PlayError `input` if a report can't be written
 */
export function recordsOf(
  { journal, report, junit, inventory = [], limit, check = false }: RunFlags,
  { given, args, documents: others }: Given,
): Records {
  const documents: readonly RunDocument[] = [
    ...others,
    ...(report === undefined ? [] : [pageAt(report)]),
    ...(junit === undefined ? [] : [junitAt(junit)]),
  ];
  for (const document of documents) refuseUnwritable(document);
  const began = performance.now();
  const started = new Date().toISOString();
  const start = (): RunStart => ({
    program: version(),
    started,
    folder: process.cwd(),
    args: args(),
    playbook: given,
    inventory,
    limit,
    check,
  });
  const folder = journal === false ? undefined : (journal ?? defaultRunsFolder());
  const writer = folder === undefined ? undefined : journalWriter(folder, start);
  const progress = new Progress();
  const events: RecordedEvent[] = [];
  const cap = new OutputCap((recorded) => {
    writer?.take(recorded);
    // The reports have no room for scripts.
    if (documents.length > 0 && recorded.event.type !== 'script') events.push(recorded);
  });
  let isIncomplete = false;
  let exitCode: number = EXIT.ok;

  /** @returns how to continue, if that is possible */
  async function endJournal(): Promise<string | undefined> {
    if (folder === undefined || writer === undefined) return undefined;
    const { id } = writer;
    const failure = await writer.end();
    if (failure !== undefined) {
      const advice = 'TS_PLAY_JOURNAL=FOLDER chooses another folder, TS_PLAY_JOURNAL=false none';
      return `warning: can't write the journal of this run: ${failure.message}\n  next: ${advice}`;
    }
    const hosts = progress.unfinishedHosts;
    if (id === undefined || check || exitCode === EXIT.ok || hosts.length === 0) return undefined;
    const file = retryFile(folder, id);
    try {
      writeFileSync(file, `${hosts.join('\n')}\n`, { mode: 0o600 });
    } catch (thrown) {
      return `warning: can't write ${file}: ${messageOf(thrown)}`;
    }
    // Logs and programs don't continue runs.
    if (!process.stderr.isTTY || appliedPlan(args())) return undefined;
    return `to continue: ts-play resume ${id}; only the unfinished hosts: --limit ${quote(`@${file}`)}`;
  }

  return {
    get isIncomplete() {
      return isIncomplete;
    },
    onEvent(event) {
      cap.take({ at: Math.round(performance.now() - began), event });
      progress.take(event);
      if (event.type === 'recap') exitCode = event.exitCode;
    },
    async end() {
      cap.end();
      const text = await endJournal();
      if (text !== undefined) writeErr(`${text}\n`);
      // Without events, nothing has begun.
      if (events.length === 0) return;
      for (const document of documents) {
        try {
          await writeDocument(document, { start: start(), events });
        } catch (thrown) {
          isIncomplete = true;
          printError(asPlayError(thrown, 'failed'));
        }
      }
    },
  };
}

import { statSync, writeFileSync } from 'node:fs';
import { earlierRuns } from '../features/resume/earlier-runs.ts';
import { noExtraVars } from '../inventory/vars/extra-vars.ts';
import { defaultRunsFolder, retryFile, runFile } from '../journal/folder.ts';
import { OutputCap } from '../journal/output-cap.ts';
import { Progress } from '../journal/progress.ts';
import { writeResults } from '../journal/shared-results.ts';
import { journalWriter } from '../journal/write.ts';
import type { Listener } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RecordedEvent, RunStart } from '../model/results/recorded-run.ts';
import { junitAt, pageAt, type RunDocument, refuseUnwritable, writeDocument } from '../report/documents.ts';
import { asPlayError, inputError, messageOf, type PlayError } from '../util/errors.ts';
import { eventClock } from '../util/event-clock.ts';
import { version } from '../util/package.ts';
import { runSources } from '../util/run-sources.ts';
import { absolutePath, processPath, workingDirectory } from '../util/working-directory.ts';
import { ownFiles } from '../validation/mistakes/odd-texts.ts';
import { hider, storedArgs, storedRequest } from './hidden.ts';
import type { Job } from './job.ts';

/** What was written about a run. */
export interface Recorded {
  /** The number of the run, and its journal. */
  readonly journal?: { readonly id: number; readonly file: string };
  /** A file with the hosts that the run did not finish, for the limit `@FILE`. */
  readonly retryFile?: string;
  /** Why the journal or that file is missing. The run does not depend on them. */
  readonly warning?: string;
  /** An error for each report or plan that could not be written. The exit code is then not 0. */
  readonly unwritten: readonly PlayError[];
}

/**
 * Writes the journal and the reports of a run from its events.
 * @param args the command line, if the run has one
 * @throws PlayError `input` if a report can't be written
 */
export function recordsOf(
  job: Job,
  args: readonly string[],
): { onEvent: Listener; warning(): string | undefined; end(): Promise<Recorded> } {
  const { playbook, journal, report, junit, inventory = [], limit } = job.request;
  const { check = false, extraVars = noExtraVars } = job.options;
  const documents = [
    ...(job.documents ?? []),
    ...(report === undefined ? [] : [pageAt(processPath(report))]),
    ...(junit === undefined ? [] : [junitAt(processPath(junit))]),
  ];
  rejectOverwrites(documents, job);
  for (const document of documents) refuseUnwritable(document);
  const began = eventClock();
  const started = new Date().toISOString();
  const start = (): RunStart => {
    const hide = hider(job.playbook, extraVars);
    return {
      program: version(),
      started,
      folder: workingDirectory(),
      args: storedArgs(args, job.asked, hide),
      request: storedRequest(job.asked, hide),
      temporal: job.temporal,
      appliesPlan: job.appliesPlan,
      partOfPlan: job.partOfPlan,
      playbook,
      inventory: [inventory].flat(),
      limit,
      check,
    };
  };
  const folder = journal === false ? undefined : processPath(journal ?? defaultRunsFolder());
  const writer = folder === undefined ? undefined : journalWriter(folder, start);
  const progress = new Progress();
  const events: RecordedEvent[] = [];
  const cap = new OutputCap((recorded) => {
    writer?.take(recorded);
    // The reports have no room for scripts.
    if (documents.length > 0 && recorded.event.type !== 'script') events.push(recorded);
  });
  let exitCode: number = EXIT.ok;

  async function endJournal(): Promise<Omit<Recorded, 'unwritten'>> {
    const failure = await writer?.end();
    if (failure !== undefined) return { warning: journalWarning(failure) };
    if (folder === undefined || writer?.id === undefined) return {};
    const written = { journal: { id: writer.id, file: runFile(folder, writer.id) } };
    const hosts = progress.unfinishedHosts;
    const results = [...(earlierRuns(job.options).results ?? [])];
    const file = retryFile(folder, writer.id);
    try {
      if (!check && results.length > 0 && (job.partOfPlan || exitCode !== EXIT.ok))
        writeResults(written.journal.file, results);
      if (check || exitCode === EXIT.ok || hosts.length === 0) return written;
      writeFileSync(file, `${hosts.join('\n')}\n`, { mode: 0o600 });
      return { ...written, retryFile: file };
    } catch (thrown) {
      return { ...written, warning: `can't write ${file}: ${messageOf(thrown)}` };
    }
  }

  return {
    onEvent(event) {
      if (writer === undefined && documents.length === 0) return;
      cap.take({ at: eventClock() - began, event });
      progress.take(event);
      if (event.type === 'recap') exitCode = event.exitCode;
    },
    warning: () => writer?.failure && journalWarning(writer.failure),
    async end() {
      cap.end();
      const ofJournal = await endJournal();
      const unwritten: PlayError[] = [];
      // Without events, nothing has begun.
      for (const document of events.length === 0 ? [] : documents)
        await writeDocument(document, { start: start(), events }).catch((thrown: unknown) =>
          unwritten.push(asPlayError(thrown, 'failed')),
        );
      return { ...ofJournal, unwritten };
    },
  };
}

function journalWarning({ message }: Error): string {
  const advice =
    'TS_PLAY_JOURNAL=DIRECTORY selects another directory, TS_PLAY_JOURNAL=false disables journals';
  return `can't write the journal of this run: ${message}\n  next: ${advice}`;
}

/** Rejects a plan or a report that would overwrite an input or another output of the run. @throws PlayError `input` */
function rejectOverwrites(documents: readonly RunDocument[], job: Job): void {
  if (documents.length === 0) return;
  const used = new Set(inputsOf(job).map(identityOf));
  for (const { path } of documents) {
    const identity = identityOf(path);
    if (identity !== undefined && used.has(identity))
      throw inputError(`can't write ${path}, because the run already uses this file`, {
        next: 'name another output file',
      });
    used.add(identity);
  }
}

function inputsOf({ request, options, planFile }: Job): readonly string[] {
  const {
    playbook,
    inventory,
    privateKey,
    vaultPasswordFile,
    vaultId = [],
    extraVars = [],
    limit = '',
  } = request;
  const afterAt = [vaultId, extraVars, limit].flat().map((text) => /@(.*)/.exec(text)?.[1]);
  const ofHosts = [...options.inventory.hosts.values()].flatMap((host) =>
    ['', ...Object.keys(host.vars)].map((name) => host.place(name).file),
  );
  const named = [playbook, inventory, privateKey, vaultPasswordFile, planFile, afterAt, ofHosts].flat();
  return [...new Set([...named, ...ownFiles, ...runSources()])].filter((path) => typeof path === 'string');
}

/** The same for all paths of a file. Undefined for a device such as /dev/null. */
function identityOf(path: string): string | undefined {
  try {
    const stats = statSync(processPath(path), { bigint: true });
    return stats.isFile() ? `${stats.dev}:${stats.ino}` : undefined;
  } catch {
    return absolutePath(path);
  }
}

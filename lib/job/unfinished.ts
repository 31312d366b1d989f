import { resolve } from 'node:path';
import { hasFailed, numberOf, placesOf, RETRY_MS } from '../features/undo/restore/attempts.ts';
import { defaultRunsFolder } from '../journal/folder.ts';
import { listRuns } from '../journal/list.ts';
import { readRun } from '../journal/read.ts';
import type { RecordPlace } from '../model/resources/undo.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { absolutePath } from '../util/working-directory.ts';

/** Limits the cost for a scheduled playbook that fails every time. */
const MAX_JOURNALS = 20;

/**
 * The records of the failed runs that a request resumes or may retry, newest first. Unreadable journals are skipped, because
 * recording never fails a run.
 * @param started when the current run started, in milliseconds
 */
export async function findUnfinished(request: RunRequest, started: number): Promise<readonly RecordPlace[]> {
  if (request.journal === false && request.resume === undefined) return [];
  const folder = request.journal || defaultRunsFolder();
  const found: (readonly RecordPlace[])[] = [];
  let later = { started, resume: String(request.resume) };
  for (const { id, start, last } of await listRuns(folder).catch(() => [])) {
    const since = Date.parse(start.started);
    if (since >= later.started || resolve(start.folder, start.playbook) !== absolutePath(request.playbook))
      continue;
    if (start.check || (last?.event.type === 'recap' && last.event.exitCode === EXIT.ok)) continue;
    const isResumed = numberOf(later.resume) === id;
    if (!isResumed && later.started - since - (last?.at ?? 0) > RETRY_MS) continue;
    const run = await readRun(String(id), folder).catch(() => undefined);
    if (found.push(run && (isResumed || hasFailed(run)) ? placesOf(run) : []) === MAX_JOURNALS) break;
    later = { started: since, resume: String(start.request?.resume ?? later.resume) };
  }
  return found.flat();
}

// Selects the run for `resume` and `undo`. A run on Temporal continues without its client, so its journal may be missing or incomplete.

import { hasChangedTask, type Journal, numberOf, placesOf } from '../features/undo/restore/attempts.ts';
import { listRuns } from '../journal/list.ts';
import { readRun } from '../journal/read.ts';
import { FOLLOW_ADVICE, lastUnrecorded } from '../journal/temporal-runs.ts';
import type { RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { inputError } from '../util/errors.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { temporalOf } from './stored.ts';

const WHY = 'the run was detached or has lost its client, and it may still be running';

/** @throws PlayError `input` if the journal ends before its run on Temporal did */
export function requireCompleteJournal(journal: Journal): void {
  if (temporalOf(journal.start) === undefined) return;
  const last = journal.events.slice(-2).map(({ event }) => event);
  const [advised] = last.flatMap((event) =>
    event.type === 'warning' ? (event.text.split(FOLLOW_ADVICE)[1] ?? []) : [],
  );
  if (advised === undefined && last.at(-1)?.type === 'recap') return;
  const { started, inventory } = journal.start;
  const attach = advised ?? `ts-play attach ${lastUnrecorded(started, inventory) ?? 'ID'}`;
  const [place] = placesOf(journal);
  const direct = place && `ts-play undo ${place.id}${place.become ? ' -b' : ''} -i INVENTORY`;
  throw inputError(`the journal of run ${numberOf(journal.file)} is incomplete, so undo may skip hosts`, {
    why: WHY,
    next: `${attach}, then ts-play undo${direct ? `; if Temporal no longer has the run: ${direct}` : ''}`,
  });
}

/**
 * The last run in the working directory with this inventory, if one is given. For `undo`, it must have changed something.
 * @throws PlayError `input` if a later run on Temporal has no complete journal
 */
export async function lastRun(
  command: 'resume' | 'undo',
  folder: string,
  inventory?: RunRequest['inventory'],
): Promise<Journal | undefined> {
  const isUndo = command === 'undo';
  let last: Journal | undefined;
  let latest: Journal | undefined;
  for (const { id, start } of await listRuns(folder)) {
    const isOther = inventory !== undefined && String(inventory) !== String(start.inventory);
    if ((isUndo && start.check) || start.folder !== workingDirectory() || isOther) continue;
    const found = await readRun(String(id), folder);
    latest ??= found;
    if (isUndo && placesOf(found).length === 0 && !hasChangedTask(found)) continue;
    if (isUndo) requireCompleteJournal(found);
    last = { ...found, latest };
    break;
  }
  // Without any journal, undo finds the last run in the records of the hosts.
  const id = isUndo && !last ? undefined : lastUnrecorded(last?.start.started ?? '', inventory);
  if (id === undefined) return last;
  const earlier =
    last &&
    `; to ${isUndo ? 'roll back' : command} the earlier run instead: ts-play ${command} ${numberOf(last.file)}`;
  throw inputError(`the last run, ${id} on Temporal, has no complete journal`, {
    why: WHY,
    next: `ts-play attach ${id}, then ts-play ${command}${earlier ?? ''}`,
  });
}

/** The wanted runs in a directory of journals, newest first, without dry runs. */
export async function* runsIn(
  folder: string,
  isWanted: (start: RunStart) => boolean,
): AsyncIterable<Journal> {
  for (const { id, start } of await listRuns(folder))
    if (!start.check && isWanted(start)) yield readRun(String(id), folder);
}

// A run on Temporal continues without its client. A rollback from the client's journal would then skip hosts, or select an older run.
import { FOLLOW_ADVICE, lastUnrecorded } from '../journal/temporal-runs.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { type Journal, numberOf, placesOf } from '../undo/restore/attempts.ts';
import { inputError } from '../util/errors.ts';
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

/** @throws PlayError `input` if a later run on Temporal has no complete journal */
export function requireLatestJournal({ start, file }: Journal, inventory: RunRequest['inventory']): void {
  const id = lastUnrecorded(start.started, inventory);
  if (id === undefined) return;
  throw inputError(`the last run, ${id} on Temporal, has no complete journal`, {
    why: WHY,
    next: `ts-play attach ${id}, then ts-play undo; to roll back the earlier run instead: ts-play undo ${numberOf(file)}`,
  });
}

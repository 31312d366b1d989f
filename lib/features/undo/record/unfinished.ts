import type { RecordPlace } from '../../../model/resources/undo.ts';
import { perRun } from '../../../util/run-scope.ts';

type Places = Promise<readonly RecordPlace[]>;

const lookup = perRun((): { find?: () => Places; found?: Places } => ({}));

/** Tells the current run how to find the records of the runs that it resumes or retries. Most runs never need them. */
export function setUnfinishedLookup(find: () => Places): void {
  lookup().find = find;
}

/** The records of the runs that the current run resumes or retries, newest first. */
export function unfinishedRecords(): Places {
  const state = lookup();
  state.found ??= state.find?.() ?? Promise.resolve([]);
  return state.found;
}

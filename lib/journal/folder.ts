import { join } from 'node:path';
import { homeDirectory } from '../util/files/home.ts';

/** The default folder of the journals: one file for each run. */
export function defaultRunsFolder(): string {
  const state =
    process.env['TS_PLAY_STATE'] ||
    join(process.env['XDG_STATE_HOME'] || join(homeDirectory(), '.local', 'state'), 'ts-play');
  return join(state, 'runs');
}

/** The journal of a run. Runs are numbered, because people type the number. */
export function runFile(folder: string, id: number): string {
  return join(folder, `${id}.ndjson`);
}

/** The hosts that a run did not finish, for `--limit @FILE`. */
export function retryFile(folder: string, id: number): string {
  return join(folder, `${id}.retry`);
}

/** The shared results of a run that `resume` or a later stage of `apply` continues. */
export function resultsFile(journal: string): string {
  return `${journal}.results.v1`;
}

/** The numbers of the runs in a list of file names, oldest first. */
export function idsIn(names: readonly string[]): readonly number[] {
  return names
    .flatMap((name) => /^([1-9]\d*)\.ndjson$/.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((one, other) => one - other);
}

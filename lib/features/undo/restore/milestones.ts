// A rollback notes its progress in the records, for later rollbacks. These notes must not fail it, as on a full disk.
import { posix } from 'node:path';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { StoredRun } from '../store/format.ts';
import type { History } from './history.ts';
import type { Records } from './read.ts';

const startFile = ({ store, id }: History) => `${store}/${id}/undo-began`;

const create = (path: string) => sh`[ -e ${path} ] || (umask 077; true >${path}) 2>/dev/null || :`;

export function noteStart(history: History): Script | false {
  return history.checks.length > 0 && create(startFile(history));
}

/** Sets `$undo_began` to the time of the first attempt of this rollback. */
export function readStart(history: History): Script {
  return sh`undo_began=$(stat -c %Y ${startFile(history)} 2>/dev/null) || :`;
}

export function noteRestored({ entries, id }: History): Script {
  const directories = new Set(entries.map(({ prefix }) => posix.dirname(prefix)));
  return lines(...[...directories].map((directory) => create(`${directory}/undone-${id}`)));
}

/** Whether a run was restored by a rollback that included none of these later runs. */
export function isRestoredWithout({ run, files }: Records, later: readonly StoredRun[]): boolean {
  const ids = files.flatMap((file) => file.split(`/${run.id}/undone-`)[1] ?? []);
  return ids.length > 0 && !later.some(({ id }) => ids.includes(id));
}

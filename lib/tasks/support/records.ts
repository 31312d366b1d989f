// What `download`, `archive` and `compose` remember on a host. Records are looked up by content, so they stay valid after a rollback.
import { defineOwn } from '../../model/host-state.ts';
import { type Script, sh } from '../../util/sh.ts';
import { sha256Of } from '../files/support/checksum.ts';

/** A directory of records. Its name has the version of the format. The first line of each record is the path that it describes. */
type Store = 'transfers.1' | 'compose.1' | 'deployments.1';

function directories(store: Store): Script {
  return sh`/var/lib/ts-play/${store} "\${HOME-}/.local/state/ts-play/${store}"`;
}

/** Prefix of the directory of a user without a writable home. */
function spare(store: Store): string {
  return `/var/tmp/ts-play-${store}-`;
}

/** Sets `$records` to this user's directory, or to nothing. It changes the working directory. */
export function findRecords(store: Store): Script {
  return sh`${defineOwn}
for records in ${directories(store)} ${spare(store)}* ''; do if [ -n "$records" ] && own "$records"; then break; fi; done`;
}

/** Like {@link findRecords}, but creates the directory, or exits. */
export function openRecords(store: Store): Script {
  return sh`${findRecords(store)}
[ -n "$records" ] || for records in ${directories(store)} ''; do
  if [ -z "$records" ]; then records=$(mktemp -d ${spare(store)}XXXXXXXXXX) || exit
  elif (umask 022; mkdir -p -- "\${records%/*}" && mkdir -m 700 -- "$records") 2>/dev/null; then break; fi
done`;
}

/** The file of a path's record, as a shell word. */
export function recordFile(path: string): Script {
  return sh`"$records"/${sha256Of(path).slice(0, 32)}`;
}

/**
 * Code to append to a script. It replaces a record with the output of `print`, and deletes the records of paths that no longer
 * exist. It keeps records for a day, because a parallel task may be about to create its path. A failure does not fail the change.
 */
export function writeRecord(store: Store, path: string, file: Script, print: Script): Script {
  return sh`
(
${openRecords(store)}
find "$records" -type f -mtime +0 | while IFS= read -r record; do
  if IFS= read -r subject <"$record" && [ ! -e "$subject" ]; then rm -f -- "$record"; fi
done
record=${file}
{ printf '%s\n' ${path.replaceAll('\n', ' ')}; ${print}; } >"$record.new" && mv -f -- "$record.new" "$record"
) || :`;
}

import type { Secret } from '../../../util/secrets/secret.ts';
import { type Script, sh } from '../../../util/sh.ts';

/** One file for each path that ts-play wrote and remembers: the sha256 of what it wrote, in hex. */
const RECORDS = '/var/lib/ts-play/files';

/** The record of a path on a host. */
export function recordOf(path: string): string {
  return `${RECORDS}/${encodeURIComponent(path)}`;
}

/** Remembers the content of `path`, a path on the host. */
export function remember(path: string, sha256: string | Secret): Script {
  // Only root can write here. Without a record, the next change keeps a copy, too.
  return sh`if ( umask 022; mkdir -p -- ${RECORDS} ) 2>/dev/null && [ -w ${RECORDS} ]; then
  printf '%s\n' ${sha256}  2>/dev/null >${recordOf(path)} || :
fi`;
}

/** Succeeds if `path` still has the content that ts-play remembers. */
export function isAsWritten(path: string): Script {
  return sh`[ -r ${recordOf(path)} ] && [ "$(sha256sum <${path})" = "$(cat ${recordOf(path)})  -" ]`;
}

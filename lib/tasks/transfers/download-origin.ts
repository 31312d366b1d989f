// Remembers the URL of a downloaded file. Each line of its record has the checksums of one version's content and URL.
import { type Script, sh } from '../../util/sh.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { findRecords, recordFile, writeRecord } from '../support/records.ts';

export const OTHER_URL = 'other URL';
export const MODIFIED = 'modified after a download from another URL';
export const UNRECORDED = 'not a recorded download';
export const NO_RECORD = 'no record';
/** Stands for the URL of a file that was copied from the controller or the host. */
const NO_URL = '-';
/** Stands for the URL of a file that existed before its first download. */
const UNKNOWN_URL = sha256Of('');

/** Prints {@link UNRECORDED} if no download had the checksum `$sum` of the file `$p`, or {@link NO_RECORD} if none is known. */
export function contentProbe(path: string): Script {
  return sh`${findRecords('transfers.1')}
if [ ! -f "$p" ]; then :
elif [ -z "$records" ] || [ ! -f ${recordFile(path)} ]; then echo ${NO_RECORD}
elif ! grep -qs "^\${sum%% *} " ${recordFile(path)}; then echo ${UNRECORDED}; fi`;
}

/**
 * Prints {@link OTHER_URL} if the file `$p` with the checksum `$sum` came from another URL. Prints {@link MODIFIED} if no download
 * had this checksum, and the latest download came from another URL.
 * @param ifUnknown runs if no download is recorded for the path
 */
export function originProbe(path: string, url: string, ifUnknown: Script): Script {
  return sh`${findRecords('transfers.1')}
if [ -f "$p" ]; then
  origin= latest=
  [ -z "$records" ] || [ ! -f ${recordFile(path)} ] || while read -r content url; do
    [ "$url" != ${NO_URL} ] || continue
    latest=$url
    if [ "$content" = "\${sum%% *}" ] && [ "$origin" != ${sha256Of(url)} ]; then origin=$url; fi
  done <${recordFile(path)}
  if [ -z "$latest" ]; then ${ifUnknown}
  elif [ "\${origin:-$latest}" = ${sha256Of(url)} ]; then :
  elif [ -n "$origin" ]; then echo ${OTHER_URL}
  else echo ${MODIFIED}; fi
fi`;
}

/**
 * Code to append to the script that has downloaded the file.
 * @param replaced the checksum of the unrecorded file that it has replaced, so that this file is not taken for an edit after a rollback
 */
export function recordOrigin(path: string, url: string | undefined, replaced?: string): Script {
  const former = replaced === undefined ? sh`` : sh`echo ${replaced} ${UNKNOWN_URL}; `;
  const file = recordFile(path);
  return writeRecord(
    'transfers.1',
    path,
    file,
    sh`[ ! -f ${file} ] || sed 1d ${file} 2>/dev/null | tail -n 20; ${former}sum=$(sha256sum <${path}); echo "\${sum%% *}" ${url === undefined ? NO_URL : sha256Of(url)}`,
  );
}

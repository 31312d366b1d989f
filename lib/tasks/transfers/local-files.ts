// Tells the files that an archive has brought from those that somebody has put or changed there since.
import type { Resource } from '../../model/resources/resource.ts';
import { type Script, sh } from '../../util/sh.ts';
import { STAMP } from './replace-tree.ts';

/** The second line of a stamp, with the version of its format. The size and the time of each member follow, but no names: a web server may serve it. */
export const MEMBERS = 'members 1';

function listed(format: string): Script {
  return sh`TZ=UTC0 find . -xdev ! -type d ! -path ./${STAMP} -exec stat -c ${format} {} + 2>/dev/null`;
}

/** Writes the stamp of the directory `$new`. */
export function writeStamp(stamp: string): Script {
  return sh`printf '%s\n' ${stamp} ${MEMBERS} >"$new"/${STAMP}
(cd "$new"; ${listed('%s %y ')} | sort -u >>${STAMP})`;
}

/** Prints `local NAME` for each local file in `$p`, whose stamp is in `$stamp`. A stamp without members has only its own time to tell. */
export const listLocalFiles = sh`(cd "$p" && if [ -n "$stamp" ] && [ "$(sed -n '2{p;q;}' ${STAMP})" = ${MEMBERS} ]; then
  { sed 1,2d ${STAMP}; ${listed('%s %y %n')}; } | sort | sed -n '/\//!{h;d;}; G; /^\([^/]*\)\.\/.*\n\1$/d; s|^[^/]*|.|; P'
else
  if [ -n "$stamp" ]; then set -- -newer ${STAMP}; else set --; fi
  find . -xdev ! -type d "$@" 2>/dev/null
fi | sort | sed -n 's|^\./|local |p')`;

/** Prints the files in the working directory that still have a size and a time from its stamp, as in `./bin/run`. */
export const listUnmodifiedFiles = sh`{ sed 1,2d ${STAMP}; ${listed('%s %y %n')}; } | sort |
  sed -n '/\//!{h;d;}; G; /^\([^/]*\)\.\/.*\n\1$/!d; s|^[^/]*|.|; P'`;

/** The `unmanaged` script of an archive: the files that an application has written since it was unpacked. */
export function newLocalFiles(path: string): Script {
  return sh`[ "$1" = after ] && cd -P ${path} 2>/dev/null && [ -f ${STAMP} ] || exit 0
p=$PWD stamp=unpacked
${listLocalFiles} | while IFS= read -r row; do printf '%s\n' "$p/\${row#local }"; done`;
}

/** Those of the files in a directory that these resources write or remove, so that nothing is lost with them. */
export function remadeBy(
  resources: readonly Resource[],
  folder: string,
  names: readonly string[],
): readonly string[] {
  const decides = ({ kind, state }: Resource) =>
    kind === 'file' &&
    (typeof state === 'string' || state['content'] !== undefined || state['exists'] === false);
  const paths = new Set(resources.filter(decides).map(({ id }) => id));
  return names.filter((name) => paths.has(`${folder}/${name}`));
}

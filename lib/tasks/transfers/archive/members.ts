// The names of an archive's members. They are kept private, because a web server may serve the directory.
import { basename } from 'node:path/posix';
import { parentsOf, type Resource } from '../../../model/resources/resource.ts';
import { type Script, sh } from '../../../util/sh.ts';
import { hostPath } from '../../support/paths.ts';
import { recordFile, writeRecord } from '../../support/records.ts';
import { STAMP } from '../replace-tree.ts';
import { type ArchiveWant, extractionId } from './want.ts';

/** Prints the members in `$new`, sorted, as in `./bin/` and `./bin/run`. It omits names with a line break. */
export const listMembers = sh`(cd "$new" || exit; set -- -name '*
*' -prune -o ! -name . ! -name ${`${STAMP}*`}
{ find . "$@" -type d -print | sed 's|$|/|'; find . "$@" ! -type d -print; } 2>/dev/null | LC_ALL=C sort)`;

/** The record with the members of an archive that owns its directory. A merged archive has them in its stamp. */
export function memberRecord(want: ArchiveWant, sum: Script): Script {
  return sh`${recordFile(hostPath(want.to))}-${extractionId(want, sum)}`;
}

/** Records the members in `$new`. The records of earlier versions are kept for 30 days, for a rollback. */
export function recordMembers(want: ArchiveWant, stamp: string): Script {
  const path = hostPath(want.to);
  const prune = sh`find ${recordFile(path)}-* -mtime +30 -exec rm -f -- {} + 2>/dev/null`;
  return writeRecord('transfers.1', path, memberRecord(want, sh`${stamp}`), sh`${prune}; ${listMembers}`);
}

/** Prints `missing NAME` for each name in the file `$names` that `$p` lacks. It does not look below a missing directory or a link. */
export const listMissing = sh`[ ! -r "$names" ] || (cd "$p" || exit 0; set -f; skipped=//; IFS='
'
all=$(cat -- "$names")
for f in $all; do
  case $f in "$skipped"*) continue ;; ./*/) [ -x "$f" ] && [ ! -L "\${f%/}" ] || skipped=$f; f=\${f%/} ;; ./*) ;; *) continue ;; esac
  [ -e "$f" ] || [ -L "$f" ] || printf 'missing %s\n' "\${f#./}"
done)`;

/** The relative paths in a directory that tasks create or keep. */
export function managedIn(to: string, resources: readonly Resource[]): readonly string[] {
  const prefix = hostPath(to).replace(/\/?$/, '/');
  return resources
    .filter((each) => each.kind === 'file' && each.id.startsWith(prefix) && !isAbsent(each))
    .map(({ id }) => id.slice(prefix.length));
}

function isAbsent({ state }: Resource): boolean {
  return typeof state === 'string' ? state === 'absent' : state['exists'] === false;
}

/** The missing members that no other task removes on purpose. */
export function unintended(
  missing: readonly string[],
  to: string,
  resources: readonly Resource[],
): readonly string[] {
  const files = resources.filter(({ kind }) => kind === 'file');
  const absent = new Set(files.filter(isAbsent).map(({ id }) => id));
  const removers = files.flatMap(({ removes }) => removes ?? []);
  const removedNames = resources.flatMap((each) => namesRemovedBy(each, to));
  return missing.filter((name) => {
    const path = hostPath(`${to}/${name}`);
    return (
      ![path, ...parentsOf(path)].some((each) => absent.has(each)) &&
      !removedNames.some((pattern) => pattern.test(basename(name))) &&
      !removers.some((removes) => removes(path, {}))
    );
  });
}

const REMOVAL = /\b(?:rm|rmdir|mv|unlink|shred|gzip|gunzip)\s|\s-delete\b/;

/** The file names that a script may delete or move. A wildcard counts only if the script or its `cwd` names the directory. */
function namesRemovedBy({ kind, state }: Resource, directory: string): readonly RegExp[] {
  if (kind !== 'script' || typeof state === 'string') return [];
  const { run, cwd = '', removes = '' } = state;
  const script = REMOVAL.test(String(run)) ? String(run) : '';
  const namesDirectory = `${cwd} ${script}`.includes(basename(directory));
  const words = script.match(/(?:'[^'\n]*'|"[^"\n]*"|[^\s;&|()'"])+/g) ?? [];
  return [String(removes), ...words]
    .map((word) => basename(word.replaceAll(/['"]/g, '')))
    .filter((name) => namesDirectory || !name.includes('*'))
    .map((name) => new RegExp(`^${name.replaceAll(/[^\w*]/g, '\\$&').replaceAll(/\*+/g, '.*')}$`));
}

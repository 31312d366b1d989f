// The backup of a service has the list of its paths in `paths`, and the copy of the Nth path in `N`. A path without a copy did not exist.
import { dirname } from 'node:path';
import { action, command, type Script, sh, type Task } from '../../../../lib/index.ts';
import { backupDirectory, type ServiceName } from '../../markers/proxy-backup.ts';
import { ALWAYS } from '../sequence.ts';

/** Where `file` records the checksum of its content. With a stale record, a restored file would count as edited by someone else. */
const checksumOf = (path: string): string => `/var/lib/ts-play/files/${encodeURIComponent(path)}`;

/** Copies the files. The backup of an unfinished change stays, because it has the last files that are known to work. */
export function backUp(service: ServiceName, host: string, paths: readonly string[]): Task {
  const directory = backupDirectory(service);
  const run = sh`[ ! -d ${directory} ] || exit 0
mkdir -p ${dirname(directory)}
new=${directory}.tmp n=0
rm -rf "$new"
mkdir -m 700 "$new"
for path in ${[...paths, ...paths.map(checksumOf)]}; do
  n=$((n + 1))
  if [ -e "$path" ] || [ -L "$path" ]; then cp -a "$path" "$new/$n"; fi
  printf '%s\n' "$path" >>"$new/paths"
done
sync "$new"/* 2>/dev/null || :
mv "$new" ${directory}`;
  const state = service === 'keepalived' ? 'unfinished, and the service may be stopped' : 'unfinished';
  return {
    ...action({ title: `back up the configuration of ${service}`, run, changedWhen: false }, ALWAYS),
    temporary: {
      id: `${service} ${host}`,
      warning: `the change of ${service} on ${host} is ${state}: run the same command again`,
    },
  };
}

/** Restores the files that differ from the backup. @param activate runs afterwards, with their paths in `$restored` */
export function restoreBackup(service: ServiceName, host: string, activate: Script): Task {
  const directory = backupDirectory(service);
  const run = sh`content() { if [ -L "$1" ]; then readlink "$1"; elif [ -e "$1" ]; then sha256sum <"$1"; fi; }
n=0 restored=
while read -r path; do
  n=$((n + 1))
  copy=${directory}/$n
  [ "$(content "$copy")" != "$(content "$path")" ] || continue
  restored="$restored $path"
  if [ -e "$copy" ] || [ -L "$copy" ]; then
    rm -f "$path.ts-play-restored"
    cp -a "$copy" "$path.ts-play-restored"
    touch -h "$path.ts-play-restored"
    mv -T "$path.ts-play-restored" "$path"
  else rm -f "$path"; fi
done <${directory}/paths
(
${activate}
)
${remove(directory)}`;
  const title = `restore the previous configuration of ${service}`;
  return {
    ...command({ run, removes: directory }, { title, ...ALWAYS }),
    temporary: { id: `${service} ${host}` },
  };
}

export function discardBackup(service: ServiceName, host: string): Task {
  const run = remove(backupDirectory(service));
  return {
    ...action({ title: `discard the previous configuration of ${service}`, run, changedWhen: false }, ALWAYS),
    temporary: { id: `${service} ${host}` },
  };
}

/** Renames first: restoring a partly removed backup would delete files. */
function remove(directory: string): Script {
  return sh`if [ -d ${directory} ]; then mv ${directory} ${directory}.tmp; fi
rm -rf ${directory}.tmp`;
}

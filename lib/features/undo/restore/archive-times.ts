// An archive's stamp identifies its members by size and modification time. A member that is identical in two versions is not restored,
// so it needs its old time back. Otherwise, the next extraction would reject it as a local change.
import { basename, dirname } from 'node:path/posix';
import { STAMP } from '../../../tasks/transfers/replace-tree.ts';
import { type Script, sh } from '../../../util/sh.ts';
import { hasSameContent, typeOf } from '../store/parse-snapshot.ts';
import type { PathDifference } from './differences.ts';

/** Defines `restore_times DIRECTORY TIME ROW…`. A row is `SIZE:TIME ./NAME`; a file that no longer matches its row is skipped. */
const defineRestoreTimes = sh`# shellcheck disable=SC2086
restore_times() (
  cd -P "$1" && [ "$PWD" = "$1" ] || exit
  export TZ=UTC0
  old=$2 names=; shift 2
  for row; do names=$names./\${row#*/}$nl; done
  found=$(stat -c '%s:%y %n' $names); names=
  for row; do case $nl$found$nl in *"$nl$row$nl"*) names=$names./\${row#*/}$nl ;; esac; done
  touch -chm -d "$old" $names
)`;

/** Whether it is the stamp of an archive, which is no file of the user's. */
export function isStamp({ name }: Pick<PathDifference, 'name'>): boolean {
  return basename(name) === STAMP;
}

/** Restores the times of the unchanged members of each archive whose stamp is among the paths. It needs the list settings. */
export function archiveTimeCalls(paths: readonly PathDifference[]): readonly Script[] {
  const members = paths
    .filter((each) => isStamp(each) && each.original && each.isReplaced)
    .flatMap(unchangedMembers);
  const calls = [...Map.groupBy(members, ({ directory }) => directory)].flatMap(([directory, siblings]) =>
    [...Map.groupBy(siblings, ({ time }) => time)].map(
      ([time, some]) => sh`restore_times ${directory} ${time} ${some.map(({ row }) => row)} 2>/dev/null || :`,
    ),
  );
  return calls.length > 0 ? [defineRestoreTimes, ...calls] : [];
}

interface Member {
  readonly directory: string;
  /** The modification time before the run. */
  readonly time: string;
  /** The state after the run. */
  readonly row: string;
}

function unchangedMembers({ path: stamp, tasks }: PathDifference): readonly Member[] {
  return [...(tasks[0]?.entry.before.nodes ?? [])].flatMap(([path, before]) => {
    const after = tasks.at(-1)?.entry.after?.nodes.get(path);
    if (!path.startsWith(`${dirname(stamp)}/`) || typeOf(before) === 'directory') return [];
    if (!after || after.stamp === before.stamp || !hasSameContent(before, after)) return [];
    return {
      directory: dirname(path),
      time: before.stamp.replace(/^\d+:/, '').trim(),
      row: `${after.stamp.trim()} ./${basename(path)}`,
    };
  });
}

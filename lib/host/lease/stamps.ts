// Each lease leaves a file, its stamp. So a run can tell whether another one has changed the host since its first probe.
// All users can write to these folders, so only the names count. The content describes the run in an error.
import { LASTING_STAMPS, STAMPS } from '../../model/host-state.ts';
import { randomHex } from '../../util/random-hex.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { defineBoot } from '../boot.ts';
import { type Author, applyName, defineAlive, type EntryTerms, recordWord } from './apply-record.ts';

type Scope = Pick<Author, 'project'>;

/** The value of `$taken` if a reboot has removed all stamps. */
export const REBOOTED = 'rebooted';

const prefixOf = ({ project = 'all' }: Scope, place = STAMPS) => `${place}${applyName()}.${project}.`;

/** Sets `$stamps` to a word `RUN.PID.RANDOM` for each stamp. It ends with `+` while the lease lasts. Starts no program. */
export function readStamps(scope: Scope): Script {
  return sh`${defineAlive}
stamps=
for at in ${prefixOf(scope)}*; do
  name=\${at#${prefixOf(scope)}}; pid=\${name#*.}
  case $name in *[!0-9a-f.]*) continue ;; esac
  ! alive "\${pid%%.*}" || name=$name+
  stamps="$stamps $name"
done; unset at name pid stat`;
}

/** Writes the stamp of the lease `$owner` and its copy. Removes those in `$stamps` whose lease has ended, and the other copies. */
export function writeStamp(author: Author): Script {
  const lasting = prefixOf(author, LASTING_STAMPS);
  return sh`name=${author.run}".$owner."${randomHex(6)}; line=${recordWord(author)}; set --
{ for file in ${lasting}*; do set -- "$@" "$file"; done
(set -C; printf '%s\n' "$line" >${lasting}"$name") || set --
(set -C; printf '%s\n' "$line" >${prefixOf(author)}"$name") &&
  for name in $stamps; do case $name in *+) ;; *) set -- "$@" ${prefixOf(author)}"$name" ;; esac; done
rm -f -- "$@"; } 2>/dev/null; set --`;
}

/**
 * Sets `$since` to the host's boot and the names of all stamps, with commas. Sets `$taken` to the record of a run that has left a
 * stamp after an earlier such state, or to {@link REBOOTED} if that can't be known.
 */
export function findTakeover(author: Author, earlier: EntryTerms['since']): Script {
  const inFolder = (place: string, isCompared: boolean) =>
    lines(
      sh`for file in ${prefixOf(author, place)}*; do
  name=\${file#${prefixOf(author, place)}}
  case $name in *[!0-9a-f.]* | ${author.run}.*) continue ;; esac
  since=$since,$name`,
      earlier !== undefined &&
        isCompared &&
        sh`case ${`,${earlier.stamps.join()},`} in *",$name,"*) continue ;; esac
  line=; [ ! -f "$file" ] || [ -L "$file" ] || read -r line <"$file"
  line=\${line#* }; taken=\${line:-\${taken:-$name}}`,
      sh`done 2>/dev/null`,
    );
  return lines(
    sh`${defineBoot}
boot; since=$boot taken=`,
    inFolder(STAMPS, true),
    inFolder(LASTING_STAMPS, !earlier?.isPartial),
    // With `hidepid`, only root sees the end of `$boot`.
    earlier !== undefined &&
      sh`was=${earlier.boot}
case $boot in "$was"*) ;; *) case $was in "$boot"*) ;; *)
  [ -w /var/tmp ] && case $(stat -f -c %T /var/tmp) in tmpfs | ramfs) false ;; esac || taken=\${taken:-${REBOOTED}} ;;
esac ;; esac`,
  );
}

/** Fails if one of these runs has the lease. */
export function refuseLeaseOf(runs: readonly string[], scope: Scope): Script {
  return sh`${readStamps(scope)}
for run in ${runs}; do for name in $stamps; do case $name in "$run".*+) exit 1 ;; esac; done; done`;
}

/** Whether another run has held the host between two readings of its stamps. */
export function hasNewStamp(seen: readonly string[], now: readonly string[], run: string): boolean {
  return now.some((stamp) => !stamp.startsWith(`${run}.`) && !seen.includes(stamp));
}

/** The same on the host: sets `$outdated` if `$stamps` has such a stamp. */
export function findNewStamp(seen: readonly string[], run: string): Script {
  return sh`for name in $stamps; do
  case $name in ${run}.*) ;; *) case ${` ${seen.join(' ')} `} in *" $name "*) ;; *) outdated=1 ;; esac ;; esac
done`;
}

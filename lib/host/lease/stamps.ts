// Each lease leaves an empty file, its stamp. So a run can tell whether another one has changed the host since its first probe.
// Only the names are read, because all users can write to that folder.
import { STAMPS } from '../../model/host-state.ts';
import { randomHex } from '../../util/random-hex.ts';
import { type Script, sh } from '../../util/sh.ts';
import { type Author, applyName, defineAlive } from './apply-record.ts';

type Scope = Pick<Author, 'project'>;

const prefixOf = ({ project = 'all' }: Scope) => `${STAMPS}${applyName()}.${project}.`;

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

/** Writes the stamp of the lease `$owner`, and removes those in `$stamps` whose lease has ended. */
export function writeStamp(author: Author): Script {
  return sh`{ (set -C; : >${`${prefixOf(author)}${author.run}`}".$owner."${randomHex(6)}) &&
  for name in $stamps; do case $name in *+) ;; *) rm -f -- ${prefixOf(author)}"$name" ;; esac; done; } 2>/dev/null`;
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

// A reboot ends the processes that are a run's lease. So the run first writes a file, its reservation, that other runs treat as
// its lease. It expires by the host's uptime, because the clock may be wrong after a boot.
import { RESERVATIONS } from '../../model/host-state.ts';
import { randomHex } from '../../util/random-hex.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { defineBoot } from '../boot.ts';
import { type Author, applyName, recordWord } from './apply-record.ts';

/** The process id and the group of a reservation among the lines of `underway`. */
export const NO_PROCESS = 0;

const prefixOf = (run?: string) => `${RESERVATIONS}${applyName()}.${run === undefined ? '' : `${run}.`}`;

/** Sets `$boot`, and `$age` to the seconds since then. A container may show the uptime of its kernel. */
const readAge = sh`${defineBoot}
boot; read -r age rest </proc/uptime; age=\${age%%.*}; began=\${boot##*-}; began=$((\${began:-0} / 100))
[ "$began" -gt "$age" ] || age=$((age - began))`;

/** Reserves the host for some seconds from now, and for as many after its next start. */
export function reserve(author: Author, seconds: number): Script {
  const limit = Math.ceil(seconds);
  return sh`${readAge}
file=${prefixOf(author.run) + randomHex(6)}; set -C
printf '%s\n' "$boot $((age + ${limit})) "${`${limit} ${recordWord(author)}`} >"$file" && sync "$file"`;
}

/** Runs code for each valid `$file`, which was written in the boot `$was`, and removes the expired ones. Any user can forge one. */
function inReservations(code: Script, run?: string): Script {
  return sh`for file in ${prefixOf(run)}*; do
  [ -f "$file" ] && [ ! -L "$file" ] || continue
  (
    read -r was limit seconds name record <"$file" && [ "$name" = ${applyName()} ] || exit 0
    ${readAge}
    [ "$was" = "$boot" ] || limit=$seconds
    if [ "$age" -lt "$limit" ]; then ${code}; else rm -f -- "$file"; fi
  ) || :
done 2>/dev/null`;
}

/** Prints a line like those of `underway` for each reservation. Its run counts as one that has lost the host. */
export function listReservations(run?: string): Script {
  return inReservations(sh`printf '%s\n' ${`${NO_PROCESS} ${NO_PROCESS} 1 `}"$record"`, run);
}

/** Calls `underway`, and adds the reservations to `$all`. They are read first, because a lease replaces them. */
export function findUnderwayOrReserved(): Script {
  return sh`reserved=$(${listReservations()})
underway; [ -z "$reserved" ] || all="$all$reserved
"; unset reserved`;
}

/** For a run that has its lease again: removes its reservations of earlier boots. */
export function removeUsedReservations(run: string): Script {
  return inReservations(sh`[ "$was" = "$boot" ] || rm -f -- "$file"`, run);
}

export function removeReservations(...runs: readonly string[]): Script {
  return lines(...runs.map((run) => sh`rm -f -- ${prefixOf(run)}* 2>/dev/null`));
}

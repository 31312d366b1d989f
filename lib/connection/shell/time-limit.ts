import { lines, type Script, sh } from '../../util/sh.ts';

/** Seconds between SIGTERM and SIGKILL after a time limit. */
const KILL_SECONDS = 10;

/**
 * Ends the processes of the session or group `$job` that this user may end. If `$told` is set, the group has had its
 * SIGTERM: a second one would end the traps that clean up.
 */
const END_JOB = sh`left() {
  left=
  for at in $(grep -lsE "\) [^Z] [0-9]+ ([0-9]+ )?$job " /proc/[0-9]*/stat); do
    at=\${at%/stat}; at=\${at#/proc/}; ! kill -0 "$at" || left="$left $at"
  done
  [ -n "$left" ]
}
left; [ -n "$told" ] || kill -TERM "-$job"
for at in $left; do grep -qE "\) . [0-9]+ $job " "/proc/$at/stat" || kill -TERM "$at"; done
until=$(($(date +%s) + ${KILL_SECONDS}))
while left && [ "$(date +%s)" -lt "$until" ]; do sleep 0.1; done
! left || kill -KILL "-$job" $left`;

/** The word with the code that ends the job's processes of another user, who has had no signal. */
export const END_AS_USER = sh`"job=$job told=; $end"`;

/**
 * A command that runs a program in a session of its own, under `timeout`. If the program is ended, so is the rest of its
 * session. `timeout` alone does not do that: BusyBox's signals only the program, and GNU's misses processes that ignore
 * SIGTERM, have their own group, or belong to another user.
 * @param endOthers code that runs {@link END_AS_USER} as each other user
 * @param ifMissing code that runs if `timeout` is missing
 */
export function limited(
  seconds: number,
  program: Script,
  endOthers: Script | false,
  ifMissing: Script | false,
): Script {
  return lines(
    sh`{ set -- timeout -k ${KILL_SECONDS} ${seconds} ${program}
! command -v setsid >/dev/null || set -- setsid "$@"
job=$({ read -r job rest </proc/self/stat && echo "$job"; } 2>/dev/null; exec "$@" >&4 4>&-); ended=$?`,
    ifMissing && sh`[ $ended != 127 ] || (${ifMissing})`,
    sh`if [ $ended != 0 ] && [ -n "$job" ]; then
end=${END_JOB.quoted()}`,
    endOthers,
    sh`told=; [ $ended = 137 ] || ! timeout --version || told=1
eval "$end"; wait
fi </dev/null >/dev/null 2>&1
exit $ended; } 4>&1`,
  );
}

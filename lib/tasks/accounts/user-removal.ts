import { lines, type Script, sh } from '../../util/sh.ts';
import { abort } from '../support/programs.ts';
import type { UserWant } from './user-state.ts';

/** The exit code of userdel for a user who has a process. */
export const BUSY = 8;

/** Runs userdel with these flags. Its own `--force` would leave processes running under a uid that the next user can get. */
export function removeUser({ name, force }: UserWant, flags: readonly string[]): Script {
  const advice = force
    ? `a service restarts the processes of ${name}: stop that service first`
    : `stop the processes of ${name} first, or set force: true to terminate them`;
  return lines(
    force && terminateProcesses(name),
    sh`userdel ${[...flags, name]} || { code=$?; [ "$code" != ${BUSY} ] || printf '%s\n' ${advice} >&2; exit "$code"; }`,
  );
}

/** Sends TERM, and KILL after five seconds. A container may use the same uid, so other PID namespaces are left alone. */
function terminateProcesses(name: string): Script {
  return sh`uid=$(id -u ${name})
if [ "$uid" = 0 ] || [ "$uid" = "\${SUDO_UID-}" ] || [ "$(grep -c "^[^:]*:[^:]*:$uid:" /etc/passwd)" != 1 ]; then
  ${abort(`force can't terminate the processes of ${name}: it is the login user, is not a local user, or shares its uid`)}
fi
{ loginctl disable-linger ${name}; loginctl terminate-user ${name}; } >/dev/null 2>&1 || :
namespace=$(readlink /proc/self/ns/pid)
for signal in TERM 0 0 0 0 KILL KILL; do
  found=
  # shellcheck disable=SC2013
  for status in $(grep -ls "^Uid:[[:space:]]*\${uid}[[:space:]]" /proc/[0-9]*/status); do
    process=\${status%/status}
    [ "$(readlink "$process/ns/pid")" = "$namespace" ] || continue
    found=yes
    kill -s "$signal" "\${process#/proc/}" 2>/dev/null || :
  done
  [ -n "$found" ] || break
  sleep 1
done`;
}

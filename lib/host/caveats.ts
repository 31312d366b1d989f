import { sh } from '../util/sh.ts';

/**
 * Prints what on a host weakens the guarantees of a change. `$log` is the shell's log. logind spares root, unless its list of
 * exceptions is set.
 */
export const findCaveats = sh`if [ -r /proc/self/stat ]; then
  [ -r /proc/1/stat ] || echo hidepid
  command -v find >/dev/null || echo no-find
  own "$log" && [ -s "$log/shell" ] || echo no-log
  while read -r line; do
    case $line in */user-*.slice/session-*.scope) ;; *) continue ;; esac
    name=\${line##*/user-}; name=\${name%%.*}
    [ "$name" != 0 ] || grep -rqs '^ *KillExcludeUsers' /etc/systemd/logind.conf /etc/systemd/logind.conf.d || break
    line=$(busctl --timeout=2 get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager KillUserProcesses KillExcludeUsers KillOnlyUsers) &&
      printf 'login %s\n%s\n' "$(id -un "$name")" "$line"
    break
  done </proc/self/cgroup
fi 2>/dev/null`;

/** The warnings for the output of {@link findCaveats}. */
export function readCaveats(printed: string): readonly string[] {
  const found = printed.split('\n');
  return [
    found.includes('hidepid') &&
      "/proc hides the processes of other users (hidepid), so this run can't see whether their runs are changing the host; use become, or give the playbooks a lock",
    found.includes('no-log') &&
      '/dev/shm is missing, full or read-only, so a lost connection fails the running change and ends the lease',
    found.includes('no-find') &&
      "the host has no find, so undo, confirmed and the lockout test can't restore all files; install findutils",
    isKilledAtLogout(printed) &&
      'logind ends the processes of a login with its connection (KillUserProcesses), so a lost connection stops a change half done; add the login user to KillExcludeUsers in logind.conf',
  ].filter((text) => text !== false);
}

/** The rules of logind.conf(5). */
function isKilledAtLogout(printed: string): boolean {
  const [, user, all, excluded = '', only = ''] =
    /^login (.*)\nb (\w+)\nas \d+(.*)\nas \d+(.*)$/m.exec(printed) ?? [];
  if (excluded.includes(`"${user}"`)) return false;
  return only === '' ? all === 'true' : only.includes(`"${user}"`);
}

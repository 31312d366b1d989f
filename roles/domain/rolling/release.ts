import { lines, type Script, sh, type Task } from '../../../lib/index.ts';
import { askFunction } from '../haproxy/socket.ts';
import { runningBackends } from '../haproxy/tasks/held.ts';
import { socketFilter } from '../keepalived/connections.ts';

/** Makes a task that stops and disables Keepalived begin with {@link releaseVips}. */
export function endingConnections(vips: readonly string[], task: Task): Task {
  if (vips.length === 0) return task;
  return {
    ...task,
    assess(...args) {
      const assessment = task.assess(...args);
      return {
        ...assessment,
        apply() {
          const change = assessment.apply();
          return { ...change, script: lines(releaseVips(vips), change.script) };
        },
      };
    },
  };
}

/**
 * Stops Keepalived and ends the connections to these virtual IPs.
 * A reset reaches a client only while the host has the address, so HAProxy refuses reconnects until the address is gone.
 * The second reset is for an unmanaged HAProxy. `ss -K` also covers workers from before a reload, but some kernels lack it.
 */
export function releaseVips(vips: readonly string[]): Script {
  const stop = sh`systemctl stop keepalived`;
  if (vips.length === 0) return stop;
  const filter = socketFilter(vips);
  return sh`${askFunction}
clients() { ss -Htn state established ${filter} | sed -E 's/.* ([^ ]+) *$/ src=\1 /; s/[][]//g'; }
end_connections() {
  ss -Kt ${filter} >/dev/null 2>&1 || :
  remaining=$(clients)
  [ -n "$remaining" ] || return 0
  for session in $(ask show sess | grep -F "$remaining" | sed 's/:.*//'); do
    ask shutdown session "$session" >/dev/null || :
  done
}
resume() { for each in $paused; do tell enable frontend "$each" || systemctl reload haproxy; done; }
(
paused=
[ -z "$(clients)" ] || paused=$( ${runningBackends} )
trap resume EXIT
trap 'exit 1' HUP INT TERM
for each in $paused; do ask disable frontend "$each" >/dev/null; done
end_connections
${stop}
end_connections
)`;
}

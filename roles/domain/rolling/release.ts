import { lines, sh, type Task } from '../../../lib/index.ts';
import { askFunction } from '../haproxy/socket.ts';
import { socketFilter } from '../keepalived/connections.ts';

/**
 * Makes a task that stops Keepalived also end the connections to these virtual IPs: first while the host can still tell the
 * clients, and then again for clients that have reconnected in between.
 */
export function endingConnections(vips: readonly string[], task: Task): Task {
  if (vips.length === 0) return task;
  const filter = socketFilter(vips);
  // `ss -K` also reaches the workers from before a reload, but some kernels lack it. HAProxy lists sessions by their source.
  const define = sh`${askFunction}
end_connections() {
  ss -Kt ${filter} >/dev/null 2>&1 || :
  clients=$(ss -Htn state established ${filter} | sed -E 's/.* ([^ ]+) *$/ src=\1 /; s/[][]//g')
  [ -n "$clients" ] || return 0
  for session in $(ask show sess | grep -F "$clients" | sed 's/:.*//'); do
    ask shutdown session "$session" >/dev/null || :
  done
}`;
  return {
    ...task,
    assess(...args) {
      const assessment = task.assess(...args);
      return {
        ...assessment,
        apply() {
          const change = assessment.apply();
          return { ...change, script: lines(define, sh`end_connections`, change.script, sh`end_connections`) };
        },
      };
    },
  };
}

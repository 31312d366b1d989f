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

/** HAProxy takes several commands in one line, which must fit into its buffer of 16 kB. */
const COMMANDS_PER_LINE = 200;

/**
 * Defines `clients` and `end_connections` for the connections that this filter of `ss` selects. `ss -K` also covers workers from
 * before a reload, but some kernels lack it. HAProxy ends the connections that remain.
 */
export function connectionFunctions(filter: readonly string[] | Script): Script {
  return sh`${askFunction}
clients() { ss -Htn state established ${filter} | sed -E 's/.* ([^ ]+) *$/ src=\1 /; s/[][]//g'; }
end_connections() {
  ss -Kt ${filter} >/dev/null 2>&1 || :
  remaining=$(clients)
  [ -n "$remaining" ] || return 0
  sessions=$(printf '%s\n' "$remaining" | { ask show sess | grep -F -f /dev/fd/3; } 3<&0 | sed 's/:.*//') || :
  commands='' count=0
  for session in $sessions; do
    commands="\${commands:+$commands;}shutdown session $session" count=$((count + 1))
    [ $((count % ${COMMANDS_PER_LINE})) = 0 ] || continue
    ask "$commands" >/dev/null || :
    commands=''
  done
  [ -z "$commands" ] || ask "$commands" >/dev/null || :
}`;
}

/**
 * Stops Keepalived and ends the connections to these virtual IPs.
 * A reset reaches a client only while the host has the address, so HAProxy refuses reconnects until the address is gone.
 * The second reset is for an unmanaged HAProxy.
 * @param awaitsExit false to return once the addresses are gone. Keepalived removes them at once, and exits a second later.
 */
export function releaseVips(vips: readonly string[], awaitsExit = true): Script {
  const stop = sh`systemctl stop keepalived`;
  if (vips.length === 0) return stop;
  const release = sh`systemctl stop --no-block keepalived
sleep 0.1 2>/dev/null || :
addresses=$(ip -o -4 addr show)
if systemctl is-active -q keepalived || printf '%s\n' "$addresses" | grep -qF ${vips.flatMap((vip) => ['-e', ` ${vip}/`])}; then ${stop}; fi`;
  return sh`${connectionFunctions(socketFilter(vips))}
resume() { for each in $paused; do tell enable frontend "$each" || systemctl reload haproxy; done; }
(
paused=
[ -z "$(clients)" ] || paused=$( ${runningBackends} )
trap resume EXIT
trap 'exit 1' HUP INT TERM
for each in $paused; do ask disable frontend "$each" >/dev/null; done
end_connections
${awaitsExit ? stop : release}
end_connections
)`;
}

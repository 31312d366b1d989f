import { type Handler, sh } from '../../lib/index.ts';
import { awaitAnswer } from '../domain/haproxy/facts/answers.ts';
import { noteFunction } from '../domain/haproxy/facts/interruption.ts';
import { LOADED } from '../domain/haproxy/paths.ts';
import { askFunction } from '../domain/haproxy/socket.ts';
import { OUT_FOLDER } from '../domain/markers/out-of-service.ts';
import { updateFunction } from './update.ts';

/** Proxies change one at a time. Each one answers its health port before the next one changes. */
export function inTurn(handler: Handler, port: number): Handler {
  return {
    ...handler,
    oneAtATime: 'haproxy',
    // Without `|| exit`, which would turn off `set -e` in the handler, so that its failure could be missed.
    script: sh`(
${handler.script}
)
if systemctl is-active -q haproxy.service </dev/null; then ${awaitAnswer(port)}; fi`,
  };
}

/** Prints `BACKEND/SERVER=STATE` for the servers that an operator has taken out of service, which a reload would forget. */
const manualStates = sh`ask show servers state 2>/dev/null | while read -r _ backend _ server _ _ state _; do
  case $state in (1 | 9) state=maint ;; (8) state=drain ;; (*) continue ;; esac
  if [ ! -e ${OUT_FOLDER}/"server-$server" ] && { [ ! -e ${LOADED} ] || grep -qF "server $server " ${LOADED}; }; then
    echo "$backend/$server=$state"
  fi
done || :`;

/**
 * Reloads only if the running HAProxy can't take over the changes in any other way: after a reload, the connections of the
 * old worker end with `hard-stop-after`.
 * @param paths the files that HAProxy reads when it starts
 */
export function gentleReload(reload: Handler, paths: readonly string[]): Handler {
  return {
    ...reload,
    script: sh`${updateFunction}
${noteFunction}
manual=$( ${manualStates} )
if update ${paths}; then echo 'HAProxy uses its current files without a reload'
else
  reason=$why
  if [ -n "$reason" ]; then
    open=$(connections)
    reason="$reason\${open:+; open connections: $open}"
    printf 'HAProxy must reload: %s\n' "$reason"
  fi
${reload.script}
  # A server that has left the configuration can't be set.
  for each in $manual; do ask set server "\${each%=*}" state "\${each#*=}" >/dev/null || :; done
  [ -z "$reason" ] || [ "$open" = 0 ] || note reload "$reason"
fi`,
  };
}

/** A restart that leaves a note, because it ends all connections of the proxy. */
export function notedRestart(restart: Handler): Handler {
  return {
    ...restart,
    script: sh`${noteFunction}
runs() { systemctl show -p MainPID --value haproxy.service </dev/null | grep -vx 0; }
before=$(runs) || :
open=$(connections)
${restart.script}
if [ -n "$before" ] && [ "$open" != 0 ] && [ "$(runs)" != "$before" ]; then note restart "its unit changed\${open:+; open connections: $open}"; fi`,
  };
}

/**
 * Makes a reload fail when no new worker takes over, for example because a port is in use. systemd only reports that
 * the signal was sent, and the old worker continues with the old configuration.
 */
export function verifiedReload(reload: Handler): Handler {
  return {
    ...reload,
    script: sh`(
set -eu
${askFunction}
worker() { ask show info 2>/dev/null | sed -n 's/^Pid: //p' || :; }
stamp() { systemctl show -p ExecMainStartTimestampMonotonic -p NRestarts haproxy.service </dev/null; }
before=$(worker) began=$(date +%s) was=$(stamp)
output=$(
${reload.script}
) || { printf '%s\n' "$output"; exit 1; }
printf '%s\n' "$output"
# There is nothing to check if HAProxy did not run, was restarted, or was started after the change.
case $output in *'started after the change'*) exit 0 ;; esac
if [ -z "$before" ] || [ "$(stamp)" != "$was" ]; then exit 0; fi
tries=0
while now=$(worker); [ -z "$now" ] || [ "$now" = "$before" ]; do
  tries=$((tries + 1))
  if [ "$tries" -ge 50 ]; then
    echo 'HAProxy could not load its new configuration and still runs with the old one:' >&2
    journalctl --unit=haproxy --since="@$began" --no-pager --output=cat 2>/dev/null |
      grep -E 'ALERT|cannot bind|rror' | tail -n 5 >&2
    exit 1
  fi
  sleep 0.2 2>/dev/null || sleep 1
done
)`,
  };
}

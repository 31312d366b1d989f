// Moves the traffic from old to new containers, for a release and for its rollback. Docker's DNS ignores health, so a new container starts
// without its aliases. Only a new endpoint can add them. It gets the lowest free address again, so connections within the host survive.
// Docker deletes the conntrack entries of the old endpoint, which may reset a connection to another machine.
import { sh } from '../../../util/sh.ts';
import { readRow } from '../docker.ts';
import { RAW } from '../undo/blueprint.ts';

/** For how many seconds both serve, so that clients with a DNS cache learn the new addresses. */
const OVERLAP = 5;

/** After an interruption: a starting container would get a freed address, which clients may still have in their DNS cache. */
export const awaitFreedAddresses = sh`[ ! -f "$home/retiring" ] || sleep ${OVERLAP}
forget retiring`;

export const ADDRESSES = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}';

/** Defines `names_of SERVICES [STATUS]`, which prints the names of their containers, `among LIST WORDS` and `except LIST WORDS`. */
export const defineNames = sh`names_of() {
  labelled | while ${readRow}; do ! has "$1" "$service" || [ "$status" != "\${2:-$status}" ] || printf ' %s' "\${name#/}"; done
}
among() { for word in $2; do ! has "$1" "$word" || printf ' %s' "$word"; done; }
except() { for word in $2; do has "$1" "$word" || printf ' %s' "$word"; done; }`;

/** Begins a line that says which containers have the traffic. The last such line is the warning of an interrupted run. */
export const TRAFFIC = 'traffic goes to';

const ENDPOINTS = `${RAW}{{range $k, $v := .NetworkSettings.Networks}}{{$k}} {{println (json $v)}}{{end}}`;

/** `attach CONTAINER hide|show` needs the file `CONTAINER.endpoints` in the working directory, with `NETWORK SETTINGS` on each line. */
const defineAttach = sh`attach() {
  while read -r network settings; do
    case $settings in *'"Aliases":["'*) ;; *) continue ;; esac
    if [ "$2" = hide ]; then settings=$(printf %s "$settings" | sed 's/"Aliases":\[[^]]*\]/"Aliases":null/')
    else
      alias=\${settings#*'"Aliases":['}; alias=\${alias%%]*}
      now=$(docker container inspect --format '{{with index .NetworkSettings.Networks "'"$network"'"}}{{json .Aliases}}{{end}}' "$1")
      case $now in *"$alias"*) continue ;; esac
    fi
    docker network disconnect "$network" "$1" 2>/dev/null || :
    connect "$network" "$1" "$settings" || give_up outage "Docker cannot connect $1 to the network $network"
  done <"$1.endpoints"
}`;

/**
 * `find_stale_client ADDRESSES` sets `$stale` to the containers that keep opening connections to them. The kernel lists each attempt with
 * the state 02, and its address in hex, in reverse.
 */
const defineFindStale = sh`attempts() {
  for client in $clients; do
    grep -hE "($pattern):[0-9A-F]{4} 02 " /proc/"\${client#*=}"/net/tcp* 2>/dev/null | while read -r _ own _; do echo "\${client%=*} $own"; done
  done
}
# shellcheck disable=SC2046,SC2086
find_stale_client() {
  stale= clients=$(among "$(names_of "$services" running)" "$others")
  pattern=$(printf '%s\n' $1 | while IFS=. read -r a b c d; do [ -z "$d" ] || printf '%02X%02X%02X%02X\n' "$d" "$c" "$b" "$a"; done | paste -s -d '|' -)
  [ -n "$clients" ] && [ -n "$pattern" ] || { sleep ${OVERLAP}; return 0; }
  clients=$(docker container inspect --format '{{.Name}}={{.State.Pid}}' $clients)
  sleep 2
  for _ in 1 2 3 4 5; do
    earlier=$(attempts); sleep 2
    stale=$(attempts | grep -vxF "\${earlier:-none}" | cut -d ' ' -f 1 | sort -u | tr -d / | paste -s -d ' ' -)
    [ -n "$stale" ] || break
  done
}`;

/**
 * Defines the steps from the containers `$old` to the containers `$fresh`, which need `run_hooks`. `start_saved` starts containers that Compose
 * cannot start, `give_traffic [AWAITED [COMMAND]]` waits until they are healthy and runs the command before the overlap, and `retire` drains
 * and stops the old ones. A rollback must not mistake the containers in the note `retiring` for running ones. `report_stale` fails if a
 * client had to be restarted.
 */
export const defineSwitchOver = sh`${defineAttach}
${defineFindStale}
restarted=
save_endpoints() { for container in $fresh; do docker container inspect --format ${ENDPOINTS} "$container" >"$container.endpoints"; done; }
hide_fresh() {
  starting=$(labelled | while ${readRow}; do [ "$status" = running ] || among "$fresh" "\${name#/}"; done)
  for container in $starting; do attach "$container" hide; done
  echo ${TRAFFIC} "the old containers, but a proxy that reads Docker's API, such as Traefik, also uses these once they are healthy:$fresh"
}
start_saved() {
  hide_fresh
  for container in $(among "$starting" "$fresh"); do
    docker start "$container" >/dev/null || give_up outage "the container $container cannot be started"
  done
  run_hooks post_start "$starting"
}
give_traffic() {
  only=\${1:-$fresh}; await
  serving_new="\${serving_new-}$fresh"
  for container in $fresh; do attach "$container" show; done
  "\${2:-:}"
  echo ${TRAFFIC} "both versions, because these containers get traffic too:$fresh"
  for _ in $(seq ${OVERLAP}); do sleep 1; examine ''; [ -z "$waiting" ] || blame ''; done
  only=
}
# shellcheck disable=SC2086
retire() {
  [ -n "$old" ] || return 0
  retired="\${retired-}$old" serving=$(labelled | while ${readRow}; do [ "$status" != running ] || among "$old" "\${name#/}"; done)
  others=$(except "$retired $fresh" "$(names_of "$services")")
  addresses="\${freed-} $(docker container inspect --format ${ADDRESSES} $old)"
  note retiring "$(docker container inspect --format '{{.Id}}' $retired)" || :
  echo ${TRAFFIC} "\${fresh# }, and the old containers finish their requests:$old"
  run_hooks pre_stop "$old"; drained="\${drained-}$hooked"
  docker stop $old >/dev/null
  for container in $serving; do
    [ "$(docker container inspect --format '{{.State.ExitCode}}' "$container")" != 137 ] ||
      warn "Docker has killed $container, so its last requests may have failed: let it finish them and exit at its stop_signal, within its stop_grace_period"
  done
  echo ${TRAFFIC} "\${fresh# }, and the old containers are stopped:$old"
  find_stale_client "$addresses"
  [ -z "$stale" ] || { docker restart $stale >/dev/null; restarted="$restarted $stale"; }
}
report_stale() {
  [ -z "$restarted" ] ||
    give_up outage "\${restarted# } kept connecting to the old containers of$rolled, so requests failed until it was restarted: let it resolve names for each request"
}`;

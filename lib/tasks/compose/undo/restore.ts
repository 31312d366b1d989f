// Starts a saved deployment. It reads no Compose file, and can be repeated after an interruption.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { makeTemporary, readRow } from '../docker.ts';
import { defineHealth } from '../health.ts';

const readSaved = sh`read -r id name service image reference role dependencies`;

/**
 * Defines `post PATH JSON`. No Docker command creates a container from its JSON, so this uses the API, through the connection that
 * Docker's SSH contexts use. The daemon would cancel a request whose input ends before the response.
 */
const definePost = sh`mkfifo "$temporary/answered"
post() {
  response=$({
    printf 'POST %s HTTP/1.0\r\nHost: docker\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s' "$1" "$(printf %s "$2" | wc -c)" "$2"
    cat "$temporary/answered"
  } | { docker system dial-stdio 2>&1 || :; timeout 10 tee "$temporary/answered" </dev/null; })
  case $response in 'HTTP/1.'?' 2'*) ;; *) printf '%s\n' "$response" | tail -n 1 >&2; return 1 ;; esac
}`;

/** Sets `$lost` to the IDs of the containers to create, which include the containers that are attached to them. */
const findLost = sh`lost= renewed=
while ${readSaved}; do
  is_lost=; exists container "$id" || is_lost=1
  for other in $lost; do ! grep -qF "$other" "$name.json" || is_lost=1; done
  [ -n "$is_lost" ] || continue
  lost="$lost $id" renewed="$renewed $service"
  while read -r digest; do [ -z "$digest" ] || exists image "$image" || docker pull --quiet "$digest" || :; done <"$name.digests"
  exists image "$image" || refuse "the previous image of $service, $reference, was deleted"
  while read -r volume; do exists volume "$volume" || refuse "the volume $volume of $service was deleted"; done <"$name.volumes"
done <containers`;

/** Creates the lost containers under temporary names, and writes their IDs to all saved deployments. */
const createLost = sh`while ${readSaved}; do
  has "$lost" "$id" || continue
  [ "$(docker image inspect --format '{{.Id}}' "$reference" 2>/dev/null)" = "$image" ] || docker tag "$image" "$reference"
  while read -r network settings; do
    exists network "$network" || post /networks/create "$(head -n 1 "$network.network")" ||
      post /networks/create "$(tail -n 1 "$network.network")" || refuse "Docker cannot create the network $network"
  done <"$name.endpoints"
  draft=ts-play-undo-$name
  ! exists container "$draft" || docker rm "$draft" >/dev/null
  post "/containers/create?name=$draft" "$(cat "$name.json")" || refuse "Docker cannot create the container of $service"
  tail -n +2 "$name.endpoints" | while read -r network settings; do
    post "/networks/$network/connect" "$(printf '{"Container":"%s","EndpointConfig":%s}' "$draft" "$settings")"
  done
  while read -r archive target; do
    directory=\${target%/*}/
    ! docker cp - "$draft:$directory" <"$archive" 2>/dev/null || continue
    (umask 022; mkdir -p "$temporary/root$directory")
    tar -C "$temporary/root" --no-recursion -cf - ".$directory" | docker cp - "$draft:/"
    docker cp - "$draft:$directory" <"$archive"
  done <"$name.copies"
  created=$(docker container inspect --format '{{.Id}}' "$draft")
  sed -i "s/$id/$created/g" "$home"/*/*.json "$home"/*/containers
done <containers`;

/** Removes the other containers, and stops the stuck containers so that they get a new start. */
const removeOthers = sh`rows=$(containers)
printf '%s\n' "$rows" | while ${readRow}; do
  id=$(docker container inspect --format '{{.Id}}' "$name")
  saved=$(grep "^$id " containers | cut -d ' ' -f 6)
  case "$saved $status $health" in ' '* | 'stop running '* | *' restarting '* | *' paused '* | *' running unhealthy') docker stop "$name" ;; esac
  [ -n "$saved" ] || docker rm "$name"
done >/dev/null
while ${readSaved}; do ! exists container "ts-play-undo-$name" || docker rename "$id" "$name"; done <containers`;

/** A dependency is `SERVICE:CONDITION:RESTART`. */
const startSaved = sh`running=
while ${readSaved}; do
  [ "$role" = start ] || continue
  services= verb=start
  for each in $dependencies; do
    case $each in *:service_healthy*) ! has "$running" "\${each%%:*}" || services="$services \${each%%:*}" ;; esac
    case $each in *:true) ! has "$renewed" "\${each%%:*}" || verb=restart ;; esac
  done
  [ -z "$services" ] || (await)
  docker "$verb" "$id" >/dev/null || fail 'cannot be started'
  running="$running $service"
done <containers
services=$running`;

/**
 * Carries out the request of a rollback. Without a request, the run has replaced no container: the services that were running must
 * be healthy, and an earlier release that is still failing is rolled back. A rollback does not know the secrets in a log, so it
 * quotes none.
 */
export function restoreDeployment(
  all: readonly string[],
  running: readonly string[],
  within: number,
): Script {
  return lines(
    // The log is not quoted, because undo does not know the secrets that it would have to mask.
    defineHealth(sh`echo "service $service $1: see docker logs $name"`),
    sh`give_up() { exit 1; }
jobs= services=${all.join(' ')} within=${within}
if [ -f "$home/request" ]; then read -r previous within <"$home/request"; restored=$previous; else
  previous=$(last_healthy) restored=$(current_deployment)
  [ -s "$home/$previous/containers" ] || { services=${running.join(' ')}; await; exit; }
  if (await) 2>&1; then exit 0; fi
fi
refuse() { printf 'the containers of %s stay as they are, because %s\n' "$project" "$1" >&2; exit 1; }
exists() { docker "$1" inspect "$2" >/dev/null 2>&1; }`,
    makeTemporary(),
    definePost,
    sh`cd "$home/$previous"`,
    findLost,
    sh`note current "any $(current_deployment)"`,
    createLost,
    removeOthers,
    startSaved,
    sh`await
seal "$restored"; forget fallback; forget request`,
  );
}

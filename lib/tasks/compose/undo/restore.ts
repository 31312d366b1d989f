// Starts a saved deployment. It can be repeated after an interruption, and reads only the hooks of rolling services from the Compose files.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { definePost } from '../api.ts';
import { defineCompose, makeTemporary, readRow } from '../docker.ts';
import { defineHealth } from '../health.ts';
import { BINDS, defineIsReplaced } from '../inspect.ts';
import { defineHooks } from '../rolling/hooks.ts';
import { awaitFreedAddresses, defineNames, defineSwitchOver } from '../rolling/switch-over.ts';
import { type ComposeWant, DEFAULT_WITHIN, locationOf } from '../want.ts';

const readSaved = sh`read -r id name service image reference role dependencies`;

/** Sets `$lost` to the IDs of the containers to create, which include the containers that are attached to them. */
const findLost = sh`lost= renewed=
while ${readSaved}; do
  is_lost=; exists container "$id" && ! must_double || is_lost=1
  for other in $lost; do ! grep -qF "$other" "$name.json" || is_lost=1; done
  [ -n "$is_lost" ] || continue
  lost="$lost $id" renewed="$renewed $service"
  while read -r digest; do [ -z "$digest" ] || exists image "$image" || docker pull --quiet "$digest" || :; done <"$name.digests"
  exists image "$image" || refuse "the previous image of $service, $reference, was deleted"
  while read -r volume; do exists volume "$volume" || refuse "the volume $volume of $service was deleted"; done <"$name.volumes"
done <containers`;

/** Creates the lost containers under temporary names, and writes their IDs to all saved deployments. */
export const createLost = sh`while ${readSaved}; do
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
    connect "$network" "$draft" "$settings"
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

/**
 * Sets `$rolled` to the services in `$rolling` whose current containers serve until the saved containers `$returning` are healthy. That
 * needs their names to be free, and no service that restarts with them. The services `$former` have been renamed.
 */
const findRolled = sh`rolled= returning=
for candidate in $rolling $former; do
  own= is_possible=1
  while ${readSaved}; do
    for each in $dependencies; do case $each in "$candidate":*:true) is_possible= ;; esac; done
    [ "$service $role" = "$candidate start" ] || continue
    own="$own $name"
    ! exists container "ts-play-undo-$name" || ! exists container "$name" || is_possible=
  done <containers
  serving=$(names_of "$candidate" running)
  [ -n "$serving" ] || has "$former" "$candidate" || continue
  [ "$(among "$own" "$serving")$(among "$serving" "$own")" != "$serving$own" ] || continue
  [ -z "$own" ] || [ -z "$is_possible" ] || rolled="$rolled $candidate" returning="$returning$own"
done`;

/**
 * Removes the other containers, and stops the stuck containers so that they get a new start. The services `$rolled` keep their
 * containers, and so do the services `$renamed`, which have replaced one of them, and the new services `$kept`, which they may need.
 */
const removeOthers = sh`rows=$(containers)
printf '%s\n' "$rows" | while ${readRow}; do
  [ -n "$name" ] && ! has "\${rolled-} \${renamed-} \${kept-}" "$service" || continue
  id=$(docker container inspect --format '{{.Id}}' "$name")
  saved=$(grep "^$id " containers | cut -d ' ' -f 6)
  case "$saved $status $health" in ' '* | 'stop running '* | *' restarting '* | *' paused '* | *' running unhealthy') docker stop "$name" ;; esac
  [ -n "$saved" ] || docker rm "$name"
done >/dev/null
while ${readSaved}; do ! exists container "ts-play-undo-$name" || docker rename "$id" "$name"; done <containers`;

/** A dependency is `SERVICE:CONDITION:RESTART`. */
const startSaved = sh`running=
while ${readSaved}; do
  [ "$role" = start ] && ! has "\${rolled-}" "$service" || continue
  services= verb=start; ! has "$outdated" "$id" || verb=restart
  for each in $dependencies; do
    case $each in *:service_healthy*) ! has "$running" "\${each%%:*}" || services="$services \${each%%:*}" ;; esac
    case $each in *:true) ! has "$renewed" "\${each%%:*}" || verb=restart ;; esac
  done
  [ -z "$services" ] || (await)
  docker "$verb" "$id" >/dev/null || fail 'cannot be started'
  running="$running $service"
done <containers
services=$running`;

/** An interruption may have left containers that still finish their requests. Their successors already serve. */
const finishRetiring = sh`[ ! -f "$home/retiring" ] || while read -r id; do
  ! exists container "$id" || { docker stop "$id" && docker rm "$id"; } >/dev/null
done <"$home/retiring"
${awaitFreedAddresses}`;

/** The rolling services of a release. */
export interface Rolling {
  /** In the order of their dependencies, with their former names. */
  readonly waves: readonly (readonly string[])[];
  /** Pairs of a former and a current name. */
  readonly renamed: readonly (readonly [string, string])[];
  /** The services that have got no volume or port of another service. */
  readonly independent: readonly string[];
}

/** A service that returns may be a new service under its former name, so then no new service is kept. */
function prepareSwitch({ rolling = [] }: ComposeWant, { renamed, independent }: Rolling): Script {
  return lines(
    defineNames,
    sh`rolling=${rolling.join(' ')} former=${renamed.map(([former]) => former).join(' ')} renamed=`,
    findRolled,
    sh`kept=; [ -z "$rolled" ] || kept=${independent.join(' ')}
while ${readSaved}; do
  kept=$(except "$service" "$kept")
  [ -z "$kept" ] || [ "$role" != start ] || has "$rolled" "$service" || [ -n "$(names_of "$service" running)" ] || kept=
done <containers`,
    ...renamed.map(([former, name]) => sh`! has "$rolled" ${former} || renamed="$renamed "${name}`),
  );
}

function switchBack(want: ComposeWant, { waves }: Rolling): Script {
  return lines(
    sh`if [ -n "$rolled" ]; then
warn() { echo "warning: $1" >&2; }
give_up() { echo "$2" >&2; exit 1; }`,
    defineCompose(locationOf(want), want),
    defineHooks(want),
    defineSwitchOver,
    sh`# shellcheck disable=SC2086
switch_back() {
  wave=$(among "$rolled$renamed" "$1")
  fresh=$(among "$(names_of "$wave")" "$returning") old=$(except "$returning" "$(names_of "$wave")")
  [ -n "$fresh" ] || return 0
  start_saved; give_traffic; retire
  [ -z "$old" ] || docker rm $old >/dev/null
  retired=; forget retiring
}
services="$services$rolled"`,
    ...waves.map((wave) => sh`switch_back ${wave.join(' ')}`),
    sh`report_stale; rolled= renamed= kept=
${removeOthers}
fi`,
  );
}

/**
 * Carries out the request of a rollback. Without a request, the run has replaced no container: the services that were running must
 * be healthy, and an earlier release that is still failing is rolled back. A rollback does not know the secrets in a log, so it
 * quotes none.
 */
export function restoreDeployment(
  all: readonly string[],
  running: readonly string[],
  want: ComposeWant,
  rolling: Rolling,
): Script {
  const { within = DEFAULT_WITHIN } = want;
  const isRolling = Boolean(want.rolling?.length);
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
    isRolling && finishRetiring,
    findOutdated(want.rolling ?? []),
    findLost,
    sh`note current "any $(current_deployment)"`,
    createLost,
    renameDoubled,
    isRolling && prepareSwitch(want, rolling),
    removeOthers,
    startSaved,
    isRolling && switchBack(want, rolling),
    sh`await
seal "$restored"; forget fallback; forget request`,
  );
}

// A container that has started since a file was changed keeps that version when a rollback restores the file.

/**
 * Sets `$outdated` to the IDs of these containers. A file that has not changed since the deployment was saved is no part of the rollback.
 * `must_double` tells whether a saved container is one of them, and can serve until a copy is healthy. The copy needs its own MAC address.
 */
function findOutdated(rolling: readonly string[]): Script {
  return sh`${defineIsReplaced}
doubled= outdated=$(labelled | while ${readRow}; do
  docker container inspect --format ${BINDS} "\${name#/}" | while read -r pid target && read -r file; do
    ! is_replaced || [ "$(stat -L -c %Z "$file")" -lt "$(stat -c %Y tags)" ] || docker container inspect --format '{{.Id}}' "\${name#/}"
  done
done | paste -s -d ' ' -)
must_double() {
  has "$outdated" "$id" && [ "$role" = start ] || return 1
  renewed="$renewed $service"
  has ${rolling.join(' ')} "$service" && ! grep -qE '"(HostPort|IPv[46]Address)":"[1-9a-f]' "$name.json" || return 1
  sed -i 's/"MacAddress":"[^"]*"/"MacAddress":""/g' "$name.json" "$name.endpoints"
  doubled="$doubled $id=$name"
}`;
}

/** Frees the names for the copies. */
const renameDoubled = sh`for each in $doubled; do docker rename "\${each%=*}" "ts-play-outdated-\${each#*=}"; done`;

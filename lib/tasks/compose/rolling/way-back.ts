// What a rolling release does before it reports an error.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { readRow } from '../docker.ts';
import { EXPLAINED } from '../failure.ts';
import type { Project } from '../state.ts';
import { createLost } from '../undo/restore.ts';
import { ADDRESSES } from './switch-over.ts';

/** `remember_old` adds the running containers of `$old` to `$waves`, as one word, and the healthy ones to `$sound`. */
const defineRemember = sh`remember_old() {
  waves="$waves $(labelled | while ${readRow}; do [ "$status" != running ] || among "$old" "\${name#/}"; done | tr ' ' ,)"
  sound="$sound$(labelled | while ${readRow}; do [ "$health" = unhealthy ] || among "$old" "\${name#/}"; done)"
}`;

/** A `pre_stop` hook may have left a file that fails the health check, so these containers are created again from the saved deployment. */
const defineRenew = sh`exists() { docker "$1" inspect "$2" >/dev/null 2>&1; }
refuse() { give_up outage "$1"; }
# shellcheck disable=SC2086
renew_drained() {
  [ -n "$drained" ] && cd "$home/$previous" 2>/dev/null || return 0
  lost=$(docker container inspect --format '{{.Id}}' $drained | paste -s -d ' ' -)
  ${createLost}
  cd "$temporary"
  for container in $drained; do
    ! exists container "ts-play-undo-$container" || { docker rm "$container" && docker rename "ts-play-undo-$container" "$container"; } >/dev/null
  done
}`;

/**
 * `revive` gives the traffic back to the stopped containers, in the order of the release. A new container that is not healthy gets neither
 * overlap nor drain: `stop_unhealthy` stops it once an old container of its service serves.
 */
const defineRevive = sh`# shellcheck disable=SC2086
stop_unhealthy() {
  covered=$(labelled | while ${readRow}; do [ "$status $health" != 'running healthy' ] || ! has "$existing" "\${name#/}" || printf ' %s' "$service"; done)
  sick=$(labelled | while ${readRow}; do
    case "$status $health" in 'running healthy' | exited*) continue ;; esac
    [ -z "$(among "$covered" "$(with_former "$service")")" ] || among "$failed" "\${name#/}"
  done)
  [ -z "$sick" ] || { freed="\${freed-} $(docker container inspect --format ${ADDRESSES} $sick)"; docker stop $sick >/dev/null; }
}
revive() {
  give_up() { explain outage "$error; the old containers of$rolled did not start again, so run undo: $2"; }
  forget retiring
  failed=$(among "$serving_new" "$released") released= retired= services=$(with_former "$services")
  stop_unhealthy; renew_drained
  for each_wave in $waves; do
    fresh=$(printf %s "$each_wave" | tr , ' '); awaited=$(among "$sound" "$fresh")
    save_endpoints; start_saved; give_traffic "\${awaited:--}" stop_unhealthy
  done
  old=$failed fresh=$(printf %s "$waves" | tr -d ' ' | tr , ' '); retire
  cost=unknown outcome='run again'
}`;

/**
 * `remove_new` removes the containers that the release has added. A job that is still running or has succeeded stays, and so do the other
 * services if they may have replaced a removed one.
 */
const defineRemoveNew = sh`# shellcheck disable=SC2086
remove_new() {
  new=$(labelled | while ${readRow}; do
    if has "$jobs" "$service"; then has "$updated" "$service" && [ "$status" != running ] && [ "$status $code" != 'exited 0' ] || continue
    elif has "$existing" "\${name#/}" || ! has "$services" "$service"; then continue
    else [ -z "$removed" ] || has "$rolled" "$service" || continue; fi
    echo "\${name#/}"
  done)
  new=$(except '' "$new")
  healthy=$(labelled | while ${readRow}; do [ "$status $health" != 'running healthy' ] || among "$new" "\${name#/}"; done)
  [ -z "$new" ] || { [ -z "\${serving_new-}$healthy" ] || docker stop $new; docker rm --force $new; } >/dev/null 2>&1 || :
  for each in $(except "$jobs $touched" "$(among "$all_selected" "$updated")"); do [ -z "$(names_of "$each")" ] || touched="$touched $each"; done
  forget retiring
}
# shellcheck disable=SC2046
resume_halted() {
  [ -n "$halted" ] || return 0
  [ -z "$(names_of "$jobs" running)" ] && docker start $(names_of "$halted") >/dev/null && cost=unknown again="$again $halted" || touched="$touched$halted"
}`;

/**
 * Defines `give_up` for the release. If only a later service has failed, the new containers stay. Otherwise the old containers keep the
 * traffic or get it back, and a pull or build is taken back. The services `$again` have started again, and so have mounted the current files.
 */
export function defineWayBack({ rolling = [], staleMounts }: Project): Script {
  const tags = rolling.map(
    ({ image, imageId }) => imageId !== undefined && sh`docker tag ${imageId} ${image}`,
  );
  const mounts = [...Map.groupBy(staleMounts, ({ service }) => service)].map(([service, all]) => {
    const files = [...new Set(all.map(({ source }) => source))].join(', ');
    return sh`! has "$again" ${service} || printf %s ${`; until undo, the old containers of ${service} read the changed files ${files}`}`;
  });
  return lines(
    defineRemember,
    defineRenew,
    defineRevive,
    defineRemoveNew,
    sh`restore_tags() { :`,
    ...tags,
    sh`}
changed_files() { :`,
    ...mounts,
    sh`}
explain() { printf '%s (impact: %s)\n' "$2" "$1"; exit ${EXPLAINED}; }
is_released() ( give_up() { exit 1; }; ! has "$released" "\${name:--}" && examine_new ) >/dev/null 2>&1
give_up() {
  error=$2 outcome='keep running' within=$usual
  if [ -n "$is_switched" ] && is_released; then discard_old; explain "$1" "$error"; fi
  again=$(labelled | while ${readRow}; do ! has "$retired $restarted" "\${name#/}" || printf ' %s' "$service"; done)
  [ -z "$retired" ] || revive
  remove_new
  resume_halted
  restore_tags >/dev/null 2>&1 || :
  seal "$deployment"
  explain "$cost" "$error; the old containers of$rolled $outcome\${touched:+, but only undo reverts the change to$touched}$(changed_files)"
}`,
  );
}

// A release with the option `rolling` has three phases: jobs and dependencies, the rolling services, and all others.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { definePost } from '../api.ts';
import { makeTemporary, readRow } from '../docker.ts';
import { defineGiveUp, EXPLAINED } from '../failure.ts';
import { withDependencies } from '../order.ts';
import { servingServices } from '../plan.ts';
import type { Project } from '../state.ts';
import { RAW } from '../undo/blueprint.ts';
import type { ComposeWant } from '../want.ts';
import { hasHealthCheck, NO_HEALTH_CHECK } from './obstacles.ts';
import { awaitFreedAddresses, defineNames, defineSwitchOver } from './switch-over.ts';

const ENDPOINTS = `${RAW}{{range $k, $v := .NetworkSettings.Networks}}{{$k}} {{println (json $v)}}{{end}}`;

/** The seconds of the task's timeout that a job leaves for its error. */
const RESERVE = 10;

/** Before it reports the error, it removes the new containers, and undoes a pull or build. A job that is still running or has succeeded stays. */
const defineAbandon = sh`give_up() {
  new=$(labelled | while ${readRow}; do
    if has "$jobs" "$service"; then has "$early" "$service" && [ "$status" != running ] && [ "$status $code" != 'exited 0' ] || continue
    else ! has "$existing" "\${name#/}" || continue; fi
    echo "\${name#/}"
  done)
  # shellcheck disable=SC2086
  [ -z "$new" ] || { [ -z "$is_serving" ] || docker stop $new; docker rm --force $new; } >/dev/null 2>&1 || :
  restore_tags >/dev/null 2>&1 || :
  seal "$deployment"
  printf '%s; the old containers of%s keep running%s (impact: %s)\n' "$2" "$rolled" "\${touched:+, but only undo reverts the change to$touched}" "$cost"; exit ${EXPLAINED}
}`;

/** Defines `phase SERVICES`, which limits the plan to them. */
const definePhase = sh`all_selected=$selected all_replaced=$replaced all_stopped=$stopped all_hashes=$hashes
phase() {
  selected=$(among "$1" "$all_selected") replaced=$(among "$1" "$all_replaced") stopped=$(among "$(names_of "$1")" "$all_stopped")
}`;

/**
 * Runs the first two phases, and leaves the rest of the plan to the ordinary release.
 * @param replace creates, starts and awaits the services of the plan
 */
export function rollServices(want: ComposeWant, project: Project, replace: Script): Script {
  const { services, containers, details } = project;
  const serving = servingServices(project);
  const closure = (names: readonly string[]) =>
    withDependencies(names, (name) => details.traits[name]?.dependsOn ?? []);
  const jobs = services.filter(
    ({ name, isJob }) => isJob && !closure([name]).some((each) => serving.includes(each)),
  );
  const first = closure([...serving, ...jobs.map(({ name }) => name)]);
  const running = services.filter(
    ({ name, isJob }) =>
      !isJob && containers.some(({ service, status }) => service === name && status === 'running'),
  );
  const rolling = services.filter(({ name }) => serving.includes(name));
  const checks = rolling
    .filter(({ name }) => details.rolling?.some((each) => each.name === name && each.needsImageCheck))
    .map(
      ({ name, image }) =>
        sh`! has "$rolled" ${name} || ${hasHealthCheck(image)} || give_up none ${`service ${name} cannot run twice, because ${NO_HEALTH_CHECK}`}`,
    );
  const scales = rolling.map(
    ({ name, replicas }) =>
      sh`! has "$rolled" ${name} || set -- "$@" --scale ${name}=$(($(names_of ${name} | wc -w) + ${replicas}))`,
  );
  return lines(
    defineNames,
    sh`rolled=$(among "$replaced" ${serving.join(' ')})
if [ -n "$rolled" ]; then
early= late= touched= cost=none is_serving= existing=$(names_of "$services") usual=$within
for each in $services; do
  if has "$rolled" "$each"; then :; elif has ${first.join(' ')} "$each"; then early="$early $each"; else late="$late $each"; fi
done
${awaitFreedAddresses}`,
    sh`restore_tags() { :`,
    ...rolling.map(({ image, imageId }) => imageId !== undefined && sh`docker tag ${imageId} ${image}`),
    sh`}`,
    defineAbandon,
    ...checks,
    definePhase,
    sh`phase "$early"
if [ -n "$selected" ]; then
  touched=$(among "$selected" ${running.map(({ name }) => name).join(' ')})
  [ -z "$touched" ] || cost=outage
  only=$selected hashes=$(printf '%s\n' "$hashes" | while read -r each hash; do ! has "$selected" "$each" || echo "$each $hash"; done)
  within=${want.within ?? sh`$((end - $(date +%s) - ${RESERVE}))`}
  ${replace}
  [ "$cost" = none ] || cost=unknown
  within=$usual; note current "any $deployment" || :
fi
set --`,
    ...scales,
    sh`# shellcheck disable=SC2086
show dc up --no-start --no-build --pull never --no-recreate "$@" $rolled || give_up none "Compose cannot create the containers of these services:$rolled"
[ -n "\${temporary-}" ] || { ${makeTemporary()}; }
cd "$temporary"; fresh=
for container in $(names_of "$rolled"); do
  has "$existing" "$container" && continue
  fresh="$fresh $container"; docker container inspect --format ${ENDPOINTS} "$container" >"$container.endpoints"
done
[ -n "$fresh" ] || give_up none "Compose has created no container for these services:$rolled"`,
    definePost,
    defineSwitchOver,
    sh`start_fresh
${defineGiveUp}
retire
hashes=$all_hashes; phase "$late"
fi`,
  );
}

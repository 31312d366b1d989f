// A release with the option `rolling`. `rollServices` has the order of its steps, and the other functions define them.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { definePost } from '../api.ts';
import { makeTemporary, recordHashes } from '../docker.ts';
import { defineGiveUp } from '../failure.ts';
import { withDependencies } from '../order.ts';
import { obstacleOfRelease, servingServices } from '../plan.ts';
import type { Project } from '../state.ts';
import type { ComposeWant } from '../want.ts';
import { defineHooks } from './hooks.ts';
import { hasHealthCheck, NO_HEALTH_CHECK } from './obstacles.ts';
import { wavesOf } from './rollout.ts';
import { awaitFreedAddresses, defineNames, defineSwitchOver } from './switch-over.ts';
import { defineWayBack } from './way-back.ts';

/** The seconds of the task's timeout that a step leaves for its error. */
const RESERVE = 10;

/** It needs the function `replace`, which creates, starts and awaits the services of the plan as without `rolling`. */
export function rollServices(want: ComposeWant, project: Project): Script {
  const serving = servingServices(project);
  const waves = wavesOf(serving, project.services, project.traits);
  return lines(
    defineNames,
    sh`rolled=$(among "$replaced" ${serving.join(' ')})`,
    defineRemoval(project),
    sh`if [ -z "$rolled" ]; then remove_obsolete; replace; else`,
    defineSteps(want, project),
    sh`reject_obstacles`,
    ...waves.flatMap(({ prerequisites, rolling }) => [
      sh`update_prerequisites ${prerequisites.join(' ')}`,
      sh`choose_wave ${rolling.join(' ')}`,
      sh`if [ -n "$wave" ]; then create_new; start_new; give_traffic; stop_old; fi`,
    ]),
    sh`remove_obsolete`,
    sh`update_remaining`,
    sh`watch_new`,
    sh`remove_old`,
    sh`fi`,
  );
}

/**
 * `with_former SERVICES` adds the former names of renamed services. `remove_obsolete` removes the services that the files no longer define,
 * except the former names of the services `$rolled`. The old containers may need them, so they stay until another service starts, or a job
 * or rolling service gets one of their volumes: `is_displacing SERVICES`. Then `$heirs` must start too, which get their volumes or ports.
 */
function defineRemoval(project: Project): Script {
  const { containers, defined, traits, handovers, rolling = [] } = project;
  const current = [...new Set(containers.map(({ service }) => service))];
  const obsolete = current.filter((name) => !defined.includes(name));
  const takers = handovers.flatMap(([holder, taker]) => (obsolete.includes(holder) ? taker : []));
  const heirs = withDependencies(
    takers.filter((name) => !current.includes(name)),
    (name) => (servingServices(project).includes(name) ? [] : (traits[name]?.dependsOn ?? [])),
  );
  const renamed = rolling.flatMap(({ name, formerNames }) =>
    formerNames
      .filter((each) => obsolete.includes(each))
      .map((each) => sh`! has "$1" ${name} || printf ' %s' ${each}`),
  );
  return lines(
    sh`with_former() { printf %s "$1"`,
    ...renamed,
    sh`}
obsolete=$(except "$(with_former "$rolled")" ${obsolete.join(' ')}) heirs=${heirs.join(' ')} removed=
is_displacing() {
  [ -n "$obsolete" ] && [ -n "$(except "$jobs $rolled" "$(among "$all_selected" "$1")")$(among ${takers.join(' ')} "$(among "$all_selected" "$1") $rolled")" ]
}
# shellcheck disable=SC2086
remove_obsolete() {
  [ -n "$obsolete" ] || return 0
  gone=$(names_of "$obsolete") removed=$obsolete touched="\${touched-}$obsolete" cost=unknown obsolete=
  [ -z "$gone" ] || { docker stop $gone; docker rm $gone; } >/dev/null
}`,
  );
}

function defineSteps(want: ComposeWant, project: Project): Script {
  return lines(
    sh`updated= touched= halted= released= retired= waves= drained= sound= cost=none is_switched=
existing=$(names_of "$(with_former "$services")") usual=$within
all_selected=$selected all_replaced=$replaced all_stopped=$stopped all_hashes=$hashes
${awaitFreedAddresses}
[ -n "\${temporary-}" ] || { ${makeTemporary()}; }
cd "$temporary"`,
    definePost,
    defineHooks(want),
    defineSwitchOver,
    defineWayBack(project),
    defineRejection(project),
    defineUpdate(want, project),
    defineWave(project),
    defineEnd,
  );
}

/** A pull or a build may have added services to the plan, or removed the health check of an image. */
function defineRejection({ rolling = [] }: Project): Script {
  const checks = rolling.flatMap((service) => {
    const { name, image, needsImageCheck } = service;
    const reject = (reason: string) =>
      sh`give_up none ${`service ${name} cannot run twice, because ${reason}`}`;
    const obstacle = obstacleOfRelease(service);
    return [
      obstacle !== undefined && sh`! has "$rolled" ${name} || ${reject(obstacle)}`,
      needsImageCheck &&
        sh`! has "$rolled" ${name} || ${hasHealthCheck(image)} || ${reject(NO_HEALTH_CHECK)}`,
    ];
  });
  return lines(sh`reject_obstacles() { :`, ...checks, sh`}`);
}

/**
 * `update SERVICES` carries out their part of the plan. Without `rolling`, all old containers stop before a new one starts. So
 * `make_way HOLDER TAKER` stops a container that is replaced only later, if another service gets its volume or port now.
 */
function defineUpdate({ within }: ComposeWant, { services, containers, handovers }: Project): Script {
  const running = services.filter(
    ({ name, isJob }) =>
      !isJob && containers.some((each) => each.service === name && each.status === 'running'),
  );
  return lines(
    sh`# shellcheck disable=SC2086
make_way() {
  has "$selected" "$2" && has "$all_replaced" "$1" && ! has "$rolled $updated" "$1" || return 0
  has "$jobs" "$2" && ! has "$touched" "$1" && halted="$halted $1" || { halted=$(except "$1" "$halted") touched="$touched $1"; }
  holding=$(names_of "$1" running) cost=outage
  [ -z "$holding" ] || docker stop $holding >/dev/null
}
update() {
  chosen=$(except "$rolled $updated" "$1")
  selected=$(among "$chosen" "$all_selected") replaced=$(among "$chosen" "$all_replaced")
  stopped=$(among "$(names_of "$chosen")" "$all_stopped") updated="$updated$chosen" halted=$(except "$chosen" "$halted")
  [ -n "$selected" ] || return 0
  changing=$(among "$selected" ${running.map(({ name }) => name).join(' ')})
  [ -z "$changing" ] || touched="$touched$(except "$touched" "$changing")" cost=outage`,
    ...handovers.map(([holder, taker]) => sh`  make_way ${holder} ${taker}`),
    sh`  hashes=$(printf '%s\n' "$all_hashes" | while read -r each hash; do ! has "$selected" "$each" || echo "$each $hash"; done)
  [ -n "$is_switched" ] || only=$selected
  replace
  [ "$cost" = none ] || cost=unknown
  only=; note current "any $deployment" || :
}
update_prerequisites() {
  if is_displacing "$1"; then remove_obsolete; set -- "$1$(except "$1" "$heirs")"; fi
  within=${within ?? sh`$((end - $(date +%s) - ${RESERVE}))`}; update "$1"; within=$usual
}
update_remaining() { is_switched=1; update "$services"; }`,
  );
}

/**
 * Compose creates and starts the new containers, so they get their configs, secrets and hooks. It removes the containers that exceed the
 * replicas of a service, unless it gets their number: `scales SERVICES [SERVICES]` counts them, and adds the replicas of the second list.
 * Compose would also start the old containers that are not running.
 */
function defineWave({ rolling = [] }: Project): Script {
  const scales = rolling.map(
    ({ name, replicas }) => sh`  added=0; ! has "\${2-}" ${name} || added=${replicas}
  ! has "$1" ${name} || printf ' --scale %s=%s' ${name} $(($(names_of ${name} | wc -w) + added))`,
  );
  return lines(
    sh`choose_wave() { wave=$(among "$rolled" "$1"); begun="\${begun-}$wave"; }
scales() {`,
    ...scales,
    sh`}
# shellcheck disable=SC2046,SC2086
create_new() {
  show dc up --no-start --no-build --pull never --no-recreate $(scales "$begun" "$wave") $wave || give_up none "Compose cannot create the containers of these services:$wave"
  fresh=$(except "$existing" "$(names_of "$wave")")
  [ -n "$fresh" ] || give_up none "Compose has created no container for these services:$wave"
  released="$released$fresh"; save_endpoints
}
# shellcheck disable=SC2046,SC2086
start_new() {
  idle=$(except "$fresh$(names_of "$wave" running)" "$(names_of "$wave")")
  [ -z "$idle" ] || docker rm --force $idle >/dev/null
  hide_fresh
  show limited "$within" up --detach --no-build --pull never --no-deps --no-recreate $(scales "$wave") $wave ||
    give_up none "Compose cannot start the new containers of these services:$wave"
}
stop_old() {
  old=$(except "$fresh" "$(names_of "$(with_former "$wave")")")
  remember_old; retire; examine_new
}`,
  );
}

/** A container whose last health check has failed is not unhealthy yet, so `watch_new` waits for the outcome. */
const defineEnd = sh`examine_new() { only=$released; examine ''; only=; [ -z "$waiting" ] || blame ''; }
# shellcheck disable=SC2086
watch_new() {
  await
  while docker container inspect --format '{{.State.Health.FailingStreak}}' $released | grep -qvx 0 && [ "$clock" -le "$deadline" ]; do
    sleep 1; examine_new
  done
  examine_new
}
# shellcheck disable=SC2086
discard_old() {
  ${defineGiveUp}
  note current "any $deployment" || :
  [ -z "$retired" ] || docker rm $retired >/dev/null
  hashes=$(printf '%s\n' "$all_hashes" | while read -r each hash; do ! has "$rolled" "$each" || echo "$each $hash"; done)
  ${recordHashes()}
  forget retiring; seal "$deployment"
}
remove_old() { discard_old; report_stale; }`;

import type { ApplyReport } from '../../model/task.ts';
import type { WatchedApply } from '../../model/watched-apply.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { appendRecord, defineCompose, defineContainers, defineShow, down, recordHashes } from './docker.ts';
import { defineHealth, quoteLog } from './health.ts';
import { fetchImages } from './images.ts';
import { withDependencies } from './order.ts';
import { changeOf, containersToStop, isOnlyStarting, planOf, servingServices } from './plan.ts';
import { saveHooks } from './rolling/hooks.ts';
import { rollServices } from './rolling/release.ts';
import { ADDRESSES, defineNames, TRAFFIC } from './rolling/switch-over.ts';
import type { Project } from './state.ts';
import { keepDeployment } from './undo/keep.ts';
import { defineStore } from './undo/store.ts';
import { type ComposeWant, DEFAULT_WITHIN, locationOf, mayFetch } from './want.ts';

const UNCHANGED = 'all containers are up to date';
const [WARNING, NEW_IMAGE] = ['ts-play warning:', 'ts-play has fetched a new image:'];

/** The seconds that Compose gets in addition to `within`, and that remain of the task's timeout for quoting a log. */
const GRACE = 10;

const namesOf = (some: readonly { readonly name: string }[]) => some.map(({ name }) => name);

/** Defines `await` for the services of the project. */
export function prepareWait(want: ComposeWant, { name, services }: Project): Script {
  return lines(
    sh`project=${name} services=${namesOf(services).join(' ')} within=${want.within ?? DEFAULT_WITHIN}
jobs=${namesOf(services.filter(({ isJob }) => isJob)).join(' ')}`,
    defineContainers(),
    defineHealth(quoteLog),
  );
}

/** @param timeLimit the task's timeout in seconds */
export function apply(want: ComposeWant, project: Project, timeLimit: number): WatchedApply {
  const script = lines(
    sh`end=$(($(date +%s) + ${Math.floor(timeLimit)}))
warn() { printf '%s %s\n' ${WARNING} "$1"; }`,
    prepareWait(want, project),
    defineStore(),
    sh`forget request`,
    (mayFetch(want) || !isOnlyStarting(planOf(project, want))) && keepDeployment(project),
    want.state === 'absent' ? remove(want, project) : deploy(want, project),
    sh`forget fallback`,
  );
  const stateAfter = (line: string) =>
    line.startsWith(TRAFFIC)
      ? `the release of ${project.name} is unfinished, so repeat the run or use undo. The ${line}`
      : undefined;
  return { script, report: (stdout) => reportOf(stdout, want, project), stateAfter };
}

function remove({ removeVolumes }: ComposeWant, { containers, hasForeign }: Project): Script {
  return lines(
    sh`begin_deployment`,
    hasForeign ? removeContainers(namesOf(containers)) : down(removeVolumes ? ['--volumes'] : []),
    sh`seal "$deployment"`,
  );
}

function removeContainers(names: readonly string[]): Script | false {
  return names.length > 0 && sh`docker stop ${names} >/dev/null; docker rm ${names} >/dev/null`;
}

function deploy(want: ComposeWant, project: Project): Script {
  const { services, containers, defined, copies, leftovers } = project;
  const plan = planOf(project, want);
  const obsolete = namesOf(containers.filter(({ service }) => !defined.includes(service)));
  const isRolling = servingServices(project).length > 0;
  const replace = lines(createContainers(project), startContainers(want));
  return lines(
    defineCompose(locationOf(want), want),
    defineShow,
    fetchImages(want, project),
    selectServices(want, project),
    plan.length === 0 && sh`if [ -z "$selected" ]; then forget fallback; echo ${UNCHANGED}; exit; fi`,
    sh`hashes=${services.map(({ name, hash }) => `${name} ${hash}`).join('\n')} deployment=
before=$(containers)`,
    isOnlyStarting(plan) ? sh`[ -z "$replaced" ] || begin_deployment` : sh`begin_deployment`,
    copies.length > 0 && lines(sh`entries=${copies.join('\n')}`, appendRecord('copies')),
    removeContainers([...new Set([...(isRolling ? [] : obsolete), ...leftovers])]),
    ...withAddressWarnings(
      project,
      isRolling ? lines(sh`replace() {`, replace, sh`}`, rollServices(want, project)) : replace,
    ),
    want.rolling !== undefined && saveHooks(want.rolling),
  );
}

/** A running service may have resolved the name of a dependency only at its start. */
function withAddressWarnings(project: Project, change: Script): readonly Script[] {
  const { containers, traits } = project;
  const running = [
    ...new Set(containers.flatMap(({ service, status }) => (status === 'running' ? service : []))),
  ];
  const pairs = running.flatMap((client) =>
    (traits[client]?.dependsOn ?? [])
      // The clients of a rolling service follow it.
      .filter((name) => running.includes(name) && !servingServices(project).includes(name))
      .map((name) => ({ client, name })),
  );
  if (pairs.length === 0) return [change];
  const warning = sh`"service $client keeps running, but service $server has a new address: if $client resolves names only at its start, restart it, and set restart: true in its depends_on"`;
  return [
    defineNames,
    sh`# shellcheck disable=SC2046
addresses_of() { docker container inspect --format ${ADDRESSES} $(names_of "$1" running) 2>/dev/null | tr '\n' ' '; }
watched=$(printf %s ${pairs.map(({ client, name }) => `${client} ${name}\n`).join('')} | while read -r client server; do
  has "$selected" "$client" || ! has "$selected" "$server" || echo "$client $server $(addresses_of "$server")"
done)`,
    change,
    sh`[ -z "$watched" ] || printf '%s\n' "$watched" | while read -r client server old; do
  [ "$(among "$(addresses_of "$server")" "$old")" = "$(among "$old" "$old")" ] || warn ${warning}
done`,
  ];
}

/** The plan if these images turn out to be new. */
function planWith(images: readonly string[], want: ComposeWant, project: Project) {
  const services = project.services.map((each) =>
    images.includes(each.image) ? { ...each, imageId: 'new' } : each,
  );
  return planOf({ ...project, services }, want).filter(({ service }) => project.defined.includes(service));
}

/**
 * Sets `$selected` to the services to start, `$replaced` to the services that get new containers, and `$stopped` to the containers
 * to restart. Each image that the fetch has changed adds its part of the plan.
 */
function selectServices(want: ComposeWant, project: Project): Script {
  const select = (images: readonly string[]) => {
    const steps = planWith(images, want, project);
    const words = (some: typeof steps) => some.map(({ service }) => service).join(' ');
    const replaced = steps.filter(({ action }) => action.endsWith('created'));
    const stopped = namesOf(steps.flatMap((step) => containersToStop(step, project)))
      .filter((name) => !project.leftovers.includes(name))
      .join(' ');
    return sh`add_to_plan ${words(steps)} ${words(replaced)} ${stopped}`;
  };
  const imageIds = new Map(mayFetch(want) ? project.services.map((each) => [each.image, each.imageId]) : []);
  return lines(
    sh`selected= replaced= stopped=
add_to_plan() { selected=$selected\${1:+ $1} replaced=$replaced\${2:+ $2} stopped=$stopped\${3:+ $3}; }`,
    select([]),
    ...[...imageIds].map(
      ([image, id = '']) =>
        sh`[ "$(docker image inspect --format '{{.Id}}' ${image})" = ${id} ] || { echo ${NEW_IMAGE} ${image}; ${select([image])}; }`,
    ),
  );
}

/**
 * With `--no-deps`, older versions of Compose omit the skipped dependencies from a container's label, so a later `up` would recreate
 * the container. These versions therefore create one service at a time with its dependencies, provided that they would keep them.
 * They would not keep the surplus containers of a rolling release.
 */
function createContainers(project: Project): Script {
  const { traits } = project;
  const closure = (names: readonly string[]) =>
    withDependencies(names, (name) => traits[name]?.dependsOn ?? []);
  const names = Object.keys(traits);
  const oneByOne = closure(names).map((name) => {
    const diverged = closure([name]).filter((other) => !traits[other]?.hasFullLabel);
    const rolling = closure([name]).filter((other) => servingServices(project).includes(other));
    const areReplaced = sh`are_replaced ${diverged}`;
    const areKept =
      rolling.length > 0
        ? sh`${areReplaced} && [ -z "$(among "$rolled" ${rolling.join(' ')})" ]`
        : areReplaced;
    return sh`! has "$replaced" ${name} || if ${areKept}; then create ${name}; else create --no-deps ${name}; fi`;
  });
  const together = sh`# shellcheck disable=SC2086
create --no-deps $replaced`;
  return sh`create() {
  ! show dc up --no-start --no-build --pull never --force-recreate "$@" || return 0
  seal "$deployment"; impact=outage; [ "$(containers)" != "$before" ] || impact=none
  give_up "$impact" "Compose cannot create the containers of these services:$replaced"
}
are_replaced() { for each; do has "$replaced" "$each" || return; done; }
# shellcheck disable=SC2086
[ -z "$stopped" ] || docker stop $stopped >/dev/null
# shellcheck disable=SC2086
if [ -z "$replaced" ]; then :; elif are_replaced $services; then
${together}
else
${names.some((name) => traits[name]?.isHashedWithDependencies) ? lines(...oneByOne) : together}
fi`;
}

/**
 * Compose waits for `depends_on` without a timeout. A plain `up` would also run finished jobs again. If `within` is not set, a long
 * migration may use all of the task's time.
 */
function startContainers({ within }: ComposeWant): Script {
  return sh`before=$(containers) result=0 began=$(date +%s)
limit=$((end - began - ${GRACE})); [ "$limit" -gt ${GRACE} ] || limit=${GRACE}
${within === undefined ? sh`` : sh`[ "$limit" -lt ${within + GRACE} ] || limit=${within + GRACE}`}
# shellcheck disable=SC2086
[ -z "$selected" ] || show limited "$limit" up --detach --no-build --pull never --no-deps --no-recreate $selected || result=$?
${recordHashes()}
[ -z "$deployment" ] || seal "$deployment"
if [ "$result" != 0 ]; then
  deadline=0; examine "$before"
  [ -z "$waiting" ] || [ $((clock - began)) -lt "$limit" ] || blame " after $limit s"
  [ "$rank" -le 2 ] || blame ''
  give_up outage "Compose cannot start these services:$selected"
fi
await`;
}

function reportOf(stdout: string, want: ComposeWant, project: Project): ApplyReport {
  const after = (prefix: string) =>
    stdout.split('\n').flatMap((line) => (line.startsWith(prefix) ? line.slice(prefix.length + 1) : []));
  const planned = planOf(project, want);
  const added = planWith(after(NEW_IMAGE), want, project).filter(
    (step) => !planned.some(({ service, action }) => service === step.service && action === step.action),
  );
  return { changes: added.map((step) => changeOf(step, project)), warnings: after(WARNING) };
}

export function hasChanged({ stdout }: Reply): boolean {
  return !stdout.endsWith(UNCHANGED);
}

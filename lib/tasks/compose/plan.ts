// Decides what happens to each service, and why.

import { posix } from 'node:path';
import type { Change } from '../../model/task.ts';
import { describeConflict } from './conflicts.ts';
import { withoutImpact } from './failure.ts';
import type { RollingService } from './rolling/obstacles.ts';
import type { Container } from './rows.ts';
import type { Service } from './services.ts';
import type { Project } from './state.ts';
import type { ComposeWant } from './want.ts';

export interface Step {
  readonly service: string;
  readonly action: 'created' | 'recreated' | 'scaled' | 'removed' | 'started' | 'restarted' | 'awaited';
  readonly reason: string;
}

export function planOf(project: Project, want: ComposeWant): readonly Step[] {
  const { services, containers, defined } = project;
  const reason = want.state === 'absent' ? 'the project is absent' : 'the files do not define it';
  const obsolete = new Set(
    containers.map(({ service }) => service).filter((name) => !defined.includes(name)),
  );
  return [
    ...services.flatMap((service) => {
      const own = actionOf(service, project);
      const [action, why] = (own && own[0] !== 'awaited' ? own : (followUpOf(service, project) ?? own)) ?? [];
      return action && why ? { service: service.name, action, reason: why } : [];
    }),
    ...[...obsolete].map((service) => ({ service, action: 'removed', reason }) as const),
  ];
}

function actionOf(service: Service, project: Project): readonly [Step['action'], string] | undefined {
  const { name, replicas, imageId, hash, isJob } = service;
  const own = project.containers.filter((each) => each.service === name);
  if (replicas === 0) return own.length > 0 ? ['removed', 'it has 0 replicas'] : undefined;
  if (own.length === 0) return ['created', 'it has no container'];
  if (previousImage(service, project)) return ['recreated', 'it has a new image'];
  if (own.some((each) => each.hash !== hash))
    return ['recreated', 'its configuration or environment has changed'];
  if (own.some((each) => each.imageId !== imageId))
    return ['recreated', imageId ? 'its tag has moved to another image' : 'its image is missing'];
  const changed = own.find((each) => each.changedDefinition)?.changedDefinition;
  if (changed) return ['recreated', `its ${changed} has changed`];
  const replaced = project.services.find(
    (other) => service.attachedTo.includes(other.name) && isReplaced(other, project),
  );
  if (replaced) return ['recreated', `it is attached to ${replaced.name}`];
  if (own.every((each) => project.leftovers.includes(each.name)))
    return ['recreated', 'its release was interrupted'];
  // A replica that Compose starts would get traffic before it is healthy, and one that it removes would not be drained.
  const hasPreStop = project.rolling?.some((each) => each.name === name && each.hasPreStop);
  const isRenewed =
    servingServices(project).includes(name) &&
    (own.length < replicas ||
      hasPreStop ||
      own.some((each) => each.status !== 'running' || needsRestart(each)));
  const or = (action: Step['action']) => (isRenewed ? 'recreated' : action);
  if (own.length !== replicas) return [or('scaled'), `it has ${own.length} of ${replicas} replicas`];
  const stuck = own.find(needsRestart);
  if (stuck) return [or('restarted'), `it is ${stuck.status === 'running' ? stuck.health : stuck.status}`];
  const stopped = own.find(
    ({ status, exitCode }) => status !== 'running' && !(isJob && status === 'exited' && exitCode === 0),
  );
  if (stopped)
    return [
      or('started'),
      stopped.status === 'exited' ? `it has exited with code ${stopped.exitCode}` : 'it is not running',
    ];
  if (own.some(({ status, health }) => status === 'running' && (isJob || health === 'starting')))
    return ['awaited', isJob ? 'it has not finished' : 'it is not healthy yet'];
  if (project.crashed.includes(name)) return ['awaited', 'Docker has just restarted it'];
  return undefined;
}

/** What `depends_on` asks of a service that is up to date itself. */
function followUpOf(service: Service, project: Project): readonly [Step['action'], string] | undefined {
  if (service.replicas === 0) return undefined;
  const replaced = project.services.filter((other) => isReplaced(other, project));
  const dependent = replaced.find(({ waitsFor }) => waitsFor.includes(service.name));
  if (dependent) return ['started', `${dependent.name} waits for it`];
  const dependency = replaced.find(({ name }) => service.restartsWith.includes(name));
  if (dependency) return ['restarted', `it restarts with ${dependency.name}`];
  // A container gets a new network namespace at each start.
  const owner = project.services.find(({ name }) => name === project.traits[service.name]?.networkOwner);
  const isStarted =
    owner && (actionOf(owner, project) ?? followUpOf(owner, project))?.[0].endsWith('started');
  return isStarted && !service.isJob ? ['restarted', `it uses the network of ${owner.name}`] : undefined;
}

function isReplaced(service: Service, project: Project): boolean {
  return actionOf(service, project)?.[0].endsWith('created') ?? false;
}

function previousImage({ name, image, hash }: Service, { containers }: Project): string | undefined {
  return containers.find((each) => each.service === name && each.image !== image && each.hash !== hash)
    ?.image;
}

/** Whether the plan neither creates nor removes a container. */
export function isOnlyStarting(plan: readonly Step[]): boolean {
  return plan.every(({ action }) => ['started', 'restarted', 'awaited'].includes(action));
}

/** Whether a container is neither healthy nor finished, or a rolling release has not finished. */
export function isFailing({ containers, services, crashed, rolling }: Project): boolean {
  const isWell = ({ service, status, health, exitCode }: Container) =>
    status === 'running'
      ? ['healthy', 'none'].includes(health) && !crashed.includes(service)
      : status === 'exited' &&
        exitCode === 0 &&
        services.find(({ name }) => name === service)?.isJob !== false;
  const isInterrupted = rolling?.some(
    ({ name, replicas }) => containers.filter(({ service }) => service === name).length > replicas,
  );
  // A rolling release removes a failed job.
  const lacksJob =
    rolling &&
    services.some(({ name, isJob }) => isJob && !containers.some(({ service }) => service === name));
  return isInterrupted || lacksJob || !containers.every(isWell);
}

/** The services of the option `rolling` that have traffic to keep. */
export function servingServices({ containers, leftovers, rolling = [] }: Project): readonly string[] {
  const isServing = (name: string) =>
    containers.some(
      (each) => each.service === name && each.status === 'running' && !leftovers.includes(each.name),
    );
  return rolling
    .filter(({ name, formerNames }) => [name, ...formerNames].some(isServing))
    .map(({ name }) => name);
}

export function isRolled({ service, action }: Step, project: Project): boolean {
  return action === 'recreated' && servingServices(project).includes(service);
}

export function changeOf(step: Step, project: Project): Change {
  const action = isRolled(step, project) ? 'replaced beside the old containers' : step.action;
  return { what: `service ${step.service}`, to: `${action}: ${step.reason}` };
}

/** `up` restarts only stopped containers. The healthy replicas of a service keep running if others are stuck. */
export function containersToStop({ service, action }: Step, project: Project): readonly Container[] {
  const own = project.containers.filter((each) => each.service === service);
  if (!project.defined.includes(service)) return [];
  return action === 'restarted' && !own.some(needsRestart) ? own : own.filter(needsRestart);
}

function needsRestart({ status, health }: Container): boolean {
  return status === 'paused' || status === 'restarting' || (status === 'running' && health === 'unhealthy');
}

export function diff(project: Project, want: ComposeWant): readonly Change[] {
  for (const check of [checkProject, checkImages, checkRolling]) withoutImpact(() => check(project, want));
  return [
    ...planOf(project, want).map((step) => changeOf(step, project)),
    ...project.services.flatMap((service) => {
      const from = previousImage(service, project);
      return from ? { what: `image of ${service.name}`, from, to: service.image } : [];
    }),
    ...project.volumes.map((name) => ({ what: `volume ${name}`, to: 'deleted' })),
  ];
}

/** Without a declaration, such a service would get another image than its files ask for. */
function checkImages({ services }: Project, { state, pull, build }: ComposeWant): void {
  for (const { name, isBuilt, isPulled, pullPolicy = 'missing' } of state === 'absent' ? [] : services) {
    if (build === undefined && isBuilt)
      throw new Error(
        `service ${name} has a build context, whose changes only a build detects: set build to 'always', or to 'missing' to keep an existing image`,
      );
    if (pull === undefined && isPulled && !['missing', 'if_not_present', 'never'].includes(pullPolicy))
      throw new Error(`the pull_policy of service ${name} has no effect: set pull to 'always' or 'missing'`);
  }
}

function checkRolling(project: Project, want: ComposeWant): void {
  const { defined, rolling = [] } = project;
  const unknown = want.state === 'absent' ? undefined : want.rolling?.find((name) => !defined.includes(name));
  if (unknown !== undefined)
    throw new Error(`${unknown} in rolling is none of the services: ${defined.join(', ')}`);
  const rolled = planOf(project, want).flatMap((step) => (isRolled(step, project) ? step.service : []));
  for (const service of rolling) {
    const { name, obstacle } = service;
    const reason = obstacle ?? (rolled.includes(name) && obstacleOfRelease(service));
    if (reason) throw new Error(`service ${name} cannot run twice, because ${reason}`);
  }
}

/** What keeps a rolling service from starting beside its current containers, although its first start works. */
export function obstacleOfRelease({
  anonymousVolume: volume,
  hasPreStart,
}: RollingService): string | undefined {
  if (volume)
    return `its new containers would not get the anonymous volume at ${volume}: release it once without rolling, with a named volume or a tmpfs there`;
  return hasPreStart
    ? 'Compose skips its pre_start hook while an old container runs: move the command to a job that the service depends on'
    : undefined;
}

function checkProject(
  { name, origin, defined, services, conflicts, hasForeign }: Project,
  want: ComposeWant,
): void {
  const { path, project, state, jobs = [] } = want;
  const baseName = (directory: string) =>
    posix
      .basename(directory)
      .toLowerCase()
      .replaceAll(/[^\w-]/g, '');
  // By default, Compose takes two directories with the same name for one project, and replaces the other's containers.
  const isElsewhere = origin && posix.relative(origin.path, path) !== '';
  if (isElsewhere && project === undefined && baseName(origin.path) === name && baseName(path) === name)
    throw new Error(
      `the containers of the project ${name} were created from ${origin.path}: set project: '${name}' to take them over, or another name for a separate project`,
    );
  if (want.removeVolumes && name === '')
    throw new Error(
      `${path} has neither containers nor a Compose file, so its volumes are unknown: set project`,
    );
  if (want.removeVolumes && hasForeign)
    throw new Error(
      `the project ${name} also has containers from other files, which may use its volumes: omit files or removeVolumes`,
    );
  const unknown = state === 'absent' ? undefined : jobs.find((job) => !defined.includes(job));
  if (unknown !== undefined)
    throw new Error(`the job ${unknown} is none of the services: ${defined.join(', ')}`);
  const conflict = conflicts.find(({ unmet }) => unmet.length > 0);
  if (conflict) throw new Error(describeConflict(conflict, conflict.unmet, name));
  const isBuilt = (image: string) => services.some((each) => each.isBuilt && each.image === image);
  const missing = services.find(
    (each) => !each.imageId && !isBuilt(each.image) && each.pullPolicy === 'never',
  );
  if (missing)
    throw new Error(
      `the host has no image ${missing.image}, and the pull_policy of ${missing.name} is never`,
    );
}

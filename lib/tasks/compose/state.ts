// Turns the output of the probe into the state of a project.
import { posix } from 'node:path';
import type { Fact } from '../../model/fact.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { type Conflict, conflictsOf } from './conflicts.ts';
import { withoutImpact } from './failure.ts';
import { UPTIME } from './health.ts';
import { changedDefinitions, emptyVolumes, providedFiles } from './outdated.ts';
import { probe } from './probe.ts';
import { type RollingService, rollingServices } from './rolling/obstacles.ts';
import { type Handover, handoversOf } from './rolling/rollout.ts';
import {
  type ByName,
  type Container,
  type Inspected,
  inspectedOf,
  labelOf,
  type Rows,
  rowsOf,
  variablesOf,
} from './rows.ts';
import { parseServices, type Service, type Traits, traitsOf } from './services.ts';
import { type Blueprint, blueprintsOf } from './undo/blueprint.ts';
import { updatedSettings } from './updated.ts';
import { unsetVariables } from './variables.ts';
import { type ComposeWant, DEFAULT_FILES, type Location, locationOf } from './want.ts';

/** It has no value of an environment variable. */
export interface Project {
  /** Empty if an absent project has left nothing that tells its name. */
  readonly name: string;
  /** The services of the enabled profiles. */
  readonly services: readonly Service[];
  /** The names of the services of all profiles. */
  readonly defined: readonly string[];
  readonly containers: readonly Container[];
  readonly conflicts: readonly Conflict[];
  /** From where the newest container was created. */
  readonly origin: Location | undefined;
  /** Only with `removeVolumes`. */
  readonly volumes: readonly string[];
  readonly traits: ByName<Traits>;
  /** Whether the project also has containers from other files. `containers` omits them. */
  readonly hasForeign: boolean;
  /** The containers that an interrupted recreation or rollback has left beside their predecessors. */
  readonly leftovers: readonly string[];
  /** The services that have not stayed up long enough since Docker restarted them. */
  readonly crashed: readonly string[];
  readonly staleMounts: readonly { readonly service: string; readonly source: string }[];
  /** `SERVICE PATH` for the configs and secrets that Compose copies into containers. */
  readonly copies: readonly string[];
  readonly blueprints: readonly Blueprint[];
  /** Warnings. */
  readonly remarks: readonly string[];
  readonly unsetVariables: readonly string[];
  readonly emptyVolumes: readonly string[];
  /** Only with the option `rolling`. */
  readonly rolling: readonly RollingService[] | undefined;
  /** Empty without that option. */
  readonly handovers: readonly Handover[];
}

/** @param isRewritten for check mode: whether an earlier task would replace this file, although the probe has seen the old file */
export function parse(reply: Reply, want: ComposeWant, isRewritten = (_path: string) => false): Project {
  const rows = rowsOf(reply);
  const [name = '', ...others] = rows('project');
  if (others.length > 0)
    throw new Error(
      `${want.path} has the projects ${[name, ...others].join(', ')}: set project to one of them`,
    );
  const [inspected, variables, defined] = [inspectedOf(rows), variablesOf(rows), rows('defined').toSorted()];
  const services = parseServices(rows, want.jobs ?? []);
  const traits = traitsOf(rows, services, [...inspected.values()]);
  const all = rows('container')
    .toSorted()
    .map((row) => ({ ...parseContainer(row), origin: parseOrigin(row) }));
  const unmanaged = unmanagedContainers(all, defined, want, variables);
  const rolling = want.rolling && rollingServices(rows, want, services, [...inspected.values()]);
  const leftovers = all.filter(
    (each) => isLeftover(each, inspected) || rolling?.some(({ hidden }) => hidden.includes(each.name)),
  );
  const running = all
    .filter(({ service, status }) => status === 'running' && service in traits)
    .flatMap((each) => inspected.get(each.name) ?? []);
  const staleMounts = running.flatMap((each) => staleMountsOf(each, rows, isRewritten));
  const changedIn = changedDefinitions(rows);
  const updatedIn = updatedSettings(rows);
  const compared = ({ origin: _, ...each }: (typeof all)[number]): Container => {
    const isCurrent = traits[each.service]?.labels.includes(labelOf(inspected.get(each.name), 'config-hash'));
    const stale = staleMounts.find(({ service }) => service === each.service);
    const wanted = services.find((service) => service.name === each.service)?.hash;
    const hash = (isCurrent && wanted) || each.hash;
    const setting = hash === wanted ? updatedIn(inspected.get(each.name), each.service) : undefined;
    const changed = changedIn(each.name, each.service) ?? (stale && `mounted file ${stale.source}`);
    return { ...each, hash, changedDefinition: changed ?? setting };
  };
  const containers = all.filter((each) => !unmanaged.includes(each)).map(compared);
  const remarks = [
    ...(isIgnoringOrphans(variables) ? [] : unmanaged).map(
      ({ service, origin }) =>
        `service ${service} stays, because it was created from other files (${origin.files.join(', ')}): remove its container, or set COMPOSE_IGNORE_ORPHANS=true in .env`,
    ),
    ...restartedServices(running, rows, 3, 600).map(
      (service) =>
        `Docker has restarted service ${service} several times, and within the last 10 minutes: see its log`,
    ),
  ];
  const jobs = services.flatMap((each) => (each.isJob ? each.name : []));
  return {
    name,
    services,
    defined,
    containers,
    conflicts: conflictsOf(rows),
    origin: rows('container').map(parseOrigin)[0],
    volumes: rows('volume').toSorted(),
    traits,
    hasForeign: unmanaged.length > 0,
    leftovers: leftovers.map((each) => each.name),
    crashed: restartedServices(running, rows, 1, UPTIME.restarted),
    staleMounts,
    copies: providedFiles([...rows('config'), ...rows('last-config')]).flatMap(({ service, file, target }) =>
      file ? [] : `${service} ${target}`,
    ),
    blueprints: blueprintsOf(
      all.filter((each) => !leftovers.includes(each)),
      inspected,
      jobs,
    ),
    remarks: [...new Set(remarks)],
    unsetVariables:
      want.state === 'absent' ? [] : unsetVariables(reply.stderr, rows('raw').join('\n'), want.path),
    emptyVolumes: [...new Set(emptyVolumes(rows, inspected.values()))],
    rolling,
    handovers: rolling ? handoversOf(rows, [...inspected.values()]) : [],
  };
}

/** Compose prefixes the name of a new container with its predecessor's ID until it has removed the predecessor. */
function isLeftover({ name, status }: Container, all: ReadonlyMap<string, Inspected>): boolean {
  const isSuccessor = ([other, { Id }]: readonly [string, Inspected]) =>
    name.startsWith(`${Id.slice(0, 12)}_`) || name === `ts-play-undo-${other}`;
  return status !== 'running' && [...all].some(isSuccessor);
}

/** The services that Docker has restarted at least so many times, and within so many seconds. */
function restartedServices(
  all: readonly Inspected[],
  rows: Rows,
  times: number,
  seconds: number,
): readonly string[] {
  const uptime = ({ State }: Inspected) =>
    Number(rows('clock')[0]) - Math.floor(Date.parse(State?.StartedAt ?? '') / 1000);
  return all.flatMap((each) =>
    (each.RestartCount ?? 0) >= times && uptime(each) < seconds ? labelOf(each, 'service') : [],
  );
}

function staleMountsOf(
  container: Inspected,
  rows: Rows,
  isRewritten: (path: string) => boolean,
): Project['staleMounts'] {
  const isReplaced = (target: string) => rows('replaced').includes(`${container.Name.slice(1)} ${target}`);
  return (container.Mounts ?? [])
    .flatMap(({ Source, Destination }) => (isReplaced(Destination) || isRewritten(Source) ? Source : []))
    .sort()
    .map((source) => ({ service: labelOf(container, 'service'), source }));
}

function parseContainer(row: string): Container {
  const [name = '', service = '', hash = '', imageId = '', image = '', status = '', health = '', code] =
    row.split(' ');
  return { name, service, hash, imageId, image, status, health, exitCode: Number(code) };
}

function parseOrigin(row: string): Location {
  const [path, files, envFiles] = JSON.parse(row.slice(row.indexOf(' ['))) as readonly (string | null)[];
  const list = (text: string | null | undefined) => (text ? text.split(',') : []);
  return { path: path ?? '/', files: list(files), envFiles: list(envFiles) };
}

/** The resolved configuration has the values of all variables, so the output is private. */
export function projectFact(want: ComposeWant): Fact<Project> {
  return {
    name: `Compose project in ${want.path}`,
    isPrivate: true,
    script: probe(want),
    parse: (reply) => withoutImpact(() => parse(reply, want)),
  };
}

// Several sets of Compose files may share a project name. A task leaves the containers of the other sets alone.

interface Created {
  readonly service: string;
  readonly origin: Location;
}

/** The containers that the task must not remove, although its files do not define their services. */
function unmanagedContainers<T extends Created>(
  all: readonly T[],
  defined: readonly string[],
  want: ComposeWant,
  variables: ByName<string | null>,
): readonly T[] {
  if (want.state === 'absent' && !want.files) return [];
  const { path } = locationOf(want);
  const named = want.files ?? variables['COMPOSE_FILE']?.split(':') ?? DEFAULT_FILES;
  // With a directory for each release, the previous release has the same files in another directory.
  const directories = [
    path,
    ...all.flatMap(({ service, origin }) => (defined.includes(service) ? origin.path : [])),
  ];
  const own = directories.flatMap((directory) => named.map((file) => posix.resolve(directory, file)));
  const isUnmanaged = ({ origin }: T) =>
    isIgnoringOrphans(variables) ||
    origin.files.some((file) => !own.includes(posix.resolve(origin.path, file)));
  return all.filter((each) => !defined.includes(each.service) && isUnmanaged(each));
}

function isIgnoringOrphans(variables: ByName<string | null>): boolean {
  return /^(?:1|t|true|y)$/i.test(variables['COMPOSE_IGNORE_ORPHANS'] ?? '');
}

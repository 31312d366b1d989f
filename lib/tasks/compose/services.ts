// Takes what the task needs from the output of `docker compose config --format json`.

import { sha256Of } from '../files/support/checksum.ts';
import { inHashOrder } from './key-order.ts';
import { type ByName, type Inspected, labelOf, parseConfig, type Rows } from './rows.ts';
import { originalId } from './undo/blueprint.ts';

export interface Service {
  readonly name: string;
  /** Compose's hash of its configuration. */
  readonly hash: string;
  readonly image: string;
  /** Undefined if the host lacks the image. */
  readonly imageId: string | undefined;
  readonly isBuilt: boolean;
  /** Whether a registry may have its image. */
  readonly isPulled: boolean;
  readonly pullPolicy: string | undefined;
  readonly replicas: number;
  readonly isJob: boolean;
  /** The services whose namespaces or volumes it uses. It is recreated with them. */
  readonly attachedTo: readonly string[];
  /** Its dependencies with `restart: true`. */
  readonly restartsWith: readonly string[];
  /** The jobs that must complete before it starts. */
  readonly waitsFor: readonly string[];
}

interface Dependency {
  readonly condition?: string;
  readonly restart?: boolean;
}

interface Definition extends Hashed {
  readonly image?: string;
  readonly build?: object;
  readonly pull_policy?: string;
  readonly scale?: number;
  readonly depends_on?: Readonly<Record<string, Dependency>>;
}

interface Config {
  readonly name: string;
  readonly services?: ByName<Definition>;
}

/** What follows from comparing a service with its containers and its image. */
export interface Traits {
  /** The enabled services that it depends on. */
  readonly dependsOn: readonly string[];
  /** The service whose network namespace it uses. */
  readonly networkOwner: string | undefined;
  /** The labels that a current container may have. */
  readonly labels: readonly string[];
  /** Whether the host's Compose includes its `depends_on` in the label, and whether its containers have such a label. */
  readonly isHashedWithDependencies: boolean;
  readonly hasFullLabel: boolean;
  readonly buildHash: string;
  readonly isBuildOutdated: boolean;
}

export function traitsOf(
  rows: Rows,
  services: readonly Service[],
  containers: readonly Inspected[],
): ByName<Traits> {
  const { services: definitions = {} } = parseConfig<Config>(rows('config'));
  const of = (name: string) =>
    containers.filter((each) => labelOf(each, 'service') === name).sort((a, b) => (a.Name < b.Name ? -1 : 1));
  const entries = services.map(({ name, hash, imageId }): [string, Traits] => {
    const own = definitions[name] ?? {};
    const labels = [({ Id }: Inspected) => Id, originalId].flatMap((idOf) =>
      labelsOf(withContainerIds(own, (other) => of(other).map(idOf)[0] ?? '')),
    );
    const buildHash = hashOf(own.build ?? null);
    const built = rows('built').findLast((row) => row.startsWith(`${name} ${imageId} `));
    const traits = {
      dependsOn: Object.keys(own.depends_on ?? {}).filter((other) => other in definitions),
      networkOwner: /^service:(.+)/.exec(own.network_mode ?? '')?.[1],
      labels,
      isHashedWithDependencies: own.depends_on !== undefined && hash === labelsOf(own)[0],
      hasFullLabel: of(name).every((each) => labelOf(each, 'config-hash') === labels[0]),
      buildHash,
      isBuildOutdated: own.build !== undefined && built?.endsWith(buildHash) === false,
    };
    return [name, traits];
  });
  return Object.fromEntries(entries);
}

export function parseServices(rows: Rows, jobs: readonly string[]): readonly Service[] {
  const project = parseConfig<Config>(rows('config'));
  const pairs = (kind: string) => new Map(rows(kind).map((row) => row.split(' ') as [string, string]));
  const [hashes, imageIds] = [pairs('hash'), pairs('image')];
  const all = Object.entries(project.services ?? {});
  const dependencies = ({ depends_on: all = {} }: Definition, test: (each: Dependency) => unknown) =>
    Object.entries(all).flatMap(([name, each]) => (test(each) ? name : []));
  const jobsOf = (service: Definition) =>
    dependencies(service, ({ condition }) => condition === 'service_completed_successfully');
  const isAwaited = (name: string) => all.some(([, each]) => jobsOf(each).includes(name));
  return all.map(([name, each]) => {
    const { image = `${project.name}-${name}`, pull_policy: pullPolicy, volumes_from: volumes = [] } = each;
    const isBuiltByOther =
      !each.build &&
      all.some(([key, other]) => other.build && (other.image ?? `${project.name}-${key}`) === image);
    return {
      name,
      hash: hashes.get(name) ?? labelsOf(each)[2],
      image,
      imageId: imageIds.get(image) || undefined,
      isBuilt: each.build !== undefined,
      isPulled:
        each.image !== undefined && !isBuiltByOther && pullPolicy !== 'never' && pullPolicy !== 'build',
      pullPolicy,
      replicas: each.deploy?.replicas ?? each.scale ?? 1,
      isJob: jobs.includes(name) || isAwaited(name),
      attachedTo: [
        ...[each.network_mode, each.ipc, each.pid].flatMap(
          (mode) => /^service:(.+)/.exec(mode ?? '')?.[1] ?? [],
        ),
        ...volumes.map((source) => source.replace(/:.*/, '')),
      ],
      restartsWith: dependencies(each, ({ restart }) => restart),
      waitsFor: jobsOf(each),
    };
  });
}

// Compose labels a container with the SHA-256 of its service's JSON. `config --hash` does not always give this label: `up` first
// replaces references to services with container IDs, and only older versions include `depends_on` and `profiles`.

interface Hashed {
  readonly deploy?: { readonly replicas?: number };
  readonly network_mode?: string;
  readonly ipc?: string;
  readonly pid?: string;
  readonly volumes_from?: readonly string[];
}

/** Go escapes these characters in JSON. */
const ESCAPED = /[<>&\u2028\u2029]/g;

function hashOf(value: unknown): string {
  const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return sha256Of(JSON.stringify(value).replaceAll(ESCAPED, escaped));
}

/** The labels that the versions of Compose give to this service, oldest version first. */
function labelsOf(service: Hashed): readonly [string, string, string] {
  const deploy = service.deploy && { ...service.deploy, replicas: undefined };
  const oldest = inHashOrder({
    ...service,
    build: undefined,
    pull_policy: undefined,
    scale: undefined,
    deploy,
  });
  const later = { ...oldest, depends_on: undefined };
  return [hashOf(oldest), hashOf(later), hashOf({ ...later, profiles: undefined })];
}

/** @param idOf returns the ID of a service's first container */
function withContainerIds(service: Hashed, idOf: (service: string) => string): Hashed {
  const modes = (['network_mode', 'ipc', 'pid'] as const).map((key) => [
    key,
    service[key]?.replace(/^service:(.+)/, (_, name: string) => `container:${idOf(name)}`),
  ]);
  const volumes = service.volumes_from?.map((source) => {
    const [first = '', second] = source.split(':');
    return first === 'container' ? second : idOf(first);
  });
  return { ...service, ...Object.fromEntries(modes), volumes_from: volumes };
}

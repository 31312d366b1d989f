// Takes what the task needs from the output of `docker compose config --format json`.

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

interface Definition {
  readonly image?: string;
  readonly build?: object;
  readonly pull_policy?: string;
  readonly scale?: number;
  readonly deploy?: { readonly replicas?: number };
  readonly depends_on?: Readonly<Record<string, Dependency>>;
  readonly network_mode?: string;
  readonly ipc?: string;
  readonly pid?: string;
  readonly volumes_from?: readonly string[];
}

/** @param hashes by service @param imageIds by the name of the image */
export function parseServices(
  config: string,
  hashes: ReadonlyMap<string, string>,
  imageIds: ReadonlyMap<string, string>,
  jobs: readonly string[],
): readonly Service[] {
  const project = JSON.parse(config) as { name: string; services?: Record<string, Definition> };
  const all = Object.entries(project.services ?? {});
  const dependencies = ({ depends_on: all = {} }: Definition, test: (each: Dependency) => unknown) =>
    Object.entries(all).flatMap(([name, each]) => (test(each) ? name : []));
  const jobsOf = (service: Definition) =>
    dependencies(service, ({ condition }) => condition === 'service_completed_successfully');
  const isAwaited = (name: string) => all.some(([, each]) => jobsOf(each).includes(name));
  return all.map(([name, each]) => {
    const { image = `${project.name}-${name}`, pull_policy: pullPolicy, volumes_from: volumes = [] } = each;
    const isBuiltByOther = !each.build && all.some(([, other]) => other.build && other.image === image);
    return {
      name,
      hash: hashes.get(name) ?? '',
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

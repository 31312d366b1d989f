import { posix } from 'node:path';
import type { Secret } from '../../util/secrets/secret.ts';
import type { PositiveInteger } from '../../util/shapes/scalars.ts';
import { validateName } from '../support/names.ts';
import { hostPath } from '../support/paths.ts';

/** The credentials for a container registry. */
export interface RegistryLogin {
  /** As in `ghcr.io`, or `docker.io` for Docker Hub. */
  readonly registry: string;
  readonly user: string;
  readonly password: string | Secret;
}

/**
 * The host needs Docker and Compose v2 or later. Earlier tasks write the project's files. The task makes the containers
 * match these files, and waits until every service is healthy. See [Docker Compose](../../../docs/guide/compose.md).
 */
export interface ComposeWant {
  /** The absolute path of the project's directory on the host. */
  readonly path: string;
  /** `absent` removes the project's containers and networks. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The project's name. Default: `name` in the Compose file, or the name of the directory. */
  readonly project?: string | undefined;
  /** The Compose files, relative to `path` or absolute. Default: `compose.yaml` or another standard name, with its override file. */
  readonly files?: readonly string[] | undefined;
  /** The files with variables for interpolation. Default: `.env`. */
  readonly envFiles?: readonly string[] | undefined;
  /** The profiles to enable. The containers of other profiles are left alone. */
  readonly profiles?: readonly string[] | undefined;
  /**
   * Services that exit when their work is done. The task waits for exit code 0. `service_completed_successfully`
   * implies this.
   */
  readonly jobs?: readonly string[] | undefined;
  /** Services to [replace beside their old containers](../../../docs/guide/compose.md#release-without-an-outage): their jobs run first, and new containers get traffic when they are healthy, before the old ones stop. Their clients must resolve names at least every 3 seconds. */
  readonly rolling?: readonly string[] | undefined;
  /**
   * For services in `rolling`: shell code that drains an old container before its stop signal, as in `{ app: 'touch
   * /tmp/drain; sleep 10' }`. It runs in the container.
   */
  readonly preStop?: Readonly<Record<string, string>> | undefined;
  /** `always` pulls in every run, for tags that move. Default `'missing'`. */
  readonly pull?: 'missing' | 'always' | undefined;
  /** Required if a service has a build context. `always` builds in every run, so that a changed context takes effect. `missing` keeps an existing image. */
  readonly build?: 'missing' | 'always' | undefined;
  /** Registry credentials, as in `[{ registry: 'ghcr.io', user, password }]`. They are deleted from the host after the change. */
  readonly logins?: readonly RegistryLogin[] | undefined;
  /** A service is always recreated if its container has an old version of a file that it mounts with `volumes`. Default `'recreate'`. */
  readonly staleMounts?: 'recreate' | undefined;
  /** How many seconds the services may take to become healthy after they have started. If set, it also limits the wait for `depends_on`. Default 120. */
  readonly within?: PositiveInteger | undefined;
  /** With `state: 'absent'`: also delete the project's volumes. `undo` cannot roll this back. */
  readonly removeVolumes?: boolean | undefined;
}

export const DEFAULT_WITHIN = 120;

export const STANDARD_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];
export const DEFAULT_FILES = STANDARD_FILES.flatMap((name) => [name, name.replace('.y', '.override.y')]);

export function validate(want: ComposeWant): void {
  const { path, project, state, files, removeVolumes, logins = [] } = want;
  hostPath(path);
  if (project !== undefined) validateName('Compose project', project, /^[a-z0-9][a-z0-9_-]*$/);
  for (const { registry } of logins) validateName('registry', registry, /^[^-\s]\S*$/);
  if (files?.length === 0)
    throw new Error(`compose ${path} has an empty list of files: name one, or omit files`);
  const undrained = Object.keys(want.preStop ?? {}).find((name) => !want.rolling?.includes(name));
  if (undrained !== undefined)
    throw new Error(`compose ${path} has a preStop for ${undrained}, which is not in rolling: add it there`);
  if (removeVolumes && state !== 'absent')
    throw new Error(`compose ${path} deletes volumes only with state: 'absent': omit removeVolumes`);
}

/** Where Compose finds a project. All paths are absolute. */
export interface Location {
  readonly path: string;
  readonly files: readonly string[];
  readonly envFiles: readonly string[];
}

export function locationOf({ path, files = [], envFiles = [] }: ComposeWant): Location {
  const absolute = (file: string) => posix.resolve(path, file);
  return { path: hostPath(path), files: files.map(absolute), envFiles: envFiles.map(absolute) };
}

/** Whether the task may replace an image that the host already has. */
export function mayFetch({ pull, build }: ComposeWant): boolean {
  return pull === 'always' || build === 'always';
}

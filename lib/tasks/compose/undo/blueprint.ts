// Describes how Docker's API can create a container again. The host fills in the templates, so no script contains the environment.
import { posix } from 'node:path';
import { withDependencies } from '../order.ts';
import { type Container, type Inspected, labelOf } from '../rows.ts';

/** Marks the copy of a finished job, which must not run again. */
export const FINISHED = 'ts-play.finished';

/** The ID of the first container that a copy stands for. The labels of attached containers were computed with it. */
const ORIGINAL = 'ts-play.original';

export function originalId({ Config, Id }: Inspected): string {
  return Config?.Labels?.[ORIGINAL]?.toLowerCase() ?? Id;
}

export interface Blueprint {
  /** `ID NAME SERVICE IMAGE REFERENCE ROLE DEPENDENCIES`. The role is `start`, `stop` or `job`. */
  readonly row: string;
  /** A format for `docker inspect` that prints the request to create the container. */
  readonly template: string;
  /** `NAME SETTINGS` for each network. */
  readonly endpoints: readonly string[];
  readonly volumes: readonly string[];
  /** The mount points, or `/` if no file can be copied into the container. */
  readonly mounted: readonly string[];
}

/** In the order of the dependencies. */
export function blueprintsOf(
  containers: readonly Container[],
  inspected: ReadonlyMap<string, Inspected>,
  jobs: readonly string[],
): readonly Blueprint[] {
  const of = (service: string) => containers.filter((each) => each.service === service);
  const dependenciesOf = (service: string) =>
    of(service).flatMap(({ name }) => {
      const own = inspected.get(name);
      const settings = JSON.stringify(own?.HostConfig ?? {});
      const attached = [...inspected.values()].filter(({ Id }) => settings.includes(Id));
      const declared = labelOf(own, 'depends_on').split(',');
      return [
        ...declared.map((each) => each.replace(/:.*/, '')),
        ...attached.map((each) => labelOf(each, 'service')),
      ];
    });
  return withDependencies(
    containers.map(({ service }) => service),
    dependenciesOf,
  )
    .flatMap(of)
    .flatMap((each) => {
      const own = inspected.get(each.name);
      return own ? blueprintOf(each, own, jobs.includes(each.service)) : [];
    });
}

function blueprintOf(subject: Container, own: Inspected, isJob: boolean): Blueprint {
  const { name, service, imageId, image, status, exitCode } = subject;
  const { Id, Config, HostConfig: { NetworkMode = '', UTSMode, ReadonlyRootfs } = {} } = own;
  const role = isJob ? 'job' : ['running', 'restarting', 'paused'].includes(status) ? 'start' : 'stop';
  const mounts = (own.Mounts ?? []).toSorted((a, b) => (a.Destination < b.Destination ? -1 : 1));
  const endpoints = endpointsOf(own);
  const isAttached = NetworkMode.startsWith('container:');
  const template = objectTemplate('.Config', {
    // Docker has filled in these settings, and would reject some of them.
    ...((isAttached || UTSMode === 'host' || Config?.Hostname === Id.slice(0, 12)) && { Hostname: '""' }),
    ...(isAttached && { ExposedPorts: 'null' }),
    Labels: objectTemplate('.Config.Labels', {
      // A rollback replaces the IDs in lower case.
      [ORIGINAL]: literal(originalId(own).toUpperCase()),
      [FINISHED]: status === 'exited' && exitCode === 0 ? '"true"' : '""',
    }),
    HostConfig: objectTemplate('.HostConfig', { Mounts: literal(withAnonymousVolumes(own, mounts)) }),
    // Before version 25, Docker accepts only one network here.
    NetworkingConfig: literal({ EndpointsConfig: Object.fromEntries(endpoints.slice(0, 1)) }),
  });
  return {
    row: [Id, name, service, imageId, image, role, labelOf(own, 'depends_on').replaceAll(',', ' ')].join(' '),
    template: RAW + template,
    endpoints: endpoints.map(([network, settings]) => `${network} ${JSON.stringify(settings)}`),
    volumes: mounts.flatMap(({ Name }) => Name ?? []),
    mounted: ReadonlyRootfs ? ['/'] : mounts.map(({ Destination }) => Destination),
  };
}

/** With the field `Id`, `docker inspect` applies a format to the daemon's JSON, which has all settings. */
export const RAW = '{{if .Id}}{{end}}';

/** A Go template that prints an object as JSON, with other templates for some of its properties. */
export function objectTemplate(path: string, replaced: Readonly<Record<string, string>>): string {
  const keys = Object.keys(replaced).map((key) => `"${key}"`);
  const others = `{{range $k, $v := ${path}}}{{if not (eq $k ${keys.join(' ')})}}{{json $k}}:{{json $v}},{{end}}{{end}}`;
  return `{ ${others}${Object.entries(replaced).map(([key, value]) => `"${key}":${value}`)} }`;
}

function literal(value: unknown): string {
  return JSON.stringify(value).replaceAll('{{', '\\u007b\\u007b');
}

/** The settings of each network without the assigned addresses, the primary network first. */
function endpointsOf({ NetworkSettings, HostConfig }: Inspected): readonly (readonly [string, object])[] {
  const isPrimary = (name: string) => Number(name === HostConfig?.NetworkMode);
  return Object.entries(NetworkSettings.Networks ?? {})
    .sort(([a], [b]) => isPrimary(b) - isPrimary(a))
    .map(([name, { Aliases, IPAMConfig, Links, DriverOpts, GwPriority, MacAddress }]) => {
      // Docker derives a MAC address with this prefix from the IP address, which another container may get.
      const fixed = !MacAddress?.startsWith('02:42:') && { MacAddress };
      return [name, { Aliases, IPAMConfig, Links, DriverOpts, GwPriority, ...fixed }];
    });
}

/** Names the volumes that Docker has created for the container. */
function withAnonymousVolumes(
  { HostConfig }: Inspected,
  mounts: NonNullable<Inspected['Mounts']>,
): readonly object[] {
  const clean = (path = '') => posix.resolve('/', path);
  const declared = (HostConfig?.Mounts ?? []).map((each) => ({
    ...each,
    Source: each.Source || mounts.find(({ Destination }) => Destination === clean(each.Target))?.Name,
  }));
  const targets = [
    ...declared.map(({ Target }) => Target),
    ...(HostConfig?.Binds ?? []).map((bind) => bind.split(':')[1]),
  ].map(clean);
  const implicit = mounts.filter(({ Name, Destination }) => Name && !targets.includes(Destination));
  return [
    ...declared,
    ...implicit.map(({ Name, Destination, RW }) => ({
      Type: 'volume',
      Source: Name,
      Target: Destination,
      ReadOnly: RW === false,
    })),
  ];
}

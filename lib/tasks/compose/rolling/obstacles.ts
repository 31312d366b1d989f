// Finds what keeps a service from running twice, or makes its requests fail meanwhile.

import { type Script, sh } from '../../../util/sh.ts';
import { type ByName, type Inspected, labelOf, parseConfig, type Rows } from '../rows.ts';
import type { Service } from '../services.ts';
import type { ComposeWant } from '../want.ts';
import { changedRoutes, type Labels, lacksRetry } from './traefik.ts';

interface Definition {
  readonly labels?: Labels;
  readonly pre_start?: readonly object[];
  readonly pre_stop?: readonly object[];
  readonly container_name?: string;
  readonly network_mode?: string;
  readonly mac_address?: string;
  readonly ports?: readonly { readonly published?: string | number }[];
  readonly networks?: ByName<ByName<unknown> | null>;
  readonly healthcheck?: { readonly test?: readonly string[]; readonly disable?: boolean };
}

/** An enabled service of the option `rolling`. */
export interface RollingService extends Service {
  /** Why it cannot run twice, and the remedy. */
  readonly obstacle: string | undefined;
  /** Whether only its image can give it a health check. */
  readonly needsImageCheck: boolean;
  /** Whether the option `preStop` drains it. Compose does not know that hook when it removes a replica. */
  readonly hasPreStop: boolean;
  readonly hasPreStart: boolean;
  /** Whether it is behind Traefik, and has neither a retry nor a `pre_stop` hook. */
  readonly lacksRetry: boolean;
  /** The objects of Traefik that its containers and the files define differently. */
  readonly changedRoutes: readonly string[];
  /** The mount point of a volume that only its current containers have. */
  readonly anonymousVolume: string | undefined;
  /** The containers that an interrupted release has kept from traffic. */
  readonly hidden: readonly string[];
  /** The services that the files no longer define, and whose containers have one of its aliases. */
  readonly formerNames: readonly string[];
}

export const NO_HEALTH_CHECK = 'it has no health check: give it a healthcheck';

/** A shell condition. */
export function hasHealthCheck(image: string | Script): Script {
  return sh`docker image inspect --format '{{json .Config}}' ${image} 2>/dev/null | grep -q '"Healthcheck":{"Test":\["CMD'`;
}

export function rollingServices(
  rows: Rows,
  { rolling: names = [], preStop = {} }: Pick<ComposeWant, 'rolling' | 'preStop'>,
  services: readonly Service[],
  containers: readonly Inspected[],
): readonly RollingService[] {
  const { services: definitions = {} } = parseConfig<{ services?: ByName<Definition> }>(rows('config'));
  const labels = Object.values(definitions).map((each) => each.labels ?? {});
  const running = containers.filter(({ State }) => State?.Status === 'running');
  return services
    .filter(({ name }) => names.includes(name))
    .map((service) => {
      const { name, image, imageId } = service;
      const definition = definitions[name] ?? {};
      const own = containers.filter((each) => labelOf(each, 'service') === name);
      const needsImageCheck = definition.healthcheck?.test === undefined;
      const lacksCheck = needsImageCheck && imageId !== undefined && !rows('checked').includes(image);
      const hidden = own.filter((each) => !definition.network_mode && isHidden(each, name));
      const aliases = [
        name,
        ...Object.values(definition.networks ?? {}).flatMap((each) => each?.['aliases']),
      ];
      const former = containers.filter(
        (each) =>
          !(labelOf(each, 'service') in definitions) &&
          aliasesOf(each).some((some) => some.some((alias) => aliases.includes(alias))),
      );
      const formerNames = [...new Set(former.map((each) => labelOf(each, 'service')))];
      const serving = running.filter((each) => [name, ...formerNames].includes(labelOf(each, 'service')));
      return {
        ...service,
        formerNames,
        obstacle: obstacleOf(service, definition, services) ?? (lacksCheck ? NO_HEALTH_CHECK : undefined),
        needsImageCheck,
        hasPreStop: preStop[name] !== undefined,
        hasPreStart: Boolean(definition.pre_start?.length),
        lacksRetry: !definition.pre_stop?.length && lacksRetry(definition.labels ?? {}, labels),
        changedRoutes: changedRoutes(serving, name, definition.labels ?? {}),
        anonymousVolume: own
          .flatMap(({ Mounts }) => Mounts ?? [])
          .find(({ Name = '' }) => /^[0-9a-f]{64}$/.test(Name))?.Destination,
        hidden: hidden.length < own.length + former.length ? hidden.map(({ Name }) => Name.slice(1)) : [],
      };
    });
}

/** The aliases of a container on each of its networks. */
function aliasesOf({ NetworkSettings }: Inspected): readonly (readonly unknown[])[] {
  return Object.values(NetworkSettings.Networks ?? {}).map(({ Aliases }) => [Aliases ?? []].flat());
}

function isHidden(container: Inspected, service: string): boolean {
  const endpoints = aliasesOf(container);
  const isNamed = endpoints.length > 0 && endpoints.every((aliases) => aliases.includes(service));
  return !isNamed || container.State?.Status === 'created';
}

function obstacleOf({ name, isJob }: Service, own: Definition, all: readonly Service[]): string | undefined {
  if (isJob) return 'it is a job: list only the services that wait for it';
  const port = own.ports?.find(({ published }) => Number(published ?? 0) !== 0)?.published;
  if (port) return `it publishes the host port ${port}: publish the port of a proxy instead`;
  if (own.container_name) return 'it has a container_name: remove that';
  if (own.network_mode && !['none', 'bridge'].includes(own.network_mode))
    return `it has the network_mode ${own.network_mode}: use a network of the project`;
  const isFixed = (each: object | null) =>
    ['ipv4_address', 'ipv6_address', 'mac_address'].some((key) => key in Object(each));
  if ([own, ...Object.values(own.networks ?? {})].some(isFixed)) return 'it has a fixed address: remove that';
  if (own.healthcheck?.disable || own.healthcheck?.test?.[0] === 'NONE') return NO_HEALTH_CHECK;
  const attached = all.find(({ attachedTo }) => attachedTo.includes(name));
  if (attached) return `service ${attached.name} uses its namespaces or volumes: remove that`;
  const restarted = all.find(({ restartsWith }) => restartsWith.includes(name));
  return (
    restarted &&
    `service ${restarted.name} would restart with it: remove restart: true, and let ${restarted.name} resolve names for each request`
  );
}

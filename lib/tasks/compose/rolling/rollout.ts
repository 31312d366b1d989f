// What a rolling release must know about the order of the services, and about their proxy.
import { withDependencies } from '../order.ts';
import { type ByName, type Inspected, labelOf, parseConfig, type Rows } from '../rows.ts';
import type { Service, Traits } from '../services.ts';
import { changedRoutes, type Labels, lacksRetry } from './traefik.ts';

interface Definition {
  readonly labels?: Labels;
  readonly ports?: readonly { readonly published?: string | number }[];
  readonly volumes?: readonly {
    readonly type: string;
    readonly source?: string;
    readonly read_only?: boolean;
  }[];
  readonly pre_start?: readonly object[];
  readonly pre_stop?: readonly object[];
}

interface Config {
  readonly services?: ByName<Definition>;
  readonly volumes?: ByName<{ readonly name?: string } | null>;
}

export interface Rollout {
  /** Pairs of services: a container of the first writes to a volume or has a host port, and the files give that to the second. */
  readonly handovers: readonly (readonly [string, string])[];
  /** The rolling services with a `pre_start` hook. */
  readonly withPreStart: readonly string[];
  /** The rolling services behind Traefik that have neither a retry nor a `pre_stop` hook. */
  readonly withoutRetry: readonly string[];
  /** For each rolling service: the objects of Traefik that its containers and the files define differently. */
  readonly changedRoutes: readonly (readonly [string, readonly string[]])[];
}

export function rolloutOf(
  rows: Rows,
  rolling: readonly { readonly name: string; readonly formerNames: readonly string[] }[],
  containers: readonly Inspected[],
): Rollout {
  const { services = {}, volumes = {} } = parseConfig<Config>(rows('config'));
  const running = containers.filter(({ State }) => State?.Status === 'running');
  const of = (...names: readonly string[]) =>
    running.filter((each) => names.includes(labelOf(each, 'service')));
  const held = ({ Mounts, HostConfig }: Inspected) => [
    ...(Mounts ?? []).flatMap(({ Name, Source, RW }) => (RW === false ? [] : (Name ?? Source))),
    ...Object.values(HostConfig?.PortBindings ?? {}).flatMap(
      (all) => all?.map((each) => `:${each.HostPort}`) ?? [],
    ),
  ];
  const wanted = ({ volumes: mounts = [], ports = [] }: Definition) => [
    ...mounts.flatMap(({ source, read_only }) =>
      !source || read_only ? [] : (volumes[source]?.name ?? source),
    ),
    ...ports.flatMap(({ published }) => (Number(published) ? `:${published}` : [])),
  ];
  const all = Object.entries(services);
  const holders = [...new Set(running.map((each) => labelOf(each, 'service')))].sort();
  const names = rolling.map(({ name }) => name);
  const labels = all.map(([, each]) => each.labels ?? {});
  return {
    handovers: holders.flatMap((holder) =>
      all
        .filter(
          ([taker, each]) =>
            taker !== holder &&
            of(holder)
              .flatMap(held)
              .some((one) => wanted(each).includes(one)),
        )
        .map(([taker]) => [holder, taker] as const),
    ),
    withPreStart: names.filter((name) => services[name]?.pre_start?.length),
    withoutRetry: names.filter(
      (name) => !services[name]?.pre_stop?.length && lacksRetry(services[name]?.labels ?? {}, labels),
    ),
    changedRoutes: rolling.map(({ name, formerNames }) => [
      name,
      changedRoutes(of(name, ...formerNames), name, services[name]?.labels ?? {}),
    ]),
  };
}

/** The rolling services that switch at the same time, and what must run before them. */
export interface Wave {
  readonly prerequisites: readonly string[];
  readonly rolling: readonly string[];
}

/** A service belongs to the wave after the last rolling service that it depends on, also through other services. */
export function wavesOf(
  rolling: readonly string[],
  services: readonly Service[],
  traits: ByName<Traits>,
): readonly Wave[] {
  const dependenciesOf = (name: string) => traits[name]?.dependsOn ?? [];
  const levels = new Map<string, number>();
  const levelOf = (name: string) => levels.get(name) ?? 0;
  for (const name of withDependencies(Object.keys(traits), dependenciesOf))
    levels.set(
      name,
      Math.max(0, ...dependenciesOf(name).map((each) => levelOf(each) + Number(rolling.includes(each)))),
    );
  const namesOf = (test: (service: Service) => boolean) => services.filter(test).map(({ name }) => name);
  const jobs = namesOf(({ name, isJob }) => isJob && levelOf(name) === 0);
  const needed = withDependencies([...rolling, ...jobs], dependenciesOf);
  return Array.from({ length: Math.max(...rolling.map(levelOf), 0) + 1 }, (_, level) => ({
    prerequisites: namesOf(({ name, replicas }) =>
      replicas === 0 ? level === 0 : needed.includes(name) && levelOf(name) === level,
    ),
    rolling: rolling.filter((name) => levelOf(name) === level),
  }));
}

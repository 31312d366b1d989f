// What a rolling release must know about the order of the services.
import { withDependencies } from '../order.ts';
import { type ByName, type Inspected, labelOf, parseConfig, type Rows } from '../rows.ts';
import type { Service, Traits } from '../services.ts';

interface Definition {
  readonly ports?: readonly { readonly published?: string | number }[];
  readonly volumes?: readonly {
    readonly type: string;
    readonly source?: string;
    readonly read_only?: boolean;
  }[];
}

interface Config {
  readonly services?: ByName<Definition>;
  readonly volumes?: ByName<{ readonly name?: string } | null>;
}

/** A container of the first service writes to a volume or has a host port, and the files give that to the second. */
export type Handover = readonly [holder: string, taker: string];

export function handoversOf(rows: Rows, containers: readonly Inspected[]): readonly Handover[] {
  const { services = {}, volumes = {} } = parseConfig<Config>(rows('config'));
  const running = containers.filter(({ State }) => State?.Status === 'running');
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
  const holders = [...new Set(running.map((each) => labelOf(each, 'service')))].sort();
  return holders.flatMap((holder) => {
    const own = running.filter((each) => labelOf(each, 'service') === holder).flatMap(held);
    return Object.entries(services)
      .filter(([taker, each]) => taker !== holder && wanted(each).some((one) => own.includes(one)))
      .map(([taker]) => [holder, taker] as const);
  });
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

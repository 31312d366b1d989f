// Reads the labels of Traefik's Docker provider. Their keys are not case-sensitive.
import { type ByName, type Inspected, labelOf } from '../rows.ts';

export type Labels = ByName<string>;

/** The settings of each object, such as `http.routers.web`. */
function objectsOf(labels: Labels): ReadonlyMap<string, Labels> {
  if (switchOf(labels) === 'false') return new Map();
  const settings = Object.entries(labels).flatMap(([key, value]) => {
    const [, object, setting] =
      /^traefik\.((?:http|tcp|udp)\.\w+\.[^.]+)\.(.+)/.exec(key.toLowerCase()) ?? [];
    return object && setting ? { object, entry: [setting, value] as const } : [];
  });
  return new Map(
    [...Map.groupBy(settings, ({ object }) => object)].map(([object, all]) => [
      object,
      Object.fromEntries(all.map(({ entry }) => entry).sort()),
    ]),
  );
}

function switchOf(labels: Labels): string | undefined {
  return Object.entries(labels)
    .find(([key]) => key.toLowerCase() === 'traefik.enable')?.[1]
    .toLowerCase();
}

/** Whether Traefik routes to the service without a retry. @param all the labels of all services, which may define the middleware */
export function lacksRetry(own: Labels, all: readonly Labels[]): boolean {
  const defined = new Map(all.flatMap((labels) => [...objectsOf(labels)]));
  const hasRetry = (list = '', seen: readonly string[] = []): boolean =>
    list.split(',').some((each) => {
      const name = each
        .trim()
        .toLowerCase()
        .replace(/@docker$/, '');
      const settings = defined.get(`http.middlewares.${name}`);
      if (!settings || seen.includes(name)) return false;
      // A stopping container causes network errors, so a retry of HTTP statuses alone does not count.
      const isOff = /^(?:1|t|true)$/i.test(settings['retry.disableretryonnetworkerror'] ?? '');
      const retries = Number(settings['retry.attempts']) > 1 && !isOff;
      return retries || hasRetry(settings['chain.middlewares'], [...seen, name]);
    });
  const objects = [...objectsOf(own)];
  const routers = objects.filter(([name]) => name.includes('.routers.'));
  if (routers.length === 0)
    return switchOf(own) === 'true' || objects.some(([name]) => name.includes('.services.'));
  return routers.some(([name, settings]) => !name.startsWith('http.') || !hasRetry(settings['middlewares']));
}

/** Traefik drops an object while two containers define it differently. A router without `service` gets that of its container. */
export function changedRoutes(
  containers: readonly Inspected[],
  service: string,
  labels: Labels,
): readonly string[] {
  const definitions = (fallback: string, of: Labels) => {
    const objects = [...objectsOf(of)];
    return objects.map(([name, { service: target, ...settings }]) => {
      const prefix = name.replace(/\.routers\..*/, '.services.');
      const implied = objects.find(([other]) => other.startsWith(prefix))?.[0].slice(prefix.length);
      // The servers of a service are merged, so they may have other ports.
      const compared = Object.entries(settings).filter(([key]) => !key.startsWith('loadbalancer.server.'));
      const isRouter = prefix !== name;
      return [
        name,
        JSON.stringify([compared, isRouter && (target?.toLowerCase() ?? implied ?? fallback)]),
      ] as const;
    });
  };
  const wanted = new Map(definitions(service, labels));
  const changed = containers
    .flatMap((each) => definitions(labelOf(each, 'service'), each.Config?.Labels ?? {}))
    .flatMap(([name, text]) => (wanted.has(name) && wanted.get(name) !== text ? name : []));
  return [...new Set(changed)].sort();
}

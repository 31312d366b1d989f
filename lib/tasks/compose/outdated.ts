// Finds the containers that were created from other top-level definitions than the files have now.
import { posix } from 'node:path';
import { sha256Of } from '../files/support/checksum.ts';
import {
  type ByName,
  type Inspected,
  inspectedOf,
  labelOf,
  parseConfig,
  type Rows,
  variablesOf,
} from './rows.ts';

interface Reference {
  readonly source?: string;
  readonly target?: string;
}

interface FileSource {
  readonly file?: string;
  readonly content?: string;
  readonly environment?: string;
}

interface Config {
  readonly services?: ByName<{
    readonly networks?: ByName<unknown>;
    readonly volumes?: readonly (Reference & { readonly type: string })[];
    readonly configs?: readonly Reference[];
    readonly secrets?: readonly Reference[];
  }>;
  readonly networks?: ByName<{ readonly name: string }>;
  readonly volumes?: ByName<{ readonly name: string }>;
  readonly configs?: ByName<FileSource>;
  readonly secrets?: ByName<FileSource>;
}

/** The configs and secrets of a service, with their paths in its containers. */
function filesOf(config: Config, service: string) {
  return (['config', 'secret'] as const).flatMap((kind) =>
    (config.services?.[service]?.[`${kind}s`] ?? []).map(({ source = '', target = source }) => ({
      ...config[`${kind}s`]?.[source],
      title: `${kind} ${source}`,
      target: target.startsWith('/') ? target : `${kind === 'config' ? '' : '/run/secrets'}/${target}`,
    })),
  );
}

/** The configs and secrets of all services. Compose mounts each `file`, and copies the others into the containers. */
export function providedFiles(configRows: readonly string[]) {
  const config = parseConfig<Config>(configRows);
  return Object.keys(config.services ?? {}).flatMap((service) =>
    filesOf(config, service).map(({ file, target }) => ({ service, file, target })),
  );
}

function renamedVolumes(config: Config, service: string, { Mounts }: Inspected) {
  return (config.services?.[service]?.volumes ?? []).flatMap(({ type, source, target = '' }) => {
    const wanted = source && config.volumes?.[source]?.name;
    const mounted = Mounts?.find(({ Destination }) => Destination === posix.resolve('/', target))?.Name;
    return type === 'volume' && wanted && mounted && wanted !== mounted ? { source, wanted, mounted } : [];
  });
}

/** Describes the volumes that would replace a mounted volume, and do not exist yet. */
export function emptyVolumes(rows: Rows, containers: Iterable<Inspected>): readonly string[] {
  const config = parseConfig<Config>(rows('config'));
  const existing = rows('existing-volume').map((row): string => JSON.parse(row).Name);
  return [...containers].flatMap((container) => {
    const service = labelOf(container, 'service');
    return renamedVolumes(config, service, container)
      .filter(({ wanted }) => !existing.includes(wanted))
      .map(
        ({ source, wanted, mounted }) =>
          `service ${service} would get the empty volume ${wanted}, while its data stays in ${mounted}: to keep using the data, give the volume ${source} the setting name: ${mounted}`,
      );
  });
}

/** Returns a function that names the first changed definition of a container, such as `config nginx`. */
export function changedDefinitions(rows: Rows): (container: string, service: string) => string | undefined {
  const config = parseConfig<Config>(rows('config'));
  const [variables, all] = [variablesOf(rows), inspectedOf(rows)];
  const existing = rows('existing-network').map((row): { Name: string; Id: string } => JSON.parse(row));
  return (container, service) => {
    const attachments = all.get(container);
    const own = config.services?.[service];
    if (!attachments || !own) return undefined;
    const mountAt = (target: string) =>
      attachments.Mounts?.find(({ Destination }) => Destination === posix.resolve('/', target));

    const isConnected = (name: string) => {
      // An external network may be named by its ID.
      const { Name = name, Id = name } =
        existing.find((each) => each.Name === name) ?? existing.find(({ Id }) => Id.startsWith(name)) ?? {};
      return Object.keys(attachments.NetworkSettings.Networks ?? {}).some(
        (each) => each === Name || each === Id,
      );
    };
    const network = Object.keys(own.networks ?? {}).find(
      (key) => !isConnected(config.networks?.[key]?.name ?? key),
    );
    if (network) return `network ${network}`;

    const [volume] = renamedVolumes(config, service, attachments);
    if (volume) return `volume ${volume.source}`;

    const differs = ({ file, content, environment }: FileSource, target: string) => {
      const [mount, prefix] = [mountAt(target), `${container} ${target}`];
      if (file) return mount?.Source !== file || rows('replaced').includes(prefix);
      const text = environment ? variables[environment] : content;
      if (typeof text !== 'string') return false;
      const copy = rows('copy').find((row) => row.slice(0, row.lastIndexOf(' ')) === prefix);
      return copy === undefined ? mount !== undefined : !copy.endsWith(sha256Of(text));
    };
    return filesOf(config, service).find((each) => differs(each, each.target))?.title;
  };
}

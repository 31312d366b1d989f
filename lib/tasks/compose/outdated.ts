// Finds the containers that were created from other top-level definitions than the files have now.
import { posix } from 'node:path';
import { sha256Of } from '../files/support/checksum.ts';

/** The lines of one kind in the output of the probe. */
export type Rows = (kind: string) => readonly string[];

type ByName<T> = Readonly<Record<string, T>>;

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
    readonly environment?: ByName<string | null>;
  }>;
  readonly networks?: ByName<{ readonly name: string }>;
  readonly volumes?: ByName<{ readonly name: string }>;
  readonly configs?: ByName<FileSource>;
  readonly secrets?: ByName<FileSource>;
}

interface Attachments {
  readonly name: string;
  readonly mounts:
    | readonly { readonly Name?: string; readonly Source: string; readonly Destination: string }[]
    | null;
  readonly networks: ByName<unknown> | null;
}

/** `config` prints each `$` twice. */
export function parseConfig<T>(rows: readonly string[]): T {
  return JSON.parse(rows.join('\n').replaceAll('$$', () => '$') || '{}');
}

/** Returns a function that names the first changed definition of a container, such as `config nginx`. */
export function changedDefinitions(rows: Rows): (container: string, service: string) => string | undefined {
  const config = parseConfig<Config>(rows('config'));
  const variables = parseConfig<Config>(rows('variables')).services?.['x']?.environment ?? {};
  const all = rows('attachments').map((row): Attachments => JSON.parse(row));
  const existing = rows('existing-network').map((row): { Name: string; Id: string } => JSON.parse(row));
  return (container, service) => {
    const attachments = all.find(({ name }) => name === `/${container}`);
    const own = config.services?.[service];
    if (!attachments || !own) return undefined;
    const mountAt = (target: string) =>
      attachments.mounts?.find(({ Destination }) => Destination === posix.resolve('/', target));

    const isConnected = (name: string) => {
      // An external network may be named by its ID.
      const { Name = name, Id = name } =
        existing.find((each) => each.Name === name) ?? existing.find(({ Id }) => Id.startsWith(name)) ?? {};
      return Object.keys(attachments.networks ?? {}).some((each) => each === Name || each === Id);
    };
    const network = Object.keys(own.networks ?? {}).find(
      (key) => !isConnected(config.networks?.[key]?.name ?? key),
    );
    if (network) return `network ${network}`;

    const volume = own.volumes?.find(({ type, source, target = '' }) => {
      const [wanted, mounted] = [source && config.volumes?.[source]?.name, mountAt(target)?.Name];
      return type === 'volume' && wanted && mounted && wanted !== mounted;
    });
    if (volume) return `volume ${volume.source}`;

    const differs = ({ file, content, environment }: FileSource, target: string) => {
      const [mount, prefix] = [mountAt(target), `${container} ${target}`];
      if (file) return mount?.Source !== file || rows('replaced').includes(prefix);
      const text = environment ? variables[environment] : content;
      if (typeof text !== 'string') return false;
      const copy = rows('copy').find((row) => row.slice(0, row.lastIndexOf(' ')) === prefix);
      return copy === undefined ? mount !== undefined : !copy.endsWith(sha256Of(text));
    };
    for (const [kind, directory] of [
      ['config', '/'],
      ['secret', '/run/secrets/'],
    ] as const)
      for (const { source = '', target = source } of own[`${kind}s`] ?? [])
        if (differs(config[`${kind}s`]?.[source] ?? {}, target.startsWith('/') ? target : directory + target))
          return `${kind} ${source}`;
    return undefined;
  };
}

// The output of the probe. Each line begins with a word for its kind.
import type { Reply } from '../../util/shell/reply.ts';
import { printedLines } from '../support/programs.ts';
import { withoutSecretParts } from './variables.ts';

/** Returns the lines of one kind, without their first word. */
export type Rows = (kind: string) => readonly string[];

export type ByName<T> = Readonly<Record<string, T>>;

/** @throws Error if the probe has failed */
export function rowsOf(reply: Reply): Rows {
  const all = printedLines({ ...reply, stderr: withoutSecretParts(reply.stderr) });
  const kinds = Map.groupBy(all, (row) => row.slice(0, row.indexOf(' ')));
  return (kind) => (kinds.get(kind) ?? []).map((row) => row.slice(kind.length + 1));
}

/** `config` prints each `$` twice. */
export function parseConfig<T>(rows: readonly string[]): T {
  return JSON.parse(rows.join('\n').replaceAll('$$', () => '$') || '{}');
}

/** The project's variables that the probe has resolved. */
export function variablesOf(rows: Rows): ByName<string | null> {
  type Config = { readonly services?: ByName<{ readonly environment?: ByName<string | null> }> };
  return parseConfig<Config>(rows('variables')).services?.['x']?.environment ?? {};
}

export interface Container {
  readonly name: string;
  readonly service: string;
  readonly hash: string;
  readonly imageId: string;
  readonly image: string;
  /** Docker's word, such as `running` or `exited`. */
  readonly status: string;
  /** `none` without a health check. */
  readonly health: string;
  readonly exitCode: number;
  /** A top-level definition or a setting that has changed since the container was created, such as `config nginx`. */
  readonly changedDefinition?: string | undefined;
}

type Limit =
  | `Memory${'' | 'Reservation' | 'Swap'}`
  | `Cpu${'Shares' | 'Quota' | 'Period'}`
  | 'NanoCpus'
  | 'PidsLimit'
  | 'BlkioWeight';

/** A container as `docker inspect` prints it. */
export interface Inspected {
  readonly Id: string;
  readonly Name: string;
  readonly RestartCount?: number;
  readonly State?: { readonly StartedAt: string; readonly Status?: string };
  readonly Config?: { readonly Hostname?: string; readonly Labels?: ByName<string> };
  readonly HostConfig?: Partial<Record<Limit, number | null>> & {
    readonly RestartPolicy?: { readonly Name: string; readonly MaximumRetryCount: number };
    readonly CpusetCpus?: string;
    readonly PortBindings?: ByName<readonly { readonly HostPort: string }[] | null> | null;
    readonly NetworkMode?: string;
    readonly UTSMode?: string;
    readonly ReadonlyRootfs?: boolean;
    readonly Binds?: readonly string[] | null;
    readonly Mounts?: readonly { readonly Source?: string; readonly Target: string }[] | null;
  };
  readonly Mounts:
    | readonly {
        readonly Name?: string;
        readonly Source: string;
        readonly Destination: string;
        readonly RW?: boolean;
      }[]
    | null;
  readonly NetworkSettings: {
    readonly Networks: ByName<ByName<unknown> & { readonly MacAddress?: string }> | null;
  };
}

/** The containers by name. */
export function inspectedOf(rows: Rows): ReadonlyMap<string, Inspected> {
  const all = rows('inspected').map((row): Inspected => JSON.parse(row));
  return new Map(all.map((each) => [each.Name.slice(1), each]));
}

export function labelOf(container: Inspected | undefined, name: string): string {
  return container?.Config?.Labels?.[`com.docker.compose.${name}`] ?? '';
}

import {
  type FileOrigin,
  fileOrigins,
  type Gate,
  type GateContext,
  type HostView,
  unifiedDiff,
} from '../../lib/index.ts';
import { withoutPasswords } from './passwords.ts';

/** Options of the `file` task for a file that others may have written: a copy is kept, and diffs have no passwords. */
export const keepUnmanaged = { backup: 'foreign', shown: withoutPasswords } as const;

/** The files of a product that a role writes whole. */
export interface OwnFiles {
  /** The variable that lists files to replace although somebody else wrote them. */
  readonly variable: string;
  /** The files that the role will write on a host, and those of them that were adopted. */
  files(host: HostView): { readonly written: readonly string[]; readonly adopted: readonly string[] };
  /** Texts that identify a file as ours, in one of its first three lines. Default: `ts-play`. */
  readonly marks?: readonly string[];
  /** Recognises a file of ours that has neither a mark nor a record, by its text and by the role's other files on its host. */
  readonly isOurs?: (path: string, origins: ReadonlyMap<string, FileOrigin>) => boolean;
  /** How to keep parts of an unmanaged file, if the role has a way. */
  readonly keep?: (path: string) => string | undefined;
  /** A file for people, without its secrets. Default: {@link withoutPasswords}. */
  readonly hidden?: (path: string, text: string) => string;
  /** The content that the role would write, for the diff. Undefined if it is not known yet. */
  content(
    path: string,
    host: HostView,
    context: GateContext,
  ): Promise<string | undefined> | string | undefined;
}

interface Unmanaged {
  readonly path: string;
  readonly text: string | undefined;
  readonly hosts: readonly HostView[];
}

/** Refuses a run that would replace a file that somebody else wrote, before it changes anything on any host. */
export function onlyOwnFiles(own: OwnFiles): Gate {
  return {
    name: 'only files of ts-play are replaced',
    at: ['preflight'],
    async check(context) {
      const found = await unmanagedFiles(own, context);
      return Promise.all(found.map((file) => reasonFor(file, own, context)));
    },
  };
}

/** The unmanaged files of all hosts. Hosts with the same file are listed together. */
async function unmanagedFiles(
  { files, marks, isOurs }: OwnFiles,
  { next, query }: GateContext,
): Promise<readonly Unmanaged[]> {
  const found = new Map<string, Unmanaged>();
  const answers = await Promise.all(
    next.map(async (host) => {
      const { written, adopted } = files(host);
      const paths = written.filter((path) => !adopted.includes(path));
      const origins = paths.length === 0 ? undefined : await query([host], fileOrigins(paths, marks));
      return { host, origins: origins?.get(host.name) ?? new Map<string, FileOrigin>() };
    }),
  );
  for (const { host, origins } of answers) {
    for (const [path, { origin, text }] of origins) {
      if (origin !== 'foreign' || isOurs?.(path, origins)) continue;
      const key = JSON.stringify([path, text]);
      found.set(key, { path, text, hosts: [...(found.get(key)?.hosts ?? []), host] });
    }
  }
  return [...found.values()];
}

async function reasonFor(
  { path, text, hosts }: Unmanaged,
  { variable, keep, hidden = (_, each) => withoutPasswords(each), content }: OwnFiles,
  context: GateContext,
): Promise<string> {
  const [first] = hosts;
  const wanted = first && (await content(path, first, context));
  const advice = keep?.(path);
  const reason = [
    `${path} on ${hosts.map(({ name }) => name).join(', ')} was not written by ts-play, and this run would replace it`,
    ...(advice ? [advice] : []),
    `to replace it and keep a copy next to it, add: -e '${JSON.stringify({ [variable]: [path] })}'`,
  ].join('; ');
  return text === undefined || wanted === undefined
    ? reason
    : `${reason}\n${unifiedDiff({ before: hidden(path, text), after: hidden(path, wanted), path })}`;
}

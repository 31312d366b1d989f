/** What is at a path, as `snapshot` prints it. */
export interface Node {
  /** In hex, with the type. */
  readonly mode: string;
  readonly uid: string;
  readonly gid: string;
  /** The size, and the time of the last change in UTC. */
  readonly stamp: string;
  /** False if only the attributes were recorded. */
  readonly hasContent: boolean;
  /** The number of its hard links, and its inode; not in all records. */
  readonly links: number;
  readonly inode: string | undefined;
  sha256?: string;
  /** Of a link. */
  target?: string;
  /** Set for a link whose target exists; not in all records. */
  resolves?: true;
}

/** The state of some paths and values at one time. */
export interface Snapshot {
  /** A path that is not here does not exist. */
  readonly nodes: ReadonlyMap<string, Node>;
  /** Directories whose contents are not known. */
  readonly unlisted: readonly string[];
  /** Paths that changed during a task, but not through the task. */
  readonly unmanaged: ReadonlySet<string>;
  readonly checksums: ReadonlyMap<string, string>;
  readonly values: ReadonlyMap<string, { readonly sha256: string; readonly text: string }>;
}

/** Parses the output of `snapshot` and `value`. */
export function parseSnapshot(lines: readonly string[]): Snapshot {
  const nodes = new Map<string, Node>();
  const unlisted: string[] = [];
  const values = new Map<string, { sha256: string; text: string }>();
  const unmanaged = new Set<string>();
  const checksums = new Map<string, string>();
  let link: Node | undefined;
  for (const line of lines) {
    const path = line.slice(line.indexOf('/'));
    const [, scope, mode, uid = '', gid = '', stamp = '', links = 1, inode] =
      /^([ac]):(\w+):(\d+):(\d+):([^/#]*)(?:#(\d+)#(\d+))?/.exec(line) ?? [];
    const [, escaped, sum] = /^(\\?)([0-9a-f]{64}) {2}\//.exec(line) ?? [];
    const [, key, sha256 = '', text = ''] = /^value (\w+) (\w+) ?(.*)/.exec(line) ?? [];
    if (mode !== undefined)
      nodes.set(path, {
        ...nodes.get(path),
        mode,
        uid,
        gid,
        stamp: inUtc(stamp),
        hasContent: scope === 'c' || nodes.get(path)?.hasContent === true,
        links: Number(links),
        inode: inode ?? nodes.get(path)?.inode,
      });
    else if (key !== undefined) values.set(key, { sha256, text });
    else if (line.startsWith('! ')) unlisted.push(path);
    else if (line.startsWith('unmanaged ')) unmanaged.add(path);
    else if (line.startsWith('link ')) link = nodes.get(path);
    else if (line.startsWith('to ') && link) link.target = line.slice(3);
    else if (line === 'resolves' && link) link.resolves = true;
    else if (sum !== undefined) {
      const name = escaped ? path.replaceAll(/\\(.)/g, (_, c) => (c === 'r' ? '\r' : c)) : path;
      const node = nodes.get(name);
      checksums.set(name, sum);
      if (node) node.sha256 = sum;
    }
  }
  return { nodes, unlisted, unmanaged, checksums, values };
}

/** Releases before 0.6.0 have stored local times. */
function inUtc(stamp: string): string {
  return stamp.replace(
    /(\d{4}-\d\d-\d\d) ([\d:]{8})(\.\d+) (?!\+0000)([+-]\d\d)(\d\d)/,
    (_, day, time, fraction, hours, minutes) => {
      const utc = new Date(`${day}T${time}${hours}:${minutes}`).toISOString();
      return `${utc.slice(0, 19).replace('T', ' ')}${fraction} +0000`;
    },
  );
}

export function typeOf(node: Node | undefined): string {
  if (node === undefined) return 'absent';
  return { 4: 'directory', 8: 'file', 10: 'link' }[Number.parseInt(node.mode, 16) >> 12] ?? 'special file';
}

/** Whether both have the same type and content. Without checksums, size and time decide. */
export function hasSameContent(one: Node | undefined, other: Node | undefined): boolean {
  if (typeOf(one) !== typeOf(other)) return false;
  if (typeOf(one) !== 'file') return one?.target === other?.target;
  return one?.sha256 && other?.sha256 ? one.sha256 === other.sha256 : one?.stamp === other?.stamp;
}

/** Type, owner and mode, in a few words: `file 0:0 0644`. */
export function describeNode(node: Node | undefined): string {
  if (node === undefined) return 'absent';
  const mode = (Number.parseInt(node.mode, 16) & 0o7777).toString(8).padStart(4, '0');
  return `${typeOf(node)} ${node.uid}:${node.gid} ${mode}`;
}

export function hasSameAttributes(one: Node | undefined, other: Node | undefined): boolean {
  return describeNode(one) === describeNode(other);
}

/** In bytes. */
export function sizeOf(node: Node | undefined): number {
  return Number.parseInt(node?.stamp ?? '0', 10);
}

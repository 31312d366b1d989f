// Predicts in check mode which copies exceed the limits of the records.
import { isDeepStrictEqual } from 'node:util';
import { parentsOf } from '../../../model/resources/resource.ts';
import { portions } from '../../../tasks/files/support/joint-paths.ts';
import { perRun } from '../../../util/run-scope.ts';
import type { HostLogin, RecordedStep } from '../recorded-step.ts';
import { customStore } from '../store/location.ts';
import { type Node, parseSnapshot, sizeOf, typeOf } from '../store/parse-snapshot.ts';
import { BOUNDS } from '../store/store.ts';
import { type Footprint, isRecordedFile, type RecordedPath } from './footprint.ts';
import { ENTRY_SIZE, measure } from './scripts.ts';

type Paths = Pick<Footprint, 'paths' | 'unmanaged'>;

/** What the host has at a recorded path. */
interface Found {
  readonly fileType: string;
  /** False for a directory with too many files, or without an answer. */
  readonly isListed: boolean;
  /** The path, and what its scope includes below it. */
  readonly nodes: readonly (Node & { readonly path: string; readonly isReadable: boolean })[];
}

const UNANSWERED: Found = { fileType: 'unknown', isListed: false, nodes: [] };
/** Several probes keep the arguments below the kernel's limit. */
const AT_ONCE = 2000;
/** In KiB. */
const BLOCK = 4;

const capacities = perRun(() => new Map<string, Capacity>());

export function capacityOf({ user, name }: HostLogin): Capacity {
  return capacities().getOrInsertComputed(`${user}@${name}`, () => new Capacity());
}

/** The records of one user on one host. It must get the changes in their order. */
class Capacity {
  /** In KiB. */
  #used = 0;
  #limit: number = BOUNDS.run;
  /** Changes whose copies take room, but that need none to be reversed. They are measured only if a later change does. */
  readonly #unmeasured: Paths[] = [];
  /** The paths themselves, without following links or listing directories. */
  readonly #known = new Map<string, Found>();
  /** The files that an earlier change has saved. */
  readonly #saved = new Set<string>();
  #last: readonly RecordedPath[] = [];

  add(footprint: Paths): void {
    if (footprint.paths.some(isCopied)) this.#unmeasured.push(footprint);
  }

  /** Whether the records would have all that the change replaces. */
  async holds(footprint: Paths, step: RecordedStep, on: string | undefined): Promise<boolean> {
    for (const each of this.#unmeasured.splice(0)) this.#reserve(each, await this.#find(each, step, on));
    return this.#reserve(footprint, await this.#find(footprint, step, on));
  }

  #reserve({ paths, unmanaged }: Paths, found: ReadonlyMap<RecordedPath, Found>): boolean {
    const all = [...found].flatMap(([path, { nodes }]) => (isCopied(path) ? nodes : []));
    const files = [...new Map(all.map((node) => [node.path, node])).values()].filter(
      (node) => typeOf(node) === 'file',
    );
    const copied = files.filter((file) => file.isReadable && sizeOf(file) <= BOUNDS.file * 1024);
    const size = copied.reduce(
      (sum, file) => sum + Math.ceil(sizeOf(file) / 1024 / BLOCK) * BLOCK,
      ENTRY_SIZE,
    );
    // Adjacent edits of one file share a copy.
    if (copied.length > 0 && !isDeepStrictEqual(paths, this.#last) && this.#used + size <= this.#limit) {
      this.#used += size;
      for (const { path } of copied) this.#saved.add(path);
    }
    this.#last = paths;
    // The update of a clone keeps its objects.
    const isKept = (path: string) => unmanaged !== undefined && path.includes('/.git/objects/');
    return (
      found.values().every(({ isListed }) => isListed) &&
      files.every(({ path }) => this.#saved.has(path) || isKept(path))
    );
  }

  /** One round trip reads the paths of the whole step. Only directories and links need another one. */
  async #find({ paths: all, unmanaged }: Paths, step: RecordedStep, on: string | undefined) {
    const paths = all.filter((each) => isCopied(each) || each.scope === 'A');
    if (paths.some(({ path }) => !this.#known.has(path))) {
      const declared = step.tasks
        .flatMap(({ options, resources = [] }) => (options.on === on ? resources : []))
        .flatMap((each) => (isRecordedFile(each) && /^\/[^\n]+$/.test(each.id) ? each.id : []));
      const names = new Set([...paths.map(({ path }) => path), ...declared]).difference(this.#known);
      const shallow = [...names].map((path): RecordedPath => ({ path, scope: 'a', follows: false }));
      for (const [{ path }, found] of await this.#ask({ paths: shallow }, step, on))
        this.#known.set(path, found);
    }
    const found = new Map(paths.map((each) => [each, this.#known.get(each.path) ?? UNANSWERED]));
    const further = paths.filter((each) => {
      const fileType = found.get(each)?.fileType;
      return (fileType === 'link' && each.follows) || (fileType === 'directory' && each.scope !== 'c');
    });
    return new Map([...found, ...(await this.#ask({ paths: further, unmanaged }, step, on))]);
  }

  async #ask({ paths, unmanaged }: Paths, step: RecordedStep, on: string | undefined) {
    if (paths.length === 0) return [];
    const parts = portions(paths, AT_ONCE);
    const store = customStore(step.setting);
    const answers = await step
      .shell(on)
      .ask(parts.map((part) => ({ script: measure(store, { paths: part, unmanaged }) })));
    return parts.flatMap((part, index) => {
      const answer = answers[index];
      const lines = typeof answer === 'object' && answer.code === 0 ? answer.stdout.split('\n') : [];
      const [, blocks, blockSize] = /^free (\d+) (\d+)$/.exec(lines[0] ?? '') ?? [];
      if (blocks)
        this.#limit = Math.min(BOUNDS.run, (Number(blocks) * Number(blockSize)) / 1024 - BOUNDS.free);
      const found = parseFound(lines);
      return part.map((path, at) => [path, found[at] ?? UNANSWERED] as const);
    });
  }
}

function isCopied({ scope }: RecordedPath): boolean {
  return scope === 'c' || scope === 'C';
}

/** Parses the output of {@link measure}, in the order of its paths. */
function parseFound(lines: readonly string[]): readonly Found[] {
  const { nodes, unlisted } = parseSnapshot(lines);
  const printed = new Set(lines);
  const items = lines.filter((_, at) => lines[at + 1] === '#');
  const below = new Map(items.map((item): [string, Found['nodes'][number][]] => [item, []]));
  for (const [path, node] of nodes) {
    const described = { ...node, path, isReadable: !printed.has(`unreadable ${path}`) };
    for (const item of [`a${path}`, ...[path, ...parentsOf(path)].map((each) => `A${each}`)])
      below.get(item)?.push(described);
  }
  return items.map((item) => ({
    fileType: typeOf(nodes.get(item.slice(1))),
    isListed: !unlisted.includes(item.slice(1)),
    nodes: below.get(item) ?? [],
  }));
}

// Decides which of the archives in a shared directory are earlier versions of a task's archive.
import type { TaskOrigin } from '../../../model/task-origin.ts';
import { getOrInsert } from '../../../util/get-or-insert.ts';
import { perRun } from '../../../util/run-scope.ts';
import { sha256Of } from '../../files/support/checksum.ts';
import { hostPath } from '../../support/paths.ts';
import { type ArchiveWant, stampOf } from './want.ts';

/** The beginning of a stamp file in the directory. */
export interface StampHeader {
  readonly file: string;
  readonly stamp: string;
  /** The task that wrote it. Undefined in a stamp from before 0.2.2. */
  readonly author?: Author;
}

/** Identifies a task across runs. */
export interface Author {
  /** The hash of its task list, or {@link UNKNOWN_LIST}. */
  readonly list: string;
  /** The hash of its source's path or URL, and of its extraction options. */
  readonly source: string;
  /** Whether no other task of the list extracts into the directory. */
  readonly isOnly: boolean;
}

/** A stamp whose obsolete members a new extraction removes. */
export interface Predecessor extends Omit<StampHeader, 'author'> {
  /** If false, it counts only if the new archive overwrites one of its files. */
  readonly isCertain: boolean;
}

export interface Lineage {
  readonly author: Author;
  readonly predecessors: readonly Predecessor[];
}

const UNKNOWN_LIST = '-';

/** By host and directory: the stamps that tasks of this run have found up to date. */
const currentStamps = perRun(() => new Map<string, Set<string>>());

/** @param current the task's stamp, if its archive is already extracted */
export function lineageOf(
  want: ArchiveWant,
  current: string | undefined,
  headers: readonly StampHeader[],
  { target, list, others }: TaskOrigin,
): Lineage {
  const directory = hostPath(want.to);
  const inUse = getOrInsert(currentStamps(), `${target} ${directory}`, () => new Set<string>());
  if (current !== undefined) inUse.add(current);
  const neighbors = others
    .filter(({ type }) => type === 'archive')
    .map((other) => ({ isReadable: other.isReadable, want: other.want() as ArchiveWant }))
    .filter((other) => hostPath(other.want.to) === directory);
  const own: Author = {
    list: list === undefined ? UNKNOWN_LIST : sha256Of(list).slice(0, 16),
    source: sourceId(want),
    isOnly: neighbors.length === 0,
  };
  const isOfOtherTask = ({ stamp, author }: StampHeader) =>
    inUse.has(stamp) ||
    neighbors.some(
      (other) =>
        author?.source === sourceId(other.want) || (other.isReadable && stamp === stampOf(other.want)),
    );
  const predecessors = headers
    .filter((header) => !isOfOtherTask(header))
    .flatMap(({ file, stamp, author }) => {
      const isSameList = list !== undefined && author?.list === own.list;
      if (author && !isSameList && author.source !== own.source) return [];
      return { file, stamp, isCertain: isSameList && own.isOnly && author?.isOnly === true };
    });
  return { author: own, predecessors };
}

/** The third line of a stamp file. */
export function authorLine(want: ArchiveWant, author: Author | undefined): string {
  return `task ${author?.list ?? UNKNOWN_LIST} ${sourceId(want)} ${author?.isOnly ? 'only' : 'shared'}`;
}

export function parseAuthor(line: string): Author | undefined {
  const [, list, source, kind] = /^task (\S+) (\w+) (only|shared)$/.exec(line) ?? [];
  return list && source ? { list, source, isOnly: kind === 'only' } : undefined;
}

function sourceId(want: ArchiveWant): string {
  return sha256Of(JSON.stringify([want.source, stampOf(want, '')])).slice(0, 16);
}

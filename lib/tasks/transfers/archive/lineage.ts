// Decides which of the archives in a shared directory may be earlier releases of a task's archive.
import type { TaskOrigin } from '../../../model/task-origin.ts';
import { perRun } from '../../../util/run-scope.ts';
import { sha256Of } from '../../files/support/checksum.ts';
import { hostPath } from '../../support/paths.ts';
import { type ArchiveWant, stampOf } from './want.ts';

/** The beginning of a stamp file in the directory. */
export interface StampHeader {
  readonly file: string;
  readonly stamp: string;
  /** Its files if they are few, or else its top-level entries. */
  readonly members: readonly string[];
  /** The task that wrote it. Undefined in a stamp from before 0.2.2. */
  readonly author?: Author;
}

/** Identifies a task across runs. Each field is a hash, or {@link NONE}. */
export interface Author {
  readonly list: string;
  /** The source's path or URL, and the extraction options. */
  readonly source: string;
  /** The source's path or URL without version numbers. */
  readonly name: string;
  readonly series: string;
}

/** An archive whose obsolete members a new extraction removes, or reports if the evidence is too weak. */
export interface Predecessor extends Omit<StampHeader, 'author' | 'members'> {
  /**
   * How many of its files the new archive must overwrite to count as its next release. `one` means more than one, or half of them.
   * `never` only reports them.
   */
  readonly overlap: 'none' | 'one' | 'half' | 'never';
  /** Whether the kept members are reported even if the archives have no file in common. */
  readonly isSameList: boolean;
}

export interface Lineage {
  readonly author: Author;
  readonly predecessors: readonly Predecessor[];
}

const NONE = '-';
/** The series of an archive with `series: false`, which no other archive replaces. */
const STANDALONE = 'false';
/** A URL's query, a commit hash, or a version number. */
const VERSION = /\?[^"]*|\b[0-9a-f]{7,}\b|\d+(?:[._-]\d+)*/g;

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
  const inUse = currentStamps().getOrInsertComputed(`${target} ${directory}`, () => new Set<string>());
  if (current !== undefined) inUse.add(current);
  const neighbors = others
    .filter(({ type }) => type === 'archive')
    .map((other) => ({ isReadable: other.isReadable, want: other.want() as ArchiveWant }))
    .filter((other) => hostPath(other.want.to) === directory);
  const own = authorOf(want, list);
  const isOfOtherTask = ({ stamp, author }: StampHeader) =>
    inUse.has(stamp) ||
    (author !== undefined && author.series !== NONE && author.series !== own.series) ||
    neighbors.some((other) => {
      const { source, name } = authorOf(other.want, list);
      return (
        author?.source === source ||
        (author?.name === name && name !== own.name) ||
        (other.isReadable && stamp === stampOf(other.want))
      );
    });
  const predecessors = headers
    .filter((header) => want.series !== false && !isOfOtherTask(header))
    .map(({ file, stamp, author }) => {
      const isSameList = list !== undefined && author?.list === own.list;
      return { file, stamp, isSameList, overlap: requiredOverlap(own, author, isSameList) };
    });
  return { author: own, predecessors };
}

/** A list does not identify a task: its tasks may be conditional, or take the archive from a parameter. */
function requiredOverlap(
  own: Author,
  author: Author | undefined,
  isSameList: boolean,
): Predecessor['overlap'] {
  if (author === undefined) return 'half';
  if (own.series !== NONE && author.series === own.series) return 'none';
  if (isSameList) return author.name === own.name ? 'one' : 'half';
  return author.source === own.source ? 'half' : 'never';
}

/** The third line of a stamp file. */
export function authorLine(want: ArchiveWant, author = authorOf(want, undefined)): string {
  return `task ${author.list} ${author.source} ${author.name} ${author.series}`;
}

export function parseAuthor(line: string): Author | undefined {
  const [, list, source, name, series] = /^task (\S+) (\w+) (\w+) (\S+)$/.exec(line) ?? [];
  return list && source && name && series ? { list, source, name, series } : undefined;
}

function authorOf(want: ArchiveWant, list: string | undefined): Author {
  const hash = (text: string | undefined) => (text === undefined ? NONE : sha256Of(text).slice(0, 16));
  return {
    list: hash(list),
    source: hash(JSON.stringify([want.source, stampOf(want, '')])),
    name: hash(JSON.stringify(want.source).replaceAll(VERSION, '#')),
    series: want.series === false ? STANDALONE : hash(want.series),
  };
}

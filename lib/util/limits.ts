import { inputError } from './errors.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** Limits of input and of records. A spec compares them with the table in docs/reference/limits.md. */
export const LIMITS = {
  /** Levels of lists, maps, brackets and blocks, and of variables that use each other. */
  nesting: 200,
  /** Hosts of all sources of an inventory. */
  hosts: 500_000,
  /** Characters of one template. */
  templateLength: 1_000_000,
  /** Items of `range`, and items or characters of `*`. */
  templateItems: 1_000_000,
  /** The size of one value in a template: about its bytes in memory. */
  templateValue: 10 * MiB,
  /** The sizes of all values that the evaluation of one variable makes. */
  templateValues: 64 * MiB,
  /** Iterations of all loops in the evaluation of one variable. */
  templateIterations: 2_000_000,
  /** Bytes of a file on a host of which a task changes a part. */
  editedFile: MiB,
  /** Lines that are recorded at each end of a task's output. */
  outputLines: 1000,
  /** Characters that are recorded at each end of a task's output. */
  outputSize: 256 * KiB,
  /** Characters of a recorded line. */
  outputLine: 16 * KiB,
  /** Recorded output of a run, after which a task has only {@link LIMITS.lastLines}. */
  runOutput: 16 * MiB,
  lastLines: 10,
  /** Bytes of a journal that is read with all its output, and characters of one of its lines. */
  wholeJournal: 64 * MiB,
  /** Journals in a folder, with the one of this run. */
  journals: 200,
  /** Their bytes. */
  journalsSize: 1024 * MiB,
} as const;

/** @throws PlayError `input` without a place, if `depth` is past the limit */
export function refuseDeep(depth: number, what: string): void {
  if (depth <= LIMITS.nesting) return;
  throw inputError(`${what} is nested too deeply: more than ${LIMITS.nesting} levels`, {
    next: 'use fewer levels',
  });
}

/** The same for data, which may also contain itself. */
export function refuseDeepData(value: unknown, what: string, depth = 1): void {
  if (typeof value !== 'object' || value === null) return;
  refuseDeep(depth, what);
  for (const item of Object.values(value)) refuseDeepData(item, what, depth + 1);
}

import { statSync } from 'node:fs';
import { defineTask } from '../../model/define-task.ts';
import type { Change, GivenTaskOptions, Pending, Task, TaskType } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { localFile } from '../files/support/checksum.ts';
import { entryProbe, exists, parseEntry } from '../files/support/entry.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { requireUnchanged } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { printedLines } from '../support/programs.ts';

/**
 * The task copies a file from the host to the controller. The copy has mode 0600, and appears only when it is complete.
 */
export interface FetchFileWant {
  /** Absolute path on the host; a symbolic link is followed. */
  readonly path: string;
  /**
   * The file on the controller; missing directories are created. Include the host name, because two hosts cannot write
   * to the same path.
   */
  readonly to: string;
  /** Do nothing if the host has no such file. */
  readonly optional?: boolean | undefined;
}

/** The state is the sha256 of the host's file, if there is one. */
const fetchFileType: TaskType<FetchFileWant, string | undefined> = {
  name: 'fetchFile',
  argumentShape: SHAPES.FetchFileWant,
  title: ({ path }) => `fetch ${path}`,
  localPaths(want, absolute) {
    if (!want.to || want.to.endsWith('/'))
      throw new Error(`fetch ${want.path} needs a file name in the argument "to"`);
    return { ...want, to: absolute(want.to) };
  },
  validate: ({ path }) => void hostPath(path),
  download: ({ path, to }) => ({ path: hostPath(path), to }),
  fact: ({ path }) => ({
    name: `checksum of ${path}`,
    script: lines(entryProbe(hostPath(path)), sh`if [ -f "$p" ]; then sha256sum <"$p"; fi`),
    parse(reply) {
      const [first, sum] = printedLines(reply);
      if (exists(parseEntry(first, path)) && !sum) throw new Error(`${path} is not a regular file`);
      return sum?.split(' ')[0];
    },
  }),
  diff,
  apply: () => sh`:`,
};

const make = defineTask(fetchFileType);

/**
 * Copies a file from the host to the controller, unless the controller's copy is identical.
 * @example
 * fetchFile({ path: '/etc/ssl/certs/ca.pem', to: 'fetched/ca.pem' }, { once: true })
 */
export function fetchFile(want: FetchFileWant, options?: GivenTaskOptions): Task {
  if (options?.as !== undefined)
    throw new Error(`fetch ${want.path} does not support the option "as": set become on its play`);
  return make(want, options);
}

function diff(
  sha256: string | undefined,
  { path, to, optional }: FetchFileWant,
  pending: readonly Pending[],
): readonly Change[] {
  requireUnchanged(pending, path);
  if (sha256 === undefined && optional) return [];
  if (sha256 === undefined) throw new Error(`${path} doesn't exist: set optional: true to accept that`);
  const copy = statSync(to, { throwIfNoEntry: false });
  if (copy && !copy.isFile())
    throw new Error(`${to} on the controller is not a file: give a file name in the argument "to"`);
  return copy && localFile(to).sha256 === sha256
    ? []
    : [{ what: 'copy', from: copy ? 'different' : 'absent', to }];
}

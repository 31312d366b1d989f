// Facts about files, like Ansible's `stat` and `find`.
import { constants } from 'node:fs';
import type { Fact } from '../model/fact.ts';
import { lines, sh } from '../util/sh.ts';
import type { ObjectShape, Shape } from '../util/shapes/shape.ts';
import type { Reply } from '../util/shell/reply.ts';
import { checkShape } from '../validation/arguments/check.ts';

/** An existing file, directory or symbolic link on a host. */
export interface FileInfo {
  readonly path: string;
  readonly exists: true;
  readonly isFile: boolean;
  readonly isDirectory: boolean;
  readonly isLink: boolean;
  /** In bytes. */
  readonly size: number;
  /** The modification time, in seconds since 1970. */
  readonly mtime: number;
  /** In octal, such as `'0644'`. */
  readonly mode: string;
  readonly uid: number;
  readonly gid: number;
  readonly owner: string;
  readonly group: string;
  /** Only from `stat`: the target of a symbolic link, as it is written in the link. */
  readonly linkTarget?: string;
  /** Only from `stat` with `checksum: true`: the SHA-256 of a file, in hex. */
  readonly checksum?: string;
}

/** The result of `stat`. A missing path has only `path` and `exists`. */
export type FileStat =
  | FileInfo
  | ({ readonly path: string; readonly exists: false } & {
      readonly [Key in Exclude<keyof FileInfo, 'path' | 'exists'>]?: undefined;
    });

/** The arguments of `stat`. */
export interface StatOptions {
  /** An absolute path on the host. */
  readonly path: string;
  /** Describe the target of a symbolic link instead of the link. */
  readonly follow?: boolean | undefined;
  /** Compute the SHA-256 of a file. */
  readonly checksum?: boolean | undefined;
}

/** The arguments of `find`. */
export interface FindOptions {
  /** The absolute paths of the directories to search. A missing directory counts as empty. */
  readonly paths: string | readonly string[];
  /** Shell patterns for the file name, such as `*.log`. Default: all names. */
  readonly patterns?: string | readonly string[] | undefined;
  /** Shell patterns for file names to leave out. */
  readonly excludes?: string | readonly string[] | undefined;
  /** The type of the paths to list. Default `'file'`. */
  readonly fileType?: 'file' | 'directory' | 'link' | 'any' | undefined;
  /** Search subdirectories too. */
  readonly recurse?: boolean | undefined;
  /** Include names that start with a dot. */
  readonly hidden?: boolean | undefined;
}

const TYPES = { file: ['-type', 'f'], directory: ['-type', 'd'], link: ['-type', 'l'], any: [] };
const TEXTS: Shape = ['string', { items: ['string'] }];
const STAT: ObjectShape = {
  fields: { path: ['string'], follow: ['boolean'], checksum: ['boolean'] },
  required: ['path'],
};
const FIND: ObjectShape = {
  fields: {
    paths: TEXTS,
    patterns: TEXTS,
    excludes: TEXTS,
    fileType: Object.keys(TYPES).map((literal) => ({ literal })),
    recurse: ['boolean'],
    hidden: ['boolean'],
  },
  required: ['paths'],
};
/** A file name may contain a newline, so each record ends with two slashes. */
const FORMAT = '%f:%s:%Y:%u:%g:%U:%G:%n//';
const RECORD_END = /\/\/(?:\n|$)/;

/** A fact that describes a path on the host: `const { exists } = await query(stat('/etc/app.conf'))`. */
export function stat(given: string | StatOptions): Fact<FileStat> {
  const options = checked(typeof given === 'string' ? { path: given } : given, STAT, 'stat');
  const path = absolute(options.path);
  return {
    name: `status of ${path}`,
    script: lines(
      sh`stat ${options.follow ? ['-L'] : []} -c ${FORMAT} -- ${path} || exit`,
      !options.follow && sh`if [ -L ${path} ]; then readlink -- ${path}; exit; fi`,
      options.checksum && sh`if [ -f ${path} ]; then sha256sum <${path}; fi`,
    ),
    parse(reply) {
      const [record = ''] = recordsOf(reply);
      if (record === '') return { path, exists: false };
      const info = parseRecord(record);
      const rest = reply.stdout.slice(record.length).replace(RECORD_END, '');
      return { ...info, ...(rest && (info.isLink ? { linkTarget: rest } : { checksum: rest.slice(0, 64) })) };
    },
  };
}

/** A fact that lists files on the host, sorted by path: `await query(find({ paths: '/var/log/app', patterns: '*.gz' }))`. */
export function find(given: FindOptions): Fact<readonly FileInfo[]> {
  const {
    paths,
    patterns = '*',
    excludes = [],
    fileType = 'file',
    recurse,
    hidden,
  } = checked(given, FIND, 'find');
  const directories = [paths].flat().map(absolute);
  const [wanted, unwanted] = [[patterns].flat(), [excludes, hidden ? [] : '.*'].flat()];
  const withSlash = [...wanted, ...unwanted].find((pattern) => pattern.includes('/'));
  if (withSlash !== undefined)
    throw new Error(`find matches only file names, so the pattern '${withSlash}' can't contain a slash`);
  const tests = [
    recurse ? [] : ['-maxdepth', '1'],
    TYPES[fileType],
    ['(', ...wanted.flatMap((pattern) => ['-o', '-name', pattern]).slice(1), ')'],
    unwanted.flatMap((pattern) => ['!', '-name', pattern]),
  ].flat();
  const isEmpty = directories.length === 0 || wanted.length === 0;
  return {
    name: `files in ${directories.join(', ')}`,
    script: isEmpty ? sh`:` : sh`find -H ${directories} -mindepth 1 ${tests} -exec stat -c ${FORMAT} -- {} +`,
    parse: (reply) =>
      [...new Set(recordsOf(reply))]
        .filter(Boolean)
        .map(parseRecord)
        .sort((a, b) => (a.path < b.path ? -1 : 1)),
  };
}

/** An unknown key is an error, because an ignored filter could select too many files for deletion. */
function checked<T>(given: T, shape: ObjectShape, subject: string): T {
  const { value, warnings } = checkShape(given, shape, { subject });
  if (warnings.length > 0) throw new Error(warnings.join('; '));
  return value;
}

function absolute(path: string): string {
  if (!path.startsWith('/')) throw new Error(`'${path}' is not an absolute path`);
  return path.replaceAll(/\/+/g, '/').replace(/(?<=.)\/$/, '');
}

/** Throws for any error other than a missing path, so that an unreadable path does not count as missing. */
function recordsOf({ code, stdout, stderr }: Reply): readonly string[] {
  const isMissing = stderr.split('\n').every((line) => /(?:No such file or|Not a) directory/.test(line));
  if (code !== 0 && !isMissing) throw new Error(stderr || `reading the files failed with exit code ${code}`);
  return stdout.split(RECORD_END);
}

function parseRecord(record: string): FileInfo {
  const [hex = '', size, mtime, uid, gid, owner = '', group = '', ...path] = record.split(':');
  const mode = Number.parseInt(hex, 16);
  const type = mode & constants.S_IFMT;
  return {
    path: path.join(':'),
    exists: true,
    isFile: type === constants.S_IFREG,
    isDirectory: type === constants.S_IFDIR,
    isLink: type === constants.S_IFLNK,
    size: Number(size),
    mtime: Number(mtime),
    mode: (mode & 0o7777).toString(8).padStart(4, '0'),
    uid: Number(uid),
    gid: Number(gid),
    owner,
    group,
  };
}

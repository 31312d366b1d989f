import { dirname, posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import type { Apply, Change, TaskType } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { localFile, requireSha256, validateSha256 } from '../files/support/checksum.ts';
import { sourceFile } from '../files/support/source-file.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { downloadTo, validateUrl } from '../support/download.ts';
import { pack } from '../transfers/tree/pack.ts';
import { type PackageState, packageEffects } from './managers/manager.ts';
import { managerOf } from './managers/managers.ts';
import { packageType } from './package.ts';

/** All files are installed together, so the packages can depend on each other. */
export interface PackageFilesWant {
  /** The package files, each with a `path` or a `url`. */
  readonly files: readonly PackageFileWant[];
}

/**
 * A `.deb` or `.rpm` file. The file name must contain the package's name and version, as in `NAME_VERSION_ARCH.deb` or
 * `NAME-VERSION-RELEASE.ARCH.rpm`.
 */
export interface PackageFileWant {
  /** A file on the controller, relative to the calling file. */
  readonly path?: string | undefined;
  /** Instead of `path`: a URL that the host downloads with curl or wget. */
  readonly url?: string | undefined;
  /** The file's checksum in hex; always checked. */
  readonly sha256: string;
}

export const packageFilesType: TaskType<PackageFilesWant, PackageState> = {
  name: 'package-files',
  argumentShape: SHAPES.PackageFilesWant,
  title: ({ files }) => `package ${files.map((file) => packageOf(file).name).join(', ')} from files`,
  resources: ({ files }) =>
    files.flatMap((file) => [
      { kind: 'package', id: packageOf(file).name, state: { exists: true } },
      { kind: 'file of package', id: packageOf(file).name, state: file.sha256 },
    ]),
  sideEffects: (_want, changes) => (changes ? packageEffects(changes) : 'additions'),
  localPaths: ({ files }, absolute) => ({
    files: files.map((file) => (file.path === undefined ? file : { ...file, path: absolute(file.path) })),
  }),
  validate({ files }) {
    if (files.length === 0) throw new Error('packageFiles needs at least one file');
    for (const file of files) {
      validateSha256(file.sha256);
      packageOf(file);
      if (file.url !== undefined) validateUrl('a package', file.url);
    }
    for (const { path, sha256 } of files)
      if (path !== undefined) requireSha256(sourceFile(path, false), sha256);
  },
  fact({ files }) {
    const installed = packageType.fact({ names: files.map((file) => packageOf(file).name) });
    return { ...installed, name: 'installed packages' };
  },
  diff: ({ installed }, { files }) =>
    files.flatMap((file) => {
      const { name, version } = packageOf(file);
      const now = installed.get(name);
      const what = `package ${name}`;
      return now?.replace(/^\d+:/, '') === version ? [] : [{ what, from: now || 'absent', to: version }];
    }),
  apply,
};

/**
 * Installs `.deb` or `.rpm` files after verifying all their checksums.
 * @example
 * packageFiles({
 *   files: [{ path: 'app_1.4-1_amd64.deb', sha256: '0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef' }],
 * })
 */
export const packageFiles = defineTask(packageFilesType);

/**
 * Parses the package name and version, without an epoch, from a file name.
 * @throws Error if the name has no version
 */
export function packageOf({ path, url }: PackageFileWant): {
  readonly name: string;
  readonly version: string;
  readonly format: 'deb' | 'rpm';
} {
  if ((path === undefined) === (url === undefined))
    throw new Error('a package file needs either path or url');
  const base = path ?? decodeURIComponent(new URL(url ?? '').pathname);
  const file = posix.basename(base);
  const deb = /^([a-z0-9][a-z0-9+.-]+)_(?:\d+(?::|%3a))?([A-Za-z0-9.+~-]+)_[a-z0-9-]+\.deb$/.exec(file);
  const rpm = /^([A-Za-z0-9][A-Za-z0-9+._-]*)-([^-]+-[^-]+)\.[a-z0-9_]+\.rpm$/.exec(file);
  const [, name, version] = deb ?? rpm ?? [];
  if (name === undefined || version === undefined)
    throw new Error(
      `the name of ${file} has no package and version: rename it to NAME_VERSION_ARCH.deb or NAME-VERSION-RELEASE.ARCH.rpm`,
    );
  return { name, version, format: deb ? 'deb' : 'rpm' };
}

function apply({ files }: PackageFilesWant, _changes: readonly Change[], { manager }: PackageState): Apply {
  const format = manager === 'apt' ? 'deb' : 'rpm';
  const other = files.map(packageOf).find((each) => each.format !== format);
  if (other) throw new Error(`${manager} can't install ${other.name} from a .${other.format} file`);
  const named = files.map((file, i) => ({
    ...file,
    to: `./${i}.${format}`,
    sha256: file.sha256.toLowerCase(),
  }));
  const local = named.flatMap(({ path, to, sha256 }) =>
    path === undefined ? [] : { from: path, to, sha256, size: localFile(path).size },
  );
  const folders = new Set(local.map(({ from }) => dirname(from)));
  const packed = local.length > 0 ? pack([...folders].join(', '), local, false) : undefined;
  return {
    script: lines(
      sh`(
dir=$(mktemp -d)
trap 'rm -rf -- "$dir"' EXIT
chmod 0755 "$dir"`,
      packed && lines(sh`(cd "$dir"`, packed.unpack, sh`)`),
      ...named.map(
        ({ url, to, sha256 }) =>
          url !== undefined && downloadTo(url, sha256, sh`"$dir"/${to}`, 'give the package as a path'),
      ),
      managerOf(manager).installFiles(sh`"$dir"/*`),
      sh`)`,
    ),
    uploads: packed ? [packed.upload] : [],
  };
}

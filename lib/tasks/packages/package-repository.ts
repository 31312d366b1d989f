import { defineTask } from '../../model/define-task.ts';
import type { Change, Expectation, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { sha256Of, validateSha256 } from '../files/support/checksum.ts';
import { textContent } from '../files/support/content.ts';
import { replaceFile } from '../files/support/replace.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { validateUrl } from '../support/download.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { validateName } from '../support/names.ts';
import { newPath } from '../support/new-path.ts';
import { fileResource } from '../support/path-resource.ts';
import { forChanges } from '../support/programs.ts';
import { sourcePrograms } from '../transfers/source.ts';
import { type PinState, parsePin, pinProbe } from './managers/apt-pin.ts';
import { aptRepository } from './managers/apt-repository.ts';
import { dnfRepository } from './managers/dnf-repository.ts';
import type { ManagerName } from './managers/manager.ts';
import { MANAGERS, PROGRAMS } from './managers/managers.ts';
import {
  isKey,
  isKeyUrl,
  keyText,
  type PackageRepositoryWant,
  type RepositoryFiles,
  repositoryOf,
} from './managers/repository.ts';
import { downloadKey } from './managers/repository-key.ts';

export type { PackageRepositoryWant };

interface PackageRepositoryState {
  readonly manager: ManagerName;
  /** The sha256 of the existing files by path, in hex. */
  readonly sums: ReadonlyMap<string, string>;
  readonly pin: PinState;
}

export const packageRepositoryType: TaskType<PackageRepositoryWant, PackageRepositoryState> = {
  name: 'package-repository',
  argumentShape: SHAPES.PackageRepositoryWant,
  title: ({ name, state }) => `package repository ${name}${state === 'absent' ? ' absent' : ''}`,
  resources: (want) => [{ kind: 'package repository', id: want.name, state: desiredStateOf(want) }],
  leaves: ({ manager }, want) =>
    filesOf(manager, want).files.map(({ path }) =>
      fileResource(path, { state: want.state }, `package repository ${want.name}`),
    ),
  localPaths: (want, absolute) =>
    isKey(want.key) || isKeyUrl(want.key) ? want : { ...want, key: absolute(want.key) },
  validate,
  programs: ({ key, state }) =>
    isKeyUrl(key) && state !== 'absent' ? sourcePrograms({ source: { url: key } }, forChanges()) : [],
  warnings: (_, { key, keySha256, state }) =>
    key.startsWith('http://') && keySha256 === undefined && state !== 'absent'
      ? [`the key ${key} is downloaded without verification: use https, or set keySha256`]
      : [],
  fact: (want) => ({
    name: `package repository ${want.name}`,
    script: sh`for each in ${MANAGERS.map((name) => PROGRAMS[name])}; do
  if command -v "$each" >/dev/null 2>&1; then echo "$each"; break; fi
done
for each in ${pathsOf(want)}; do
  if [ -f "$each" ]; then sha256sum -- "$each"; fi
done
${pinProbe(want)}`,
    parse,
  }),
  diff,
  apply,
  expects: (want) => (state) => expected(want, state),
};

/**
 * Adds a package repository and its signing key. The task first downloads the repository's package lists to verify that
 * the repository is usable.
 * @example
 * packageRepository({ name: 'app', url: 'https://example.org/deb', suite: 'bookworm', key: 'app.asc' })
 */
export const packageRepository = defineTask(packageRepositoryType);

function validate(want: PackageRepositoryWant): void {
  const { name, url, suite, components = [], packages = [] } = want;
  validateName('repository', name, /^[A-Za-z0-9][A-Za-z0-9_-]*$/);
  validateUrl('a repository', url);
  if (isKeyUrl(want.key)) validateUrl('a key', want.key);
  if (want.keySha256 !== undefined) {
    if (!isKeyUrl(want.key)) throw new Error('keySha256 is only for a key with a URL: remove it');
    validateSha256(want.keySha256);
  }
  for (const each of [...(suite === undefined ? [] : [suite]), ...components])
    validateName('suite or component', each, /^[A-Za-z0-9./][A-Za-z0-9./_-]*$/);
  for (const each of want.architectures ?? []) validateName('architecture', each, /^[a-z0-9][a-z0-9-]*$/);
  for (const each of packages) validateName('package', each, /^[A-Za-z0-9*][A-Za-z0-9+._*-]*$/);
  if (want.series !== undefined) {
    validateName('series', want.series, /^\d+(\.\d+)*$/);
    if (packages.length === 0 || packages.includes('*'))
      throw new Error('series needs package names in the argument "packages"');
  }
  if (want.state !== 'absent') keyText(want.key);
}

function filesOf(manager: ManagerName, want: PackageRepositoryWant, pin?: PinState): RepositoryFiles {
  const repository = repositoryOf(want);
  return manager === 'apt' ? aptRepository(repository, pin) : dnfRepository(manager, repository);
}

/** The files of every package manager: which one the host has is known only later. */
function pathsOf({ name, url }: PackageRepositoryWant): readonly string[] {
  const plain = { name, url, key: '' };
  return [aptRepository(plain), dnfRepository('dnf', plain)].flatMap(({ files }) =>
    files.map(({ path }) => path),
  );
}

function parse({ stdout }: Reply): PackageRepositoryState {
  const [tool = '', ...rows] = stdout.split('\n');
  const manager = MANAGERS.find((name) => PROGRAMS[name] === tool);
  if (!manager) throw new Error('the host has no package manager: apt-get, dnf or yum is missing');
  const sums = rows.filter((row) => /^[0-9a-f]{64} /.test(row));
  return {
    manager,
    sums: new Map(sums.map((row) => [row.slice(66), row.slice(0, 64)])),
    pin: parsePin(rows),
  };
}

function diff(
  { manager, sums, pin }: PackageRepositoryState,
  want: PackageRepositoryWant,
): readonly Change[] {
  return filesOf(manager, want, pin).files.flatMap(({ path, content }) => {
    const sum = sums.get(path);
    if (want.state === 'absent')
      return sum === undefined ? [] : [{ what: path, from: 'present', to: 'absent' }];
    const right = typeof content === 'string' ? [content] : content.right;
    if (right === 'any' ? sum !== undefined : right.some((text) => sum === sha256Of(text))) return [];
    return [{ what: path, from: sum === undefined ? 'absent' : 'different', to: 'present' }];
  });
}

/** Only apt's lists tell which preferences are right for `packages`. */
function expected(want: PackageRepositoryWant, { manager }: PackageRepositoryState): Expectation | undefined {
  const isAbsent = want.state === 'absent';
  if (manager === 'apt' && want.packages && !isAbsent) return undefined;
  const tests = filesOf(manager, want).files.map(({ path, content }) => {
    const [text] = typeof content === 'string' ? [content] : content.right === 'any' ? [] : content.right;
    const row = `${isAbsent || text === undefined ? '' : sha256Of(text)}  ${path}\n`;
    return isAbsent
      ? sh`case $answer in *${row}*) exit 1 ;; esac`
      : sh`case $answer in *${row}*) ;; *) exit 1 ;; esac`;
  });
  return { test: lines(sh`answer=$answer${'\n'}`, ...tests) };
}

function apply(
  want: PackageRepositoryWant,
  changes: readonly Change[],
  { manager }: PackageRepositoryState,
): Script {
  const { files, check } = filesOf(manager, want);
  // The pin of another source may be another one.
  const changed = files.filter(
    ({ path, content }) => typeof content !== 'string' || changes.some(({ what }) => what === path),
  );
  if (want.state === 'absent') return sh`rm -f -- ${changed.map(({ path }) => path)}`;
  return lines(
    downloadKey(want),
    check,
    ...changed.flatMap(({ path, content }) => [
      newPath(path.slice(0, path.lastIndexOf('/'))),
      replaceFile({
        path,
        content: typeof content === 'string' ? textContent(content) : content.write,
        attributes: { mode: '0644' },
      }),
    ]),
  );
}

/** The same for equal arguments in any order. */
function desiredStateOf({ state, key, ...rest }: PackageRepositoryWant): string {
  const given = Object.entries(rest).filter(([, value]) => value !== undefined);
  return state === 'absent'
    ? state
    : fingerprint(keyText(key), ...given.map((each) => JSON.stringify(each)).sort());
}

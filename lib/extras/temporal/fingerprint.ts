import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { dirname, extname, join, relative, resolve } from 'node:path';
import { findPlaybook, playbookFolder } from '../../load/find-playbook.ts';
import { filesOfRun } from '../../load/import-code.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import type { Task } from '../../model/task.ts';
import { Cause } from '../../util/cause.ts';
import { inputError, type PlayError } from '../../util/errors.ts';
import { packageRoot, version } from '../../util/package.ts';
import { runSources } from '../../util/run-sources.ts';
import { sha256Of } from '../../util/sha256.ts';
import { someOf } from '../../util/text/some-of.ts';
import { withoutOutput } from './builds.ts';
import { inProject, varsFiles } from './project-files.ts';
import type { Fingerprint } from './protocol.ts';

/** What is read beside a playbook or an inventory without being named. */
const BESIDE = ['group_vars', 'host_vars', 'templates', 'ansible.cfg', 'ts-play.config.json'];
/** With more sources in one folder, the folder is hashed instead. */
const MOST_SOURCES = 20;
const RELATIVE_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"](\.\.?\/[^'"\n]+)['"]/g;

let program: string | undefined;

/** The version and the code of ts-play, as they were at the first call. */
export function programPrint(): string {
  program ??= `${version()} ${digest(readFileSync(join(packageRoot, 'dist/bundle/cli.cjs')))}`;
  return program;
}

export function digest(content: string | Buffer): string {
  return sha256Of(content, 16);
}

/** Says that this worker has another version of the project or of ts-play. Another worker may have the right one. */
export class OtherCode extends Error {
  readonly error: PlayError;
  /** Whether the process has loaded the run, and can decline its later parts at no cost. */
  readonly isLoaded: boolean;

  constructor(error: PlayError, isLoaded = false) {
    super(error.what);
    this.error = error;
    this.isLoaded = isLoaded;
  }
}

/** The fingerprint of the current run, after it has made its tasks. */
export function fingerprintOf(request: RunRequest, builds: readonly Task[] = []): Promise<Fingerprint> {
  return fingerprintOver(withoutOutput(pathsOf(request), builds));
}

/** The files and folders of the current run: code, inventories, variables and the sources of tasks. */
export function pathsOf(request: RunRequest): readonly string[] {
  const code = codeOf(request);
  const inventories = [request.inventory ?? []].flat();
  const folders = ['.', playbookFolder(request.playbook), ...inventories.map((path) => dirname(path))];
  const data = [
    ...inventories,
    ...varsFiles(request),
    ...folders.flatMap((folder) => BESIDE.map((name) => join(folder, name))),
    ...code.map((file) => join(dirname(file), 'templates')),
  ];
  return [...new Set([...code, ...[...data, ...sources()].flatMap(ownPath)])];
}

export async function fingerprintOver(paths: readonly string[]): Promise<Fingerprint> {
  const files: Record<string, string> = {};
  for (const path of paths.toSorted()) files[path] = await hashOf(path);
  return { program: programPrint(), files };
}

/** @throws OtherCode if this checkout differs */
export async function refuseOther({ program, files }: Fingerprint, worker: string): Promise<void> {
  if (program !== programPrint())
    throw new OtherCode(
      inputError(`the worker ${worker} rejects the run: the fingerprint of its ts-play differs`, {
        next: `install the same ts-play on both, and restart the worker; it has ${programPrint()}, the run needs ${program}`,
        cause: new Cause('worker'),
      }),
    );
  const others: string[] = [];
  for (const [path, hash] of Object.entries(files)) if ((await hashOf(path)) !== hash) others.push(path);
  if (others.length === 0) return;
  const list = someOf(others, 5);
  throw new OtherCode(
    inputError(`the worker ${worker} rejects the run: the fingerprint of the code differs in ${list}`, {
      next: `give both the same files, for example with git pull in ${process.cwd()} of the worker`,
      cause: new Cause('worker'),
    }),
  );
}

/** Files outside the project are each machine's own. */
function ownPath(path: string): readonly string[] {
  const inner = relative('.', path);
  return inner === '' || inner.startsWith('../') ? [] : [inner];
}

/** A source that is missing may be made by the run. */
function sources(): readonly string[] {
  const byFolder = Map.groupBy([...runSources()].filter(existsSync), dirname);
  return [...byFolder].flatMap(([folder, paths]) =>
    paths.length > MOST_SOURCES && folder !== process.cwd() ? folder : paths,
  );
}

/** The loader does not see the modules that Node.js loads itself, so imports are also found in the text. */
export function codeOf(request: RunRequest): readonly string[] {
  const playbook = findPlaybook(request.playbook);
  const isShipped = (file: string) => file.startsWith(`${packageRoot}/`) && inProject(file) === undefined;
  const files = new Set([playbook, ...filesOfRun()].filter((file) => !isShipped(file)));
  for (const file of files) {
    if (!/^\.[cm]?[jt]sx?$/.test(extname(file))) continue;
    for (const [, name = ''] of readFileSync(file, 'utf8').matchAll(RELATIVE_IMPORT)) {
      const path = resolve(dirname(file), name);
      if (statSync(path, { throwIfNoEntry: false })?.isFile()) files.add(path);
    }
  }
  return [...files].map((file) => relative('.', file));
}

/** Of the content of a file, or of the names and contents in a folder. @param above the folders that contain it */
async function hashOf(path: string, above: readonly string[] = []): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  const hash = createHash('sha256');
  if (found?.isFile()) for await (const bytes of createReadStream(path)) hash.update(bytes);
  else if (found?.isDirectory()) {
    const real = `${found.dev} ${found.ino}`;
    const names = above.includes(real) ? [] : await readdir(path);
    // Git does not track an empty directory, so a clone lacks it.
    if (names.length === 0 && above.length === 0) return 'none';
    for (const name of names.filter((each) => each !== '.git').sort())
      hash.update(`${name}\0${await hashOf(join(path, name), [...above, real])}`);
  } else return 'none';
  return hash.digest('hex').slice(0, 16);
}

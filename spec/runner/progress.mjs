// @ts-check
// Remembers what `npm test -- full` has passed, so that an interrupted or failed run can continue.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { needsHosts, root } from './files.mjs';

/** @import { Result } from './results.mjs' */

const VERSION = 2;
const SOURCE_DIRECTORIES = ['.ci', '.github', 'docs', 'inventory', 'lib', 'playbooks', 'roles', 'spec'];
/** The run itself writes these files. */
const OUTPUTS = ['docs/api/', 'spec/last-runs.json'].map((path) => join(root, path));

export class Progress {
  #path;
  #source = sourceHash();
  #seed = process.env['SEED'] ?? '1';

  /** @param {string} path the file with the progress */
  constructor(path) {
    this.#path = path;
  }

  /**
   * What has passed with this seed. After a change of the source, only the specs on real hosts are kept, because they take hours.
   * @returns {(Result & { source: string })[]}
   */
  read() {
    if (!existsSync(this.#path)) return [];
    /** @type {{ version: number, seed: string, results: (Result & { source: string })[] }} */
    const { version, seed, results } = JSON.parse(readFileSync(this.#path, 'utf8'));
    return version === VERSION && seed === this.#seed
      ? results.filter(({ name, source }) => source === this.#source || needsHosts(name))
      : [];
  }

  /** Names each result that the present source has not produced. */
  warnings() {
    return this.read()
      .filter(({ source }) => source !== this.#source)
      .map(
        ({ name, note }) =>
          `OTHER SOURCE: ${name} passed before the latest change (${note}); \`npm test -- full afresh\` repeats it`,
      );
  }

  /**
   * Stores a result if all its tests have run and passed.
   * @param {Result} result
   * @param {string} commit the code that was tested
   */
  add(result, commit) {
    if (result.failures.length > 0 || result.skipped > 0 || result.passed === 0) return;
    const results = [...this.read(), { ...result, source: this.#source, note: `earlier run, at ${commit}` }];
    write(this.#path, { version: VERSION, seed: this.#seed, results });
  }

  clear() {
    rmSync(this.#path, { force: true });
  }
}

/** Removes a stored pass, because a later run of any tier has contradicted it. @type {(path: string, name: string) => void} */
export function forgetPass(path, name) {
  if (!existsSync(path)) return;
  /** @type {{ results: Result[] }} */
  const stored = JSON.parse(readFileSync(path, 'utf8'));
  write(path, { ...stored, results: stored.results.filter((result) => result.name !== name) });
}

/** @type {(path: string, content: object) => void} */
function write(path, content) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, JSON.stringify(content), { flush: true });
  renameSync(`${path}.new`, path);
}

function sourceHash() {
  const top = readdirSync(root, { withFileTypes: true });
  const nested = top
    .filter(({ name }) => SOURCE_DIRECTORIES.includes(name))
    .flatMap(({ name }) => readdirSync(join(root, name), { recursive: true, withFileTypes: true }));
  // Other files at the top, such as the log of this run, are no source.
  const files = [...top.filter(({ name }) => /\.(json|md)$/.test(name)), ...nested]
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => !OUTPUTS.some((output) => file.startsWith(output)));
  const hash = createHash('sha256');
  for (const file of files.sort()) hash.update(`\0${file}\0`).update(readFileSync(file));
  return hash.digest('hex');
}

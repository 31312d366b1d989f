// @ts-check
// The runner's files. It names each spec by the path of its source, relative to the root of the clone.
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(fileURLToPath(import.meta.url), '../../..');

/** @param {string} path the absolute path of a spec */
export const sourcePath = (path) => relative(root, path);

/** @param {string} source */
export const specName = (source) => basename(source, '.spec.ts');

/** @param {string} source */
export const needsHosts = (source) => source.startsWith('spec/hosts/');

/** The specs in these directories belong to example projects. */
const FIXTURES = ['spec/packages/', 'spec/compat/fixtures/'];

export function specFiles() {
  return readdirSync(join(root, 'spec'), { recursive: true, encoding: 'utf8' })
    .map((file) => `spec/${file}`)
    .filter((file) => file.endsWith('.spec.ts') && !FIXTURES.some((directory) => file.startsWith(directory)))
    .sort();
}

/** Creates a directory that is removed when the runner exits. */
export function temporaryDirectory(parent = tmpdir()) {
  const directory = mkdtempSync(join(parent, 'ts-play-tests-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** An interrupted write leaves the previous content. @param {string} file @param {string} content */
export function writeAtomically(file, content) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, content, { flush: true });
  renameSync(`${file}.new`, file);
}

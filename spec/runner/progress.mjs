// @ts-check
// What `npm test -- full` has passed, so that it can run in parts. The committed records say that for the specs on real hosts, on
// any machine. A local file has the rest, and the host specs that must run although their records are current.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { needsHosts, root } from './files.mjs';
import { isCurrent, lastRun } from './last-runs.mjs';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

/** @typedef {{ seed?: string, results: (Result & { source: string })[], repeat: string[] }} Stored */

const VERSION = 3;
const FILE = join(root, '.ts-play/tests/full.json');
export const SEED = process.env['SEED'] ?? '1';
const SOURCE_DIRECTORIES = ['.ci', '.github', 'docs', 'inventory', 'lib', 'playbooks', 'roles', 'spec'];
/** The run itself writes these files. */
const OUTPUTS = ['docs/api/', 'spec/last-runs.json'].map((path) => join(root, path));

/**
 * What has passed with this seed. After a change of the source, only the specs on real hosts are kept, because they take hours.
 * @param {readonly string[]} hosts the selected specs on real hosts
 * @param {string} source from {@link sourceHash}
 * @returns {(Result & { source: string | undefined })[]}
 */
export function passedEarlier(hosts, source) {
  const { seed, results, repeat } = read();
  const recorded = hosts.flatMap((name) => {
    const run = lastRun(name);
    if (!run || !isCurrent(run) || (run.seed ?? '1') !== SEED || repeat.includes(name)) return [];
    const { passed, seconds = 0, commit } = run;
    return {
      ...makeResult(name, { passed, seconds, note: `earlier run, at ${commit}` }),
      source: run.source,
    };
  });
  return [...results.filter((result) => seed === SEED && result.source === source), ...recorded];
}

/** Stores a result if all its tests have run and passed. @type {(result: Result, commit: string, source: string) => void} */
export function rememberPass(result, commit, source) {
  if (result.failures.length > 0 || result.skipped > 0 || result.passed === 0) return;
  const { seed, results, repeat } = read();
  const kept = results.filter((each) => seed === SEED && each.source === source);
  const added = needsHosts(result.name) ? [] : [{ ...result, source, note: `earlier run, at ${commit}` }];
  write({ seed: SEED, results: [...kept, ...added], repeat: repeat.filter((name) => name !== result.name) });
}

/** Makes the next `full` run these specs again, as after a failure in any tier. @param {readonly string[]} names */
export function forgetPasses(names) {
  const stored = read();
  const results = stored.results.filter(({ name }) => !names.includes(name));
  write({ ...stored, results, repeat: [...new Set([...stored.repeat, ...names.filter(needsHosts)])] });
}

/** Forgets the results that need no hosts. */
export function forgetLocalPasses() {
  write({ ...read(), results: [] });
}

/** @returns {Stored} */
function read() {
  const stored = existsSync(FILE) && JSON.parse(readFileSync(FILE, 'utf8'));
  return stored.version === VERSION ? stored : { results: [], repeat: [] };
}

/** @param {Stored} content */
function write(content) {
  mkdirSync(dirname(FILE), { recursive: true });
  writeFileSync(`${FILE}.new`, JSON.stringify({ ...content, version: VERSION }), { flush: true });
  renameSync(`${FILE}.new`, FILE);
}

export function sourceHash() {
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
  return hash.digest('hex').slice(0, 16);
}

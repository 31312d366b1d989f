// @ts-check
// What `npm test -- full` has passed, so that it can run in parts. The committed records say that for the specs on real hosts and
// the checks that run specs, on any machine. A local file has the rest, and what must run although its record is current.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needsHosts, root, writeAtomically } from './files.mjs';
import { lastRun, whyStale } from './last-runs.mjs';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

/** @typedef {{ seed?: string, results: (Result & { source: string })[], repeat: string[] }} Stored */

const VERSION = 3;
const FILE = join(root, '.ts-play/tests/full.json');
export const SEED = process.env['SEED'] ?? '1';

/**
 * What has passed with this seed. A change of the source keeps only the records whose subject is unchanged.
 * @param {readonly string[]} names the specs and checks that resume from their records
 * @param {string} source the hash of the source
 * @returns {(Result & { source: string | undefined })[]}
 */
export function passedEarlier(names, source) {
  const { seed, results, repeat } = read();
  const recorded = names.flatMap((name) => {
    const run = lastRun(name);
    if (!run || whyStale(name) || (run.seed ?? '1') !== SEED || repeat.includes(name)) return [];
    const { passed, seconds = 0, commit } = run;
    return {
      ...makeResult(name, { passed, seconds, note: `earlier run, at ${commit}` }),
      source: run.source,
    };
  });
  const local = results.filter(
    (each) => seed === SEED && each.source === source && !names.includes(each.name),
  );
  return [...local, ...recorded];
}

/** Stores a result if all its tests have run and passed. @type {(result: Result, commit: string, source: string) => void} */
export function rememberPass(result, commit, source) {
  if (!isWholePass(result)) return;
  const { seed, results, repeat } = read();
  const kept = results.filter((each) => seed === SEED && each.source === source);
  const added = needsHosts(result.name) ? [] : [{ ...result, source, note: `earlier run, at ${commit}` }];
  write({ seed: SEED, results: [...kept, ...added], repeat });
}

/** Cancels the repetition of a spec or check whose recorded run has passed. @param {Result} result */
export function cancelRepeat(result) {
  const stored = read();
  if (isWholePass(result) && stored.repeat.includes(result.name))
    write({ ...stored, repeat: stored.repeat.filter((name) => name !== result.name) });
}

/** The specs and checks that must run again in this checkout, whatever their records say. */
export const toRepeat = () => read().repeat;

/** @param {Result} result */
const isWholePass = ({ passed, skipped, failures }) => passed > 0 && skipped === 0 && failures.length === 0;

/** Makes the next `full` run these specs again, as after a failure in any tier. @param {readonly string[]} names */
export function forgetPasses(names) {
  const stored = read();
  const results = stored.results.filter(({ name }) => !names.includes(name));
  write({ ...stored, results, repeat: [...new Set([...stored.repeat, ...names])] });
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
  writeAtomically(FILE, JSON.stringify({ ...content, version: VERSION }));
}

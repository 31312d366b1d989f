// @ts-check
// Finds the specs that belong to a source file, and the tests in them that can catch a mutant.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** @import { Mutant } from './instrument.mjs' */
/** @import { Step } from './judge.mjs' */
/** @import { Report } from './worker.mjs' */
/** @typedef {{ spec: string, imports: readonly string[] }} Spec */

/**
 * @param {string} spec
 * @param {string} source the content of the spec
 * @returns {Spec}
 */
export function parseSpec(spec, source) {
  const imports = [...source.matchAll(/^(?:import .*|\}) from '(\.\.?\/.*)';$/gm)];
  return { spec, imports: imports.map(([, path = '']) => join(dirname(spec), path)) };
}

/**
 * A spec is related to a file if its directory mirrors the file's directory, a parent or a subdirectory, or if it imports from
 * the file's directory. If the file has an area of specs, such as `spec/roles`, the other areas are ignored.
 * @param {Spec} spec
 * @param {string} file
 */
export function isRelated({ spec, imports }, file) {
  const mirror = `spec/${file.replace(/^lib\//, '')}`;
  const area = mirror.split('/', 2).join('/');
  const isImporter = imports.some((path) => dirname(path) === dirname(file));
  if (!spec.startsWith(`${area}/`)) return isImporter && !existsSync(area);
  return isImporter || mirror.startsWith(`${dirname(spec)}/`) || spec.startsWith(`${dirname(mirror)}/`);
}

/**
 * Lists the tests that execute a mutant, with the cheapest spec first. A static mutant is executed while a module loads, so it
 * gets the tests that execute any part of its file, and the specs that import the file.
 * @param {Mutant} mutant
 * @param {readonly Mutant[]} mutants all mutants, including the ones outside the sample
 * @param {readonly (Spec & Report)[]} baseline the results without a mutant
 * @returns {{ isStatic: boolean, steps: Step[] }}
 */
export function planFor({ id, file }, mutants, baseline) {
  const isStatic = baseline.some(({ staticHits }) => staticHits.includes(id));
  const ids = new Set(isStatic ? mutants.filter((each) => each.file === file).map((each) => each.id) : [id]);
  const isHit = (/** @type {readonly string[]} */ hits) => hits.some((hit) => ids.has(hit));
  const steps = baseline
    .filter((spec) => isRelated(spec, file))
    .flatMap(({ spec, imports, sharedHits, tests, ms }) => {
      const isWhole = isHit(sharedHits) || (isStatic && imports.includes(file));
      const chosen = tests.filter(({ hits }) => isWhole || isHit(hits));
      const saved = tests.reduce((sum, test) => sum + (chosen.includes(test) ? 0 : test.ms), 0);
      return chosen.length === 0 ? [] : { spec, titles: chosen.map(({ title }) => title), ms: ms - saved };
    });
  return { isStatic, steps: steps.sort((a, b) => a.ms - b.ms) };
}

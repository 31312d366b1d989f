// @ts-check
// `npm run mutate`: plants a seeded sample of small bugs, one at a time, and counts how many the specs without hosts catch.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { needsHosts, root, specFiles, temporaryDirectory } from '../runner/files.mjs';
import { getPrograms } from '../runner/programs.mjs';
import { instrument, transpile } from './instrument.mjs';
import { judge } from './judge.mjs';
import { parseOptions } from './options.mjs';
import { isRelated, parseSpec, planFor } from './related.mjs';
import { sandbox } from './sandbox.mjs';
import { isSelected, sample, selectLines } from './select.mjs';
import { Tester } from './tester.mjs';

/** @import { Mutant } from './instrument.mjs' */

const MINIMUM_PERCENT = 85;
const BASELINE_TIMEOUT_MS = 900_000;

try {
  process.chdir(root);
  await main(parseOptions(process.argv.slice(2), process.env));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}

/** @param {ReturnType<typeof parseOptions>} options */
async function main({ paths, since, count, seed }) {
  const lines = selectLines(root, paths, since);
  await prepareClone({ specs: true });
  const { files, mutants } = await instrument(
    [...lines.keys()].filter((file) => existsSync(join(root, 'dist', file.replace(/\.ts$/, '.js')))),
  );
  const candidates = mutants.filter((mutant) => isSelected(mutant, lines));
  if (candidates.length === 0) {
    if (since === undefined) throw new Error(`there is no TypeScript code to mutate in ${paths.join(', ')}`);
    console.log(`no code that can be mutated has changed since ${since}`);
    return;
  }
  const chosen = sample(candidates, count, seed);
  console.log(`seed ${seed}: ${chosen.length} of ${candidates.length} mutants`);
  const wrapper = sandbox(
    await writeOverlays(files.filter(({ name }) => chosen.some(({ file }) => file === name))),
  );
  const testers = { shared: new Tester(wrapper), isolated: new Tester(wrapper) };
  let caught = 0;
  try {
    const baseline = await runBaseline(chosen, testers.shared);
    for (const [index, mutant] of chosen.entries()) {
      const verdict = await judge(mutant.id, planFor(mutant, mutants, baseline), testers);
      if (verdict === 'caught') caught += 1;
      else console.log(`[${index + 1}/${chosen.length}] ${verdict}: ${describeMutant(mutant)}`);
    }
  } finally {
    testers.shared.stop();
  }
  const percent = (100 * caught) / chosen.length;
  console.log(`${caught} of ${chosen.length} mutants caught (${percent.toFixed(1)}%)`);
  if (percent < MINIMUM_PERCENT)
    throw new Error(`the minimum is ${MINIMUM_PERCENT}%: add tests for the lines above`);
}

/**
 * Writes the files that replace source files inside the sandbox. The clone itself never contains a mutant.
 * @param {readonly { name: string, content: string }[]} files
 */
function writeOverlays(files) {
  const directory = temporaryDirectory();
  return Promise.all(
    files.map(async ({ name, content }, index) => {
      const path = join(directory, `${index}.js`);
      writeFileSync(path, await transpile(content));
      return /** @type {const} */ ([path, join(root, name)]);
    }),
  );
}

/**
 * Runs the related specs without a mutant, to learn which test executes which mutant. A spec that fails here, for example because
 * it needs the network, is not used, which can only lower the score.
 * @param {readonly Mutant[]} mutants
 * @param {Tester} tester
 */
async function runBaseline(mutants, tester) {
  const specs = specFiles()
    .filter((spec) => !needsHosts(spec))
    .map((spec) => parseSpec(spec, readFileSync(spec, 'utf8')))
    .filter((spec) => mutants.some(({ file }) => isRelated(spec, file)));
  getPrograms(specs.map(({ spec }) => spec));
  console.log(`running ${specs.length} related specs without a mutant`);
  const baseline = [];
  for (const { spec, imports } of specs) {
    const report = await tester.run({ spec }, BASELINE_TIMEOUT_MS);
    if (report.status === 'passed') baseline.push({ spec, imports, ...report });
    else
      console.log(`SKIPPED: ${spec} fails in the sandbox without a mutant: ${report.reason.split('\n')[0]}`);
  }
  if (specs.length > 0 && baseline.length === 0)
    throw new Error('no related spec passes: fix the errors above');
  return baseline;
}

/** @param {Mutant} mutant */
function describeMutant({ file, line, column, original, replacement }) {
  const shorten = (/** @type {string} */ code) => code.replace(/\s+/g, ' ').slice(0, 70);
  return `${file}:${line}:${column}  ${shorten(original)}  →  ${shorten(replacement)}`;
}

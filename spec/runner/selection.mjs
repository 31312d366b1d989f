// @ts-check
// Turns the command line into the checks and spec files of a run.
import { relative } from 'node:path';
import { checksOf } from './checks.mjs';
import { needsHosts, root, specFiles } from './files.mjs';
import { tableMistakes } from './host-rows.mjs';
import { chosenHostSpecs, chosenTier, partsOf } from './parts.mjs';
import { hasTestsIn, tiersUpTo } from './tiers.mjs';

/** @typedef {ReturnType<typeof select>} Selection */

/** These variables describe the machine. Any other one with their prefix can change what a spec tests. */
const MACHINE_VARIABLES = ['CACHE', 'TEST_CACHE', 'TEST_KVM', 'TEST_LAB', 'TEST_TIER'].map(
  (name) => `TS_PLAY_${name}`,
);
/** The variables that the specs read. SEED is missing because the pass stores it. */
const SPEC_VARIABLE = /^(TS_PLAY_.*|PROXY_CYCLES|ROUNDS|SOURCES|UPDATE_(API|PICTURE|SH))$/;

/**
 * @param {readonly string[]} given
 * @throws Error for a mistake in the arguments or in spec/host-specs.mjs
 */
export function select(given) {
  const limit = given.find((word) => word.startsWith('--minutes'));
  const args = given.filter((word) => word !== limit);
  const minutes = limit === undefined ? Infinity : Number(limit.split('=')[1]);
  if (!(minutes > 0) || (limit && !args.includes('full')))
    throw new Error(
      `${limit} needs a positive number and the tier full, as in: npm test -- full --minutes=60`,
    );
  const { SEED = '1' } = process.env;
  if (!/^\d+$/.test(SEED)) throw new Error(`SEED is "${SEED}": set it to a whole number, such as SEED=7`);
  const files = specFiles();
  const named = args.filter((word) => word.endsWith('.spec.ts')).map((file) => relative(root, file));
  const missing = named.filter((file) => !files.includes(file));
  if (missing.length > 0) throw new Error(`there is no spec ${missing.join(', ')}`);
  const words = args.length === 0 ? ['quick'] : args.filter((word) => !word.endsWith('.spec.ts'));
  // `npm run spec -- FILE` passes the name of a part before the file.
  const others = words.filter((word) => word !== 'specs');
  const parts = partsOf(named.length > 0 ? others : words);
  if (named.length > 0 && others.length > 0)
    throw new Error(`${others.join(', ')} cannot be combined with spec files: run them separately`);
  const variable = Object.keys(process.env).find(
    (name) => SPEC_VARIABLE.test(name) && !MACHINE_VARIABLES.includes(name),
  );
  if (variable && parts.includes('full'))
    throw new Error(
      `${variable} can change what the specs test, so full rejects it: unset it, or run the specs by name`,
    );
  const mistakes = named.length > 0 ? [] : tableMistakes(files.filter(needsHosts));
  if (mistakes.length > 0) throw new Error(mistakes.join('\n'));

  const tier = chosenTier(words);
  const tiers = tiersUpTo(tier);
  const hosts = [...named.filter(needsHosts), ...chosenHostSpecs(parts, tiers)];
  const empty = [...named, ...hosts].find((file) => !hasTestsIn(file, tiers));
  if (empty)
    throw new Error(
      `${empty} has no test in the tier ${tier}: run it separately with TS_PLAY_TEST_TIER=full`,
    );
  const candidates = parts.includes('specs') || parts.includes('coverage') ? files : named;
  const local = candidates.filter((file) => !needsHosts(file) && hasTestsIn(file, tiers));
  const checks = checksOf(parts, tiers);
  if (checks.length + local.length + hosts.length === 0)
    throw new Error(`${args.join(' ')} selects no test: add a tier or the name of a spec`);
  const isSingle = hosts.length === 1 && checks.length + local.length === 0;
  // A serial run shows the output of its specs while they run.
  return { parts, tier, checks, local, hosts, minutes, isSerial: named.length > 0 || isSingle };
}

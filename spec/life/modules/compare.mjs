// @ts-check
// Runs the same modules through ts-play and through the ansible-playbook on PATH, on twin hosts: in check mode, for real, and again.
// Compares statuses, results and what the hosts then contain.
// `node spec/life/modules/compare.mjs [--name LAB] [--passes check,first,again] [--keep]`; with `--keep`, the lab stays for
// the next comparison.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execute } from '../../bench/execute.mjs';
import { Lab } from '../../bench/lab.mjs';
import { CASES, STATE } from './cases.mjs';
import { differences } from './differences.mjs';
import { OURS, prepareHosts, THEIRS } from './hosts.mjs';
import { withAnsible, withTsPlay } from './sides.mjs';

/** @type {readonly import('./sides.mjs').Pass[]} */
const PASSES = ['check', 'first', 'again'];
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'modules' },
    passes: { type: 'string', default: PASSES.join() },
    keep: { type: 'boolean' },
  },
});
const passes = values.passes.split(',').map((name) => {
  const pass = PASSES.find((each) => each === name);
  if (pass === undefined) throw new Error(`there is no pass ${name}: give some of ${PASSES.join()}`);
  return pass;
});
const folder = await mkdtemp(join(tmpdir(), 'ts-play-modules-'));
const lab = new Lab(values.name, folder);

/**
 * @param {import('./sides.mjs').Side} side
 * @param {string} host
 * @param {import('./sides.mjs').Pass} pass
 */
async function seen(side, host, pass) {
  const outcomes = await side(lab, host, pass, folder);
  return { outcomes, state: (await lab.exec(host, STATE, 300)).stdout };
}

try {
  const [version] = (await execute('ansible', ['--version'])).stdout.split('\n');
  console.log(
    `${version}: ${CASES.length} tasks of ${new Set(CASES.map(({ module }) => module)).size} modules`,
  );
  await prepareHosts(lab, folder);
  for (const pass of passes) {
    const [ours, theirs] = await Promise.all([seen(withTsPlay, OURS, pass), seen(withAnsible, THEIRS, pass)]);
    const found = differences(pass, ours, theirs);
    const changed = theirs.outcomes.filter(({ status }) => status === 'changed').length;
    const counts = `${changed} changed, ${theirs.state.split('\n').length} lines of state`;
    console.log([`${pass}: ${counts}, ${found.length} differences`, ...found].join('\n  '));
    if (found.length > 0) process.exitCode = 1;
  }
} finally {
  if (!values.keep) await lab.down();
  await rm(folder, { recursive: true, force: true });
}

// @ts-check
// Runs the same modules through ts-play and through the ansible-playbook on PATH, on twin hosts: in check mode, for real, and again.
// Compares statuses, results and what the hosts then contain.
//   --name LAB
//   --passes LIST  some of check,first,again
//   --record FILE  gets all that both sides have seen, as JSON
//   --keep         the lab stays for the next comparison
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execute } from '../../bench/execute.mjs';
import { Lab } from '../../bench/lab.mjs';
import { CASES } from './cases.mjs';
import { differences } from './differences.mjs';
import { OURS, prepareHosts, THEIRS } from './hosts.mjs';
import { withAnsible, withTsPlay } from './sides.mjs';

/** @type {readonly import('./sides.mjs').Pass[]} */
const PASSES = ['check', 'first', 'again'];
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'modules' },
    passes: { type: 'string', default: PASSES.join() },
    record: { type: 'string' },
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

try {
  const [version] = (await execute('ansible', ['--version'])).stdout.split('\n');
  console.log(
    `${version}: ${CASES.length} tasks of ${new Set(CASES.map(({ module }) => module)).size} modules`,
  );
  await prepareHosts(lab, folder);
  const seen = await Promise.all([
    withTsPlay(lab, OURS, passes, folder),
    withAnsible(lab, THEIRS, passes, folder),
  ]);
  if (values.record) await writeFile(values.record, JSON.stringify(seen));
  for (const [index, pass] of passes.entries()) {
    const [ours, theirs] = seen.map((side) => side[index]);
    if (!ours || !theirs) throw new Error(`the pass ${pass} has not run`);
    const found = differences(pass, ours, theirs);
    const statuses = ['ok', 'changed', 'skipped', 'failed'].map(
      (name) => `${theirs.outcomes.filter(({ status }) => status === name).length} ${name}`,
    );
    const counts = `${statuses.join(', ')}, ${theirs.state.split('\n').length} lines of state`;
    console.log([`${pass}: ${counts}, ${found.length} differences`, ...found].join('\n  '));
    if (found.length > 0) process.exitCode = 1;
  }
} finally {
  if (!values.keep) await lab.down();
  await rm(folder, { recursive: true, force: true });
}

// Injects faults into runs on a real host at random moments, and counts what each run did there.
// `node spec/hosts/faults.mjs connections --count 200`; docs/measurements.md explains the faults and has results.
//   FAULT…       the faults to inject; default: all
//   --count N    how often; default: a few of each
//   --host HOST  the host of the lab (hadoop001); several processes can use different hosts
//   --name LAB   name of the lab (faults); it is created if it does not exist, and then removed at the end
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { prepareClone } from '../../lib/launch/setup.mjs';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string' },
    host: { type: 'string', default: 'hadoop001' },
    name: { type: 'string', default: 'faults' },
  },
});
await prepareClone({ specs: true });
const { makeBench } = await import('./faults/bench.mjs');
const { faults } = await import('./faults/kinds.mjs');

const unknown = positionals.filter((name) => !(name in faults));
if (unknown.length > 0)
  throw new Error(`there is no fault ${unknown.join(', ')}; there are ${Object.keys(faults).join(', ')}`);
const names = positionals.length > 0 ? positionals : Object.keys(faults);
const folder = await mkdtemp(join(tmpdir(), 'ts-play-faults-'));
const bench = await makeBench(values.name, values.host, folder);
let failed = 0;
try {
  for (const name of names) {
    const { usual, inject } = faults[name];
    const count = Number(values.count ?? usual);
    const started = Date.now();
    let done = 0;
    const problems = [];
    while (done < count && problems.length < 5) {
      await bench.on('rm -rf /root/faults /dev/shm/ts-play-log-*; mkdir /root/faults');
      try {
        done += await inject(bench, count - done);
      } catch (error) {
        done += 1;
        problems.push(error.message);
      }
    }
    const seconds = Math.round((Date.now() - started) / 1000);
    console.log(`${name}: ${done} injected, ${problems.length} problems, ${seconds} s`);
    for (const problem of problems) console.log(`  ${problem.replaceAll('\n', '\n  ')}`);
    failed += problems.length;
  }
} finally {
  await bench.end();
  await rm(folder, { recursive: true, force: true });
}
process.exit(failed === 0 ? 0 : 1);

// @ts-check
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isBaseline, paired } from '../baseline.mjs';
import { ensurePackage } from '../execute.mjs';
import { alternate, median, ratio } from '../measure.mjs';
import { row, time, times } from '../table.mjs';
import { HOST, nearAndFar, TARGET } from './route.mjs';

/** `ts-play copy` of 1,000 files of 2 kB in 20 directories. @param {import('./route.mjs').Bench} bench */
export async function smallFiles(bench) {
  await ensurePackage('rsync');
  const source = join(bench.temp, 'tree/');
  for (let n = 0; n < 1000; n += 1) {
    await mkdir(`${source}${n % 20}`, { recursive: true });
    await writeFile(`${source}${n % 20}/${n}.txt`, randomBytes(1000).toString('hex'));
  }
  return nearAndFar(bench, async (route) => {
    const rsync = ['rsync', '-ac', '--fsync', '-e', `ssh -F ${route.config}`, source, `${HOST}:${TARGET}`];
    const start = async () => (await route.tsPlay(['copy', HOST, route.config, TARGET, '--list-hosts'])).ms;
    await start();
    const rows = [];
    for (const isNew of [true, false]) {
      let trips = 0;
      const what = `1,000 small files, ${isNew ? 'new' : 'converged'}, ${route.delay} ms latency`;
      const took = await alternate(
        {
          start,
          ours: paired(what, async () => {
            if (isNew) await route.clear();
            const { ms, roundTrips } = await route.change(['copy', HOST, source, TARGET], isNew ? 1 : 0);
            if (!isBaseline()) trips = roundTrips;
            return ms;
          }),
          async rsync() {
            if (isNew) await route.clear();
            return (await route.run(rsync)).ms;
          },
        },
        bench.rounds,
      );
      const started = median(took.start);
      const transfer = took.ours?.map((ms) => ms - started);
      rows.push(
        row({
          what: `${what}, excluding ts-play's startup`,
          measured: `${times(transfer)}, plus a startup of ${time(started)}; round trips: ${trips}`,
          against: `\`rsync -ac --fsync\`: ${times(took.rsync)}`,
          figure: ratio(transfer, took.rsync),
          bound: 'most',
          target: 2,
          unit: '×',
        }),
      );
    }
    return rows;
  });
}

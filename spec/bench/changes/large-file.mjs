// @ts-check
import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isBaseline, paired } from '../baseline.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';
import { HOST, nearAndFar, TARGET } from './route.mjs';

/** `ts-play copy` of one new file. @param {import('./route.mjs').Bench} bench */
export async function largeFile(bench, megabytes = 500) {
  const [source, path] = [join(bench.temp, 'large'), `${TARGET}/large`];
  await writeFile(source, Array(megabytes).fill(randomBytes(1e6)));
  const env = {
    NODE_OPTIONS: `--import=${new URL('../usage.mjs', import.meta.url)}`,
    USAGE: join(bench.temp, 'usage'),
  };
  return nearAndFar(bench, async (route) => {
    let memory = 0;
    const what = `One file of ${megabytes} MB, ${route.delay} ms latency`;
    const took = await alternate(
      {
        ours: paired(what, async () => {
          await route.clear();
          const { ms } = await route.change(['copy', HOST, source, path], 1, env);
          if (!isBaseline())
            memory = Math.max(memory, JSON.parse(await readFile(env.USAGE, 'utf8')).megabytes);
          return ms;
        }),
        async scp() {
          await route.clear();
          const copied = await route.run(['scp', '-F', route.config, source, `${HOST}:${path}`]);
          return copied.ms + (await route.run(['ssh', '-F', route.config, HOST, 'sha256sum', path])).ms;
        },
      },
      bench.rounds,
    );
    return [
      row({
        what,
        measured: `${times(took.ours)}, ${Math.round(memory)} MiB of memory`,
        against: `\`scp\`, then \`sha256sum\`: ${times(took.scp)}`,
        figure: ratio(took.ours, took.scp),
        bound: 'most',
        target: 1.3,
        unit: '×',
      }),
    ];
  });
}

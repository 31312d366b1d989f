import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheOr, paired } from '../baseline.mjs';
import { execute } from '../execute.mjs';
import { tsPlay } from '../lab.mjs';
import { alternate, median, ratio } from '../measure.mjs';
import { INVENTORY } from '../site.mjs';
import { row, times } from '../table.mjs';

const version = async () => (await tsPlay(['--version'])).ms;

export const versionRounds = 15;

/** The start-up time: how long `--version` takes. */
export async function startUp({ rounds: count }) {
  const nothing = async () => (await execute(process.execPath, ['-e', '0'])).ms;
  await version();
  const what = '`ts-play --version`';
  const took = await alternate({ version: paired(what, version), nothing }, count);
  return [
    row({
      what,
      measured: times(took.version),
      against: `\`node -e 0\`: ${times(took.nothing)}`,
      figure: ratio(took.version, took.nothing),
      bound: 'most',
      target: 2,
      unit: '×',
    }),
  ];
}

export const loadingRounds = 7;
const WARM = 'Loading `playbooks/site.ts` (`--list-hosts`)';
const COLD = 'Loading `playbooks/site.ts` for the first time, with the type check';

/** The additional time for a TypeScript playbook: the first time, with compiler and type check, and later. */
export async function loading({ temp, rounds: count }) {
  const list = async (cache) =>
    (
      await tsPlay(['playbooks/site.ts', '-i', INVENTORY, '--list-hosts'], {
        env: { TS_PLAY_CACHE: cache },
      })
    ).ms;
  const warm = await mkdtemp(join(temp, 'loading-'));
  await list(warm);
  const took = await alternate(
    {
      version,
      warm: paired(WARM, () => list(cacheOr(warm))),
      cold: paired(COLD, async () => {
        const cold = await mkdtemp(join(temp, 'loading-'));
        const ms = await list(cold);
        await rm(cold, { recursive: true });
        return ms;
      }),
    },
    count,
  );
  const added = (what, listed) =>
    row({
      what,
      measured: times(listed),
      against: `\`--version\`: ${times(took.version)}`,
      figure: (median(listed) - median(took.version)) / 1000,
      bound: 'most',
      target: 1,
      unit: ' s more',
    });
  return [added(WARM, took.warm), added(COLD, took.cold)];
}

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { seeded } from '../../oracle/random.ts';
import { caseCount } from '../../support/sample.ts';
import { labWithoutBrokers } from '../support/cluster.ts';
import { lab } from '../support/lab.ts';
import { type Case, printed } from './case.ts';
import { type Deviation, deviations } from './compare.ts';
import { makeFiles } from './files.ts';
import { inherent } from './inherent.ts';
import { Lane } from './lane.ts';
import { makeCase } from './make-case.ts';
import { isValid } from './playbook.ts';
import { shrink } from './shrink.ts';

/** The number of random cases; `npm run fuzz` plays more. */
const CASES = caseCount('TS_PLAY_CHECK_CASES', 150);
/** With the same seed, the cases are the same. */
const SEED = Number(process.env.TS_PLAY_ORACLE_SEED ?? 1);
/** The number of the first case, to repeat a single one. */
const FIRST = Number(process.env.TS_PLAY_CHECK_FIRST ?? 0);
/** A long run continues after a deviation, so that it finds the others too. */
const MAX_FAILURES = 30;
const HOSTS = ['hadoop001', 'hadoop002', 'hadoop003'];

describe('check mode on real hosts @ci', function () {
  this.timeout('6h');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-check-mode-'));
  let lanes: readonly Lane[] = [];
  before(async () => {
    await labWithoutBrokers(HOSTS);
    makeFiles(folder);
    lanes = await Promise.all(HOSTS.map((host) => Lane.open(host, folder)));
  });
  after(async () => {
    await Promise.all(lanes.map((lane) => lane.close()));
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  it(`predicts what a run changes in ${CASES} random cases`, async () => {
    const failures: string[] = [];
    // Each host always plays the same cases in the same order.
    const work = async (lane: Lane, first: number) => {
      for (
        let next = FIRST + first;
        next < FIRST + CASES && failures.length < MAX_FAILURES;
        next += lanes.length
      ) {
        const seed = SEED * 1_000_000 + next;
        const given = validCase(seed, folder);
        // Every third case also looks for changes that no task reports.
        const [first] = deviations(await lane.play(given, seed % 3 === 0), given);
        if (first === undefined) continue;
        const same = async (smaller: typeof given) => {
          if (!isValid(smaller, folder)) return undefined;
          return deviations(await lane.play(smaller), smaller).find(({ kind }) => kind === first.kind);
        };
        const small = await shrink(given, async (smaller) => (await same(smaller)) !== undefined);
        console.log(`seed ${seed}\n${printed(small)}\n${shown((await same(small)) ?? first)}\n`);
        failures.push(`seed ${seed}: ${first.kind}: ${first.task}`);
      }
    };
    await Promise.all(lanes.map(work));
    assert.deepEqual(failures, [], failures.join('\n'));
  });
});

describe("the deviations that check mode can't avoid @ci", () => {
  it('are in docs/guide/dry-runs.md, with the reasons', () => {
    const page = readFileSync(join(packageRoot, 'docs/guide/dry-runs.md'), 'utf8');
    const [, table = ''] = /\| deviation \| reason \|\n\| --- \| --- \|\n((?:\|.*\n)+)/.exec(page) ?? [];
    assert.deepEqual(
      table.trimEnd().split('\n'),
      inherent.map(({ title, reason }) => `| ${title} | ${reason} |`),
    );
  });
});

/** Cases that ts-play refuses before it contacts a host prove nothing, so they don't count. */
function validCase(seed: number, folder: string): Case {
  const random = seeded(seed);
  for (let attempt = 0; attempt < 100; attempt += 1) {
    const given = makeCase(random, folder);
    if (isValid(given, folder)) return given;
  }
  throw new Error(`seed ${seed} gives no valid case`);
}

function shown({ kind, task, predicted, made }: Deviation): string {
  return `${kind}: ${task}\n--- predicted\n${predicted}\n--- made\n${made}`;
}

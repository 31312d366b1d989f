// TS_PLAY_UNDO_CASES=2000 npm run spec -- spec/undo/property.spec.ts runs more cases, and SEED=7 sets the first seed.
import assert from 'node:assert/strict';
import { Case, variantOf } from './generator/case.ts';
import { violations } from './generator/guarantees.ts';
import { eachWorld, saidIn } from './world.ts';

const FIRST = Number(process.env['SEED'] ?? 1);
const CASES = Number(process.env['TS_PLAY_UNDO_CASES'] ?? 30);

describe('the rollback of a generated playbook', function () {
  this.timeout('2m');
  const cases: Case[] = [];
  // This hook also runs after a timeout. It unmounts the small disk, so it must precede the removal of the world.
  afterEach(() => cases.pop()?.dispose());
  const world = eachWorld();
  for (let seed = FIRST; seed < FIRST + CASES; seed += 1) {
    const { generators, run, trouble, host } = variantOf(seed);
    const scenarios = generators.map(({ name }) => name).join(' and ');
    it(`keeps all guarantees with seed ${seed}: ${scenarios}; ${run} run; ${host}; trouble: ${trouble}`, async () => {
      const generated = new Case(world(), seed);
      cases.push(generated);
      const observation = await generated.observe();
      const found = violations(observation);
      assert.ok(found.length === 0, [...found, saidIn(observation.events)].join('\n'));
    });
  }
});

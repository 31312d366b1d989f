// TS_PLAY_UNDO_CASES=2000 npm run spec -- spec/features/undo/property.spec.ts runs more cases, and SEED=7 sets the first seed.

import assert from 'node:assert/strict';
import { caseCount } from '../../support/sample.ts';
import { Case, variantOf } from './generator/case.ts';
import { violations } from './generator/guarantees.ts';
import { webApplication } from './generator/scenarios.ts';
import { eachWorld, itWithBusyBox, saidIn } from './world.ts';

const FIRST = Number(process.env['SEED'] ?? 1);
const CASES = caseCount('TS_PLAY_UNDO_CASES', 30);

describe('the rollback of a generated playbook @full', () => {
  const cases: Case[] = [];
  // This hook also runs after a timeout. It unmounts the small disk, so it must precede the removal of the world.
  afterEach(() => cases.pop()?.dispose());
  const world = eachWorld();
  for (let seed = FIRST; seed < FIRST + CASES; seed += 1) {
    const { generators, run, trouble, host } = variantOf(seed);
    const scenarios = generators.map(({ name }) => name).join(' and ');
    const test = host === 'BusyBox' ? itWithBusyBox : it;
    test(`keeps all guarantees with seed ${seed}: ${scenarios}; ${run} run; ${host}; trouble: ${trouble}${[1, 2, 4].includes(seed) ? ' @ci' : ''}`, async () => {
      const generated = new Case(world(), seed);
      cases.push(generated);
      const observation = await generated.observe();
      const found = violations(observation);
      assert.ok(found.length === 0, [...found, saidIn(observation.events)].join('\n'));
    });
  }

  for (const [seed, host, run] of [
    [1, 'GNU', 'resumed'],
    [2, 'no root', 'whole'],
    [3, 'no root', 'confirmed'],
  ] as const)
    it(`gives the same contents with and without encryption: ${run} run; ${host}`, async () => {
      async function contents(isEncrypted: boolean) {
        world().sh('find .. -mindepth 1 ! -path ../root -delete');
        const generated = new Case(world(), seed, {
          run,
          host,
          isEncrypted,
          trouble: 'none',
          generators: [webApplication],
        });
        const seen = await generated.observe().finally(() => generated.dispose());
        assert.deepEqual(violations(seen), [], saidIn(seen.events));
        assert.equal(seen.before.get(world().at('shop/conf'))?.content, "shop:hunter's-vault@production:22");
        return [...seen.before, ...seen.after].map(([path, { content }]) => [path, content]);
      }
      assert.deepEqual(await contents(true), await contents(false));
    });
});

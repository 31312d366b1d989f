import assert from 'node:assert/strict';
import { walkOf } from './e2e/support/walk/inventories.ts';
import { SEED } from './e2e/support/walk/walk.ts';

describe('the inventories of a random walk', () => {
  it('restart no broker with the seed of CI: choose another one after a new topic', () => {
    assert.deepEqual(
      walkOf(SEED, 4, 'files').map(({ change }) => change),
      ['metrics set', 'policies set, metrics removed', 'check of HAProxy set', 'plugins set'],
    );
  });

  it('each differ from the one before, by variables that are set, changed or removed', () => {
    const stops = walkOf(1, 100, 'files');
    for (const [at, { variables }] of stops.entries())
      assert.notDeepEqual(variables, stops[at - 1]?.variables ?? {});
    const kinds = stops.flatMap(({ change }) => change.match(/\w+(?=,|$)/g) ?? []);
    assert.deepEqual([...new Set(kinds)].sort(), ['changed', 'removed', 'set']);
  });
});

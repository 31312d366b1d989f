import assert from 'node:assert/strict';
import { loadInventory } from '../../lib/inventory/load.ts';
import type { PlayError } from '../../lib/util/errors.ts';
import { Tree } from './tree.ts';

const ranges = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}-[1:100000]`);

describe('an inventory with too many hosts @full', () => {
  let tree: Tree;
  before(() => {
    tree = new Tree({
      'many.ini': ranges('a', 1000).join('\n'),
      'few.ini': ranges('a', 3).join('\n'),
      'many.yml': `all:\n  hosts:\n${ranges('b', 1000)
        .map((name) => `    ${name}:\n`)
        .join('')}`,
    });
  });
  after(() => tree.dispose());

  const what = 'the inventory has more than 500000 hosts';
  const rejects = (sources: readonly string[], line: number | undefined) =>
    assert.rejects(loadInventory(sources), (error: PlayError) => {
      assert.deepEqual([error.what, error.where.line], [what, line]);
      return true;
    });

  it('is rejected once, at the first host above the limit @ci', () => rejects([tree.path('many.ini')], 6));

  it('is rejected if its sources exceed the limit together', () =>
    rejects(
      ['few.ini', 'many.yml', 'many.ini'].map((name) => tree.path(name)),
      5,
    ));

  it('is rejected as a list of hosts', () => rejects([ranges('a', 1000).join()], undefined));
});

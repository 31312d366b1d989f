import assert from 'node:assert/strict';
import { fromFormat1 } from '../../../lib/features/undo/restore/format-1.ts';

describe('an undo record of format 1 @ci', () => {
  for (const verb of ['restart', 'reload'])
    it(`repeats a task that ${verb}ed a service`, () => {
      const values = [{ key: 'k', name: 'service app' }];
      const { about } = fromFormat1(
        { title: `service app ${verb}ed`, count: 1, values, handlers: [], lost: [] },
        [],
      );
      assert.deepEqual(
        about.repeats.map(({ name }) => name),
        [`${verb} app`],
      );
    });
});

import assert from 'node:assert/strict';
import { Site } from '../run/site.ts';
import { thing } from '../run/things.ts';

describe('the kind of a task', () => {
  for (const type of ['flush handlers', 'handler'])
    it(`does not follow from the name of a custom type "${type}"`, async () => {
      const site = new Site();
      await site.run([{ tasks: [{ ...thing({ name: 'a', value: 'new' }), type }] }]);
      assert.equal(site.host('h1').values.get('a'), 'new');
    });
});

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';

interface Select {
  select(words: readonly string[]): readonly { name: string; code: string[]; specs: string[] }[];
  rangesOf(entry: string): readonly string[];
}
const { select, rangesOf }: Select = await import(
  new URL('../../../spec/mutation/select.mjs', import.meta.url).href
);

describe('the groups of mutation testing', () => {
  it('name only files, functions and specs that exist', () => {
    for (const { code, specs } of select([])) {
      for (const entry of code) assert.notDeepEqual(rangesOf(entry), []);
      for (const spec of specs) assert.ok(existsSync(`spec/${spec}.spec.ts`), `there is no spec ${spec}`);
    }
    assert.throws(() => rangesOf('lib/run/nothing.ts'), /ENOENT/);
    assert.throws(() => rangesOf('lib/run/conclude.ts#nothing'), /has no function nothing/);
  });

  it('are selected by their name, or by one of their files', () => {
    assert.ok(select(['run']).every(({ name, code }) => name === 'run' && code.length > 1));
    assert.deepEqual(select(['lib/run/tally.ts'])[0]?.code, ['lib/run/tally.ts']);
    assert.throws(() => select(['lib/index.ts']), /no group or file lib\/index.ts\n.*run, temporal/);
  });
});

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { FIXTURES } from './site.ts';
import { removed, surfaceOf, surfaceText } from './surface.ts';
import type { Surface } from './types.ts';

describe('the public API', function () {
  this.timeout(300_000);
  let now: Surface;
  const snapshot = (release: string) => readFileSync(join(FIXTURES, release, 'api.txt'), 'utf8');

  before(async () => {
    now = await surfaceOf(packageRoot);
  });

  it('has all of the release 53eb2831', () => {
    assert.deepEqual(removed(snapshot('53eb2831'), now), []);
  });

  it('may grow, but not lose a name or a member, or require an optional one', () => {
    const before = surfaceText({ a: ['x', 'y?'], b: [] });
    assert.deepEqual(removed(before, { a: ['x?', 'y?', 'z'], b: [], c: [] }), []);
    assert.deepEqual(removed(before, { a: ['y'] }), ['a: x', 'a: y?', 'b']);
  });
});

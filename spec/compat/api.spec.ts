import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { FIXTURES } from './site.ts';
import { newlyRequired, removed, surfaceOf, surfaceText } from './surface.ts';

const SNAPSHOT = join(FIXTURES, 'api.txt');

describe('the public API @ci', function () {
  this.timeout(300_000);

  it('has everything in api.txt, and requires no new field', async () => {
    const now = await surfaceOf(packageRoot);
    if (process.env['UPDATE_API']) writeFileSync(SNAPSHOT, surfaceText(now));
    const snapshot = readFileSync(SNAPSHOT, 'utf8');
    const breaks = [...removed(snapshot, now), ...newlyRequired(snapshot, now)];
    assert.deepEqual(
      breaks,
      [],
      `${breaks.join('\n')}\nWrite the upgrade steps, then run with UPDATE_API=1.`,
    );
  });

  it('may get a new form of a union, but no required field in an old one', () => {
    const before = surfaceText({ 'type a': ['|', 'is', 'is=x'], 'type f': ['(1)', '(1)|', '(1)y?'] });
    const grown = { 'type a': ['|', 'is', 'is=x', 'b?', '|', 'is', 'is=y', 'c'], 'type new': ['|', 'd'] };
    assert.deepEqual(newlyRequired(before, grown), []);
    const broken = { 'type a': ['|', 'is', 'is=x', 'b'], 'type f': ['(1)', '(1)|', '(1)y?', '(1)z'] };
    assert.deepEqual(newlyRequired(before, broken), ['type a: b', 'type f: (1)z']);
  });

  it('may grow, but not lose a name or a member, or require an optional one', () => {
    const before = surfaceText({ a: ['x', 'y?'], b: [] });
    assert.deepEqual(removed(before, { a: ['x?', 'y?', 'z'], b: [], c: [] }), []);
    assert.deepEqual(removed(before, { a: ['y'] }), ['a: x', 'a: y?', 'b']);
  });
});

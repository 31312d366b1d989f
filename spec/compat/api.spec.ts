import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADDED_KEYS } from '../../lib/model/mistakes/added-keys.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { addedKeys } from './added-keys.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES } from './site.ts';
import { newlyRequired, removed, surfaceOf, surfaceText } from './surface.ts';
import type { Surface } from './types.ts';

describe('the public API @ci', function () {
  this.timeout(300_000);
  let now: Surface;
  const snapshot = (release: string) => readFileSync(join(FIXTURES, release, 'api.txt'), 'utf8');

  before(async () => {
    now = await surfaceOf(packageRoot);
  });

  for (const release of releasesSince('53eb2831')) {
    it(`has all of the release ${release}`, () => {
      assert.deepEqual(removed(snapshot(release), now), []);
    });
  }

  it('has all of the release 4ea9c33, except where 53eb2831 contradicts it', () => {
    assert.deepEqual(removed(snapshot('4ea9c33'), now), [
      // Only the engine made such a value. Code for 53eb2831 may list all kinds.
      'type ts-play RoleUse: kind=playbook',
      // `Task.probe` was a script. It now has the script and the joint.
      'type ts-play Task: joint?',
    ]);
  });

  it('has only optional new fields: programs and their specs construct these types', () => {
    // Only `sh` makes a script.
    const ofScript = / (Script:|Interpolated:|execPlaybook: \(2\))/;
    assert.deepEqual(
      releasesSince('b3a84e82')
        .flatMap((release) => newlyRequired(snapshot(release), now))
        .filter((line) => !ofScript.test(line)),
      [],
    );
    // The check finds the one that is among the upgrade steps.
    assert.ok(newlyRequired(snapshot('53eb2831'), now).includes('type ts-play RunResult: errors'));
  });

  it('lists each key that an object has gained in ADDED_KEYS, with the level of its release', () => {
    assert.deepEqual(ADDED_KEYS, addedKeys(surfaceText(now)));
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

import assert from 'node:assert/strict';
import { type Effect, identifyChange } from '../../lib/model/change-identity.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { sh } from '../../lib/util/sh.ts';

describe('the identity of a change', () => {
  const change: Effect = {
    script: sh`set ${secret('one')}`,
    user: 'ann',
    uploads: [{ from: '/a', sha256: 'aa' }],
  };
  const rotated = { ...change, script: sh`set ${secret('two')}` };

  it('differs with the script, the user, an upload, a secret and the key', () => {
    const all = [
      change,
      rotated,
      { ...change, script: sh`put ${secret('one')}` },
      { ...change, user: 'bob' },
      { ...change, user: undefined },
      { ...change, uploads: [{ from: '/a', sha256: 'bb' }] },
    ].map((each) => identifyChange(each, 'key'));
    assert.equal(new Set([...all, identifyChange(change, 'other key')]).size, 7);
  });

  it('does not depend on where an upload is on the controller', () => {
    const moved = { ...change, uploads: [{ from: '/b', sha256: 'aa' }] };
    assert.equal(identifyChange(moved, 'key'), identifyChange(change, 'key'));
  });

  it('says nothing about a secret without a key', () => {
    assert.equal(identifyChange(rotated), identifyChange(change));
  });

  it('needs no key for a script without secrets', () => {
    const plain = { ...change, script: sh`true` };
    assert.equal(identifyChange(plain, 'key'), identifyChange(plain));
  });
});

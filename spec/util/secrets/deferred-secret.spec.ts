import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { DeferredSecret, deferredSecrets } from '../../../lib/util/secrets/deferred-secret.ts';
import { Secret, secret } from '../../../lib/util/secrets/secret.ts';

describe('DeferredSecret', () => {
  let reads: string[];
  const source = (value: string) => ({
    read: async () => {
      reads.push(`read ${value}`);
      return value;
    },
    readNow: () => {
      reads.push(`now ${value}`);
      return value;
    },
  });
  beforeEach(() => {
    reads = [];
  });

  it('is a Secret that is read when it is first used, once', async () => {
    const made = new DeferredSecret(source('a'));
    assert.ok(made instanceof Secret);
    assert.equal(`${made} ${inspect(made)} ${JSON.stringify(made)}`, '*** *** "***"');
    assert.deepEqual(reads, []);
    assert.equal(made.reveal() + made.reveal(), 'aa');
    await made.load();
    assert.deepEqual(reads, ['now a']);
  });

  it('matches a pattern against its value, also as part of another secret', () => {
    const made = new DeferredSecret(source('a'));
    assert.equal(made.matches(/a/, false), false);
    assert.deepEqual(reads, []);
    assert.equal(made.matches(/^a$/), true);
    assert.equal(made.matches(/^$/), false);
    assert.equal(secret`key=${made}`.matches(/^key=a$/), true);
  });

  it('can be loaded in advance', async () => {
    const made = new DeferredSecret(source('b'));
    await Promise.all([made.load(), made.load()]);
    assert.equal(made.reveal(), 'b');
    assert.equal(made.fingerprint(), new Secret('b').fingerprint());
    assert.deepEqual(reads, ['read b']);
  });

  it('throws the error of its source whenever it is used, and only then', async () => {
    const fail = () => {
      throw new Error('locked');
    };
    const made = new DeferredSecret({ read: async () => fail(), readNow: fail });
    await made.load();
    for (const _ of [1, 2]) assert.throws(() => made.reveal(), /^Error: locked$/);
  });

  it('is found at any depth of a value', () => {
    const [a, b] = [new DeferredSecret(source('a')), new DeferredSecret(source('b'))];
    const cyclic: { self?: unknown } = {};
    cyclic.self = cyclic;
    assert.deepEqual([...deferredSecrets([a, { x: [1, { b }] }, a, null, cyclic, new Secret('c')])], [a, b]);
  });
});

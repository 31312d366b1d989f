import assert from 'node:assert/strict';
import { chooseBuilder } from '../../../../roles/domain/build/builder.ts';

const fresh = (name: string) => ({ name, artifact: false, installed: false });

describe('the host that builds @ci', () => {
  it('is the first one when no host has the build', () => {
    assert.deepEqual(chooseBuilder([fresh('a'), fresh('b')]), { host: 'a', how: 'compile' });
  });

  it('is the last one for the second program, so that both can compile at the same time', () => {
    assert.deepEqual(chooseBuilder([fresh('a'), fresh('b')], 'last'), { host: 'b', how: 'compile' });
  });

  it('is one that has the build installed, and only packs it', () => {
    assert.deepEqual(chooseBuilder([fresh('a'), { ...fresh('b'), installed: true }]), {
      host: 'b',
      how: 'pack',
    });
  });

  it('is one that has the archive, and does nothing', () => {
    const hosts = [
      { ...fresh('a'), installed: true },
      { ...fresh('b'), artifact: true },
    ];
    assert.deepEqual(chooseBuilder(hosts), { host: 'b', how: 'ready' });
  });

  it('is undefined without hosts', () => assert.equal(chooseBuilder([]), undefined));
});

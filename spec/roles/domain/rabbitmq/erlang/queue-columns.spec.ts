import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { readEntities } from '../../../../../roles/domain/rabbitmq/entities/entities.ts';

describe('the queues in the entities of a broker', () => {
  it('get the properties of their kind, in the order that stored plans have hashed', () => {
    const kinds = ['classic', 'quorum'].map((type) => ({ type, name: null, vhost: null }));
    const queues = { kinds, indexes: [1, 0, 1], names: ['a', 'b', 'c'], vhosts: ['/', '/', 'shop'] };
    const stdout = `TSPLAY:${gzipSync(JSON.stringify({ queues, running: true })).toString('base64')}:END`;
    const fact = readEntities({ queues: [], exchanges: [], bindings: [], defaultTypes: [] });
    const expected = [
      { type: 'quorum', name: 'a', vhost: '/' },
      { type: 'classic', name: 'b', vhost: '/' },
      { type: 'quorum', name: 'c', vhost: 'shop' },
    ];
    assert.equal(
      JSON.stringify(fact.parse({ code: 0, stdout, stderr: '' })),
      JSON.stringify({ queues: expected, running: true }),
    );
  });
});

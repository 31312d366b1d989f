import assert from 'node:assert/strict';
import type { PlayError } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { possibleConfig } from '../../../roles/rabbit-config/possible.ts';
import { answer, context, down, known, running } from '../domain/rabbitmq/nodes.ts';

async function check(node: Snapshot, hasTls = '') {
  const vars = { rabbit_config_default_queue_type: 'quorum' };
  const hosts = [{ ...known('a', 'a', vars), vars: {} }];
  const { context: made } = context(
    hosts,
    { a: node },
    {
      query: async (asked, { name, parse }) =>
        new Map(
          asked.map((host) => [
            host.name,
            parse(name === 'TLS between nodes' ? { code: 0, stdout: hasTls, stderr: '' } : answer(node)),
          ]),
        ),
    },
  );
  return possibleConfig.check({ ...made, moment: 'preflight', roles: [], next: hosts });
}

describe('the preflight of rabbit-config', () => {
  it('refuses settings that the running brokers do not support or can not change, before any change', async () => {
    assert.deepEqual(possibleConfig.at, ['preflight']);
    const why = (text: RegExp) => (error: PlayError) => text.test(error.what);
    await assert.rejects(async () => check(running('a')), why(/has no default_queue_type/));
    const cluster = running('a', { version: '3.13.7', up: ['rabbit@a', 'rabbit@b'] });
    await assert.rejects(async () => check(cluster, 'yes'), why(/TLS between nodes can't be turned off/));
    assert.deepEqual(await check(cluster), []);
    assert.deepEqual(await check(down('a')), []);
  });
});

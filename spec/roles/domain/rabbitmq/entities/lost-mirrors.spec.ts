import assert from 'node:assert/strict';
import type { Fact } from '../../../../../lib/index.ts';
import type { Policy } from '../../../../../roles/domain/rabbitmq/entities/entities.ts';
import {
  type PolicyChange,
  warnOfLostMirrors,
} from '../../../../../roles/domain/rabbitmq/entities/lost-mirrors.ts';
import { context, known, running } from '../nodes.ts';

const policy = (
  name: string,
  priority: number,
  definition: Policy['definition'],
  applyTo = 'queues',
): Policy => ({ vhost: '/', pattern: '^', name, priority, definition, applyTo });
const MIRRORS = policy('ha', 0, { 'ha-mode': 'all' });
const TTL = { 'message-ttl': 5 };

/** A broker with one queue, which every pattern matches. */
function answer<T>({ joint }: Fact<T>): T {
  const [, encoded = ''] = /"(.*)"/.exec(joint?.item[1] ?? '') ?? [];
  const [[before], [after]] = JSON.parse(Buffer.from(encoded, 'base64').toString());
  const queues =
    before.mirrors && !after?.mirrors ? [{ vhost: '/', name: 'q', policy: after?.name ?? null }] : [];
  const takers = queues.length > 0 && after?.name !== before.name ? [{ vhost: '/', name: after?.name }] : [];
  return { total: queues.length, queues, takers } as T;
}

/** @param changes one for each step of a run in check mode */
async function warningsFor(...changes: readonly PolicyChange[]): Promise<string> {
  const { live } = running('a', {
    version: '3.13.7',
    members: ['rabbit@a', 'rabbit@b'],
    policies: [MIRRORS],
  });
  const run = context([], {}, { check: true, query: async (_, fact) => new Map([['a', answer(fact)]]) });
  for (const change of changes)
    await warnOfLostMirrors(
      run.context,
      { host: known('a', '192.0.2.11'), live, nodes: new Map() },
      [change],
      [{ vhost: '/', name: 'limit' }, MIRRORS],
    );
  return run.warnings.join();
}

describe('the warning about lost mirrors', () => {
  it('advises mirror for a policy that takes over mirrored queues without a declaration', async () =>
    assert.match(await warningsFor(policy('limit', 1, { 'max-length': 5 })), /add mirror: true to limit /));

  for (const [what, change] of Object.entries({
    'a higher priority': policy('ttl', 1, TTL),
    'the same priority': policy('ttl', 0, TTL),
    'a single copy': policy('ha', 0, { 'ha-mode': 'exactly', 'ha-params': 1 }),
    'a removed policy': { vhost: '/', name: 'ha' },
  }))
    it(`names the queue for ${what}`, async () =>
      assert.match(await warningsFor(change), /mirrored queue: q on \//));

  for (const [what, changes] of Object.entries({
    'a lower priority': [policy('ttl', -1, TTL)],
    'a policy that mirrors too': [policy('ttl', 1, { ...TTL, 'ha-mode': 'all' })],
    'a policy for quorum queues': [policy('ttl', 1, TTL, 'quorum_queues')],
    'a renamed policy': [
      { ...MIRRORS, name: 'new' },
      { vhost: '/', name: 'ha' },
    ],
  }))
    it(`is not given for ${what}`, async () => assert.equal(await warningsFor(...changes), ''));
});

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { askUsage, refusedBy } from '../../../roles/operations/rabbit-upgrade/refused.ts';
import { rabbit } from './cluster.ts';
import { on, site, troubles } from './lab.ts';
import { assertAsPredicted, assertUnchanged, endedWith } from './outcomes.ts';
import { erlang } from './sabotages.ts';

/** Names and values that the broker accepts. */
const UNUSUAL = {
  rabbit_entities_vhosts: [
    { name: 'a b', description: 'Büro, "x" 日本', tags: ['prod', 'é t', 'a,b'] },
    { name: 'a', limits: { 'max-queues': -1 } },
    { name: '-x/%ü' },
  ],
  rabbit_entities_users: [
    {
      name: '-ü ser',
      password: 'pässword 1',
      tags: ['é', 'a b', 'c,d', '日本'],
      limits: { 'max-connections': -1 },
    },
  ],
  rabbit_entities_permissions: [{ user: '-ü ser', vhost: 'a b', read: '^ü$' }],
  rabbit_entities_global_parameters: [
    { name: 'ü日', value: { a: null, b: [{ c: 1.5 }], d: {} } },
    { name: 's', value: 'é' },
    { name: 'l', value: [1, 2] },
  ],
  rabbit_entities_policies: [
    { name: '-p ü', vhost: 'a', pattern: '^ü', definition: { 'max-length': 5, overflow: 'drop-head' } },
  ],
  rabbit_entities_exchanges: [
    { name: 'h', vhost: 'a', type: 'headers' },
    { name: 'amq.topic', vhost: 'a', type: 'topic' },
  ],
  rabbit_entities_queues: [
    {
      name: 'c',
      vhost: 'a b',
      arguments: { f: 1.5, t: { a: [1, 'x', { b: true }] }, big: 5000000000, e: '' },
    },
    { name: 'b c', vhost: 'a' },
    { name: "ü\n'", vhost: 'a' },
  ],
  rabbit_entities_bindings: [
    { source: 'h', destination: 'b c', vhost: 'a', arguments: { 'x-match': 'all', z: 1, ü: 'é' } },
  ],
};

const FILE = {
  vhosts: [{ name: 'shop' }],
  users: [
    { name: 'shop', password: 'plain-word', tags: 'monitoring, management' },
    { name: 'guest', password: 'other-word', tags: '' },
  ],
  permissions: [{ user: 'guest', vhost: 'shop', configure: '', write: '', read: '' }],
  queues: [
    { name: 'orders', vhost: 'shop', durable: true },
    { name: 'passing', vhost: 'shop', durable: false },
  ],
};

/** Adds tests of virtual hosts and their contents, for a lab on which site.ts has built the cluster. */
export function describeContents(): void {
  describe('with more virtual hosts', () => {
    let folder = '';
    before(() => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-contents-'));
    });
    after(async () => {
      rmSync(folder, { recursive: true });
      await on(
        'hadoop001',
        erlang('[rabbit_vhost:delete(V, <<>>) || V <- rabbit_vhost:list_names(), V =/= <<"/">>]'),
      );
      // Otherwise the next run would remove the other entities.
      await on(
        'hadoop001',
        erlang('rabbit_runtime_parameters:clear_global(list_to_atom("ts-play-made"), <<>>)'),
      );
    });
    const run = (definitions: string, ...args: readonly string[]) => {
      const path = join(folder, 'definitions.json');
      writeFileSync(path, definitions);
      return site(['-e', JSON.stringify({ ...UNUSUAL, rabbit_entities_definitions: [path] }), ...args]);
    };

    it('creates unusual names and a handwritten file as predicted, with replicated queues', async () => {
      const predicted = await run(JSON.stringify(FILE), '--check');
      const played = await run(JSON.stringify(FILE));
      assertAsPredicted(played, predicted);
      assert.match(played.stdout, /the inventory takes precedence over \S+ for: user guest/);
      const queues = await rabbit<readonly Record<string, string>[]>(
        'hadoop003',
        'list_queues -p shop name policy',
      );
      assert.equal(queues.find(({ name }) => name === 'orders')?.['policy'], 'ha-all-fallback');
      assert.match(
        await on(
          'hadoop003',
          erlang('element(1, rabbit_access_control:check_user_pass_login(<<"shop">>, <<"plain-word">>))'),
        ),
        /\{ok, ok\}/,
      );
    });

    it('changes nothing with the same file, nor with its own export', async () => {
      for (const file of [
        JSON.stringify(FILE),
        await on('hadoop001', 'rabbitmqctl -q export_definitions -'),
      ]) {
        const played = await run(file);
        assertUnchanged(played);
      }
    });

    it('creates many entities in one task, and names the one that the broker refuses', async () => {
      const exchanges = Array.from({ length: 11 }, (_, n) => ({
        name: `x${n}`,
        vhost: 'shop',
        arguments: n === 7 ? { a: null } : {},
      }));
      const played = await site([
        '--role',
        'rabbit-entities',
        '-e',
        JSON.stringify({ rabbit_entities_exchanges: exchanges }),
      ]);
      assert.match(troubles(endedWith(2, played)), /11 exchanges.*x7.*null_not_allowed/);
    });

    it('finds the queue that 4.3 would refuse', async () => {
      const usage = askUsage().parse({
        code: 0,
        stdout: await on('hadoop001', askUsage.script().reveal()),
        stderr: '',
      });
      assert.match(
        refusedBy({ version: '4.3.0' }, usage ? [usage] : []).join(),
        /nor exclusive: passing on shop;/,
      );
    });
  });
}

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { leftOut } from '../../support/left-out.ts';
import { BROKERS } from '../support/cluster.ts';
import {
  describeHosts,
  inventoryPath,
  play,
  remove,
  setInventory,
  succeeds,
} from '../support/init-cluster.ts';
import { LAB, on, tsPlay } from '../support/lab.ts';
import { underLoad } from '../support/load/load.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { starts, warningsOf } from './support.ts';

const CLIENT = new URL('./requeuing-client.ts', import.meta.url).pathname;
const LOGIN = 'admin:lab-admin-password';
const UNLIMITED = { ha_policy_delivery_limit: -1 };
const VHOSTS = ['/', 'orders'];
const DEFINITIONS = [
  { 'max-length': 1000, overflow: 'reject-publish' },
  { 'max-length': 1000, overflow: 'drop-head' },
  { 'delivery-limit': 3 },
  { 'max-length-bytes': 1_000_000, overflow: 'reject-publish' },
  { 'message-ttl': 600_000 },
];

const api = (method: string, path: string, body?: object) =>
  on(
    'hadoop001',
    `curl -fsS -u ${LOGIN} -H content-type:application/json -X ${method} http://192.0.2.11:15672/api/${path} ${body ? `-d '${JSON.stringify(body)}'` : ''}`,
  );
const declare = (vhost: string, name: string, type: string, more: object = {}) =>
  api('PUT', `queues/${encodeURIComponent(vhost)}/${name}`, {
    durable: true,
    arguments: { 'x-queue-type': type, ...more },
  });
const policies = async (): Promise<readonly { name: string }[]> =>
  JSON.parse(await api('GET', 'policies?sort=name')).sort((a: object, b: object) =>
    JSON.stringify(a).localeCompare(JSON.stringify(b)),
  );

/** The queues of a virtual host, as the broker has recorded them. */
async function queuesOf(vhost: string) {
  const printed = await on(
    'hadoop001',
    `rabbitmqctl -q eval 'io:format("~s", [rabbit_json:encode([#{name => element(4, amqqueue:get_name(Q)),
  policy => rabbit_policy:name(Q), arguments => [Key || {Key, _, _} <- amqqueue:get_arguments(Q)],
  leader => case amqqueue:get_pid(Q) of {_, Node} -> Node; Pid -> node(Pid) end,
  members => case amqqueue:get_type_state(Q) of #{nodes := N} when is_map(N) -> map_size(N); #{nodes := N} -> length(lists:usort(N)); _ -> 1 end}
  || Q <- rabbit_amqqueue:list(<<"${vhost}">>)])]).'`,
  );
  const queues: { name: string; policy: string; arguments: string[]; leader: string; members: number }[] =
    JSON.parse(printed.replace(/ok\s*$/, ''));
  return new Map(queues.map((queue) => [queue.name, queue]));
}

for (const [image, count] of [
  ['trixie', 5],
  ['bookworm', 3],
  ['forky', 3],
] as const)
  describe(`the inventory's own policies on ${count} brokers with ${image} @full`, function () {
    this.timeout('20m');
    this.bail(true);

    const isFour = image !== 'bookworm';
    const scopes = ['all', 'queues', ...(isFour ? ['quorum_queues'] : [])];
    // The priorities have no gaps, and each pattern also matches the queues of the higher ones.
    const generated = VHOSTS.flatMap((vhost, shift) =>
      DEFINITIONS.map((definition, at) => ({
        name: `p${at}`,
        vhost,
        pattern: `^p[${at}-9]\\.[a-z]+$`,
        apply_to: scopes[(at + shift) % scopes.length],
        priority: at + 1,
        definition,
      })),
    );
    const write = (vars: object = UNLIMITED, listed: readonly object[] = generated) =>
      setInventory(
        JSON.stringify({
          ...vars,
          rabbit_entities_vhosts: [{ name: 'orders' }],
          rabbit_entities_policies: listed,
        }),
      );
    let original: unknown;

    /** How often a client gets a message that it requeues 30 times. Afterwards, each message must be a dead letter. */
    async function deliveries(vhost: string): Promise<readonly number[]> {
      const url = `amqp://${LOGIN}@192.0.2.11/${encodeURIComponent(vhost)}`;
      const client = [process.execPath, CLIENT, url, ...DEFINITIONS.map((_, at) => `p${at}.quorum`)];
      const { code, stdout, stderr } = await tsPlay(['lab', 'enter', '--name', LAB, '--', ...client]);
      assert.equal(code, 0, stderr);
      const seen: { deliveries: number; isDead: boolean }[] = JSON.parse(stdout);
      assert.ok(
        seen.every(({ isDead }) => isDead),
        stdout,
      );
      return seen.map((each) => each.deliveries);
    }

    before(() =>
      describeHosts(image, ['hadoop001', 'hadoop002', 'hadoop003', 'hadoop004', 'hadoop005'].slice(0, count)),
    );
    after(remove);

    it('have the default delivery limit, unless they set another one', async () => {
      await write({});
      await succeeds('site.ts');
      for (const { vhost, name } of generated) {
        const route = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': `${name}.quorum.dead` };
        await declare(vhost, `${name}.quorum`, 'quorum', { ...route, 'x-quorum-initial-group-size': 3 });
        await declare(vhost, `${name}.quorum.dead`, 'quorum');
        await declare(vhost, `${name}.classic`, 'classic');
      }
      await declare('/', 'p3.stream', 'stream');
      const limit = isFour ? 21 : 31;
      assert.deepEqual(await deliveries('/'), [limit, limit, 4, limit, limit]);
      original = await policies();
    });

    it('get the limit of the inventory, which restarts no broker and loses no message', async () => {
      const before = { starts: await starts(), queues: await Promise.all(VHOSTS.map(queuesOf)) };
      await write();
      await underLoad(() => succeeds('site.ts'), { parked: ['quorum'] });
      assert.deepEqual(await starts(), before.starts);
      for (const [index, vhost] of VHOSTS.entries()) {
        assert.deepEqual(await deliveries(vhost), [31, 31, 4, 31, 31]);
        for (const { name, policy, members } of (await queuesOf(vhost)).values()) {
          if (/^p\d\.quorum$/.test(name))
            assert.deepEqual([policy.slice(0, 2), members], [name.slice(0, 2), count]);
          if (/^p\d\.(classic|stream)$/.test(name))
            assert.equal(policy, before.queues[index]?.get(name)?.policy);
        }
      }
      const again = await succeeds('site.ts');
      assertUnchanged(again);
      assert.doesNotMatch(warningsOf(again).join(), /delivery-limit|priority/);
    });

    it('leave no copy when they are renamed or removed, and return to the default limit', async () => {
      await write(UNLIMITED, [{ ...generated[0], name: 'renamed' }]);
      await succeeds('site.ts');
      const names = (await policies())
        .map(({ name }) => name)
        .filter((name) => !/^(ha-all|ts-play-)/.test(name));
      assert.deepEqual(names.sort(), ['renamed', 'renamed-dead-letters']);
      assert.deepEqual(await deliveries('/'), [31, 31, 31, 31, 31]);
      await write();
      await succeeds('site.ts');
      await write({});
      await succeeds('site.ts');
      assert.deepEqual(await policies(), original);
      const { stdout } = await play('status.ts');
      assert.doesNotMatch(
        stdout,
        /have been deleted|ha_policy_delivery_limit|ha_policy_dead_letter_strategy/,
      );
    });

    it('are restored with queues whose leaders are spread over the brokers', async () => {
      const folder = mkdtempSync(join(tmpdir(), 'ts-play-spread-'));
      const types = ['classic', 'quorum', 'stream'];
      for (const type of types)
        for (let n = 0; n < count; n++) await declare('orders', `spread-${type}-${n}`, type);
      await api('POST', 'bindings/orders/e/amq.direct/q/spread-classic-1', { routing_key: 'bound' });
      const before = { queues: await queuesOf('orders'), policies: await policies() };
      await succeeds('backup.ts', '--to', folder);
      await api('DELETE', 'vhosts/orders');
      await succeeds('restore.ts', '--from', folder).finally(() => rmSync(folder, { recursive: true }));
      const restored = [...(await queuesOf('orders')).values()];
      assert.equal(restored.length, before.queues.size);
      for (const { name, policy, arguments: keys } of restored)
        assert.deepEqual(
          [policy, keys.sort()],
          [before.queues.get(name)?.policy, before.queues.get(name)?.arguments.sort()],
        );
      for (const type of types) {
        const leaders = restored.filter(({ name }) => name.includes(type)).map(({ leader }) => leader);
        assert.equal(new Set(leaders).size, count, `${type}: ${leaders}`);
      }
      assert.deepEqual(await policies(), before.policies);
      assert.match(await api('GET', 'queues/orders/spread-classic-1/bindings'), /"bound"/);
    });

    it('do not hide an edit in drift, which lists a restart only if no edit explains it', async () => {
      async function drift(): Promise<string> {
        const site = join(packageRoot, 'playbooks/site.ts');
        const { code, stdout } = await tsPlay([
          'drift',
          site,
          '-i',
          inventoryPath(),
          '-e',
          `lab_name=${LAB}`,
        ]);
        assert.equal(code, 2, stdout);
        // Without the titles of plays and roles.
        return stdout.replaceAll(/^(?:\w.*(?::| on .*))?\n/gm, '');
      }
      const files = '/etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf';
      await on('hadoop002', `for f in /etc/rabbitmq/rabbitmq.conf ${files}; do echo '# by hand' >>$f; done`);
      assert.match(
        await drift(),
        /^(~ change: +file \S+(\.conf|\.cfg) — .*\[only hadoop002\]\n){3}\d hosts, 1 with drift, 3 to change, \S+ s\n$/,
      );
      await on('hadoop002', `sed -i '$d' /etc/rabbitmq/rabbitmq.conf ${files}`);
      assert.match(
        await drift(),
        /^! RESTART: restart the broker.*\[only hadoop002\]\n\d hosts, 1 with drift, 1 to restart, 1 without undo, \S+ s\n$/,
      );
    });

    if (count > BROKERS.length)
      it('get the new group size in a scale-in', async () => {
        await write();
        await succeeds('site.ts');
        for (const vhost of VHOSTS)
          for (const name of (await queuesOf(vhost)).keys())
            if (name.includes('classic')) await api('DELETE', `queues/${encodeURIComponent(vhost)}/${name}`);
        await succeeds('scale-in.ts', '--node', 'hadoop005');
        assert.doesNotMatch(JSON.stringify(await policies()), /"target-group-size":5/);
        assertUnchanged(await succeeds('site.ts'));
      });
    else leftOut('a scale-in', 'it needs more than three brokers');
  });

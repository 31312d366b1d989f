import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { BROKERS, FRONT_PORT, VIP } from '../support/cluster.ts';
import { describeHosts, play, remove, setInventory, succeeds } from '../support/init-cluster.ts';
import { LAB, on, tsPlay } from '../support/lab.ts';
import { assertUnchanged, endedWith } from '../support/outcomes.ts';
import type { Kind, Trial } from './queue-client.ts';

const CLIENT = new URL('./queue-client.ts', import.meta.url).pathname;
const LOGIN = 'admin:lab-admin-password';
const KINDS: readonly Kind[] = ['requeued', 'poison', 'ownLimit', 'ring', 'unroutable', 'expired', 'delay'];
const VHOSTS = ['/', 'listed', 'by-hand'];

/** By the prefix of their queues. An application sets those that begin with `app`, and the inventory the others. */
const POLICIES = {
  'app-ttl': { priority: 0, definition: { 'message-ttl': 3_600_000 } },
  'app-length': { priority: 7, definition: { 'max-length-bytes': 1_000_000 } },
  'own-ttl': { priority: 0, definition: { 'message-ttl': 3_600_000 } },
};

function curl(method: string, path: string, body?: object): string {
  const data = body ? `-d '${JSON.stringify(body)}'` : '';
  const url = `http://192.0.2.11:15672/api/${path}`;
  return `curl -fsS -u ${LOGIN} -H content-type:application/json -X ${method} ${url} ${data}`;
}

const api = (...request: Parameters<typeof curl>) => on('hadoop001', curl(...request));

const permit = (vhost: string) =>
  api('PUT', `permissions/${vhost}/admin`, { configure: '.*', write: '.*', read: '.*' });

/** As the form of the management UI does. */
async function addVhost(name: string): Promise<void> {
  await api('PUT', `vhosts/${name}`, { default_queue_type: 'classic' });
  await permit(name);
}

const untilProtected = (vhost: string) =>
  until(
    () => api('GET', `policies/${vhost}`),
    (all) => all.includes('"ha-all-fallback"'),
    20,
  );

const queueOf = async (vhost: string, name: string) =>
  JSON.parse(await api('GET', `queues/${encodeURIComponent(vhost)}/${name}`));

const publish = (key: string) =>
  api('POST', 'exchanges/%2F/amq.default/publish', {
    properties: {},
    routing_key: key,
    payload: 'x',
    payload_encoding: 'string',
  });

async function setPolicies(vhost: string, prefix: string): Promise<void> {
  for (const [name, policy] of Object.entries(POLICIES).filter(([each]) => each.startsWith(prefix)))
    await api('PUT', `policies/${encodeURIComponent(vhost)}/${name}`, { ...policy, pattern: `^${name}\\.` });
}

async function client(phase: string, trials: readonly Trial[]): Promise<readonly unknown[]> {
  const command = [
    process.execPath,
    CLIENT,
    `amqp://${LOGIN}@${VIP}:${FRONT_PORT}`,
    phase,
    JSON.stringify(trials),
  ];
  const { code, stdout, stderr } = await tsPlay(['lab', 'enter', '--name', LAB, '--', ...command]);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

async function problems(): Promise<string> {
  const { events } = endedWith(2, await play('status.ts'));
  assert.doesNotMatch(JSON.stringify(events), /does not list: [^;]*ts-play-haproxy/);
  return events
    .flatMap((event) => (event.type === 'report' ? (Object(event.data).wrong ?? []) : []))
    .join('\n');
}

for (const image of (process.env['TS_PLAY_QUEUE_IMAGES'] ?? 'trixie,bookworm,forky').split(','))
  describe(`generated queues and policies with the default settings on ${image} @full`, function () {
    this.timeout('15m');

    const isFour = image !== 'bookworm';
    const trials: readonly Trial[] = ['none', ...Object.keys(POLICIES)].flatMap((policy, row) =>
      KINDS.map((kind, column) => ({
        vhost: VHOSTS[(row + column + Number(process.env['SEED'] ?? 1)) % VHOSTS.length] ?? '/',
        name: `${policy}.${kind}`,
        kind,
        ...(!isFour && { type: 'quorum' }),
      })),
    );
    // Only a classic queue keeps the messages of a delay queue.
    const plain = trials.map((each) => ({
      ...each,
      vhost: 'plain',
      type: each.kind === 'delay' ? 'classic' : 'quorum',
    }));
    const ofKind = (kind: Kind) => trials.filter((each) => each.kind === kind);

    before(async () => {
      await describeHosts(image, BROKERS);
      const listed = VHOSTS.slice(0, 2).map((vhost) => ({
        vhost,
        name: 'own-ttl',
        pattern: '^own-ttl\\.',
        ...POLICIES['own-ttl'],
      }));
      await setInventory(
        JSON.stringify({ rabbit_entities_vhosts: [{ name: 'listed' }], rabbit_entities_policies: listed }),
      );
      await succeeds('site.ts');
    });
    after(remove);

    it('are replicated also in a virtual host that was made by hand, and need one run of site.ts', async () => {
      await addVhost('by-hand');
      await untilProtected('by-hand');
      assertUnchanged(await succeeds('site.ts', '--role', 'ha-policy'));
      await setPolicies('by-hand', 'own');
      for (const vhost of VHOSTS) await setPolicies(vhost, 'app');
      await client('declare', trials);
      assert.match(
        await problems(),
        /overrides x-overflow or x-delivery-limit of these queues: .*none\.ring/,
      );
      await succeeds('site.ts');
      const converged = await succeeds('site.ts');
      assertUnchanged(converged);
      assert.doesNotMatch(JSON.stringify(converged.events), /ha-all-drop-head match/);
      const members = await on(
        'hadoop001',
        'rabbitmqctl -q --no-table-headers list_queues -p by-hand name members',
      );
      for (const line of members.trim().split('\n')) assert.equal(line.match(/rabbit@/g)?.length, 3, line);
    });

    it('show a client the same as a plain broker, where that loses nothing', async () => {
      // The watchdog leaves it alone, except for the default operator policy.
      const definitions = JSON.stringify({ vhosts: [{ name: 'plain' }] });
      await on(
        'hadoop001',
        `echo '${definitions}' >/tmp/plain.json; rabbitmqctl -q import_definitions /tmp/plain.json`,
      );
      await until(
        () => api('GET', 'vhosts'),
        (all) => all.includes('"plain"'),
        20,
      );
      await permit('plain');
      await api('DELETE', 'operator-policies/plain/ha-all-no-limit').catch(String);
      await setPolicies('plain', '');
      await client('declare', plain);
      const seen = await client('use', [...trials, ...plain]);
      const byName = (from: number) =>
        Object.fromEntries(trials.map(({ name }, at) => [name, seen[from + at]]));
      assert.deepEqual(byName(0), byName(trials.length));
      assert.deepEqual(
        KINDS.map((kind) => byName(0)[`none.${kind}`]),
        [
          null,
          isFour ? { deliveries: 21, dead: 1 } : { deliveries: 40, dead: 0 },
          { deliveries: 31, dead: 1 },
          [16, 17, 18, 19, 20],
          { wanted: 5, isReturned: true },
          0,
          20,
        ],
      );
      const requeued = plain.filter(({ kind }) => kind === 'requeued');
      assert.deepEqual(
        await client('recover', requeued),
        requeued.map(() => (isFour ? [] : ['key'])),
      );
      await api('DELETE', 'vhosts/plain');
    });

    it('keep what a plain broker drops, which status.ts reports and resend.ts sends again', async () => {
      const text = await problems();
      assert.match(text, /messages are parked in ts-play\.parked/);
      assert.doesNotMatch(text, /drop a message|overrides x-overflow|never reaches|accumulating|can expire/);
      for (const { vhost, name } of ofKind('unroutable'))
        await api('POST', `bindings/${encodeURIComponent(vhost)}/e/out.${name}/q/dead.${name}`, {
          routing_key: 'other',
        });
      const stillParked = async (...args: string[]) =>
        (await succeeds('resend.ts', ...args)).events
          .flatMap((event) => (event.type === 'report' && event.title === 'still parked' ? [event.text] : []))
          .join();
      assert.match(await stillParked('--queue', 'misspelt'), /: \d+/);
      assert.equal(await stillParked(), 'none');
      const lost = [...ofKind('requeued'), ...ofKind('unroutable')];
      const unroutable = [...Array(5).fill('wanted'), ...Array(40).fill('other')];
      assert.deepEqual(
        await client('recover', lost),
        lost.map(({ kind }) => (kind === 'requeued' ? ['key'] : unroutable)),
      );
      assertUnchanged(await succeeds('resend.ts'));
    });

    it('leave no expired delay queue, and name only the queues whose application prevents confirms', async () => {
      const names = async () =>
        JSON.parse(await api('GET', 'queues?columns=name')).map(({ name }: Trial) => name);
      await until(names, (all: string[]) => !all.some((name) => /^[\w-]+\.delay$/.test(name)), 60);
      const text = await problems();
      assert.match(text, /does not confirm the dead letters of these queues.*app-/);
      assert.doesNotMatch(text, /are parked|none\./);
      assertUnchanged(await succeeds('site.ts'));
    });

    it('lose no message of an expiring queue whose delay is in the message or in a policy, or that has none', async () => {
      const kinds = ['delayPerMessage', 'delayByPolicy', 'delayRedeclared'] as const;
      const delays = kinds.map((kind): Trial => ({ vhost: '/', name: kind, kind, type: 'quorum' }));
      await api('PUT', 'policies/%2F/delay', {
        pattern: '^delayByPolicy$',
        priority: 5,
        definition: {
          'message-ttl': 4000,
          expires: 8000,
          'dead-letter-exchange': '',
          'dead-letter-routing-key': 'dead.delayByPolicy',
        },
      });
      await client('declare', delays);
      assert.deepEqual(await client('use', delays), [20, 20, 20]);
    });

    it('report a single dead letter without a target, and deliver it after the workers have crashed', async () => {
      const declare = (name: string, more = {}) =>
        api('PUT', `queues/%2F/${name}`, { durable: true, arguments: { 'x-queue-type': 'quorum', ...more } });
      await declare('early', {
        'x-message-ttl': 1,
        'x-dead-letter-exchange': '',
        'x-dead-letter-routing-key': 'late',
      });
      await publish('early');
      await until(problems, (text) => /accumulating in these queues: [^\n]*early/.test(text), 60);
      await declare('late');
      const crash = 'supervisor:terminate_child(rabbit_sup, rabbit_fifo_dlx_sup).';
      await Promise.all(BROKERS.map((host) => on(host, `rabbitmqctl -q eval '${crash}'`)));
      const length = async () => (await queueOf('/', 'late')).messages;
      await until(length, (count) => count === 1, 30);
    });

    it('protect the queues of a new virtual host even before site.ts runs', async () => {
      const created = `${curl('PUT', 'vhosts/newest', { default_queue_type: 'classic' })} && ${curl('PUT', 'queues/newest/first', { durable: true })}`;
      await on('hadoop001', created);
      await untilProtected('newest');
      const replicas = ({ members, slave_nodes: mirrors = [] }: Record<string, string[]>) =>
        members?.length ?? mirrors.length + 1;
      await until(
        () => queueOf('newest', 'first'),
        (queue) => replicas(queue) === 3,
        30,
      );
      const trial: Trial = { vhost: 'newest', name: 'jobs', kind: 'requeued', type: 'quorum' };
      for (const phase of ['declare', 'use']) await client(phase, [trial]);
      await until(
        () => queueOf('newest', 'jobs'),
        ({ effective_policy_definition: keys }) => keys?.['dead-letter-strategy'] === 'at-least-once',
        20,
      );
      await succeeds('resend.ts');
      assert.deepEqual(await client('recover', [trial]), [['key']]);
    });

    it('leave the type of a virtual host that is imported with classic queues', async () => {
      const queue = {
        vhost: 'imported',
        name: 'urgent',
        durable: true,
        auto_delete: false,
        arguments: { 'x-max-priority': 5 },
      };
      await api('POST', 'definitions', { vhosts: [{ name: 'imported' }], queues: [queue] });
      await untilProtected('imported');
      await api('PUT', 'queues/imported/urgent', { durable: true, arguments: queue.arguments });
      assert.equal((await queueOf('imported', 'urgent')).type, 'classic');
      await api('DELETE', 'vhosts/imported');
    });

    it('keep a requeued message after the policy of an application has lost its dead-letter exchange', async () => {
      const trial: Trial = { vhost: '/', name: 'bereft', kind: 'requeued', type: 'quorum' };
      const setPolicy = (definition: object) =>
        api('PUT', 'policies/%2F/bereft', { pattern: '^bereft$', priority: 5, definition });
      await setPolicy({ 'dead-letter-exchange': 'amq.fanout' });
      await client('declare', [trial]);
      await succeeds('site.ts', '--role', 'ha-policy');
      await setPolicy({ 'message-ttl': 3_600_000 });
      await until(
        () => queueOf('/', trial.name),
        (queue) => !isFour || queue.operator_policy === 'ha-all-no-limit',
        20,
      );
      await client('use', [trial]);
      assert.deepEqual(await client('recover', [trial]), [['key']]);
    });

    it('keep a delay queue whose leader was frozen for longer than its expiry', async () => {
      const delay = {
        'x-expires': 12_000,
        'x-message-ttl': 600_000,
        'x-dead-letter-exchange': '',
        'x-dead-letter-routing-key': 'late',
      };
      const args = { ...delay, 'x-queue-type': 'quorum', 'x-queue-leader-locator': 'client-local' };
      await api('PUT', 'queues/%2F/frozen', { durable: true, arguments: args });
      await publish('frozen');
      const { leader } = await until(
        () => queueOf('/', 'frozen'),
        ({ messages }) => messages === 1,
        20,
      );
      const signal = (name: string) => `systemctl kill -s ${name} rabbitmq-server`;
      const host = String(leader).replace('rabbit@', '');
      await on(host, `${signal('STOP')}; sleep 30; ${signal('CONT')}; sleep 20`);
      await until(
        () => queueOf('/', 'frozen').catch(() => ({})),
        ({ online }) => online?.length === 3,
        60,
      );
      // The statistics can still include the count of the former leader.
      const request = { count: 5, ackmode: 'ack_requeue_false', encoding: 'auto' };
      assert.equal(JSON.parse(await api('POST', 'queues/%2F/frozen/get', request)).length, 1);
    });
  });

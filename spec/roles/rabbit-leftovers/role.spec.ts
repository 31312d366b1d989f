import assert from 'node:assert/strict';
import { definePlaybook, type Playbook } from '../../../lib/index.ts';
import { haPolicy } from '../../../roles/ha-policy/index.ts';
import { rabbitEntities } from '../../../roles/rabbit-entities/index.ts';
import { rabbitLeftovers } from '../../../roles/rabbit-leftovers/index.ts';
import { differences, endState } from './end-state.ts';
import { loadSite, Site, type Values } from './site.ts';

const policy = (name: string, definition: object = { 'message-ttl': 5 }) => ({
  name,
  pattern: name,
  definition,
});
const ONE = { rabbit_entities_policies: [policy('one')], rabbit_entities_plugins: ['rabbitmq_shovel'] };
const SHOP = {
  rabbit_entities_vhosts: [{ name: 'shop' }],
  rabbit_entities_queues: [{ name: 'in', vhost: 'shop' }],
};

describe('the role rabbit-leftovers @ci', () => {
  let playbook: Playbook;
  before(async () => {
    playbook = await loadSite();
  });

  async function siteAfter(...inventories: readonly Values[]): Promise<Site> {
    const site = new Site(playbook, '3.10.8');
    for (const values of inventories) await site.run(values);
    return site;
  }
  const names = (site: Site, kind: string) => site.metadata.all(kind).map(({ name }) => name);
  const hasAll = (site: Site) => {
    assert.deepEqual(names(site, 'policies').sort(), [
      'ha-all',
      'ha-all-dead-letters',
      'one',
      'one-dead-letters',
    ]);
    assert.ok(site.machine('one').plugins.has('rabbitmq_shovel'));
  };

  it('has no task in a run without changes, and none after it has removed something', async () => {
    const site = await siteAfter(ONE, ONE);
    assert.deepEqual(site.tidied, []);
    assert.deepEqual((await site.run({})).tidied.slice(0, 3), [
      'definitions saved',
      'definitions saved',
      'policy one on / absent',
    ]);
    assert.deepEqual((await site.run({})).tidied, []);
  });

  it('writes no record for what exists, as after an earlier release, and so never removes it', async () => {
    const site = await siteAfter(ONE);
    site.metadata.made = undefined;
    for (const { record } of site.machines) record.clear();
    await site.run({ ...ONE, rabbit_entities_policies: [policy('one', { 'message-ttl': 9 })] });
    assert.equal(site.metadata.made, undefined);
    hasAll(await site.run({}));
  });

  it('does not take for its own what others made again after it was removed', async () => {
    const site = await siteAfter(ONE, {});
    site.metadata.put('policies', { ...policy('one'), vhost: '/' });
    assert.ok(names(await site.run({}), 'policies').includes('one'));
  });

  it('removes nothing with rabbit_leftovers_keep, or while a host is left out', async () => {
    const site = await siteAfter(ONE, { rabbit_leftovers_keep: true });
    assert.deepEqual(
      differences(site, endState(await siteAfter({}))).map((text) => text.replace(/: [[e].*/, '')),
      ['policies "/" "one-dead-letters"', 'policies "/" "one"', 'one: plugin rabbitmq_shovel'],
    );
    hasAll(await site.run({}, { limit: 'one,three' }));
    assert.match(site.warnings.join(), /stay until a run succeeds on two too/);
  });

  it('neither records nor removes in a playbook that gives the roles variables', async () => {
    const roles = [
      haPolicy(),
      rabbitEntities({ rabbit_entities_global_parameters: [{ name: 'own', value: 1 }] }),
      rabbitLeftovers(),
    ];
    const site = await siteAfter(ONE);
    hasAll(
      await site.run({}, { playbook: definePlaybook({ plays: [{ name: 'own', hosts: 'brokers', roles }] }) }),
    );
    assert.deepEqual(names(await site.run({}), 'global_parameters'), ['own']);
  });

  it('removes only what an inventory with the same owner has created', async () => {
    const [first, second] = [{ rabbit_leftovers_owner: 'first' }, { rabbit_leftovers_owner: 'second' }];
    const site = await siteAfter({ ...ONE, ...first }, second, {});
    hasAll(site);
    await site.run(first);
    assert.deepEqual(names(site, 'policies').sort(), ['ha-all', 'ha-all-dead-letters']);
    assert.ok(!site.machine('one').plugins.has('rabbitmq_shovel'));
    assert.deepEqual((await site.run(first)).tidied, []);
    hasAll(await siteAfter(ONE, second));
  });

  it('leaves a record of another format alone', async () => {
    const site = await siteAfter(ONE);
    site.metadata.made = { format: 2, things: site.metadata.made?.things ?? [] };
    assert.ok(names(await site.run({}), 'policies').includes('one'));
    assert.match(site.warnings.join(), /ts-play-made has another format/);
  });

  it('names data with the list that deletes it, and forgets it then', async () => {
    const site = await siteAfter(SHOP, {});
    assert.deepEqual(
      site.warnings.flatMap(
        (text) => /: (.*)\. To delete them, add them to (\w+)/.exec(text)?.slice(1) ?? [],
      ),
      [
        ...['"shop"', 'rabbit_entities_vhosts_absent'],
        ...['{"name":"in","vhost":"shop"}', 'rabbit_entities_queues_absent'],
      ],
    );
    await site.run({ rabbit_entities_vhosts_absent: ['shop'] });
    assert.doesNotMatch(String(site.metadata.made?.things), /shop/);
    assert.deepEqual(differences(site, endState(await siteAfter({}))), []);
  });

  it('takes the mirrors from queues only if a policy takes over', async () => {
    const site = await siteAfter(SHOP, { ...SHOP, ha_policy_name: 'two' });
    assert.deepEqual(new Set(names(site, 'policies')), new Set(['two', 'two-dead-letters', 'two-fallback']));
  });

  it('keeps a firewall rule until a full run', async () => {
    const site = await siteAfter({ haproxy_front_port: 5690 });
    const isOpen = () => site.machine('one').rules.some((rule) => rule.includes('5690'));
    await site.run({}, { roles: ['rabbit-leftovers'] });
    assert.ok(isOpen());
    await site.run({});
    assert.ok(!isOpen());
  });

  const ROUTED = {
    rabbit_entities_queues: [{ name: 'orders' }],
    rabbit_entities_exchanges: [{ name: 'inner' }],
    rabbit_entities_bindings: [
      { source: 'amq.topic', destination: 'inner', destination_type: 'exchange' },
      { source: 'inner', destination: 'orders' },
    ],
  };

  it('keeps and names the whole route to a queue that stays', async () => {
    const site = await siteAfter(ROUTED, {});
    assert.deepEqual([site.metadata.all('bindings').length, names(site, 'exchanges')], [2, ['inner']]);
    assert.match(site.warnings.join(), /because their queues stay: .*"destination":"orders"/);
  });

  it('keeps the route to a queue that existed before the inventory listed it', async () => {
    const site = await siteAfter({ rabbit_entities_queues: ROUTED.rabbit_entities_queues });
    site.metadata.made = undefined;
    await site.run(ROUTED);
    assert.equal((await site.run({})).metadata.all('bindings').length, 2);
  });

  it('removes the route when that queue is deleted or listed again', async () => {
    for (const list of ['rabbit_entities_queues_absent', 'rabbit_entities_queues']) {
      const site = await siteAfter(ROUTED, {}, { [list]: [{ name: 'orders' }] });
      assert.deepEqual([site.metadata.all('bindings'), names(site, 'exchanges')], [[], []], list);
      assert.doesNotMatch(site.warnings.join(), /stop receiving/, list);
    }
  });

  it('warns when it removes a binding of a queue that is neither listed nor recorded', async () => {
    const site = await siteAfter({ ...ROUTED, rabbit_entities_queues: [] }, {});
    assert.deepEqual(site.metadata.all('bindings'), []);
    assert.match(site.warnings.join(), /stop receiving messages.*"destination":"orders"/);
    assert.doesNotMatch(site.warnings.join(), /"destination":"inner"/);
  });

  it('keeps an exchange with a binding of others', async () => {
    const binding = {
      vhost: '/',
      destination: 'q',
      destination_type: 'queue',
      routing_key: '',
      arguments: {},
    };
    const site = await siteAfter({
      rabbit_entities_exchanges: [{ name: 'ours' }, { name: 'shared' }],
      rabbit_entities_bindings: [{ ...binding, source: 'ours' }],
    });
    site.metadata.put('bindings', { ...binding, source: 'shared' });
    assert.deepEqual(names(await site.run({}), 'exchanges'), ['shared']);
    assert.match(site.warnings.join(), /"shared".* rabbit_entities_exchanges_absent/);
  });

  it('keeps the way of dead letters and unroutable messages for what stays', async () => {
    const site = await siteAfter({
      rabbit_entities_exchanges: ['dead', 'behind', 'other', 'unused', 'unfed'].map((name) => ({ name })),
      rabbit_entities_bindings: [
        { source: 'dead', destination: 'behind', destination_type: 'exchange' },
        { source: 'behind', destination: 'q' },
        { source: 'unused', destination: 'q' },
      ],
    });
    const feeder = (what: string, name: string, to: string) => ({ what, vhost: '/', name, to });
    site.feeders = [
      feeder('queue', 'theirs', 'dead'),
      feeder('exchange', 'behind', 'other'),
      feeder('exchange', 'unused', 'unfed'),
    ];
    assert.deepEqual(names(await site.run({}), 'exchanges').sort(), ['behind', 'dead', 'other']);
    assert.deepEqual(
      site.metadata
        .all('bindings')
        .map(({ source }) => source)
        .sort(),
      ['behind', 'dead'],
    );
    assert.match(site.warnings.join(), /dead letters.*"dead"/);
    site.feeders = [];
    assert.deepEqual(differences(await site.run({}), endState(await siteAfter({}))), []);
  });

  it('keeps an exchange that may hold delayed messages', async () => {
    const delayed = { name: 'later', type: 'x-delayed-message', arguments: { 'x-delayed-type': 'direct' } };
    const site = await siteAfter({ rabbit_entities_exchanges: [delayed, { name: 'now' }] }, {});
    assert.deepEqual(names(site, 'exchanges'), ['later']);
  });

  it('does not take a missing definitions file for an empty one', async () => {
    const site = await siteAfter(ONE);
    const plays = [{ name: 'alone', hosts: 'brokers', roles: [rabbitLeftovers()] }];
    await assert.rejects(
      site.run({ rabbit_entities_definitions: ['/nowhere.json'] }, { playbook: definePlaybook({ plays }) }),
      /nowhere.json can't be imported/,
    );
    hasAll(site);
  });

  it('keeps a plugin until nothing needs it', async () => {
    const site = await siteAfter(ONE);
    const item = { what: 'parameter', vhost: '/', component: 'shovel', name: 'theirs' };
    site.dependents = [{ plugin: 'rabbitmq_shovel', item }];
    assert.ok((await site.run({})).machine('one').plugins.has('rabbitmq_shovel'));
    assert.match(site.warnings.join(), /rabbitmq_shovel stays enabled.* the parameter theirs on \//);
    site.dependents = [];
    assert.ok(!(await site.run({})).machine('one').plugins.has('rabbitmq_shovel'));
  });

  it('keeps what has only moved to another variable, or is written in another order', async () => {
    const binding = (table: object) => [{ source: 'amq.headers', destination: 'q', arguments: table }];
    const site = await siteAfter(
      { ...ONE, rabbit_entities_bindings: binding({ a: 1, b: 2 }) },
      {
        ha_policy_name: 'one',
        rabbit_entities_policies: [policy('ha-all')],
        rabbit_plugins: ['rabbitmq_management', 'rabbitmq_prometheus', 'rabbitmq_shovel'],
        rabbit_entities_bindings: binding({ b: 2, a: 1 }),
      },
    );
    assert.deepEqual(site.tidied, []);
  });

  it('names a default queue type that RabbitMQ 3.10 can’t change', async () => {
    const shop = (more: object) => ({ rabbit_entities_vhosts: [{ name: 'shop', ...more }] });
    const site = await siteAfter(shop({ default_queue_type: 'quorum' }), shop({}));
    assert.match(site.warnings.join(), /shop keeps its default queue type, because RabbitMQ 3\.10\.8/);
  });

  it('keeps a line of /etc/hosts that a name depends on, and a firewall rule of others', async () => {
    const site = await siteAfter({ rabbit_hosts_entries: true, rabbit_firewall_admins: ['10.0.0.0/8'] });
    const { files, record } = site.machine('one');
    files.set('/etc/hosts', `${files.get('/etc/hosts')}127.0.1.1 three.example three\n`);
    for (const row of record) if (row.includes('15672')) record.delete(row);
    await site.run({ rabbit_hosts_entries: false });
    assert.equal(files.get('/etc/hosts'), '192.0.2.13 three\n127.0.1.1 three.example three\n');
    assert.match(site.warnings.join(), /one: the line "192\.0\.2\.13 three" stays/);
    assert.ok(site.machine('one').rules.includes('15672/tcp from 10.0.0.0/8'));
    assert.ok(!site.machine('one').rules.includes('8100/tcp from 10.0.0.0/8'));
  });
});

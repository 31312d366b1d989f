import assert from 'node:assert/strict';
import { connectLocal, parseInventory, run } from '../../../lib/index.ts';
import { layOut } from '../../../lib/testing/index.ts';
import type { Entities } from '../../../roles/domain/rabbitmq/entities/entities.ts';
import { askHealth, type Health } from '../../../roles/domain/rabbitmq/health/health.ts';
import type { Live, Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import { parseNetwork } from '../../../roles/keepalived-build/network.ts';
import { siteOf } from '../../../roles/keepalived-build/site.ts';
import { askTopology, type Topology } from '../../../roles/rabbit-adopt/entities/topology.ts';
import { rabbitAdopt } from '../../../roles/rabbit-adopt/index.ts';
import { askFronts } from '../../../roles/rabbit-adopt/proxies/facts.ts';
import { rabbitJoin } from '../../../roles/rabbit-join/index.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';
import { answer, down, running, user } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { a, b, health, queue } from '../domain/rabbitmq/views.ts';
import { haproxyWith, known as proxyTarget } from '../haproxy-build/hosts.ts';
import { holder, keepalivedWith, proxies } from '../keepalived-build/hosts.ts';

const MEMBERS = ['rabbit@a', 'rabbit@b', 'rabbit@c'];
const all = { configure: '.*', write: '.*', read: '.*' };

/** A hand-built cluster, with an application. */
const cluster: Partial<Live> = {
  members: MEMBERS,
  ram: ['rabbit@b'],
  clusterName: 'rabbit@a',
  vhosts: ['/', 'shop'],
  users: [
    user('guest', 'guest'),
    user('ops', 'do-not-show'),
    user('app', 'do-not-show', []),
    user('ts-play-haproxy', 'do-not-show', ['management']),
  ],
  permissions: [
    { user: 'ops', vhost: '/', ...all },
    { user: 'app', vhost: 'shop', ...all },
  ],
  policies: [
    {
      vhost: '/',
      name: 'ha-all',
      pattern: '^',
      applyTo: 'all',
      priority: 0,
      definition: { 'ha-mode': 'all' },
    },
  ],
  queues: 2,
  applications: ['rabbit', 'rabbitmq_management'],
};
const plugins = ['rabbitmq_management'];
const member = (host: string): Snapshot => {
  const node = running(host, cluster);
  return { ...node, disk: { ...node.disk, plugins } };
};
const INSTALLED = [
  'login=root',
  'package=3.10.8-1',
  'manager=apt',
  'packaged=1:25.2.3',
  'erlang=25.2.3',
  'enabled=enabled',
  'file /etc/rabbitmq/rabbitmq.conf',
  'setting heartbeat',
  'read /etc/rabbitmq/rabbitmq.conf',
].join('\n');

const none = { total: 0, first: [] };
const NO_TOPOLOGY: Topology = { queues: none, exchanges: none, bindings: none };

/** What a broker with this report contains. */
const stateOf = (live?: Live): Entities =>
  entities({
    vhosts: (live?.vhosts ?? []).map((name) => ({
      name,
      description: '',
      tags: [],
      defaultQueueType: live?.defaultQueueTypes?.[name] ?? null,
    })),
    users: (live?.users ?? []).map((each) => ({ ...each, limits: {} })),
    permissions: live?.permissions ?? [],
    policies: (live?.policies ?? []).map(({ applyTo, ...rest }) => ({ ...rest, 'apply-to': applyTo })),
  });

async function adopted(
  nodes: Readonly<Record<string, Snapshot>>,
  installed: Readonly<Record<string, string>> = {},
  fronts: Readonly<Record<string, string>> = {},
  given = '',
  contents: Partial<Entities> = {},
  topology: Partial<Topology> = {},
  queues: Health['queues'] = [queue()],
) {
  const inventory = parseInventory(
    `all: { hosts: { ${Object.keys(nodes)
      .map((name) => `${name}: { ansible_host: 192.0.2.1, ansible_ssh_pass: do-not-show${given} }`)
      .join(', ')} } }`,
    'hosts.yml',
  );
  const { reports, titles } = await layOut(rabbitAdopt(), {
    inventory,
    answer(host, { name }) {
      const node = nodes[host];
      if (name === askTopology.name) return packed({ ...NO_TOPOLOGY, ...topology });
      if (name === 'entities of the cluster') return packed({ ...stateOf(node?.live), ...contents });
      if (name === askHealth.name) return node && packed(health({ queues }));
      if (name === askFronts.name) return fronts[host] ?? '';
      return /^installed (software|broker)/.test(name)
        ? (installed[host] ?? INSTALLED)
        : node && answer(node);
    },
  });
  assert.ok(Object.values(titles).every((tasks) => tasks.length === 0));
  const [{ text } = { text: '' }] = reports;
  assert.doesNotMatch(JSON.stringify(reports), /do-not-show|3q2\+7/, 'a secret');
  return { text, inventory: parseInventory(text, 'inventory.yml') };
}

describe('the role rabbit-adopt', () => {
  const three = { a: member('a'), b: member('b'), c: member('c') };

  it('writes an inventory whose variables restart nothing, and lists the changes', async () => {
    const { text, inventory } = await adopted(three);
    assert.deepEqual(inventory.groups.get('brokers'), ['a', 'b', 'c']);
    assert.deepEqual(inventory.groups.get('proxies'), []);
    assert.deepEqual(inventory.hosts.get('a')?.vars, {
      ansible_host: '192.0.2.1',
      ansible_user: 'root',
      rabbit_plugins: plugins,
      rabbit_failover: 'standard',
      rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'],
      rabbit_cluster_name: 'rabbit@a',
      rabbit_admin_user: 'ops',
      rabbit_admin_password: null,
      rabbit_admin_permissions: 'keep',
      rabbit_guest: 'keep',
      rabbit_config_partition_handling: 'keep',
      ha_policy_mode: 'keep',
      rabbit_entities_vhosts: [{ name: '/' }, { name: 'shop' }],
      rabbit_entities_users: [{ name: 'app' }],
      rabbit_entities_permissions: [{ user: 'app', vhost: 'shop', ...all }],
      rabbit_entities_policies: [
        {
          vhost: '/',
          name: 'ha-all',
          pattern: '^',
          apply_to: 'all',
          priority: 0,
          definition: { 'ha-mode': 'all' },
        },
      ],
    });
    assert.equal(inventory.hosts.get('b')?.vars['rabbit_node_type'], 'ram');
    assert.match(text, /rabbit_admin_permissions: keep +# ops does not have all permissions on shop$/m);
    assert.match(
      text,
      /would change this:\n# - a, b, c: the watchdog is installed.*\n.*\/etc\/hosts.*\n.*automatic updates.*\n\n/,
    );
    assert.doesNotMatch(text, /Shadowed/);
    assert.match(text, /# - settings on a, b, c in \/etc\/rabbitmq\/rabbitmq\.conf: heartbeat$/m);
    for (const line of text.split('\n').filter((each) => /^ {8}/.test(each))) assert.match(line, / {2}# \S/);
  });

  it('copies how the given inventory connects, without passwords', async () => {
    const jump = '-o ProxyCommand="sshpass -p do-not-show ssh jump -W %h:%p"';
    const given = {
      ansible_user: 'deploy',
      ansible_ssh_port: 2222,
      ansible_ssh_common_args: '-J jump.example.com',
      ansible_private_key_file: '~/.ssh/mq',
      ansible_become_method: 'su',
      ansible_host_key_checking: false,
    };
    const become = { ansible_become_pass: 'do-not-show', ansible_ssh_extra_args: jump };
    const { text, inventory } = await adopted(
      three,
      {},
      {},
      Object.entries({ ...given, ...become })
        .map(([name, value]) => `, ${name}: ${JSON.stringify(value)}`)
        .join(''),
    );
    const { vars = {} } = inventory.hosts.get('a') ?? {};
    const copied = Object.keys(vars).filter((name) => name.startsWith('ansible_'));
    assert.deepEqual(Object.fromEntries(copied.map((name) => [name, vars[name]])), {
      ansible_host: '192.0.2.1',
      ansible_ssh_extra_args: null,
      ...given,
    });
    assert.match(text, /ansible_ssh_extra_args: +# FILL IN the value of the given inventory/m);
  });

  it('writes what the cluster contains as variables that change nothing, without secrets', async () => {
    const at = { vhost: 'shop' };
    const lasting = { durable: true, auto_delete: false };
    const upstream = (uri: string) => ({ ...at, component: 'federation-upstream', value: { uri } });
    const limit = { pattern: '^', definition: { 'max-length': 5 }, priority: 0, 'apply-to': 'queues' };
    const state = {
      topicPermissions: [{ ...at, user: 'app', exchange: 'in', write: '^a', read: '' }],
      parameters: [
        { ...at, component: 'vhost-limits', name: 'limits', value: { 'max-queues': 9 } },
        { ...at, component: 'operator_policy', name: 'limit', value: limit },
        { ...upstream('amqp://mq.example.com'), name: 'open' },
        { ...upstream('amqp://u:do-not-show@mq.example.com'), name: 'closed' },
        { ...upstream('amqp://mq.example.com?password=do-not-show'), name: 'query' },
      ],
      globalParameters: [
        { name: 'cluster_name', value: 'rabbit@a' },
        { name: 'cluster_tags', value: [] },
        { name: 'motd', value: '{{ x }}' },
      ],
      exchanges: [{ ...at, ...lasting, name: 'in', type: 'topic', internal: false, arguments: {} }],
      queues: [
        { ...at, ...lasting, name: 'old', type: 'rabbit_mqtt_qos0_queue', arguments: {} },
        {
          ...{ ...at, ...lasting, name: 'orders', type: 'rabbit_quorum_queue' },
          arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 5 },
        },
      ],
      bindings: [
        {
          ...at,
          source: 'in',
          destination: 'orders',
          destination_type: 'queue',
          routing_key: 'a.#',
          arguments: {},
        },
      ],
    } as const;
    const { text, inventory } = await adopted(three, {}, {}, '', state);
    const vars = inventory.hosts.get('a')?.vars ?? {};
    const found = Object.keys(vars).filter((name) => name.startsWith('rabbit_entities_'));
    assert.deepEqual(
      Object.fromEntries(found.slice(3).map((name) => [name.slice('rabbit_entities_'.length), vars[name]])),
      {
        topic_permissions: state.topicPermissions,
        parameters: state.parameters.slice(1, 3),
        global_parameters: [{ name: 'motd', value: '{{ x }}' }],
        policies: vars['rabbit_entities_policies'],
      },
    );
    // What applications declare themselves has no effect until a person removes the `#`.
    for (const item of [
      'exchanges: +#.*\n {8}# {3}- \\{ name: in, vhost: shop, type: topic \\}',
      'queues: +#.*\n {8}# {3}- \\{ name: orders, vhost: shop, type: quorum, arguments: \\{ x-delivery-limit: 5 \\} \\}',
      'bindings: +#.*\n {8}# {3}- \\{ vhost: shop, source: in, destination: orders, destination_type: queue, routing_key: "a.#" \\}',
    ])
      assert.match(text, new RegExp(`^ {8}# rabbit_entities_${item}`, 'm'));
    assert.deepEqual(vars['rabbit_entities_vhosts'], [
      { name: '/' },
      { name: 'shop', limits: { 'max-queues': 9 } },
    ]);
    for (const name of ['closed', 'query'])
      assert.match(
        text,
        new RegExp(`- parameters: federation-upstream ${name} on shop: it may contain a password$`, 'm'),
      );
    assert.match(text, /name: motd, value: .*!unsafe "/);
    assert.match(text, /# - queues: old on shop: the variable does not accept its type$/m);
  });

  it('only names the queues of a cluster that has very many', async () => {
    const first = Array.from({ length: 100 }, (_, i) => ({ vhost: '/', name: `q${i}` }));
    const queues = first.map((each) => ({
      ...{ ...each, type: 'rabbit_classic_queue', durable: true, auto_delete: false, arguments: {} },
    }));
    const { text, inventory } = await adopted(
      three,
      {},
      {},
      '',
      { queues },
      { queues: { total: 9000, first } },
    );
    assert.match(text, /# - 9000 queues, too many for .*: q0 on \/, .*, q19 on \/, and 8980 more$/m);
    assert.equal(inventory.hosts.get('a')?.vars['rabbit_entities_queues'], undefined);
  });

  it('lists the versions of all programs, and how they are installed', async () => {
    const front = 'front haproxy /opt/haproxy/sbin/haproxy\nversion 2.6.12\nconfig /etc/h.cfg';
    const { text } = await adopted(three, { c: 'login=root\nerlang=26.1' }, { a: front });
    assert.match(text, /^# - a, b: RabbitMQ 3\.10\.8-1 from a package, Erlang 25\.2\.3 from a package$/m);
    assert.match(text, /^# - c: RabbitMQ without a package, Erlang 26\.1 without a package$/m);
    assert.match(text, /^# - a: HAProxy 2\.6\.12 \(\/opt\/haproxy\/sbin\/haproxy\)$/m);
  });

  it('lists the queues that get more members', async () => {
    const thin = queue({ name: 'thin', members: [a, b], online: [a, b] });
    const { text } = await adopted(three, {}, {}, '', {}, {}, [queue(), thin]);
    assert.match(text, /^# - these queues get their missing members: thin$/m);
  });

  it('lists where settings are, also in the old format and in the environment', async () => {
    const files = [
      'file /etc/rabbitmq/rabbitmq-env.conf',
      'setting RABBITMQ_MNESIA_BASE',
      'file /etc/rabbitmq/rabbitmq.config',
      'file /etc/rabbitmq/conf.d/empty.conf',
      'read /etc/rabbitmq/rabbitmq.config',
    ];
    const { text } = await adopted(three, { a: ['login=root', 'package=3.10.8-1', ...files].join('\n') });
    assert.match(text, /settings on a in \/etc\/rabbitmq\/rabbitmq-env\.conf: RABBITMQ_MNESIA_BASE$/m);
    assert.match(text, /rabbitmq\.config \(the old format; .* then delete it on the hosts\)$/m);
    assert.doesNotMatch(text, /empty\.conf/);
  });

  it('writes an inventory that site.ts refuses until the password is filled in', async () => {
    const { text } = await adopted(three);
    const inventory = (filled: string) =>
      parseInventory(
        text.replace('rabbit_admin_password:', `rabbit_admin_password: ${filled}`),
        'inventory.yml',
      );
    const planned = (filled: string) =>
      layOut(rabbitJoin(), { inventory: inventory(filled), hosts: 'brokers', answer: () => null });
    await assert.rejects(planned(''), {
      what: /rabbit_admin_password .*must be string/,
      why: /^it is empty/,
    });
    await planned('secret');
  });

  it('names members on other hosts, and hosts outside of the cluster', async () => {
    const { text, inventory } = await adopted({
      a: member('a'),
      b: member('b'),
      d: down('d', [], 0, false),
    });
    assert.deepEqual(inventory.groups.get('brokers'), ['a', 'b']);
    assert.match(text, /# - rabbit@c is a member, but no given host has it/);
    assert.match(text, /# - d is not a member of this cluster$/m);
  });

  it('keeps the HAProxy and Keepalived of others, also on a host without a broker', async () => {
    const proxy = `front haproxy /usr/sbin/haproxy
config /etc/haproxy/haproxy.cfg
address 0.0.0.0:5671
front keepalived /usr/sbin/keepalived
config /etc/keepalived/keepalived.conf
text vrrp_instance VI_1 {
text     priority 100
text     virtual_ipaddress {
text         192.0.2.200/24
text         2001:db8::200
text     }
text }`;
    const { text, inventory } = await adopted(
      { ...three, lb: down('lb', [], 0, false) },
      {},
      { a: proxy, lb: proxy },
    );
    assert.deepEqual(inventory.groups.get('proxies'), ['a', 'lb']);
    const { haproxy_install, keepalived_install, keepalived_vips, ansible_user, rabbit_plugins } =
      inventory.hosts.get('lb')?.vars ?? {};
    assert.deepEqual(
      { haproxy_install, keepalived_install, keepalived_vips, ansible_user, rabbit_plugins },
      {
        haproxy_install: 'keep',
        keepalived_install: 'keep',
        keepalived_vips: ['192.0.2.200/24'],
        ansible_user: 'root',
        rabbit_plugins: undefined,
      },
    );
    assert.doesNotMatch(text, /lb is not a member/);
    assert.match(text, /# - lb: HAProxy listens on 0\.0\.0\.0:5671$/m);
    assert.match(text, /# - a, lb: \/etc\/keepalived\/keepalived\.conf: .*: the address 2001:db8::200$/m);
  });

  it('keeps a broker that does not run as a service or is not packaged, and lists the changes', async () => {
    const { text, inventory } = await adopted(
      { ...three, a: { ...member('a'), unit: 'inactive' } },
      { c: 'login=root\nenabled=disabled\ncookie=600 rabbitmq rabbitmq\nweak=yes' },
    );
    assert.match(text, /rabbit_service: keep +# started by hand; the service rabbitmq-server is inactive$/m);
    const both = await adopted(
      { a: { ...member('a'), unit: 'failed' } },
      { a: 'login=root\nenabled=disabled' },
    );
    assert.match(both.text, /the service rabbitmq-server is failed and does not start at boot$/m);
    assert.match(text, /rabbit_service: keep +# the service rabbitmq-server does not start at boot$/m);
    assert.match(
      text,
      /^# - c: the Erlang cookie gets 400 rabbitmq rabbitmq instead of 600 rabbitmq rabbitmq$/m,
    );
    assert.match(text, /^# - c: the weak Erlang cookie is replaced/m);
    assert.match(text, /^# - a, b, c: the watchdog is installed/m);
    assert.equal(inventory.hosts.get('b')?.vars['rabbit_service'], undefined);
    assert.equal(inventory.hosts.get('c')?.vars['rabbit_install'], false);
    assert.equal(inventory.hosts.get('c')?.vars['erlang_install'], false);
    assert.equal(inventory.hosts.get('b')?.vars['rabbit_install'], undefined);
  });

  it('reads the HAProxy and Keepalived that ts-play built back into variables', async () => {
    const [first, second] = proxies;
    const network = parseNetwork(`2: eth0    inet ${first.address}/24 scope global eth0
route
name ${first.name}
${first.address} STREAM ${first.name}
name ${second.name}
${second.address} STREAM ${second.name}`);
    const priorities = new Map([
      [first.name, 254],
      [second.name, 200],
    ]);
    const own = (text: string) => text.replaceAll(/^/gm, 'own ');
    const front = [
      'front haproxy /usr/app/haproxy/2.6.12-ab/sbin/haproxy',
      'config /usr/app/haproxy/etc/haproxy.cfg',
      'follows',
      own(haproxyConfig(haproxyWith(), [proxyTarget('a', '198.51.100.1'), proxyTarget('b', '192.0.2.1')])),
      'stats ops',
      'front keepalived /usr/sbin/keepalived',
      'config /etc/keepalived/keepalived.conf',
      own(keepalivedConfig(keepalivedWith(), siteOf(holder(first), network, proxies, priorities))),
    ].join('\n');
    const { text, inventory } = await adopted(three, {}, { a: front });
    const { haproxy_use_installed, haproxy_stats_user, keepalived_install, keepalived_vips, ...vars } =
      inventory.hosts.get('a')?.vars ?? {};
    assert.deepEqual([haproxy_use_installed, haproxy_stats_user], ['2.6.12-ab', 'ops']);
    assert.deepEqual([keepalived_install, keepalived_vips], ['package', ['192.0.2.200/24']]);
    assert.equal(vars['haproxy_backend_address'], '198.51.100.1');
    assert.match(text, /^# - a: the proxy is reloaded if/m);
    assert.equal(inventory.hosts.get('b')?.vars['haproxy_backend_address'], undefined);
    assert.match(text, /haproxy_stats_password: +# FILL IN the password of ops for the stats page$/m);
  });

  it('says on a proxy with only HAProxy that Keepalived does not run', async () => {
    const { text, inventory } = await adopted(
      three,
      {},
      { a: 'front haproxy /usr/sbin/haproxy\nconfig /etc/h.cfg' },
    );
    assert.match(text, /keepalived_install: keep +# it does not run on this host$/m);
    assert.equal(inventory.hosts.get('a')?.vars['keepalived_vips'], undefined);
  });

  it('keeps the files that ts-play wrote for another inventory', async () => {
    const nodes = { a: member('a'), b: member('b'), c: member('c') };
    const { inventory } = await adopted(nodes, { b: `${INSTALLED}\nwritten=/etc/rabbitmq/advanced.config` });
    assert.deepEqual(inventory.hosts.get('b')?.vars['rabbit_config_keep'], [
      '/etc/rabbitmq/rabbitmq.conf',
      '/etc/rabbitmq/advanced.config',
    ]);
    assert.doesNotMatch((await adopted(nodes)).text, /rabbit_config_keep.*advanced/);
  });

  it('lists what else is in the cluster, and shortens long lists', async () => {
    const policy = { vhost: '/', pattern: '^', applyTo: 'queues', priority: 1, definition: {} };
    const names = Array.from({ length: 120 }, (_, i) => `app${i}`);
    const odd: Partial<Live> = {
      ...cluster,
      users: [user('ops', 'p'), ...names.map((name) => user(name, 'p', []))],
      policies: ['one', 'two'].map((name) => ({ ...policy, name })),
      defaultQueueTypes: { '/': null, shop: 'quorum' },
      partitionHandling: null,
    };
    const { text } = await adopted(
      { a: running('a', odd), b: running('b', odd), c: { ...down('c', MEMBERS, 1), unit: 'failed' } },
      { a: 'login=root\nfile /etc/rabbitmq/advanced.config' },
    );
    assert.match(text, /# c: the broker is started$|# - c: the broker is started$/m);
    assert.match(text, / c: +# rabbit@c, not running$/m);
    assert.match(text, /^# - on \/, the policies one and two match the same queues with the same priority/m);
    assert.match(text, /ha_policy_mode: keep +# there are 2 policies$/m);
    assert.match(text, /partition_handling: keep +# a runs with the default$/m);
    assert.match(text, /# - 120 users, too many for rabbit_entities_users: app0, .*, app19, and 100 more$/m);
    assert.match(text, /- { name: shop, default_queue_type: quorum } +# rabbitmqctl list_vhosts$/m);
    assert.match(
      text,
      /advanced\.config \(to let site\.ts manage it, .* set rabbit_config_advanced_file\)$/m,
    );
  });

  it('reads a broker that can report little about itself', async () => {
    const unknown = {
      version: null,
      clusterName: null,
      users: null,
      vhosts: null,
      policies: null,
      operatorPolicies: null,
      permissions: null,
      defaultQueueTypes: null,
    };
    const { text, inventory } = await adopted({ a: running('a', unknown) }, { a: 'login=root' });
    assert.match(text, /^# The cluster rabbit@a: RabbitMQ \? on one node, as ts-play found it\.$/m);
    assert.equal(inventory.hosts.get('a')?.vars['rabbit_cluster_name'], undefined);
    assert.equal(inventory.hosts.get('a')?.vars['rabbit_admin_user'], 'admin');
    assert.doesNotMatch(text, /Also in the cluster/);
  });

  it('keeps names with special characters on one line, as strings', async () => {
    const odd = running('a', { clusterName: 'yes', users: [user('x # y: "z"\nall:', 'p')] });
    const { inventory } = await adopted({ a: odd });
    assert.equal(inventory.hosts.get('a')?.vars['rabbit_cluster_name'], 'yes');
    assert.equal(inventory.hosts.get('a')?.vars['rabbit_admin_user'], 'x # y: "z"\nall:');
  });

  it('chooses guest only if there is no other administrator', async () => {
    const { text, inventory } = await adopted({ a: running('a') });
    assert.equal(inventory.hosts.get('a')?.vars['rabbit_admin_user'], 'guest');
    assert.match(text, /# FILL IN the current password of guest; site\.ts replaces the default one/);
    const without = await adopted({ a: running('a', { users: [user('admin', 'p', [])] }) });
    assert.equal(without.inventory.hosts.get('a')?.vars['rabbit_admin_user'], 'ts-play');
    assert.match(without.text, /# - the administrator ts-play is created$/m);
  });

  it('refuses hosts without a running broker, and hosts of two clusters', async () => {
    await assert.rejects(adopted({ a: down('a', ['rabbit@a'], 1) }), /no host has a running broker/);
    const other = running('b', { queues: 1 });
    await assert.rejects(adopted({ a: running('a', { queues: 1 }), b: other }), {
      what: 'these hosts belong to 2 different clusters',
      next: /-i 'a,' or -i 'b,'/,
    });
  });

  it('reads a host without RabbitMQ', async () => {
    const events: unknown[] = [];
    const result = await run(
      { plays: [{ name: 'read', hosts: 'all', roles: [rabbitAdopt()] }] },
      {
        inventory: parseInventory('all: { hosts: { h1: } }', 'hosts.yml'),
        connect: async () => connectLocal(),
        onEvent: (event) => void events.push(event),
      },
    );
    assert.equal(result.exitCode, 2);
    assert.match(JSON.stringify(events), /no host has a running broker/);
  });
});

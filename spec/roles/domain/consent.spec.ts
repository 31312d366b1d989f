import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { askPortUsers } from '../../../roles/domain/consent/closing-ports.ts';
import { brokerConsent, proxyConsent } from '../../../roles/domain/consent/gate.ts';
import { askHealth } from '../../../roles/domain/rabbitmq/health/health.ts';
import { joinSettings } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { pausedQueues } from '../../../roles/rabbit-config/paused-queues.ts';
import { assertMatches, type Facts, hostsWith, reply, scene } from '../scene.ts';
import { running } from './rabbitmq/nodes.ts';

const OPEN = 'LISTEN 0 1024 0.0.0.0:1 0.0.0.0:*';
const addresses = (...more: readonly string[]) => ({
  'IPv4 addresses': ['eth0 192.0.2.11/24', 'eth0 192.0.2.200/24', ...more]
    .map((each) => `2: ${each.replace(' ', ' inet ')} scope global\n`)
    .join(''),
});
const SECOND_NETWORK = addresses('eth1 10.0.0.1/24');
const queues = (...members: readonly string[]) => ({
  [askHealth.name]: {
    node: 'rabbit@a',
    queues: [{ vhost: '/', name: 'jobs', type: 'classic', durable: true, exclusive: false, members }],
  },
});
const UNREPLICATED = queues('rabbit@a');
const broker = (live: object) => ({
  'state of the broker': running('a', { applications: ['rabbitmq_management'], queues: 1, ...live }),
});
/** A host that has the defaults already. */
const CURRENT = {
  'default keys in the configuration':
    'distribution.listener.interface=192.0.2.11\nmanagement.tcp.ip=192.0.2.11',
  'private ports': 'recorded=192.0.2.11\nmanagement.tcp.ip=192.0.2.11',
  'deployed configuration of HAProxy': '# Written by ts-play\nlisten monitor\n    bind 192.0.2.11:8100',
};

/** The gates on a host with a broker and HAProxy, whose ports are open. */
async function reasons(facts: Facts, vars: object = {}, excluded = '') {
  const given = {
    rabbit_cluster_address: '192.0.2.11',
    keepalived_vips: ['192.0.2.200/24'],
    rabbit_config_disk_reserve: 0,
    ...vars,
  };
  const selection = () => ({ statusOf: (role: string) => (role === excluded ? 'excluded' : 'selected') });
  const hosts = hostsWith<object>(joinSettings, [given]).map((host) => ({ ...host, selection }));
  const { gate } = scene(hosts as never, {
    ...addresses(),
    ...broker({}),
    ...queues('rabbit@a', 'rabbit@b'),
    'deployed configuration of HAProxy': '# Written by ts-play\nlisten monitor\n    bind *:8100',
    'users of a port': OPEN,
    ...facts,
  });
  const ofBrokers = excluded ? [] : await brokerConsent(pausedQueues).check(gate);
  return [...ofBrokers, ...(await proxyConsent.check(gate))];
}

describe('the first run with the defaults @quick', () => {
  it('needs no consent on a host with one network and replicated queues', async () =>
    assertMatches(await reasons({})));

  it('lists all reasons at once, with the lines that answer them', async () =>
    assertMatches(
      await reasons({ ...SECOND_NETWORK, ...UNREPLICATED }),
      /^a: port 15672 of RabbitMQ would close on 10.0.0.1,/,
      /^a: port 8100 of HAProxy would close on 10.0.0.1,/,
      /^a must restart .*jobs/,
      /\n +rabbit_allow_closing_ports: true\n +rabbit_allow_queue_outage: true$/,
      /\n +rabbit_config_settings: \{ management.tcp.ip: 0.0.0.0 \}\n +haproxy_stats_bind: 0.0.0.0$/,
    ));

  it('goes on with either answer', async () => {
    const open = {
      rabbit_config_settings: { 'management.tcp.ip': '0.0.0.0' },
      haproxy_stats_bind: '0.0.0.0',
    };
    for (const ports of [open, { rabbit_allow_closing_ports: true }])
      assertMatches(
        await reasons({ ...SECOND_NETWORK, ...UNREPLICATED }, { ...ports, rabbit_allow_queue_outage: true }),
      );
  });

  it('stops for a local user of the management UI, but not of the stats page', async () => {
    for (const [user, text] of [
      ['local /etc/nginx/mq.conf', /15672 .* on 127.0.0.1 for \/etc\/nginx\/mq.conf$/],
      ['ESTAB 0 0 127.0.0.1:1 127.0.0.1:40000', /15672 .* on 127.0.0.1,/],
    ] as const)
      assertMatches(await reasons({ 'users of a port': `${OPEN}\n${user}` }), text, /accept/, /management/);
  });

  it('stops for a client at the virtual IP, but not at the cluster address', async () => {
    const connected = (address: string) =>
      reasons({ 'users of a port': `${OPEN}\nESTAB 0 0 ${address}:1 10.9.9.9:5` });
    assertMatches(
      await connected('192.0.2.200'),
      /15672 .* 192.0.2.200/,
      /8100 .* 192.0.2.200/,
      /accept/,
      /keep/,
    );
    assertMatches(await connected('192.0.2.11'));
  });

  it('asks only about the stats page in a run for the proxies', async () =>
    assertMatches(
      await reasons({ ...SECOND_NETWORK, ...UNREPLICATED }, {}, 'rabbit-config'),
      /port 8100/,
      /closing_ports: true$/,
      /haproxy_stats_bind/,
    ));

  it('is the only one that asks', async () =>
    assertMatches(await reasons({ ...SECOND_NETWORK, ...UNREPLICATED, ...CURRENT })));
});

describe('the local users of a port @ci', () => {
  it('include a process that forwards to it, without its arguments', async () => {
    const child = spawn(process.execPath, [
      '-e',
      'setTimeout(() => {}, 30000)',
      'http://u:secret@localhost:61572/',
    ]);
    try {
      await once(child, 'spawn');
      const usersOf = (port: number) => {
        const { script, parse } = askPortUsers(port);
        return parse(reply(execFileSync('sh', { input: script.reveal(), encoding: 'utf8' }))).local;
      };
      assertMatches(usersOf(61_572), /^the process [\w-]+$/);
      assertMatches(usersOf(6157));
    } finally {
      child.kill();
    }
  });
});

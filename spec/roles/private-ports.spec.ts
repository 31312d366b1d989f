import assert from 'node:assert/strict';
import type { Task } from '../../lib/index.ts';
import { reachesPrivatePorts } from '../../roles/domain/host-names/private-ports.ts';
import { restarted } from '../../roles/domain/rabbitmq/boot/restarted.ts';
import { askPrivatePorts } from '../../roles/domain/rabbitmq/network/private-ports.ts';
import { movingOf } from '../../roles/domain/rolling/brokers/restart-steps.ts';
import { type HaproxyVars, haproxySettings } from '../../roles/domain/settings/haproxy.ts';
import { configSettings, type Vars } from '../../roles/domain/settings/rabbitmq/config.ts';
import { haproxyConfig } from '../../roles/haproxy-build/config.ts';
import { keepsBrokers } from '../../roles/haproxy-build/keeps-brokers.ts';
import { warnOfOpenedPorts, withPrivatePorts } from '../../roles/haproxy-build/monitor.ts';
import { haproxyLines } from '../../roles/rabbit-adopt/proxies/haproxy.ts';
import { privatePorts } from '../../roles/rabbit-config/private-ports.ts';
import { argumentsOf, type Facts, first, hostsWith, reply, scene, taskNamed } from './scene.ts';

const PRIVATE = { rabbit_cluster_address: '10.0.0.1' };
const OPEN = { rabbit_config_settings: { 'distribution.listener.interface': '0.0.0.0' } };
/** The sockets of a host whose broker has bound its ports to this address. Later lines take precedence. */
const sockets = (address: string, ...more: readonly string[]) => ({
  'private ports': [
    ...[`recorded=${address}`, 'epmd-unit=yes', `resolved=${address}`, 'own 10.0.0.1', 'own 10.0.0.9'],
    ...[`other ${address}:4369`, 'other 127.0.0.1:4369', `broker ${address}:25672`, 'broker *:5672'],
    ...more,
  ].join('\n'),
});
const BOUND = sockets('10.0.0.9');
const CONFIGURED = ['distribution.listener.interface=10.0.0.1', 'management.tcp.ip=10.0.0.1'];
const state = (unit: string) => ({ 'state of the broker': `node=rabbit@a\nunit=${unit}` });
const broker = (vars: object, facts: Facts = {}) =>
  scene(hostsWith<Vars>(configSettings, [{ ...PRIVATE, ...vars }]), { ...state('inactive'), ...facts });

async function planOf(vars: object, facts?: Facts) {
  const { context } = broker(vars, facts);
  return (await privatePorts(context))(first(context.hosts));
}

describe('private ports', () => {
  it('keep explicit addresses, and add no HTTP port to a UI with only HTTPS', async () => {
    const given = { 'management.ssl.port': '15671', 'prometheus.tcp.ip': '127.0.0.1' };
    assert.deepEqual((await planOf({ rabbit_config_settings: given })).vars.rabbit_config_settings, {
      ...given,
      'distribution.listener.interface': '10.0.0.1',
      'management.ssl.ip': '10.0.0.1',
    });
  });

  it('are removed from epmd with those of Erlang distribution, unless the configuration is kept', async () => {
    const ofEpmd = async (vars: object, facts?: Facts) =>
      (await planOf(vars, facts)).tasks.filter(({ title }) => /epmd/i.test(title));
    assert.deepEqual(
      (await ofEpmd(OPEN, BOUND)).map(argumentsOf).map(({ state, address }) => state ?? address),
      ['absent', undefined],
    );
    assert.deepEqual(await ofEpmd(OPEN), []);
    assert.deepEqual(
      (await planOf({ rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] }, BOUND)).tasks,
      [],
    );
  });

  it('leave out the key that an old RabbitMQ does not accept, if the inventory opens its port', async () => {
    const plan = { 'installation of rabbitmq-server': 'Inst rabbitmq-server (3.8.9-3 Debian [all])' };
    const keysOf = async (facts?: Facts) =>
      Object.keys((await planOf(OPEN, facts)).vars.rabbit_config_settings);
    assert.deepEqual(await keysOf(plan), ['management.tcp.ip', 'prometheus.tcp.ip']);
    assert.ok((await keysOf()).includes('distribution.listener.interface'));
  });

  it('need a name that resolves to the cluster address, if ts-play writes no entries', async () => {
    const reasonsFor = (resolved: string, vars = {}) =>
      reachesPrivatePorts.check(
        broker({ rabbit_hosts_entries: false, ...vars }, { 'addresses of the other hosts': `a ${resolved}` })
          .gate,
      );
    for (const wrong of ['127.0.1.1', '192.0.2.11']) {
      assert.match(
        (await reasonsFor(wrong)).join(),
        /^a does not resolve to its cluster address 10.0.0.1 on a/,
      );
      assert.deepEqual(await reasonsFor(wrong, OPEN), []);
    }
    assert.deepEqual(await reasonsFor('10.0.0.1'), []);
  });

  it('are reachable if the name also has the loopback address of an installer', () => {
    const isUnreachable = (...resolved: string[]) =>
      askPrivatePorts.parse(
        reply(['recorded=', 'own 10.0.0.1', 'broker 10.0.0.1:25672', ...resolved].join('\n')),
      )?.isUnreachable;
    assert.equal(isUnreachable('resolved=127.0.1.1', 'resolved=10.0.0.1', 'resolved=192.0.2.11'), false);
    assert.equal(isUnreachable('resolved=127.0.1.1', 'resolved=10.0.0.10'), true);
  });

  it('cause a warning before they are opened to all addresses', async () => {
    const warned = async (vars: object) => {
      const { context, warnings } = broker(vars, sockets('10.0.0.1', ...CONFIGURED));
      (await privatePorts(context))(first(context.hosts));
      return warnings.join();
    };
    assert.match(await warned(OPEN), /of a to all addresses \(4369, 25672\).*rabbit_config_settings/);
    assert.match(await warned({ rabbit_config_settings: { 'management.tcp.ip': '0.0.0.0' } }), /\(15672\)/);
    assert.equal(await warned({}), '');
    assert.equal(await warned({ rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] }), '');
  });

  it('of HAProxy cause the same warning', async () => {
    const warned = async (bind: string, vars: object) => {
      const config = `# Written by ts-play\nlisten monitor\n    bind ${bind}:8100`;
      const hosts = hostsWith<HaproxyVars>(haproxySettings, [
        { haproxy_stats_password: 'long-enough', ...vars },
      ]);
      const { context, warnings } = scene(hosts, { 'deployed configuration of HAProxy': config });
      await warnOfOpenedPorts(context);
      return warnings.join();
    };
    assert.match(await warned('10.0.0.1', { haproxy_stats_bind: '*' }), /of a to all addresses \(8100\)/);
    assert.equal(await warned('10.0.0.1', {}), '');
    assert.equal(await warned('*', {}), '');
    assert.equal(
      await warned('*', { haproxy_metrics_port: 8405, haproxy_metrics_bind: '*' }),
      '',
      'a new port was not private',
    );
  });

  it('of epmd are predicted once in check mode', async () => {
    const { context } = broker({});
    const socket = taskNamed((await planOf({})).tasks, 'address of epmd');
    const plan = await privatePorts({ ...context, pending: () => [socket] as never });
    assert.deepEqual(
      plan(first(context.hosts)).tasks.filter(({ type }) => type === socket.type),
      [],
    );
  });

  const reasons = async (facts: Facts, vars = {}) =>
    (await reachesPrivatePorts.check(broker(vars, facts).gate)).join();

  it('of epmd are judged by its sockets', async () => {
    const task = taskNamed((await planOf({})).tasks, 'address of epmd');
    const changes = (stdout: string) => task.assess(reply(stdout), []).changes.map(({ from }) => from);
    assert.deepEqual(changes(sockets('10.0.0.1')['private ports']), []);
    assert.deepEqual(changes('recorded=10.0.0.1\nepmd-unit=yes\nother *:4369'), ['*']);
    assert.deepEqual(changes('recorded=10.0.0.1\nepmd-unit=yes\nother 10.0.0.9:4369'), ['10.0.0.9']);
  });

  it('restart a broker that listens on another address than its files say', () => {
    const task = restarted({ what: 'configuration', files: ['/etc/x'], misplacedSince: 150 });
    const isDue = (...more: string[]) => {
      const stdout = `started=200\nchanged=100\n${sockets('10.0.0.1', ...CONFIGURED, ...more)['private ports']}`;
      return task.assess(reply(stdout), []).changes.length > 0;
    };
    assert.equal(isDue('broker 10.0.0.1:15672', 'other 0.0.0.0:15672'), false);
    assert.equal(isDue('broker 0.0.0.0:15672'), true);
    const drained = `started=150\nchanged=100\n${sockets('10.0.0.1', ...CONFIGURED)['private ports']}`;
    assert.equal(task.assess(reply(drained), []).changes.length, 1, 'maintenance mode has closed the port');
    assert.equal(isDue('distribution=25673', 'broker 0.0.0.0:25673'), true);
    assert.equal(isDue('broker 0.0.0.0:15672', 'management.tcp.ip=0.0.0.0'), false);
  });

  const addressesIn = (tasks: readonly Task[] = []) =>
    tasks.flatMap((task) => {
      const { address, line, path } = argumentsOf<Record<string, string>>(task);
      return task.type === 'rabbit-stopped'
        ? 'stop'
        : (address ?? (path === '/etc/hosts' ? line : undefined) ?? []);
    });

  it("keep the broker's name and epmd on the old address until its restart", async () => {
    assert.equal(await reasons({ ...BOUND, ...state('active') }), '');
    assert.deepEqual(addressesIn((await planOf({}, BOUND)).tasks), ['10.0.0.9 a', '10.0.0.9']);
    const { context } = broker({}, sockets('10.0.0.9', ...CONFIGURED));
    const { change, rollback } = (await movingOf(context, context.hosts))('a', {});
    assert.deepEqual(addressesIn(change), ['10.0.0.1', '10.0.0.1 a']);
    assert.deepEqual(addressesIn(rollback), ['10.0.0.9', '10.0.0.9 a']);
  });

  it("change the address in cloud-init's template with the restart", async () => {
    const path = '/etc/cloud/templates/hosts.debian.tmpl';
    const { context } = broker(
      {},
      {
        ...sockets('10.0.0.9', ...CONFIGURED),
        'entries of /etc/hosts': `# manage_etc_hosts\n# edit ${path}\n${path}:10.0.0.9 a`,
      },
    );
    const { change, rollback } = (await movingOf(context, context.hosts))('a', {});
    assert.equal(change?.at(-1)?.title, `line in ${path}: 10.0.0.1 a`);
    assert.equal(rollback?.at(-1)?.title, `line in ${path}: 10.0.0.9 a`);
  });

  it('are refused before any change in a network that the proxy does not reach', async () => {
    const reasonsWith = (fault: string | undefined) =>
      keepsBrokers.check(
        broker(
          {},
          {
            ...BOUND,
            'how HAProxy connects to the brokers': '    server a 10.0.0.9:5672',
            'listeners of the broker': { ports: [5672], proxyProtocol: false, hasAddress: false },
            'whether the brokers answer the proxy': [undefined, fault],
          },
        ).gate,
      );
    assert.deepEqual(await reasonsWith(undefined), []);
    assert.match((await reasonsWith('no route')).join(), /would lose a, .*10.0.0.1.*haproxy_backend_address/);
  });

  it('stop a broker at once that nothing reaches by its name', async () => {
    const renamed = {
      'private ports': BOUND['private ports'].replace('resolved=10.0.0.9', 'resolved=10.0.0.1'),
    };
    for (const facts of [sockets('10.0.0.7'), renamed])
      assert.deepEqual(addressesIn((await planOf({}, facts)).tasks), ['stop', '10.0.0.1 a', '10.0.0.1']);
  });

  it("are refused if cloud-init would give the broker's name another address", async () => {
    const path = '/etc/cloud/templates/hosts.debian.tmpl';
    const template = (address: string) => ({
      'entries of /etc/hosts': `# manage_etc_hosts\n# edit ${path}\n${path}:${address} {{fqdn}} {{hostname}}`,
    });
    const byDns = (address: string) =>
      reasons(
        { ...template(address), 'addresses of the other hosts': 'a 10.0.0.1' },
        { rabbit_hosts_entries: false },
      );
    assert.match(await byDns('127.0.1.1'), /"10\.0\.0\.1 .*" the first entry/);
    assert.equal(await byDns('10.0.0.1'), '');
    assert.equal(await reasons(template('127.0.1.1')), '', 'the template gets the entries');
  });

  it("bind HAProxy's pages in a form that adopt.ts reads", () => {
    const given = { haproxy_metrics_port: 8405, haproxy_stats_password: 'x' };
    const hosts = hostsWith<HaproxyVars>(haproxySettings, [given]);
    const config = haproxyConfig(withPrivatePorts(first(hosts).vars, { address: '10.0.0.1' }), hosts);
    assert.deepEqual(config.match(/\S+:(8100|8405)/g), [
      '10.0.0.1:8100',
      '127.0.0.1:8100',
      '10.0.0.1:8405',
      '127.0.0.1:8405',
    ]);
    const adopted = Object.fromEntries(haproxyLines(config, 'file').map(({ name, value }) => [name, value]));
    assert.equal(adopted['haproxy_stats_bind'], '10.0.0.1');
  });
});

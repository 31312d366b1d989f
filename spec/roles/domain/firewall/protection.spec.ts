import assert from 'node:assert/strict';
import type { GateContext, StepContext, Vars } from '../../../../lib/index.ts';
import { brokerNeeds } from '../../../../roles/domain/firewall/broker.ts';
import { blockedPorts, blockedVrrp } from '../../../../roles/domain/firewall/gate.ts';
import type { NeedsOf } from '../../../../roles/domain/firewall/needs.ts';
import { haproxyNeeds, keepalivedNeeds } from '../../../../roles/domain/firewall/proxies.ts';
import { protectionTasks } from '../../../../roles/domain/firewall/step.ts';
import { knownHost } from '../../../known-host.ts';

/** Two hosts, both brokers and proxies. The node name of b is in another network. @param answers by the name of their fact */
function world(vars: Vars, answers: Readonly<Record<string, string>> = {}, address = '192.0.2.2') {
  const host = knownHost('a', { address: '192.0.2.1', vars });
  const playHosts = [host, knownHost('b', { address, vars })];
  const warnings: string[] = [];
  const stdout = (name: string, fact: string) =>
    ({
      'whether a firewall or SELinux is on': 'firewall',
      'state of the broker': `node=rabbit@${name}`,
      'addresses of the other hosts': 'b 10.0.0.2 STREAM b 127.0.1.1',
      ...answers,
    })[fact] ?? '';
  const query: GateContext['query'] = async (hosts, fact) =>
    new Map(
      hosts.map(({ name }) => [name, fact.parse({ code: 0, stdout: stdout(name, fact.name), stderr: '' })]),
    );
  const context: unknown = {
    hosts: [host],
    next: [host],
    playHosts,
    group: () => playHosts,
    query,
    warn: (text: string) => warnings.push(text),
  };
  return {
    warnings,
    needs: (needs: NeedsOf) => needs(host, context as GateContext),
    titles: async (needs: NeedsOf) =>
      (await protectionTasks(context as StepContext<unknown>, needs))(host).map(({ title }) => title),
    reasons: (needs: NeedsOf) => blockedPorts(context as GateContext, [host], needs),
    vrrp: () => blockedVrrp(context as GateContext, [host]),
  };
}

const manage = { rabbit_firewall: 'manage' };

describe('the firewall of a cluster', () => {
  it('opens the ports of the cluster to peers, and the front port to all', async () => {
    const { titles } = world(manage);
    assert.deepEqual((await Promise.all([brokerNeeds, haproxyNeeds, keepalivedNeeds].map(titles))).flat(), [
      'firewall 4369/tcp, 25672/tcp open only to 10.0.0.2, 192.0.2.2',
      'firewall 6000-6500/tcp, 35672-35682/tcp open only to 10.0.0.2, 192.0.2.2',
      'firewall 5672/tcp open to 192.0.2.2',
      'firewall 15672/tcp open to 192.0.2.2',
      'firewall 5672/tcp open to 10.0.0.2, 192.0.2.2',
      'firewall 5673/tcp open',
      'firewall vrrp open to 192.0.2.2',
    ]);
  });

  it('opens the management port for the member check', async () => {
    const titles = await world({ ...manage, haproxy_check: 'member' }).titles(brokerNeeds);
    assert.match(titles.join('\n'), /15672\/tcp open.* 192\.0\.2\.2/);
  });

  it('follows plugins, settings and the networks of clients and administrators', async () => {
    const { titles } = world({
      ...manage,
      rabbit_firewall_clients: ['10.1.0.0/16'],
      rabbit_firewall_admins: ['10.2.0.0/16'],
      rabbit_entities_plugins: ['rabbitmq_mqtt', 'rabbitmq_stomp'],
      rabbit_config_settings: { 'management.tcp.port': '8080', 'stomp.listeners.tcp.1': '127.0.0.1:61613' },
    });
    assert.deepEqual((await titles(brokerNeeds)).slice(3), [
      'firewall 15672/tcp open only to 10.2.0.0/16, 192.0.2.2',
      'firewall 5672/tcp open to 10.0.0.2, 192.0.2.2',
      'firewall 1883/tcp open only to 10.0.0.2, 10.1.0.0/16, 192.0.2.2',
      'firewall 8080/tcp, 15692/tcp open only to 10.2.0.0/16',
    ]);
  });

  it('opens the ports of other protocols on the proxies, and their plugins to the proxies', async () => {
    const ports = { haproxy_mqtt_port: 1884, haproxy_stream_port: 5553, haproxy_management_port: 15673 };
    const { titles } = world({ ...manage, ...ports, rabbit_firewall_admins: ['10.2.0.0/16'] });
    assert.deepEqual(
      [...(await titles(brokerNeeds)).slice(3), ...(await titles(haproxyNeeds))],
      [
        'firewall 5672/tcp open to 10.0.0.2, 192.0.2.2',
        'firewall 15692/tcp open only to 10.2.0.0/16',
        'firewall 1883/tcp open to 192.0.2.2',
        'firewall 5552/tcp open',
        'firewall 15672/tcp open only to 10.2.0.0/16, 192.0.2.2',
        'firewall 5673/tcp, 1884/tcp, 5553/tcp open',
        'firewall 15673/tcp open only to 10.2.0.0/16, 192.0.2.2',
        'firewall 8100/tcp open only to 10.2.0.0/16',
      ],
    );
    const closed = { 'rules of the firewall': '== ufw\nrunning\n== IPv4' };
    assert.match(
      (await world(ports, closed).reasons(brokerNeeds)).join(),
      /blocks 1883\/tcp from 192.0.2.2, which the proxies/,
    );
  });

  it('changes nothing unless it is managed, and warns if it is off', async () => {
    assert.deepEqual(await world({}).titles(brokerNeeds), []);
    const off = world(manage, { 'whether a firewall or SELinux is on': '' });
    assert.deepEqual(await off.titles(brokerNeeds), []);
    assert.match(off.warnings.join(), /neither firewalld nor ufw is on/);
  });

  it('asks for a line in before.rules if ufw has no rule for VRRP, and then adds none', async () => {
    const found = async (version: string, raw = '') => {
      const { vrrp, titles } = world(manage, {
        'whether a firewall or SELinux is on': `firewall\nufw ${version}\nCopyright`,
        'rules of the firewall': `== ufw\nrunning\n== IPv4\n== ufw raw\n${raw}`,
      });
      return [(await vrrp()).length, (await titles(keepalivedNeeds)).length];
    };
    for (const old of ['0.35', '0.36', '0.36.1']) assert.deepEqual(await found(old), [1, 1]);
    assert.deepEqual(await found('0.36.2'), [0, 1]);
    assert.deepEqual(await found('0.36.1', '-A ufw-before-input -p 112 -j ACCEPT'), [0, 0]);
  });

  it('refuses a peer without an address', () =>
    assert.rejects(world(manage, {}, 'alias').titles(keepalivedNeeds), /of a can't be opened to b/));

  it('names only what is closed to all addresses of a peer', async () => {
    const answers = {
      'rules of the firewall': '== ufw\nrunning\n== IPv4\nallow tcp 4369,25672 0.0.0.0/0 any 10.9.0.2 in',
      'addresses of the host': '10.9.0.2',
    };
    assert.deepEqual(await world({}, answers).reasons(brokerNeeds), [
      'a: the firewall blocks 5672/tcp from 192.0.2.2, which the proxies need',
    ]);
    assert.deepEqual(await world({}, answers).reasons(haproxyNeeds), [
      'a: the firewall blocks 5673/tcp, which clients need',
    ]);
    assert.deepEqual(await world({ rabbit_firewall: 'ignore' }, answers).reasons(brokerNeeds), []);
  });

  it('needs the port of the member check only if the inventory asks for that check', async () => {
    const answers = {
      'rules of the firewall':
        '== ufw\nrunning\n== IPv4\nallow tcp 4369,5672,25672 0.0.0.0/0 any 0.0.0.0/0 in',
    };
    assert.deepEqual(await world({}, answers).reasons(brokerNeeds), []);
    assert.match(String(await world({ haproxy_check: 'member' }, answers).reasons(brokerNeeds)), /15672/);
  });
});

describe('SELinux in a cluster', () => {
  it('is set up where it is enforcing', async () => {
    const answers = { 'whether a firewall or SELinux is on': 'Enforcing' };
    assert.match(
      (await world({}, answers).titles(brokerNeeds)).join(),
      /policycoreutils.*4369, 25672, 5672, 15672, 15692, 6000-6500$/,
    );
    assert.deepEqual(await world({ rabbit_selinux: 'ignore' }, answers).titles(brokerNeeds), []);
  });

  it('installs the table that semanage needs', async () => {
    const answers = { 'whether a firewall or SELinux is on': 'Enforcing\n/usr/sbin/semanage\nno protocols' };
    assert.match((await world({}, answers).titles(brokerNeeds))[0] ?? '', /^package netbase/);
  });

  it('lets the brokers reach the ports of the proxies', async () => {
    const { selinux: want } = await world({ haproxy_management_port: 8080 }).needs(brokerNeeds);
    assert.deepEqual(want.remotePorts, [5673, 8080]);
  });
});

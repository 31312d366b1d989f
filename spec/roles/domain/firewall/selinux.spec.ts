import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { BROKER_MODULE } from '../../../../roles/domain/firewall/broker-module.ts';
import type { SelinuxWant } from '../../../../roles/domain/firewall/needs.ts';
import { askModule, moduleStateIn } from '../../../../roles/domain/firewall/policy-module.ts';
import { selinux } from '../../../../roles/domain/firewall/selinux.ts';
import { emptyFolder } from '../../../support/local-contract.ts';

const POLICY = `amqp_port_t        tcp      15672, 5671-5672
http_cache_port_t  tcp      8080
redis_port_t       tcp      6379
xserver_port_t     tcp      6000-6020
unreserved_port_t  tcp      1024-65535`;
const NEEDED = 'rules are needed';
const types = ['amqp_port_t'];

/** @returns the lines for `semanage import`, and the whole script */
function plan(want: SelinuxWant, rows: readonly string[] = [], local = '') {
  const stdout = [local, 'end of local labels', local, POLICY, ...rows].join('\n');
  const assessed = selinux({ types, ...want }).assess({ code: 0, stdout, stderr: '' }, []);
  const script = assessed.changes.length > 0 ? String(assessed.apply().script) : '';
  return {
    script,
    commands: [...script.matchAll(/'((?:boolean|port|module) -[^']*)'/g)].map(([, each]) => each),
  };
}

describe('the settings of SELinux', () => {
  const root = emptyFolder();

  it('are only those that the policy knows and lacks', () => {
    const want = {
      booleans: ['haproxy_connect_any', 'unknown'],
      ports: [5672, 15692, 15693],
      remotePorts: [5673],
    };
    assert.deepEqual(plan(want, ['haproxy_connect_any (on   ,  off)  Allow']).commands, [
      'boolean -m --on haproxy_connect_any',
      ...[5673, 15692, 15693].map((port) => `port -a -t amqp_port_t -p tcp ${port}`),
    ]);
  });

  const PARTS = ['6021-6378', '6380-6500'].map((range) => `port -a -t amqp_port_t -p tcp ${range}`);

  it('leave other services their labels, and share them', () => {
    const { commands, script } = plan({ ports: ['6000-6500'], remotePorts: [8080], module: BROKER_MODULE });
    assert.deepEqual(commands.slice(0, -1), PARTS);
    assert.deepEqual(script.match(/\(allow rabbitmq_t [^']*/g), [
      '(allow rabbitmq_t xserver_port_t (tcp_socket (name_bind name_connect))))',
      '(allow rabbitmq_t redis_port_t (tcp_socket (name_bind name_connect))))',
      '(allow rabbitmq_t http_cache_port_t (tcp_socket (name_connect))))',
    ]);
    assert.doesNotMatch(script, /filecon|tmpfs_t|restorecon/);
  });

  it('give back the labels that a range of an earlier release took', () => {
    const want = { ports: ['6000-6500'] };
    assert.deepEqual(plan(want, [], 'amqp_port_t  tcp  6000-6500').commands, [
      'port -d -p tcp 6000-6500',
      ...PARTS,
    ]);
    assert.deepEqual(plan(want, [], 'amqp_port_t  tcp  6021-6378, 6380-6500').commands, []);
    assert.deepEqual(plan({ ports: ['7000-7009'] }, [], 'amqp_port_t  tcp  7000-7009').commands, []);
  });

  it('take a local label for the one that counts, also if it is wider', () => {
    const { script } = plan({ ports: [5672], module: BROKER_MODULE }, [], 'own_port_t  tcp  5000-5999');
    assert.match(script, /allow rabbitmq_t own_port_t/);
  });

  it('have one version of the module, or none', () => {
    const commands = (...rows: readonly string[]) => plan({ module: BROKER_MODULE }, rows).commands;
    const OLD = 'ts_play_rabbitmq_00000000';
    assert.deepEqual(commands('rabbitmq'), []);
    assert.deepEqual(commands(OLD), [`module -r ${OLD}`]);
    const [add = ''] = commands(NEEDED, 'rabbitmq');
    const name = /^module -a (ts_play_rabbitmq_\w{8})\.cil$/.exec(add)?.[1] ?? assert.fail(add);
    assert.deepEqual(commands(NEEDED, 'rabbitmq', name), []);
    for (const rows of [[OLD], [name, OLD]])
      assert.deepEqual(commands(NEEDED, ...rows), [`module -r ${OLD}`, add]);
    // After a run that was killed when the module had been installed.
    const { script } = plan({ module: BROKER_MODULE }, [
      NEEDED,
      name,
      'Would relabel /etc/rabbitmq from a to b',
    ]);
    assert.match(script, /restorecon -Ri \/etc\/rabbitmq/);
    assert.doesNotMatch(script, /semanage/);
  });

  it("have the module's own rules for Debian's policy, and not for Red Hat's", () => {
    mkdirSync(`${root}/default/contexts/files`, { recursive: true });
    const needsRules = (type: string) => {
      writeFileSync(
        `${root}/default/contexts/files/file_contexts`,
        `/usr/x -- system_u:object_r:${type}:s0\n`,
      );
      const script = String(askModule(BROKER_MODULE)).replace('/etc/selinux', root);
      const stdout = execFileSync('sh', ['-c', `semodule() { :; }; restorecon() { :; }; ${script}`]);
      return moduleStateIn(String(stdout), BROKER_MODULE).needsRules;
    };
    assert.deepEqual(['rabbitmq_beam_exec_t', 'rabbitmq_exec_t'].map(needsRules), [true, false]);
  });
});

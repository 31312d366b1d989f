import assert from 'node:assert/strict';
import { reachesPrivatePorts } from '../../roles/domain/host-names/private-ports.ts';
import { type HaproxyVars, haproxySettings } from '../../roles/domain/settings/haproxy.ts';
import { configSettings, type Vars } from '../../roles/domain/settings/rabbitmq/config.ts';
import { haproxyConfig } from '../../roles/haproxy-build/config.ts';
import { withPrivatePorts } from '../../roles/haproxy-build/monitor.ts';
import { haproxyLines } from '../../roles/rabbit-adopt/proxies/haproxy.ts';
import { privatePorts } from '../../roles/rabbit-config/private-ports.ts';
import { validate } from '../../roles/rabbit-config/validate.ts';
import { type Facts, first, hostsWith, scene } from './scene.ts';

const PRIVATE = {
  rabbit_config_private_ports: true,
  rabbit_hosts_entries: true,
  rabbit_cluster_address: '10.0.0.1',
};
const BOUND = { 'address of epmd': 'ListenStream=\nListenStream=10.0.0.9:4369\nListenStream=127.0.0.1:4369' };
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

  it('are removed from epmd with their variable, unless the configuration is kept', async () => {
    const off = { rabbit_config_private_ports: false };
    assert.equal((await planOf(off, BOUND)).tasks.length, 2);
    assert.deepEqual((await planOf(off)).tasks, []);
    assert.deepEqual(
      (await planOf({ ...off, rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] }, BOUND)).tasks,
      [],
    );
  });

  it('need a cluster address and hosts entries', () => {
    validate(broker({}).context.hosts);
    for (const vars of [{ rabbit_hosts_entries: false }, { rabbit_cluster_address: undefined }])
      assert.throws(() => validate(broker(vars).context.hosts), /needs rabbit_hosts_entries/);
  });

  const reasons = async (facts: Facts) => (await reachesPrivatePorts.check(broker({}, facts).gate)).join();

  it('move only while the broker is stopped', async () => {
    assert.match(await reasons({ ...BOUND, ...state('active') }), /bound to 10\.0\.0\.9/);
    assert.equal(await reasons(BOUND), '');
    assert.equal(await reasons(state('active')), '');
  });

  it("are refused if cloud-init would give the broker's name another address", async () => {
    const path = '/etc/cloud/templates/hosts.debian.tmpl';
    const template = (address: string) => ({
      'entries of /etc/hosts': `# manage_etc_hosts\n# edit ${path}\n${path}:${address} {{fqdn}} {{hostname}}`,
    });
    assert.match(await reasons(template('127.0.1.1')), /"10\.0\.0\.1 .*" the first entry/);
    assert.equal(await reasons(template('10.0.0.1')), '');
  });

  it("bind HAProxy's pages in a form that adopt.ts reads", () => {
    const given = { haproxy_private_ports: true, haproxy_metrics_port: 8405, haproxy_stats_password: 'x' };
    const hosts = hostsWith<HaproxyVars>(haproxySettings, [given]);
    const config = haproxyConfig(withPrivatePorts(first(hosts).vars, { address: '10.0.0.1' }), hosts);
    assert.deepEqual(config.match(/\S+:(8100|8405)/g), [
      '10.0.0.1:8100',
      '127.0.0.1:8100',
      '10.0.0.1:8405',
      '127.0.0.1:8405',
    ]);
    const adopted = Object.fromEntries(haproxyLines(config, 'file').map(({ name, value }) => [name, value]));
    assert.deepEqual([adopted['haproxy_private_ports'], adopted['haproxy_stats_bind']], [true, '10.0.0.1']);
  });
});

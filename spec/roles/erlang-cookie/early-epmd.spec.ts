import assert from 'node:assert/strict';
import type { HostView } from '../../../lib/index.ts';
import { configSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { earlyEpmd } from '../../../roles/erlang-cookie/early-epmd.ts';
import { argumentsOf, type Facts, first, hostsWith, scene } from '../scene.ts';

const PRIVATE = {
  rabbit_cluster_address: '10.0.0.1',
};

const FRESH = { 'state of the broker': 'node=rabbit@a' };

async function addresses(vars: object = {}, facts: Facts = {}, excluded = '') {
  const selection = () => ({ statusOf: (role: string) => (role === excluded ? 'excluded' : 'selected') });
  const hosts = hostsWith<Vars>(configSettings, [{ ...PRIVATE, ...vars }]);
  const host = { ...first(hosts), selection } as unknown as HostView;
  const tasksOf = await earlyEpmd(scene(hosts, { ...FRESH, ...facts }).context, [host]);
  return tasksOf(host).map((task) => argumentsOf(task)['address']);
}

describe('the address of epmd before the broker is installed', () => {
  it('is the cluster address', async () => {
    assert.deepEqual(await addresses(), ['10.0.0.1']);
  });

  it('is not set if the broker would start before its name resolves to that address', async () => {
    assert.deepEqual(await addresses({ rabbit_config_settings: { heartbeat: '5' } }), []);
    assert.deepEqual(await addresses({}, {}, 'rabbit-config'), []);
  });

  it('is not set if the private ports may stay off', async () => {
    const path = '/etc/cloud/templates/hosts.debian.tmpl';
    const cloudInit = `# manage_etc_hosts\n# edit ${path}\n${path}:127.0.1.1 {{hostname}}`;
    assert.deepEqual(
      await addresses({ rabbit_hosts_entries: false }, { 'entries of /etc/hosts': cloudInit }),
      [],
    );
    assert.deepEqual(
      await addresses({}, { 'whether the host has no configuration of a broker': 'x.conf' }),
      [],
    );
    assert.deepEqual(await addresses({ rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] }), []);
    assert.deepEqual(
      await addresses({ rabbit_config_settings: { 'distribution.listener.interface': '0.0.0.0' } }),
      [],
    );
  });

  it('is not set for a RabbitMQ that is too old for private ports', async () => {
    const plan = { 'installation of rabbitmq-server': 'Inst rabbitmq-server (3.8.9-3 Debian [all])' };
    assert.deepEqual(await addresses({}, plan), []);
  });
});

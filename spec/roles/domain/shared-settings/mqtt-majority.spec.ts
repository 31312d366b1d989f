import assert from 'node:assert/strict';
import { mqttPlugin } from '../../../../roles/domain/shared-settings/sides/plugins.ts';
import { knownHost } from '../../../known-host.ts';
import { loadSite, type Values } from '../../rabbit-leftovers/site.ts';
import { down, running } from '../rabbitmq/nodes.ts';
import { BASE } from './inventories.ts';
import { Preflight } from './preflight.ts';
import { BROKERS, transitionsOf, worldAfter } from './world.ts';

const ENABLED = { rabbit_entities_plugins: ['rabbitmq_mqtt'] };

/** @param earlier the hosts on which an earlier run has made the change */
async function preflightOf(
  hosts: string[],
  { from = {} as Values, to = ENABLED as Values, version = '3.10.8', earlier = [] as string[] } = {},
) {
  const playbook = await loadSite();
  const inventories = [from, to].map((values) => ({ ...BASE, ...values }));
  const [transition = assert.fail()] = await transitionsOf(playbook, inventories, version);
  const before = worldAfter(transition, { hosts: earlier });
  return new Preflight(playbook, { ...transition, before }, { hosts });
}

async function rejection(...args: Parameters<typeof preflightOf>) {
  return (await preflightOf(...args)).rejection();
}

/** The brokers also know the member `four`, which the controller cannot reach. */
async function rejectionWithFourMembers(hosts: string[], stopped: string[]) {
  const preflight = await preflightOf(hosts);
  const names = [...BROKERS, 'four'];
  const members = names.map((name) => `rabbit@${name}`);
  const up = names.filter((name) => !stopped.includes(name)).map((name) => `rabbit@${name}`);
  for (const name of BROKERS)
    preflight.brokers.set(
      name,
      stopped.includes(name) ? down(name, members) : running(name, { members, up }),
    );
  return preflight.rejection();
}

describe('a partial run and the MQTT plugin @ci', () => {
  for (const to of [ENABLED, { haproxy_mqtt_port: 1884 }])
    for (const host of ['one', 'three'])
      it(`is rejected if ${Object.keys(to)} enables it only on the broker ${host}`, async () => {
        assert.match(
          await rejection([host], { to }),
          /about the MQTT plugin .* majority.*: ts-play site\.ts$/s,
        );
      });

  it('may enable it on a majority', async () => {
    assert.equal(await rejection(['one', 'two']), '');
  });

  it('counts a running member that the controller cannot reach', async () => {
    assert.match(await rejectionWithFourMembers(['one', 'two'], []), /about the MQTT plugin/);
  });

  it('does not count a dead host', async () => {
    assert.equal(await rejectionWithFourMembers(['one', 'two'], ['four']), '');
  });

  it('is rejected if it enables it on one of two running brokers', async () => {
    assert.match(await rejectionWithFourMembers(['one'], ['three', 'four']), /about the MQTT plugin/);
  });

  it('may complete a majority', async () => {
    assert.equal(await rejection(['two'], { earlier: ['one'] }), '');
  });

  it('may enable it on one broker since RabbitMQ 3.12', async () => {
    assert.equal(await rejection(['three'], { version: '3.12.0' }), '');
  });

  it('may disable it on one broker after another', async () => {
    const to = { rabbit_entities_plugins_absent: ['rabbitmq_mqtt'] };
    assert.equal(await rejection(['two'], { from: ENABLED, to, earlier: ['one'] }), '');
  });

  it('counts a plugin that listens only with TLS as enabled', async () => {
    const host = knownHost('one');
    const answers: Record<string, unknown> = {
      'state of the broker': running('one', { version: '3.10.8' }),
      'listeners of plugins': [{ protocol: 'mqtt/ssl', port: 8883 }],
    };
    const query = async (_: unknown, { name }: { name: string }) =>
      new Map([['one', (answers[name] ?? []) as never]]);
    assert.equal((await mqttPlugin.read(host, { group: () => [], query }, host))?.deployed, 'on');
  });

  it('may enable another plugin on one broker', async () => {
    assert.equal(await rejection(['three'], { to: { rabbit_entities_plugins: ['rabbitmq_stomp'] } }), '');
  });
});

import assert from 'node:assert/strict';
import type { Checklist } from '../../../roles/domain/rabbitmq/health/checklist.ts';
import { unlikeBrokers, wantedPlugins } from '../../../roles/rabbit-status/unlike.ts';
import { known } from '../domain/rabbitmq/nodes.ts';

const broker = (plugins: readonly string[], settings: Readonly<Record<string, string>> = {}) =>
  ({ setup: { enabled: plugins, running: plugins, settings } }) as Checklist;
const compared = (brokers: Readonly<Record<string, Checklist | undefined>>, vars: object = {}) =>
  unlikeBrokers(
    new Map(Object.entries(brokers)),
    wantedPlugins({
      playHosts: Object.keys(brokers).map((name) => known(name, '192.0.2.11', vars)),
      group: () => [],
    }),
  );

describe('brokers that differ from each other', () => {
  it('are none if all that run are alike', () => {
    const same = broker(['rabbitmq_mqtt'], { heartbeat: '60' });
    assert.deepEqual(compared({ a: same, b: same, c: undefined }), { problems: [], notes: [] });
  });

  it('are none if a plugin runs as a dependency of another, or nowhere', () => {
    const having = (enabled: readonly string[]) =>
      ({ setup: { enabled, running: ['rabbitmq_shovel'], settings: {} } }) as unknown as Checklist;
    const brokers = { a: having(['rabbitmq_shovel', 'rabbitmq_top']), b: having([]) };
    assert.deepEqual(compared(brokers), { problems: [], notes: [] });
  });

  it('are a problem if one lacks a plugin of the inventory', () => {
    const brokers = { c: broker([]), a: broker(['rabbitmq_mqtt']), b: broker(['rabbitmq_mqtt']) };
    const text = 'the plugin rabbitmq_mqtt runs on a, b, but not on c';
    for (const variable of ['rabbit_plugins', 'rabbit_entities_plugins'])
      assert.deepEqual(compared(brokers, { [variable]: ['rabbitmq_mqtt'] }), { problems: [text], notes: [] });
    assert.deepEqual(compared(brokers), {
      problems: [],
      notes: [`${text}: add it to rabbit_entities_plugins, or to rabbit_entities_plugins_absent`],
    });
  });

  it('get a note for each setting, with all values', () => {
    const usual = broker([], { heartbeat: '60', frame_max: '131072' });
    const other = broker([], { heartbeat: '30', frame_max: '131072', proxy_protocol: 'true' });
    assert.deepEqual(compared({ a: usual, b: other, c: usual }).notes, [
      'the brokers differ in heartbeat: 60 on a, c; 30 on b',
      'the brokers differ in proxy_protocol: unset on a, c; true on b',
    ]);
  });
});

import assert from 'node:assert/strict';
import type { Live, Snapshot } from '../../../roles/domain/rabbitmq/facts/snapshot.ts';
import { warnAboutOldDefaults } from '../../../roles/erlang-cookie/first-run.ts';
import { known } from '../domain/rabbitmq/nodes.ts';

const node = (present: boolean, live?: object): Snapshot => ({
  node: 'rabbit@a',
  unit: 'inactive',
  live: live as Live | undefined,
  disk: { present, members: [], disc: [], stored: 0, plugins: [] },
});
const running = (more: object = {}) =>
  node(true, { running: true, members: ['rabbit@a'], queues: 0, users: [{ name: 'guest' }], ...more });

function warningsFor(second: Snapshot | undefined, vars: object = {}): readonly string[] {
  const warnings: string[] = [];
  const playHosts = ['a', 'b'].map((name) => known(name, name, vars));
  const nodes = new Map([['a', node(false)], ...(second ? [['b', second] as const] : [])]);
  warnAboutOldDefaults({ playHosts, warn: (text) => void warnings.push(text) }, nodes);
  return warnings;
}

describe('the warning about old defaults', () => {
  it('appears once if no broker has been used', () => {
    for (const second of [node(false), running()])
      assert.deepEqual(
        warningsFor(second).map((text) => text.includes("set rabbit_defaults: '0.5'")),
        [true],
      );
  });

  it('is missing if a broker has been used, or is unknown', () => {
    const used = [{ users: [{ name: 'admin' }] }, { queues: 1 }, { members: ['rabbit@a', 'rabbit@b'] }];
    for (const second of [...used.map(running), node(true), undefined])
      assert.deepEqual(warningsFor(second), []);
  });

  it('is missing if the inventory selects any defaults', () => {
    for (const release of ['0.3', '0.4'])
      assert.deepEqual(warningsFor(node(false), { rabbit_defaults: release }), []);
  });
});

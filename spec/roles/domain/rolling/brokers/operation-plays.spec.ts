import assert from 'node:assert/strict';
import { debug, type Gate, type Task } from '../../../../../lib/index.ts';
import { keepsDeadLetters } from '../../../../../roles/domain/rabbitmq/dead-letters/gate.ts';
import { healthy, survives } from '../../../../../roles/domain/rabbitmq/health/gates.ts';
import { rabbitMend, rollOver } from '../../../../../roles/domain/rolling/brokers/operation-plays.ts';
import { assertMatches, first, scene, titlesOf } from '../../../scene.ts';
import { known } from '../../rabbitmq/nodes.ts';

describe('the plays of a rolling operation', () => {
  const inventory = {
    groups: new Map([
      ['proxies', ['p']],
      ['edge', ['e']],
    ]),
  };
  const named = (name: string) => ({ ...rabbitMend('proxies'), name });
  const roll = { roles: [named('change')], last: {} };
  const playsOf = (more: Partial<Parameters<typeof rollOver>[1]> = {}) =>
    rollOver(inventory, { ...roll, ...more }).plays;

  it('hold the cluster lock, change one broker at a time, and stop at the first error', () => {
    assert.deepEqual(rollOver(inventory, roll).lock, { name: 'rabbitmq', hosts: 'brokers' });
    assert.deepEqual(
      playsOf().map(({ serial }) => serial),
      [undefined, 1, undefined],
    );
    for (const { hosts, become, anyErrorsFatal } of playsOf())
      assert.deepEqual([hosts, become, anyErrorsFatal], ['brokers', true, true]);
  });

  it('recover and balance before the roles of the operation', () => {
    const names = (more = {}) =>
      playsOf(more).map(({ roles }) => (roles as readonly { name: string }[]).map(({ name }) => name).join());
    assert.deepEqual(names(), ['rabbit-mend', 'change', 'rabbit-balance']);
    assert.deepEqual(
      names({ first: { roles: [named('x')] }, last: { roles: [named('y')], tasks: [debug('')] } }),
      ['rabbit-mend,x', 'change', 'rabbit-balance,y'],
    );
  });

  it('check the cluster, and give mirrors more time between brokers than before the first', () => {
    const own: Gate = { name: 'own', check: () => [] };
    const gates = playsOf({ gates: [own] })[1]?.gates as readonly Gate[];
    for (const gate of [own, keepsDeadLetters, healthy]) assert.ok(gates.includes(gate), gate.name);
    assert.ok(
      gates.some(({ name, at, within }) => name === healthy.name && `${at}` === 'before' && within === 0),
    );
    assert.deepEqual(
      gates.filter(({ name }) => name === survives.name).map(({ at, within }) => [at, within]),
      [
        [['before'], 60],
        [['between'], survives.within],
      ],
    );
  });

  it('return a failed broker to the proxies of the chosen group', () => {
    const undone = (more = {}) => {
      const undo = playsOf(more)[1]?.undo as unknown as (host: object) => Task[];
      return first(undo(known('a', 'a'))).title;
    };
    assertMatches(
      [undone(), undone({ proxyGroup: 'edge' }), undone({ proxyGroup: 'none' })],
      /of p$/,
      /of e$/,
      /keepalived/,
    );
  });

  it('forget an interrupted restart, because they restart the broker again', async () => {
    const { tasksOf } = scene([{ ...known('a', 'a'), vars: {} }], {
      'record of an interrupted restart': 'untried',
    });
    assert.ok(
      titlesOf(await tasksOf(first(rabbitMend('proxies').steps))).includes(
        'remove the record of the restart',
      ),
    );
  });
});

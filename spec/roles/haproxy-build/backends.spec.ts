import assert from 'node:assert/strict';
import type { PlayError, StepContext } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { backendsOf, membersOf } from '../../../roles/haproxy-build/backends.ts';
import { answer, down, known, running } from '../domain/rabbitmq/nodes.ts';
import { proxy } from './hosts.ts';

const [a, b, c] = ['rabbit@a', 'rabbit@b', 'rabbit@c'];
const group = ['a', 'b', 'c'].map((name) => known(name, `192.0.2.${name.charCodeAt(0)}`));
const pair = { members: [a, b] };
const three = { members: [a, b, c] };
const data = { queues: 1 };
const blank = down('c', [], 0, false);

const found = (nodes: Readonly<Record<string, Snapshot>>, check = false, hosts = group) => {
  const { hosts: backends, warnings } = membersOf('brokers', hosts, new Map(Object.entries(nodes)), check);
  return { names: backends.map(({ name }) => name), warnings };
};
const names = (...args: Parameters<typeof found>) => found(...args).names;

describe('the backends', () => {
  it('are the members of the one cluster, in the order of the group', () => {
    const all = { c: running('c', three), b: running('b', three), a: running('a', three) };
    assert.deepEqual(found(all), { names: ['a', 'b', 'c'], warnings: [] });
  });

  it('exclude brokers outside the cluster, with a warning that names them', () => {
    const two = { a: running('a', pair), b: running('b', pair) };
    for (const other of [running('c'), running('c', data), blank]) {
      const { names: backends, warnings } = found({ ...two, c: other });
      assert.deepEqual(backends, ['a', 'b']);
      assert.deepEqual(warnings, ['no clients for c: not in the cluster of a']);
    }
    // A broker that lost its disk: the others still list it as a member, but it does not list them.
    const counted = { a: running('a', three), b: running('b', three), c: running('c') };
    assert.deepEqual(names(counted), ['a', 'b']);
  });

  it('are the brokers with data, not an empty broker that is first in the group', () => {
    assert.deepEqual(names({ a: running('a'), b: running('b'), c: running('c', data) }), ['c']);
  });

  it('include stopped and unreachable members', () => {
    const up = { members: [a, b, c], up: [a, b] };
    const two = { a: running('a', up), b: running('b', up) };
    assert.deepEqual(names({ ...two, c: down('c', [a, b, c], 3) }), ['a', 'b', 'c']);
    assert.deepEqual(names(two), ['a', 'b', 'c']);
    const renamed = [...group.slice(0, 2), known('mq3', '192.0.2.3')];
    assert.deepEqual(names(two, false, renamed), ['a', 'b', 'mq3']);
    // No other broker lists it, so it is not a member.
    assert.deepEqual(names({ a: running('a', pair), b: running('b', pair) }), ['a', 'b']);
    assert.deepEqual(
      names({ a: down('a', [a, b]), b: down('b', [a, b]) }),
      ['a', 'b'],
      'all members are stopped',
    );
  });

  it('include in check mode the hosts that a run would join, with a warning that names them', () => {
    const fresh = { a: running('a'), b: running('b'), c: blank };
    const predicted = found(fresh, true);
    assert.deepEqual(predicted.names, ['a', 'b', 'c']);
    assert.match(predicted.warnings.join(), /^backends only after they join the cluster of a: b, c$/);
    assert.deepEqual(names({ a: blank, b: down('b', [], 0, false), c: down('c', [], 0, false) }, true), [
      'a',
      'b',
      'c',
    ]);
    assert.deepEqual(names({ a: running('a', pair), b: running('b', pair), c: running('c', data) }, true), [
      'a',
      'b',
    ]);
  });

  it('include in check mode a stopped broker whose data is unknown, but never a member twice', () => {
    const nodes = { a: running('a', pair), b: running('b', pair), c: down('c', [c]) };
    assert.deepEqual(found(nodes, true), {
      names: ['a', 'b', 'c'],
      warnings: ['backends only after they join the cluster of a: c'],
    });
  });

  it('are never empty: no cluster, or more than one, is an error with the reason', () => {
    assert.throws(
      () => found({}),
      (error: PlayError) => /no host of the group answered/.test(error.why ?? ''),
    );
    const never = { a: down('a', [], 0, false), b: down('b', [], 0, false), c: blank };
    assert.throws(
      () => found(never),
      (error: PlayError) =>
        /no broker of the group runs/.test(error.why ?? '') && /site\.ts/.test(error.next ?? ''),
    );
    assert.throws(
      () => found({ a: running('a', data), b: running('b'), c: running('c', data) }),
      /are not one cluster: a \(.*\); c \(/,
    );
    const named = group.map(({ name, address }) => known(name, address, { rabbit_seed: 'c' }));
    assert.deepEqual(names({ a: running('a', data), b: running('b'), c: running('c', data) }, false, named), [
      'c',
    ]);
  });

  it('are all hosts of the group with haproxy_backend_hosts: all, without a query', async () => {
    let queries = 0;
    const hosts = (word: HaproxyVars['haproxy_backend_hosts']) => [
      proxy(known('web', '192.0.2.9'), { haproxy_backend_hosts: word }),
      proxy(known('web2', '192.0.2.10'), { haproxy_backend_hosts: word }),
    ];
    const context = (word: HaproxyVars['haproxy_backend_hosts']) =>
      ({
        hosts: hosts(word),
        check: false,
        group: () => group,
        warn: () => {},
        query: async (all, { parse }) => {
          queries += 1;
          return new Map(all.map(({ name }) => [name, parse(answer(running(name, pair)))] as const));
        },
      }) satisfies Partial<StepContext<HaproxyVars>> as unknown as StepContext<HaproxyVars>;
    const all = await backendsOf(context('all'));
    assert.equal(all(proxy(known('web', '192.0.2.9'), { haproxy_backend_hosts: 'all' }).vars).length, 3);
    assert.equal(queries, 0);
    const members = await backendsOf(context('members'));
    assert.deepEqual(
      members(proxy(known('web', '192.0.2.9')).vars).map(({ name }) => name),
      ['a', 'b'],
    );
    assert.equal(queries, 1, 'once for both proxies');
  });
});

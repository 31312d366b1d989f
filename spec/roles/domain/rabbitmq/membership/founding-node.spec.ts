import assert from 'node:assert/strict';
import type { HandoffContext } from '../../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../../lib/run/prepare/steps/handoffs.ts';
import { foundingOf } from '../../../../../roles/domain/rabbitmq/membership/founding.ts';
import {
  actingHost,
  chooseFounder,
  founderView,
  foundingHost,
  ordered,
  preferred,
  preferredHosts,
} from '../../../../../roles/domain/rabbitmq/membership/founding-node.ts';
import type { Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { appStopped, down, known, running } from '../nodes.ts';

const [a, b, c] = ['rabbit@a', 'rabbit@b', 'rabbit@c'];
const founderOf = (nodes: Readonly<Record<string, Snapshot>>) =>
  chooseFounder(new Map(Object.entries(nodes)))?.host;
const clusterOf = (...members: string[]) => ({ members });

describe('the founding host', () => {
  it('is the first where there is no cluster yet', () => {
    assert.equal(founderOf({ a: running('a'), b: running('b') }), 'a');
    assert.equal(founderOf({ b: running('b'), a: running('a') }), 'b');
    assert.equal(founderOf({}), undefined);
  });

  it('is in the largest cluster: a preferred host without data founds no second one', () => {
    assert.equal(
      founderOf({ a: running('a'), b: running('b', clusterOf(b, c)), c: running('c', clusterOf(b, c)) }),
      'b',
    );
    assert.equal(
      founderOf({ a: down('a', [], 0, false), b: running('b', clusterOf(a, b, c)), c: running('c') }),
      'b',
    );
  });

  it('is a running one if any member runs', () => {
    const all = [a, b, c];
    assert.equal(
      founderOf({ a: down('a', all), b: running('b', clusterOf(...all)), c: down('c', all) }),
      'b',
    );
    assert.equal(founderOf({ a: appStopped('a', all), b: running('b', clusterOf(...all)) }), 'b');
    assert.equal(founderOf({ a: down('a', all), b: down('b', all), c: down('c', all) }), 'a');
  });

  it('is one with members, even unknown ones, rather than one without data', () => {
    assert.equal(founderOf({ a: running('a'), b: running('b', clusterOf(b, 'rabbit@x', 'rabbit@y')) }), 'b');
  });

  it('is one with data, or possible data, rather than a blank one', () => {
    const blank = down('a', [], 0, false);
    assert.equal(founderOf({ a: blank, b: running('b'), c: running('c', { queues: 1 }) }), 'c');
    assert.equal(founderOf({ a: running('a'), b: running('b'), c: down('c', [c], 2) }), 'c');
    assert.equal(founderOf({ a: running('a'), b: running('b'), c: down('c', [c]) }), 'c');
    assert.equal(founderOf({ a: running('a'), b: down('b', [b]), c: running('c', { exchanges: 1 }) }), 'c');
  });

  it('is the host in rabbit_seed when several have data, unless that host is blank', () => {
    const named = (seed: string, nodes: Readonly<Record<string, Snapshot>>) =>
      chooseFounder(
        new Map(Object.entries(nodes)),
        foundingOf([known('a', 'a', { rabbit_seed: seed }), known('b', 'b'), known('c', 'c')]),
      )?.host;
    const data = { a: running('a', { queues: 1 }), b: running('b'), c: running('c', { queues: 1 }) };
    assert.equal(named('c', data), 'c');
    assert.equal(named('b', { ...data, a: running('a') }), 'c');
    const pair = { b: running('b', clusterOf(b, c)), c: running('c', clusterOf(b, c)) };
    assert.equal(named('a', { a: running('a', { queues: 1 }), ...pair }), 'a');
    assert.equal(named('a', { a: running('a'), ...pair }), 'b');
  });

  it('is not a host whose data may be destroyed when another has data', () => {
    const hosts = ['a', 'b'].map((name) => known(name, name, { rabbit_allow_data_loss: ['a'] }));
    const nodes = { a: running('a', { queues: 1 }), b: running('b', { queues: 1 }) };
    assert.equal(chooseFounder(new Map(Object.entries(nodes)), foundingOf(hosts))?.host, 'b');
  });

  it('is not a node that the others run without', () => {
    const alone = running('a', { queues: 1 });
    assert.equal(founderOf({ a: alone, b: down('b', [a, b], 3) }), 'a');
    // A node that lost its disk does not outweigh the remaining member.
    assert.equal(founderOf({ a: running('a'), b: down('b', [a, b], 3) }), 'b');
  });

  it('stays the preferred host until the end of the play', async () => {
    const playHosts = [known('a', 'a'), known('b', 'b')];
    const run = new Handoffs();
    const [one, other] = [handoffContext(run.forPlay()), handoffContext(run.forPlay())];
    one.handOff(foundingHost, 'b');
    const names = async ({ received }: HandoffContext) =>
      (await preferredHosts({ playHosts, received })).map(({ name }) => name);
    assert.deepEqual(await names(one), ['b', 'a']);
    assert.deepEqual(await names(other), ['a', 'b'], 'but not in another play');
  });

  it('has a list of members only when it runs', () => {
    assert.deepEqual(founderView(running('a', clusterOf(a, b))), { node: a, members: [a, b] });
    assert.deepEqual(founderView(down('a', [a, b])), { node: a, members: undefined });
    assert.deepEqual(founderView(appStopped('a', [a, b])), { node: a, members: undefined });
  });
});

describe('the host for changes to the whole cluster', () => {
  const actingOn = (nodes: Readonly<Record<string, Snapshot>>, among = Object.keys(nodes)) =>
    actingHost(new Map(Object.entries(nodes)), among);
  const two = { b: running('b', clusterOf(b, c)), c: running('c', clusterOf(b, c)) };

  it('is a running member, not a node that is about to join', () => {
    assert.equal(actingOn({ a: running('a'), ...two }), 'b');
    assert.equal(actingOn({ a: running('a'), ...two }, ['a', 'c']), 'c');
    // The founding host is chosen, wherever it is in the list.
    assert.equal(actingOn(two, ['c', 'b']), 'b');
    assert.equal(actingOn({ a: running('a'), ...two }, ['a']), undefined);
  });

  it('is the founding host of a new cluster, and undefined when all nodes are down', () => {
    assert.equal(actingOn({ a: running('a'), b: running('b') }), 'a');
    assert.equal(actingOn({ a: down('a', [a, b]), b: appStopped('b', [a, b]) }), undefined);
  });
});

it('the host in rabbit_seed is preferred, then disc nodes, in the order of the inventory', () => {
  const names = (a: object, c: object = {}) =>
    preferred([known('a', 'a', a), known('b', 'b'), known('c', 'c', c)]).map(({ name }) => name);
  const ram = { rabbit_node_type: 'ram' };
  assert.deepEqual(names(ram), ['b', 'c', 'a']);
  assert.deepEqual(names(ram, { rabbit_seed: 'c' }), ['c', 'b', 'a']);
  assert.deepEqual(names({ rabbit_node_type: 'disc' }), ['a', 'b', 'c']);
});

it('answers are sorted in the order of the hosts', () => {
  const answers = new Map([
    ['b', 2],
    ['a', 1],
  ]);
  assert.deepEqual(
    [...ordered([{ name: 'a' }, { name: 'x' }, { name: 'b' }], answers)],
    [
      ['a', 1],
      ['b', 2],
    ],
  );
});

import assert from 'node:assert/strict';
import { FrameReader } from '../../lib/connection/shell/frame.ts';
import { ProbeSet } from '../../lib/host/probe-set.ts';
import type { PayloadResult } from '../../lib/host/shell.ts';
import { defineTask } from '../../lib/model/define-task.ts';
import type { JointProbe, Probe } from '../../lib/model/fact.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { lines, sh } from '../../lib/util/sh.ts';
import type { Reply } from '../../lib/util/shell/reply.ts';
import { convergeOn, ThingHost, thing, thingType, thingValue } from '../run/things.ts';

/** Reads many things with one script. With a line too few or too many, the answer is invalid for all of them. */
const manyThings: JointProbe = {
  name: 'things',
  script: (items) => lines(sh`: all`, ...items.map(([name = '']) => sh`get ${name}`)),
  split({ code, stdout, stderr }, items) {
    const rows = stdout.split('\n');
    return rows.length === items.length ? rows.map((row) => ({ code, stdout: row, stderr })) : undefined;
  },
};
const others: JointProbe = { ...manyThings, name: 'others' };

const plain = (name: string, as?: string): Probe => ({ script: sh`get ${name}`, as });
const joint = (name: string, as?: string, probe = manyThings): Probe => ({
  ...plain(name, as),
  joint: { probe, item: [name] },
});
const sent = ({ parts }: ProbeSet) =>
  parts.map(({ id, as, script }) => `${id}${as ? ` as ${as}` : ''}: ${script}`.replaceAll('\n', '; '));
const reply = (stdout: string): Reply => ({ code: 0, stdout, stderr: '' });

/** The result of a payload: scripts that ended, by id, and one that did not finish. */
function payloadResult(
  answers: Readonly<Record<string, string>>,
  cut?: { readonly id: string; readonly ending: 'late' | 'died' },
): PayloadResult {
  const frames = new FrameReader('mark', () => {});
  const mark = (words: string) => {
    for (const stream of ['stdout', 'stderr'] as const) frames.push(stream, Buffer.from(`\nmark ${words}\n`));
  };
  for (const [id, stdout] of Object.entries(answers)) {
    mark(`begin ${id}`);
    frames.push('stdout', Buffer.from(stdout));
    mark(`end ${id} 0`);
  }
  if (cut) mark(`begin ${cut.id}`);
  mark(`over ${cut ? 124 : 0}`);
  return { frames, ending: cut?.ending ?? 'done' };
}

describe('Look @ci', () => {
  it('runs equal probes of the same user once, and answers each of them', () => {
    const probeSet = new ProbeSet([plain('a'), plain('b'), plain('a'), plain('a', 'bob')]);
    assert.deepEqual(sent(probeSet), ['0: get a', '1: get b', '2 as bob: get a']);
    probeSet.read(payloadResult({ '0': 'A', '1': 'B', '2': 'bobs' }));
    assert.deepEqual(probeSet.answers, ['A', 'B', 'A', 'bobs'].map(reply));
  });

  it('distinguishes scripts that differ only in a secret', () => {
    const probeSet = new ProbeSet([
      { script: sh`login ${secret('one1')}` },
      { script: sh`login ${secret('two2')}` },
    ]);
    assert.equal(probeSet.parts.length, 2);
  });

  it('runs no probe with a cached answer', () => {
    const known = new Map<string, Reply>();
    const first = new ProbeSet([plain('a'), joint('b'), joint('c')], (key) => known.get(key));
    for (const [key, answer] of first.read(payloadResult({ '0': 'A', '1': 'B\nC' }))) known.set(key, answer);
    assert.equal(known.size, 3);

    const again = new ProbeSet([joint('c'), plain('a'), plain('b')], (key) => known.get(key));
    assert.deepEqual(again.parts, []);
    assert.deepEqual(again.answers, ['C', 'A', 'B'].map(reply));

    const more = new ProbeSet([joint('d'), joint('c'), joint('e')], (key) => known.get(key));
    assert.deepEqual(sent(more), ['0: : all; get d; get e']);
    more.read(payloadResult({ '0': 'D\nE' }));
    assert.deepEqual(more.answers, ['D', 'C', 'E'].map(reply));

    const others = new ProbeSet([joint('b', 'bob')], (key) => known.get(key));
    assert.deepEqual(sent(others), ['0 as bob: get b']);
  });

  it('combines joint probes into one script for each kind and user', () => {
    const probeSet = new ProbeSet([
      joint('a'),
      plain('x'),
      joint('b', 'bob'),
      joint('c'),
      joint('d', undefined, others),
      joint('e', 'bob'),
      joint('f', undefined, others),
      joint('a'),
    ]);
    assert.deepEqual(sent(probeSet), [
      '0: : all; get a; get c',
      '1: get x',
      '2 as bob: : all; get b; get e',
      '3: : all; get d; get f',
    ]);
    probeSet.read(payloadResult({ '0': 'A\nC', '1': 'X', '2': 'B\nE', '3': 'D\nF' }));
    assert.deepEqual(probeSet.answers, ['A', 'X', 'B', 'C', 'D', 'E', 'F', 'A'].map(reply));
  });

  it('runs a joint probe by itself when it is the only one of its kind', () => {
    const probeSet = new ProbeSet([joint('a'), joint('b', 'bob'), joint('a')]);
    assert.deepEqual(sent(probeSet), ['0: get a', '1 as bob: get b']);
    // The answer to a single probe is not split, so it may contain anything.
    probeSet.read(payloadResult({ '0': 'A\nand more', '1': 'B' }));
    assert.deepEqual(probeSet.answers, ['A\nand more', 'B', 'A\nand more'].map(reply));
  });

  it('answers none of the joint probes when the joint answer is invalid', () => {
    const probeSet = new ProbeSet([joint('a'), joint('b'), plain('x')]);
    const replies = probeSet.read(payloadResult({ '0': 'only one', '1': 'X' }));
    assert.deepEqual(probeSet.answers, [undefined, undefined, reply('X')]);
    assert.deepEqual([...replies.values()], [reply('X')], 'an invalid answer is not cached');
  });

  it('reports timeouts and killed scripts only to the probes of that script', () => {
    for (const [ending, answer] of [
      ['late', 'timeout'],
      ['died', 'died'],
    ] as const) {
      const probeSet = new ProbeSet([plain('x'), joint('a'), joint('b'), plain('z')]);
      const replies = probeSet.read(payloadResult({ '0': 'X' }, { id: '1', ending }));
      assert.deepEqual(probeSet.answers, [reply('X'), answer, answer, undefined]);
      assert.equal(replies.size, 1);
    }
  });
});

describe('a task with a joint probe @ci', () => {
  const together = defineTask({
    ...thingType,
    fact: ({ name }) => thingValue(name, sh`get ${name}`, { probe: manyThings, item: [name] }),
  });
  const tasks = ['t1', 't2', 't3'].map((name) => together({ name, value: 'new' }));
  const settled = { t1: 'new', t2: 'new', t3: 'new' };
  const isJoint = (code: string) => code.startsWith(': all');

  it('gets the same answer as with its own probe', async () => {
    const host = new ThingHost({ ...settled, t2: 'old' });
    const { summary } = await convergeOn(host, tasks);
    assert.deepEqual(summary, ['t1 ok', 't2 changed', 't3 ok']);
    assert.deepEqual(host.sent(0), ['0:: all\nget t1\nget t2\nget t3']);
    assert.deepEqual(host.sent(1), ['apply:set -eu\nput t2 new', '0:: all\nget t2\nget t3']);
  });

  for (const [what, doing] of [
    ['times out', 'HANG'],
    ['kills its shell', 'DIE'],
    ['gives an invalid answer', 'something else'],
  ] as const) {
    it(`runs its own probe when the joint one ${what}`, async () => {
      const host = new ThingHost(settled, ({ code }) => (isJoint(code) ? doing : undefined));
      const { summary } = await convergeOn(host, tasks);
      assert.deepEqual(summary, ['t1 ok', 't2 ok', 't3 ok']);
      const alone = host.batches
        .flatMap(({ parts }) => parts.map(({ code }) => code))
        .filter((c) => !isJoint(c));
      assert.deepEqual([...new Set(alone)], ['get t1', 'get t2', 'get t3']);
    });

    it(`runs its own probe when the joint one ${what}, also in check mode after a predicted change`, async () => {
      const host = new ThingHost(settled, ({ code }) => (isJoint(code) ? doing : undefined));
      const before = thing({ name: 't0', value: 'new' });
      const { summary } = await convergeOn(host, [before, ...tasks], { check: true });
      assert.deepEqual(summary, ['t0 changed', 't1 ok', 't2 ok', 't3 ok']);
    });
  }
});

import assert from 'node:assert/strict';
import { defineFact, defineTask, Secret, sh } from '../../../lib/index.ts';
import type { TaskEvent } from '../../../lib/report/state.ts';
import { describeUnmasked } from '../../../lib/report/text/changes.ts';
import { describeTask } from '../../../lib/report/text/describe.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { runHere } from '../../support/local-contract.ts';

/** @param changes each as `what|from|to` */
function eventOf(task: string, ...changes: readonly string[]): TaskEvent {
  const parsed = changes.map((change) => {
    const [what = '', from, to] = change.split('|');
    return { what, from: from || undefined, to };
  });
  const ref = { id: '1', play: 'p', role: 'r', host: 'h', task };
  return { type: 'task', ...ref, status: 'changed', changes: parsed, durationMs: 0 };
}

const WORDS = 'one two three four five six seven eight nine ten eleven twelve';
const NEW = '|absent|present';

describe('the line of a changed task @ci', () => {
  for (const [line, ...changes] of [
    ['file /x — added', `file${NEW}`],
    ['template /x — file added', `file${NEW}`],
    ['user ann absent — removed', 'user|present|absent'],
    ['file /mode — mode 0600 → 0644, content', 'mode|0600|0644', 'content'],
    ['line in /x: mode 0644 — mode 0600 → 0644', 'mode|0600|0644'],
    ['set owner and group — group a → b', 'group|a|b'],
    ['set the group — owner a → c, group a → b', 'owner|a|c', 'group|a|b'],
    ['package a, b — installed', `package a${NEW}`, `package b${NEW}`],
    ['plugins a, b — b off → on', 'b|off|on'],
    ['tools — a, b: installed; package c 1 → 2', `package a${NEW}`, 'package c|1|2', `package b${NEW}`],
    [
      'service a started — disabled → enabled, failed → started',
      'enabled|disabled|enabled',
      'running|failed|started',
    ],
    ['service a — enabled → disabled', 'enabled|enabled|disabled'],
    ['workers — running 1 → 2', 'running|1|2'],
    ['join — membership: a single node → disc', 'membership|a single node|disc'],
    ['link /x → v2 — added', 'link|absent|v2'],
    ['cluster name lab — was old', 'cluster name|old|lab'],
    ['setting in /x: port — 80', 'setting||80'],
    ['line in /x: a=1', 'line||a=1'],
    ['migrate', 'run'],
    ['reload nginx', 'pending||run'],
    ['reboot', 'reboot'],
  ] as const)
    it(`is "${line}"`, () =>
      assert.equal(describeTask(eventOf(line.replace(/ — .*/, ''), ...changes)), line));

  it('does not use the past tense for a prediction', () => {
    const events = [
      eventOf('file /x', `file${NEW}`),
      eventOf('user a', 'user|present|absent'),
      eventOf('name b', 'name|a|b'),
    ];
    assert.deepEqual(
      events.map((event) => describeTask({ ...event, status: 'would change' })),
      ['file /x — absent → present', 'user a — present → absent', 'name b — currently a'],
    );
  });

  it('shows the part of a long value that differs, and all of it with -v', () => {
    const [from, to] = [`${WORDS} a=1 ${WORDS}`, `${WORDS} a=22 ${WORDS}`];
    const event = eventOf('options', `options|${from}|${to}`);
    assert.equal(
      describeTask(event),
      'options — … eleven twelve a=1 one two three four … → … eleven twelve a=22 one two three four …',
    );
    assert.equal(describeTask(event, 1), `options — ${from} → ${to}`);
  });

  it('shows the end of a long line that has grown, although the title has the new line', () => {
    const event = eventOf(`line in /x: ${WORDS} twelve`, `line|${WORDS}|${WORDS} twelve`);
    assert.equal(describeTask(event), `${event.task} — … ten eleven twelve → … ten eleven twelve twelve`);
  });

  it('shows the keys of long JSON objects that differ, in whatever order they are', () => {
    const [from, to] = [`{"a":1,"same":"${WORDS}","b":2}`, `{"same":"${WORDS}","c":"x","a":3}`];
    const event = eventOf('t', `v|${from}|${to}`);
    assert.equal(describeTask(event), 't — v.a 1 → 3, v.b 2 → absent, v.c absent → "x"');
    assert.equal(describeTask(event, 1), `t — v: ${from} → ${to}`);
  });

  it('omits the middle of a long title, except with -v and in a failure', () => {
    const event = eventOf(`line in /x: ${'a'.repeat(140)} -run /y`);
    const short = `line in /x: ${'a'.repeat(68)}… -run /y`;
    assert.equal(describeTask(event), short);
    assert.equal(describeTask(event, 1), event.task);
    assert.equal(describeTask({ ...event, status: 'would change' }), short);
    assert.equal(describeTask({ ...event, status: 'failed' }), `${event.task} — failed`);
  });

  it('shows no part of a long secret in a change that is not yet masked', () => {
    inNewScope(() => {
      const secret = new Secret('k7-long-example-'.repeat(5)).reveal();
      assert.equal(
        describeUnmasked([{ what: 'url', from: `${secret}@a`, to: `${secret}@b` }]),
        'url ***@a → ***@b',
      );
    });
  });

  it('is only the title if the task type declares that, while the event keeps the changes', async () => {
    const changes = [{ what: 'state', from: 'in', to: 'out' }];
    const task = defineTask({
      name: 'leave',
      title: () => 'leave a (on a)',
      logStyle: { isAuxiliary: true, isSelfExplanatory: true },
      always: true,
      fact: () => defineFact({ name: 'nothing', script: sh`:`, parse: () => true }),
      diff: () => changes,
      apply: () => sh`:`,
    });
    const { tasks } = await runHere([task({})]);
    assert.deepEqual(
      tasks.map((event) => [describeTask(event, 1), event.auxiliary, event.changes]),
      [['leave a', true, changes]],
    );
  });
});

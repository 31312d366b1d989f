import assert from 'node:assert/strict';
import { recapText } from '../../lib/report/recap.ts';
import { recapTable } from '../../lib/report/recap-table.ts';
import type { RecapEvent } from '../../lib/report/state.ts';
import { painter } from '../../lib/report/text/paint.ts';
import { NO_TASKS } from '../support/recorded-events.ts';

const plain = { firstErrors: new Map(), paint: painter(false) };

function recap(hosts: RecapEvent['hosts'], rest: Partial<RecapEvent> = {}): RecapEvent {
  return { type: 'recap', exitCode: 0, durationMs: 800, hosts, ...rest };
}

function closing(event: RecapEvent, context = plain): string[] {
  return recapText(event, context).split('\n\n').at(-1)?.split('\n') ?? [];
}

describe('recap @ci', () => {
  it('aligns long names and large numbers', () => {
    const hosts = { a: NO_TASKS, 'a-long-host-name': { ...NO_TASKS, ok: 1234567 } };
    const lines = recapTable(hosts, false, painter(false)).split('\n');
    assert.equal(new Set(lines.map((line) => line.length)).size, 1);
    assert.match(lines[2] ?? '', /^a-long-host-name {2}1234567 {2}/);
  });

  it('is aligned in colour too', () => {
    const hosts = { a: NO_TASKS, bb: { ...NO_TASKS, changed: 12, failed: 1 } };
    const escapes = new RegExp(`${'\u001b'}\\[\\d+m`, 'g');
    const coloured = recapTable(hosts, true, painter(true));
    assert.notEqual(coloured, coloured.replaceAll(escapes, ''));
    assert.equal(coloured.replaceAll(escapes, ''), recapTable(hosts, true, painter(false)));
  });

  it('ends with the totals', () => {
    assert.deepEqual(closing(recap({ a: NO_TASKS })), ['1 host, nothing changed, 0.8 s']);
    assert.deepEqual(closing(recap({ a: { ...NO_TASKS, changed: 2 }, b: NO_TASKS })), [
      '2 hosts, 2 changed, 0.8 s',
    ]);
  });

  it('counts ignored and rescued failures only if there are any', () => {
    const hosts = { a: { ...NO_TASKS, ignored: 2 }, b: NO_TASKS };
    const [head, first] = recapTable(hosts, false, painter(false)).split('\n');
    assert.match(head ?? '', /failed {2}ignored {2}unreachable/);
    assert.match(first ?? '', /^a +0 +0 +0 +0 +2 +0/);
    assert.deepEqual(closing(recap(hosts)), ['2 hosts, nothing changed, 2 ignored, 0.8 s']);
    assert.deepEqual(closing(recap({ a: { ...NO_TASKS, changed: 1, rescued: 1 } })), [
      '1 host, 1 changed, 1 rescued, 0.8 s',
    ]);
  });

  it('repeats the first error of each host, shortened', () => {
    const error = { kind: 'failed', what: 'x'.repeat(200) } as const;
    const firstErrors = new Map([['a', { role: 'r', task: 't', error }]]);
    const hosts = { a: { ...NO_TASKS, failed: 1 }, b: { ...NO_TASKS, unreachable: 1 } };
    const [line, ...rest] = closing(recap(hosts), { ...plain, firstErrors });
    assert.equal(line, '2 hosts, 1 failed, 1 unreachable, 0.8 s');
    assert.match(rest.join('\n'), /^ {2}a:\n {4}r \| t — [x\s]+…$/);
    assert(rest.length <= 4);
  });

  it('does not claim that nothing changed after an interruption', () => {
    assert.deepEqual(closing(recap({ a: NO_TASKS }, { interrupted: [] })), [
      '1 host, 0.8 s',
      'interrupted; no task was running',
    ]);
  });

  it('distinguishes an interrupt, an error that stopped the run, and a lost host', () => {
    const interrupted = [{ id: '1', play: 'p', role: 'r', host: 'a', task: 't' }];
    const head = (exitCode: number) => closing(recap({ a: NO_TASKS }, { exitCode, interrupted }))[1];
    assert.equal(head(130), 'interrupted; these tasks were running:');
    assert.equal(head(1), 'stopped by an error; these tasks were running:');
    assert.equal(head(250), 'stopped by an error; these tasks were running:');
    assert.equal(head(4), 'running when a host was lost:');
    assert.equal(
      closing(recap({ a: NO_TASKS }, { exitCode: 1, interrupted: [] }))[1],
      'stopped by an error; no task was running',
    );
  });

  it('works without hosts', () => {
    assert.equal(recapText(recap({}), plain), '0 hosts, nothing changed, 0.8 s');
  });
});

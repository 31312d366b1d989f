import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { Merge } from '../../../lib/extras/temporal/client/merge.ts';
import { publicKeyOf, seal } from '../../../lib/extras/temporal/sealed.ts';
import type { RunEvent, Status } from '../../../lib/model/results/events.ts';

const newKey = () => generateKeyPairSync('x25519').privateKey;
const KEY = newKey();
const at = (task: string) => ({ id: task, play: 'p', role: 'r', host: 'h', task });
const applying = (task: string): RunEvent => ({ type: 'applying', ...at(task) });
const ended = (task: string, status: Status): RunEvent => ({
  type: 'task',
  ...at(task),
  status,
  changes: [],
  durationMs: 1,
});

/** What is shown of the chunks of one part, each with its attempt and its number. */
function shown(chunks: readonly (readonly [number, number, ...RunEvent[]])[], key = KEY): readonly string[] {
  const lines: string[] = [];
  const merge = new Merge(key, (event) =>
    lines.push(
      'task' in event ? `${event.task} ${event.type === 'task' ? event.status : event.type}` : event.type,
    ),
  );
  for (const [attempt, sequence, ...events] of chunks)
    merge.take({ part: 1, attempt, sequence, ...seal(events, publicKeyOf(KEY)) }, false);
  return lines;
}

describe('the events of a part on Temporal @ci', () => {
  it('count once if their signal arrives twice', () => {
    const chunk = [1, 1, ended('a', 'changed')] as const;
    assert.deepEqual(shown([chunk, chunk, [1, 2, ended('a', 'ok')]]), ['a changed', 'a ok']);
  });

  it('leave out a frozen worker after another one has begun', () => {
    assert.deepEqual(
      shown([
        [2, 1, ended('a', 'ok')],
        [1, 5, ended('b', 'failed')],
      ]),
      ['a ok'],
    );
  });

  it('have a change once, also if only the lost worker has made it', () => {
    const lost = [1, 1, ended('a', 'changed'), applying('b')] as const;
    const next = [2, 1, applying('a'), ended('a', 'ok'), ended('b', 'ok'), ended('c', 'ok')] as const;
    assert.deepEqual(shown([lost, next]), ['a changed', 'b applying', 'b changed', 'c ok']);
  });

  it('have each change that the next attempt makes, but not one that it only reports', () => {
    const lost = [1, 1, ended('a', 'ok'), ended('b', 'changed'), ended('c', 'changed')] as const;
    const next = [
      applying('a'),
      ended('a', 'changed'),
      applying('b'),
      ended('b', 'changed'),
      ended('c', 'changed'),
    ];
    assert.deepEqual(shown([lost, [2, 1, ...next]]), [
      'a ok',
      'b changed',
      'c changed',
      'a changed',
      'b changed',
    ]);
  });

  it('have a failure of the next attempt', () => {
    assert.deepEqual(
      shown([
        [1, 1, ended('a', 'ok')],
        [2, 1, ended('a', 'failed')],
      ]),
      ['a ok', 'a failed'],
    );
  });

  it('have the verdict of a gate once, also if the next attempt lacks its reasons', () => {
    const gate = (...reasons: readonly string[]): RunEvent => ({
      type: 'gate',
      play: 'p',
      gate: 'g',
      moment: 'before',
      reasons,
      durationMs: 1,
    });
    assert.deepEqual(
      shown([
        [1, 1, gate('down')],
        [2, 1, gate('as before')],
      ]),
      ['gate'],
    );
    assert.deepEqual(
      shown([
        [1, 1, gate()],
        [2, 1, gate('down')],
      ]),
      ['gate', 'gate'],
    );
  });

  it('have results but no texts for another user, who is told once', () => {
    assert.deepEqual(
      shown(
        [
          [1, 1, ended('a', 'changed')],
          [1, 2, ended('b', 'ok')],
        ],
        newKey(),
      ),
      ['(encrypted) changed', 'warning', '(encrypted) ok'],
    );
  });
});

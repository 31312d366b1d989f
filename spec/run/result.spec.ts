import assert from 'node:assert/strict';
import type { Listener, RunEvent } from '../../lib/model/results/events.ts';
import { resultOf } from '../../lib/run/result.ts';

/** A query of a failed host can end after the run. */
const LATE: RunEvent = { type: 'slow-query', host: 'a', fact: 'state', durationMs: 62_000, hasEnded: true };

describe('the listeners of a run', () => {
  it('receive the recap as the last event', async () => {
    const types: string[] = [];
    await resultOf([({ type }) => void types.push(type)], undefined, async (emit) => {
      emit(LATE);
      emit({ type: 'recap', exitCode: 0, durationMs: 0, hosts: {} });
      emit(LATE);
    });
    assert.deepEqual(types, ['slow-query', 'recap']);
  });

  it('receive no event after the run has thrown an error', async () => {
    let leaked: Listener | undefined;
    const events: RunEvent[] = [];
    const result = resultOf([(event) => void events.push(event)], undefined, async (emit) => {
      leaked = emit;
      throw new Error('broken');
    });
    await assert.rejects(result, /broken/);
    assert.ok(leaked);
    leaked(LATE);
    assert.deepEqual(events, []);
  });
});

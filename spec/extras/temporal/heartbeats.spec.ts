import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { CancelledFailure, CompleteAsyncError, type Context } from '@temporalio/activity';
import {
  ActivityCancelledError,
  ActivityNotFoundError,
  ActivityPausedError,
  ActivityResetError,
  WorkflowNotFoundError,
} from '@temporalio/client';
import { pack } from '../../../lib/extras/temporal/sealed.ts';
import { Attempt } from '../../../lib/extras/temporal/worker/attempt.ts';
import { Heartbeats } from '../../../lib/extras/temporal/worker/heartbeats.ts';

const [START_TO_CLOSE, HEARTBEAT] = [1, 4];
const workflow = (name: string, timeoutType?: number) => ({
  status: { name },
  raw: {
    pendingActivities: timeoutType
      ? [{ activityId: 'a', lastFailure: { timeoutFailureInfo: { timeoutType } } }]
      : [],
  },
});

describe('the heartbeats of an attempt on Temporal @ci', () => {
  let beats: Heartbeats;
  afterEach(() => beats?.end());
  const stops = () => Object.entries(beats.stops).flatMap(([how, { signal }]) => (signal.aborted ? how : []));

  /** @param answers to the heartbeats, in order */
  function begin(
    answers: Error[],
    described: unknown = workflow('RUNNING'),
    leaving?: AbortSignal,
    heartbeatTimeoutMs = 0,
  ) {
    const answer = async (value: unknown) => (value instanceof Error ? Promise.reject(value) : value);
    const [sdk, sent]: [AbortController, unknown[]] = [new AbortController(), []];
    const client = {
      withDeadline: (_: number, call: () => unknown) => call(),
      activity: {
        heartbeat: (_: unknown, details: unknown) => answer(answers.shift()).then(() => sent.push(details)),
        reportCancellation: () => answer(described),
      },
      workflow: { getHandle: () => ({ describe: () => answer(described) }) },
    };
    const info = {
      activityId: 'a',
      attempt: 1,
      heartbeatTimeoutMs,
      workflowExecution: { workflowId: 'w', runId: 'r' },
    };
    const toldSdk: unknown[] = [];
    const heartbeat = (details: unknown) => toldSdk.push(details);
    beats = new Heartbeats(
      { client, info, heartbeat, cancellationSignal: sdk.signal } as unknown as Context,
      leaving,
    );
    return { sdk, sent, toldSdk };
  }

  const [STOPS, CONTINUES] = ['cancel handover replaced', 'handover replaced'];
  const gone = new ActivityNotFoundError('gone');
  for (const [cause, answer, described, expected] of [
    ['its workflow is terminated', gone, workflow('TERMINATED'), STOPS],
    ['its workflow has completed', gone, workflow('COMPLETED'), STOPS],
    ['its workflow is deleted', gone, new WorkflowNotFoundError('gone', 'w', 'r'), STOPS],
    ['it has timed out for the last time', gone, workflow('RUNNING'), STOPS],
    ['its own time is up', gone, workflow('RUNNING', START_TO_CLOSE), STOPS],
    ['it has missed a heartbeat', gone, workflow('RUNNING', HEARTBEAT), CONTINUES],
    ['the server does not say more', gone, new Error('away'), CONTINUES],
    ['it is paused', new ActivityPausedError('paused'), workflow('RUNNING', HEARTBEAT), CONTINUES],
    ['it is reset', new ActivityResetError('reset'), workflow('RUNNING', HEARTBEAT), CONTINUES],
  ] as const)
    it(`${expected === STOPS ? 'stop its scripts' : 'let its changes end'} if ${cause}`, async () => {
      begin([answer], described);
      assert.deepEqual(
        [await beats.save('x'), await beats.fence(), stops().join(' ')],
        [false, false, expected],
      );
      assert.equal(await beats.cancellation(), undefined);
    });

  it('confirm a cancellation, or leave that to the SDK', async () => {
    for (const [described, type] of [
      [{}, CompleteAsyncError],
      [new Error('away'), CancelledFailure],
    ] as const) {
      begin([new ActivityCancelledError('cancelled')], described);
      assert.deepEqual([await beats.fence(), stops()], [false, ['cancel']]);
      assert.ok((await beats.cancellation()) instanceof type);
      beats.end();
    }
  });

  it('store a checkpoint when the server is back, unless the worker leaves', async () => {
    const { sent } = begin([new Error('away')]);
    assert.deepEqual([await beats.save('x'), await beats.fence(), sent[0]], [true, true, 'x']);
    beats.end();
    begin([new Error('away')], {}, AbortSignal.abort());
    assert.deepEqual([await beats.save('x'), stops()], [false, ['handover']]);
  });

  it('replace an outdated checkpoint in the SDK when the attempt ends', async () => {
    const { toldSdk } = begin([], undefined, undefined, 600_000);
    const later = performance.now() + 600_000;
    performance.now = () => later;
    await beats.save('outdated').finally(() => Reflect.deleteProperty(performance, 'now'));
    await beats.save('final');
    beats.end();
    assert.deepEqual(toldSdk, ['outdated', 'final']);
  });

  it('ask the server before a change, if the last answer is too old', async () => {
    const answers: Error[] = [];
    begin(answers, workflow('RUNNING', HEARTBEAT), undefined, 600_000);
    assert.equal(await beats.fence(), true);
    answers.push(gone);
    // As after the sleep of a machine.
    const { now } = Date;
    Date.now = () => now() + 600_000;
    const fence = beats.fence();
    Date.now = now;
    assert.equal(await fence, false);
  });

  it("hand over when the SDK's worker shuts down, but not for the SDK's own clock", async () => {
    for (const [reason, expected] of [
      ['WORKER_SHUTDOWN', ['handover']],
      ['TIMED_OUT', []],
    ] as const) {
      begin([]).sdk.abort(new CancelledFailure(reason));
      await turn();
      assert.deepEqual(stops(), expected);
      beats.end();
    }
  });

  it('count only the attempts that have begun, also after a reset', () => {
    begin([]);
    const numberOf = (attempt: number, left?: object) =>
      new Attempt({ ...beats.info, attempt, left: left && pack(left) }, {} as Attempt['worker']).number;
    assert.deepEqual(
      [numberOf(7), numberOf(7, { attempts: 1 }), numberOf(1, { attempts: 2 }), numberOf(3, {})],
      [1, 2, 3, 3],
    );
  });
});

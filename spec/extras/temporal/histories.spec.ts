import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from '@temporalio/worker';
import { follow } from '../../../lib/extras/temporal/client/follow.ts';
import type { Reached } from '../../../lib/extras/temporal/client/reach.ts';
import { installRuntime, workflowBundle } from '../../../lib/extras/temporal/worker/serve.ts';
import type { Listener, RunEvent } from '../../../lib/model/results/events.ts';
import { resultOf } from '../../../lib/run/result.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { releasesSince } from '../../compat/releases.ts';

interface Recorded {
  readonly id: string;
  readonly events: readonly RunEvent[];
  readonly histories: readonly unknown[];
}

const RUNS = [
  ...releasesSince('b3a84e82').map((release) => [release, 'histories'] as const),
  ...releasesSince('76c2a492').flatMap((release) =>
    ['histories-strict', 'histories-resumed'].map((name) => [release, name] as const),
  ),
];

for (const [release, file] of RUNS)
  describe(`the ${file} of ${release} on Temporal ${release === 'b3a84e82' || (['76c2a492', 'd823ab28'].includes(release) && file === 'histories-strict') ? '@ci' : '@full'}`, function () {
    /** From `node spec/compat/record-histories.mjs COMMIT`. */
    const TEXT = readFileSync(join(packageRoot, 'spec/compat/fixtures', release, `${file}.json`), 'utf8');
    this.timeout(300_000);
    const key = process.env['TS_PLAY_HASH_KEY'];
    after(() => {
      if (key === undefined) delete process.env['TS_PLAY_HASH_KEY'];
      else process.env['TS_PLAY_HASH_KEY'] = key;
    });

    it('show the events that its own client has shown', async () => {
      process.env['TS_PLAY_HASH_KEY'] = 'key of the fixture';
      const { id, events, histories }: Recorded = JSON.parse(TEXT, (name, value) =>
        name === 'data' && typeof value === 'string' ? Buffer.from(value, 'base64') : value,
      );
      const pages = histories.map((history) => ({ history, nextPageToken: [] }));
      const direct = (_: unknown, call: () => unknown) => call();
      const workflowService = { getWorkflowExecutionHistory: async () => pages.shift() };
      const client = { withAbortSignal: direct, withDeadline: direct, workflowService };
      const shown: RunEvent[] = [];
      const reached = { client, server: {} } as unknown as Reached;
      const show: Listener = (event) => void shown.push(event);
      const read = (onEvent: Listener) => follow(reached, { workflowId: id, runId: undefined }, { onEvent });
      // Since 0.2.2, `resultOf` adds the outcomes and errors to the recap that a client shows.
      await (releasesSince('0a0234e4').includes(release) ? resultOf([show], undefined, read) : read(show));
      const timeless = (all: readonly RunEvent[]) =>
        JSON.parse(JSON.stringify(all.map((event) => ({ ...event, durationMs: 0 }))));
      assert.deepEqual(timeless(shown), timeless(events));
      assert.ok(shown.some((event) => event.type === 'output' && event.line === 'hello'));
    });

    it('have no absolute path outside their temporary project', () => {
      const text = TEXT.replaceAll(/\/tmp\/ts-play-fleet-\w+\/project\//g, '');
      assert.equal(/[( "](?:file:\/\/)?\/[\w.-]+\/[\w/-]*\.\w+|\(\/\S+/.exec(text)?.[0], undefined);
    });

    it('are replayed by the workflow without a difference', async () => {
      const { id, histories }: Recorded = JSON.parse(TEXT);
      assert.ok(histories.length > 1, 'the run has continued with a new history');
      installRuntime();
      const options = { workflowBundle: await workflowBundle() };
      const all = histories.map((history) => ({ workflowId: id, history }));
      const errors: unknown[] = [];
      for await (const { error } of Worker.runReplayHistories(options, all)) errors.push(error);
      assert.deepEqual(
        errors,
        histories.map(() => undefined),
      );
    });
  });

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Answer } from '../../lib/host/probe-set.ts';
import { HostSession } from '../../lib/host/session.ts';
import type { SessionOptions } from '../../lib/host/session-options.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { sh } from '../../lib/util/sh.ts';
import { rebasedLocal } from './hosts.ts';

const textOf = (answer: Answer) => (typeof answer === 'object' ? answer.stdout : answer);
/** The pause is longer than the timeout of a spec. */
const SLOW = { every: 900, within: 3600 };

describe('polling on the host @ci', () => {
  let directory: string;
  let session: HostSession;
  const open = (options: SessionOptions = {}) => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-poll-'));
    const connection = rebasedLocal('/run/lock', directory);
    session = new HostSession('h', connection, new Redactor(), { probeSeconds: 3600, ...options });
  };
  const counter = () => ({ script: sh`cd ${directory}; echo >>count; wc -l <count` });
  const echo = async () => (await session.ask([{ script: sh`echo next` }])).map(textOf);
  afterEach(async () => {
    await session.close();
    rmSync(directory, { recursive: true, force: true });
  });

  for (const changes of [0, 1])
    it(`yields every answer in one round trip, after ${changes} changes`, async () => {
      open();
      if (changes > 0) await session.apply({ title: 'spec', apply: { script: sh`:` }, onLine() {} }, []);
      const seen = [];
      for await (const answer of session.poll(counter(), { every: 0.02, within: 3600 }))
        if (seen.push(textOf(answer)) === 4) break;
      assert.deepEqual(seen, ['1', '2', '3', '4']);
      assert.equal(session.roundTrips, changes + 1);
      assert.deepEqual(await echo(), ['next']);
    });

  it('ends when another batch needs the shell', async () => {
    open();
    const seen = [];
    for await (const answer of session.poll(counter(), SLOW)) seen.push(textOf(answer), ...(await echo()));
    assert.deepEqual(seen, ['1', 'next']);
  });

  it('ends if another batch is already waiting', async () => {
    open();
    const earlier = echo();
    const answers = session.poll(counter(), SLOW)[Symbol.asyncIterator]();
    const first = answers.next();
    await session.apply({ title: 'spec', apply: { script: sh`:` }, onLine() {} }, []);
    await Promise.all([earlier, first]);
    assert.ok((await answers.next()).done);
  });

  it('ends before its output reaches the limit of a batch', async () => {
    open();
    let count = 0;
    for await (const _ of session.poll({ script: sh`printf %01100000d 0` }, SLOW)) count += 1;
    assert.equal(count, 1);
  });

  it('ends if the next attempt would be too late', async () => {
    open();
    const seen = [];
    for await (const answer of session.poll(counter(), { ...SLOW, within: 1 })) seen.push(textOf(answer));
    assert.deepEqual(seen, ['1']);
  });

  it('ends at its own signal, and keeps the shell', async () => {
    open();
    const stop = new AbortController();
    for await (const _ of session.poll(counter(), { ...SLOW, signal: stop.signal })) stop.abort();
    assert.deepEqual(await echo(), ['next']);
  });

  it('throws when the run is interrupted during a pause', async () => {
    const stop = new AbortController();
    open({ signal: stop.signal });
    await assert.rejects(async () => {
      for await (const _ of session.poll(counter(), SLOW)) stop.abort();
    }, /interrupted/);
  });

  it('reports a probe that hangs', async () => {
    open({ probeSeconds: 0.5 });
    const seen = [];
    for await (const answer of session.poll({ script: sh`sleep 900` }, SLOW)) seen.push(answer);
    assert.deepEqual(seen, ['timeout']);
  });
});

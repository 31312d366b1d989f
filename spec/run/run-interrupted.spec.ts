import assert from 'node:assert/strict';
import { PlayError } from '../../lib/util/errors.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { othersFirst } from '../support/latch.ts';
import { role, Site } from './site.ts';
import { things } from './things.ts';

describe('an interrupted run', () => {
  it('lists the interrupted tasks, with exit code 130', async () => {
    const abort = new AbortController();
    const site = new Site(async (name, { id, code }) => {
      if (name !== 'h2' || id !== 'apply' || !code.includes('put t2')) return undefined;
      void othersFirst().then(() => abort.abort(new Error('ctrl-c')));
      return 'STALL';
    });
    const result = await site.run([{ tasks: things(3) }, { tasks: things(1) }], { signal: abort.signal });
    assert.equal(result.exitCode, 130);
    assert.deepEqual(
      result.interrupted.map(({ host, task }) => [host, task]),
      [['h2', 't2']],
    );
    const recap = site.of('recap')[0];
    assert.deepEqual(recap?.interrupted, result.interrupted);
    assert.deepEqual(site.events.at(-1), recap);
    assert.deepEqual(
      site.of('task').filter(({ status }) => status === 'failed'),
      [],
    );
    assert.equal(result.hosts['h2']?.failed, 0);
    assert.equal(site.of('play').length, 1);
    assert.ok([...site.hosts.values()].every(({ closed }) => closed));
  });

  it('by a PlayError emits it before the recap, with the exit code of the error', async () => {
    const abort = new AbortController();
    const stop = (kind: 'input' | 'failed') =>
      new PlayError({ kind, what: 'enough', why: 'of open-sesame', cause: new Error('thrown') });
    const stopping = role('r', () => {
      abort.abort(stop('input'));
      return () => things(1);
    });
    const hidden = stopping({ r_password: secret('open-sesame') });
    const site = new Site();
    const result = await site.run([{ roles: [hidden] }, { tasks: things(1) }], { signal: abort.signal });
    assert.equal(result.exitCode, 1);
    const [error, recap] = site.events.slice(-2);
    assert.deepEqual(error, {
      type: 'error',
      error: { kind: 'input', code: 'input', what: 'enough', why: 'of ***' },
    });
    assert.ok(recap?.type === 'recap');
    assert.deepEqual([recap.exitCode, recap.interrupted], [1, []]);
    assert.equal(site.of('play').length, 1);
    const failed = await new Site().run([{ tasks: things(1) }], {
      signal: AbortSignal.abort(stop('failed')),
    });
    assert.equal(failed.exitCode, 250);
  });

  it('does not wait for a step that never ends', async () => {
    const abort = new AbortController();
    const forever = role('r', () => {
      void othersFirst().then(() => abort.abort(new Error('ctrl-c')));
      return new Promise(() => {});
    });
    const site = new Site();
    const result = await site.run([{ roles: [forever()] }], { signal: abort.signal });
    assert.equal(result.exitCode, 130);
    assert.ok([...site.hosts.values()].every(({ closed }) => closed));
  });

  it('before it began contacts no host', async () => {
    const site = new Site();
    const result = await site.run([{ tasks: things(1) }], { signal: AbortSignal.abort() });
    assert.equal(result.exitCode, 130);
    assert.deepEqual([site.connected, site.of('recap')[0]?.interrupted], [[], []]);
  });

  it('while connecting ends at once', async () => {
    const abort = new AbortController();
    const site = new Site();
    const result = await site.run([{ tasks: things(1) }], {
      signal: abort.signal,
      connect: (_, signal) =>
        new Promise((_resolve, reject) => {
          signal?.addEventListener('abort', () => reject(signal.reason));
          void othersFirst().then(() => abort.abort(new Error('x')));
        }),
    });
    assert.equal(result.exitCode, 130);
    assert.deepEqual(site.of('unreachable'), []);
  });
});

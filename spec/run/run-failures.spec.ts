import assert from 'node:assert/strict';
import { playSteps, sh } from '../../lib/index.ts';
import { names, type Override, Site } from './site.ts';
import { action, things } from './things.ts';

const failingOn =
  (host: string, verb = 'put t1'): Override =>
  (name, { id, code }) =>
    name === host && id === 'apply' && code.includes(verb) ? { code: 1, stderr: 'broken' } : undefined;

describe('hosts of a run that fail', () => {
  it('are removed while the others continue, with exit code 2', async () => {
    const site = new Site(failingOn('h2'));
    const result = await site.run([{ tasks: things(2) }, { tasks: [action({ name: 'later' })] }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      Object.values(result.hosts).map(({ changed, failed, skipped }) => [changed, failed, skipped]),
      [
        [3, 0, 0],
        [0, 1, 1],
        [3, 0, 0],
      ],
    );
    assert.deepEqual(
      site.of('play').map(({ hosts }) => hosts),
      [names, ['h1', 'h3']],
    );
    assert.deepEqual(site.host('h2').done, []);
  });

  it('in several queries of one step are reported once', async () => {
    const site = new Site(() => ({ code: 1 }));
    const facts = ['a', 'b', 'c'].map((name) => ({
      name,
      script: sh`get ${name}`,
      parse: () => assert.fail('unreadable'),
    }));
    const reading = playSteps('reading', [
      async ({ hosts, query }) => {
        await Promise.all(facts.map((fact) => query(hosts, fact)));
        return () => [];
      },
    ]);
    await site.run([{ roles: [reading] }]);
    assert.deepEqual(
      site
        .of('host-failed')
        .map(({ host }) => host)
        .sort(),
      names,
    );
  });

  it('in a query that hangs are reported with the time limit of its fact', async () => {
    const site = new Site((_name, { code }) => (code === 'get slow' ? 'HANG' : undefined));
    const slow = { name: 'slow', script: sh`get slow`, parse: () => 0, timeLimit: 77 };
    await site.run([
      { roles: [playSteps('reading', [async ({ hosts, query }) => void (await query(hosts, slow))])] },
    ]);
    assert.match(JSON.stringify(site.of('host-failed')), /timed out after 77 s/);
  });

  it('because they are unreachable are removed, with exit code 4 even if others fail', async () => {
    const site = new Site(failingOn('h3'), ['h1']);
    const result = await site.run([{ tasks: things(1) }]);
    assert.equal(result.exitCode, 4);
    assert.deepEqual(
      Object.values(result.hosts).map(({ changed, failed, unreachable }) => [changed, failed, unreachable]),
      [
        [0, 0, 1],
        [1, 0, 0],
        [0, 1, 0],
      ],
    );
    assert.deepEqual(
      site.of('unreachable').map(({ host, error }) => [host, error.what]),
      [['h1', 'no route']],
    );
    assert.equal(site.connected.filter((name) => name === 'h1').length, 1);
  });

  it('because the connection is lost during a change are reported with the task, whose result is unknown', async () => {
    const site = new Site((name, { id, code }) =>
      name === 'h2' && id === 'apply' && code.includes('put t2') ? 'LOSE' : undefined,
    );
    const result = await site.run([{ tasks: things(3) }]);
    assert.equal(result.exitCode, 4);
    assert.deepEqual(
      result.interrupted.map(({ host, task }) => [host, task]),
      [['h2', 't2']],
    );
    assert.deepEqual(site.of('recap')[0]?.interrupted, result.interrupted);
    const [lost] = site.of('unreachable');
    assert.match(lost?.error.why ?? '', /"t2" was being applied; it is unknown whether the change was made/);
    assert.match(lost?.error.where ?? '', /task "t2"/);
    assert.equal(result.hosts['h2']?.changed, 1);
    assert.equal(result.hosts['h3']?.changed, 3);
  });
});

describe('a run in batches', () => {
  it('runs one batch after the other', async () => {
    const site = new Site();
    await site.run([{ serial: 1, tasks: things(1) }]);
    assert.deepEqual(
      site.of('task').map(({ host }) => host),
      names,
    );
    // The first change also logs in to the later hosts, to claim them.
    assert.deepEqual(site.connected, [...names, 'h2', 'h3']);
  });

  it('stops after a failed host, and lists the hosts that are not changed', async () => {
    const site = new Site(failingOn('h2'));
    const result = await site.run([{ name: 'roll', serial: 1, tasks: things(1) }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      [site.of('connected').map(({ host }) => host), site.host('h3').batches],
      [['h1', 'h2'], []],
    );
    assert.deepEqual(
      site.of('warning').map(({ text }) => text),
      ['play "roll" stops: h2 failed; hosts not changed: h3'],
    );
  });

  it('stops after an unreachable host, too', async () => {
    const site = new Site(undefined, ['h1']);
    await site.run([{ serial: [1, 2], tasks: things(1) }]);
    assert.deepEqual(site.connected, ['h1']);
  });
});

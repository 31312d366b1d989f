import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { defineRole, sh, until } from '../../../lib/index.ts';
import { withResult } from '../../../lib/model/flow/with-result.ts';
import type { TaskHost } from '../../../lib/model/play.ts';
import { names, role, Site } from '../site.ts';
import { action } from '../things.ts';

const once = (name: string, title = name) => action({ name }, { once: true, title });
const deploy = action({ name: 'deploy' });
const done = (site: Site) => names.map((name) => site.host(name).done.join());
const codes = (site: Site) => site.of('warning').map(({ code }) => code);
const failing = () => new Site((_, { code }) => (code.includes('do migrate') ? { code: 1 } : undefined));

describe('the hosts that do not run a task with once', () => {
  it('wait for it', async () => {
    const site = new Site(async (_, { code }) => {
      for (let count = 0; count < 200 && code.includes('do migrate'); count += 1) await turn();
      return undefined;
    });
    await site.run([{ tasks: [once('migrate'), deploy] }]);
    assert.deepEqual(
      site.of('task').map(({ task }) => task),
      ['migrate', 'deploy', 'deploy', 'deploy'],
    );
  });

  for (const serial of [1, 3])
    it(`continue if its title contains a value of the host, in batches of ${serial}`, async () => {
      const site = new Site();
      await site.run([{ serial, tasks: ({ name }) => [once(name), deploy] }]);
      assert.deepEqual(done(site), ['h1,deploy', 'deploy', 'deploy']);
    });

  it('continue if its follow-up tasks end the list', async () => {
    const site = new Site();
    const { exitCode } = await site.run([{ tasks: withResult(once('ask'), () => [once('tell')]) }]);
    assert.deepEqual([exitCode, codes(site), done(site)], [0, [], ['ask,tell', '', '']]);
  });

  it('need no shared result if the play has one host', async () => {
    const site = new Site();
    await site.run([{ hosts: 'h1', tasks: withResult(once('ask'), () => [deploy]) }]);
    assert.deepEqual([codes(site), done(site)], [[], ['ask,deploy', '', '']]);
  });

  it('do not take the result of an earlier task with the same title', async () => {
    const site = failing();
    const tasks = ({ name }: TaskHost) => [
      ...(name === 'h1' ? [once('check', 'db')] : []),
      once('migrate', 'db'),
      deploy,
    ];
    await site.run([{ tasks }]);
    assert.deepEqual(done(site), ['check', '', '']);
  });

  it('do not take the result of another item of a loop', async () => {
    const site = failing();
    const items = (host: string) => (host === 'h1' ? ['check', 'migrate'] : ['migrate']);
    await site.run([{ tasks: ({ name }) => [...items(name).map((item) => once(item)), deploy] }]);
    assert.deepEqual(done(site), ['check', '', '']);
  });

  it('do not take the result of another task at the same position', async () => {
    const site = new Site();
    await site.run([{ tasks: ({ name }) => [name === 'h1' ? once('a') : once('b'), deploy] }]);
    assert.deepEqual(done(site), ['a,deploy', '', '']);
  });

  it('continue if the playbook repeats the task for them', async () => {
    const site = new Site();
    await site.run([{ tasks: ({ name }) => (name === 'h1' ? [once('a')] : [once('a'), deploy]) }]);
    assert.deepEqual(done(site), ['a', 'deploy', 'deploy']);
  });
});

describe('the host of a task with once', () => {
  it('is in the first batch that has the role', async () => {
    const site = new Site();
    const db = defineRole({ name: 'db', appliesTo: ({ name }) => name !== 'h1', tasks: [once('migrate')] });
    await site.run([{ serial: 1, roles: [db()], tasks: [deploy] }]);
    assert.deepEqual(done(site), ['deploy', 'migrate,deploy', 'deploy']);
  });

  for (const play of [
    { strategy: 'free' },
    { strategy: 'free', throttle: 1 },
    { serial: 1, maxFailed: 1 },
  ] as const)
    for (const fails of [true, false])
      it(`is the first to pass the earlier roles, with ${JSON.stringify({ ...play, fails })}`, async () => {
        const site = new Site(async (host, { code }) => {
          if (host !== 'h1' || !code.includes('do a')) return undefined;
          for (let count = 0; count < 200; count += 1) await turn();
          return fails ? { code: 1 } : undefined;
        });
        const roles = [role('first', () => () => [action({ name: 'a' })])()];
        await site.run([{ ...play, roles, tasks: [deploy, once('m')] }]);
        assert.deepEqual(done(site), [
          ...(fails ? ['', 'a,deploy,m'] : ['a,deploy,m', 'a,deploy']),
          'a,deploy',
        ]);
      });

  it('is not replaced in a later batch after the task has failed', async () => {
    const site = new Site((host, { code }) =>
      host === 'h1' && code.includes('do m') ? { code: 1 } : undefined,
    );
    await site.run([{ serial: 1, maxFailed: 2, tasks: [once('m'), deploy] }]);
    assert.deepEqual(done(site), ['', '', '']);
  });

  it('names the waiting hosts if it times out before the task', async () => {
    const replicas = until({
      that: 'replicas run',
      probe: sh`:`,
      holds: () => 'no',
      within: 0.05,
      every: 0.01,
    });
    const { errors } = await new Site().run([
      { tasks: ({ name }) => [...(name === 'h1' ? [replicas] : []), once('m')] },
    ]);
    assert.match(errors[0]?.why ?? '', /h2, h3 waited for a later task with once on h1/);
    assert.match(errors[0]?.next ?? '', /^[^;].*move these tasks before/);
  });

  it('names no waiting hosts after another failure, on another host, or if none waits', async () => {
    const late = until({ that: 'it runs', probe: sh`:`, holds: () => 'no', within: 0.05, every: 0.01 });
    for (const [failed, task, rest] of [
      ['h1', action({ name: 'migrate' }), [once('m')]],
      ['h2', late, [once('m')]],
      ['h1', late, []],
    ] as const) {
      const { errors } = await failing().run([
        { tasks: ({ name }) => [...(name === failed ? [task] : []), ...rest] },
      ]);
      assert.equal(errors[0]?.host, failed);
      assert.doesNotMatch(JSON.stringify(errors), /waited for a later task/);
    }
  });
});

describe('the result of a task with once', () => {
  const join =
    (shared: boolean, source = once('token')) =>
    ({ name }: TaskHost) => [
      ...withResult(
        source,
        ({ stdout, failed }) => [action({ name: `${name}-${failed || stdout}` }), once('m')],
        { shared },
      ),
      deploy,
    ];
  const issuing = () => new Site((host, { code }) => (code.includes('do token') ? `of-${host}` : undefined));

  for (const serial of [1, 3])
    it(`reaches every host with shared, in batches of ${serial}`, async () => {
      const site = issuing();
      await site.run([{ serial, tasks: join(true) }]);
      assert.deepEqual(
        [done(site), codes(site)],
        [['h1-of-h1,m,deploy', 'h2-of-h1,deploy', 'h3-of-h1,deploy'], []],
      );
    });

  it('is unknown to every host in check mode', async () => {
    const { exitCode, tasks } = await issuing().run([{ tasks: join(true) }], { check: true });
    assert.deepEqual(
      [exitCode, tasks.flatMap(({ status, host }) => (status === 'unknown' ? host : [])).sort()],
      [0, names],
    );
  });

  it('is shared after an ignored failure, and fails every host after another failure', async () => {
    for (const [ignoreFailure, expected] of [
      [true, 'h2-true,deploy'],
      [false, ''],
    ] as const) {
      const site = failing();
      await site.run([{ tasks: join(true, action({ name: 'migrate' }, { once: true, ignoreFailure })) }]);
      assert.equal(done(site)[1], expected);
    }
  });

  it('stops all hosts if only one host would use it', async () => {
    const site = issuing();
    const { exitCode, errors } = await site.run([{ tasks: join(false) }]);
    assert.deepEqual([exitCode, done(site)], [2, ['', '', '']]);
    assert.match(errors[0]?.next ?? '', /shared: true/);
  });
});

import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { withResult } from '../../../lib/model/flow/with-result.ts';
import type { TaskHost } from '../../../lib/model/play.ts';
import { names, Site } from '../site.ts';
import { action } from '../things.ts';

const STRICT = { strict: true };
const once = (name: string, title = name) => action({ name }, { once: true, title });
const deploy = action({ name: 'deploy' });
const done = (site: Site) => names.map((name) => site.host(name).done.join());
const codes = (site: Site) => site.of('warning').map(({ code }) => code);
const failing = () => new Site((_, { code }) => (code.includes('do migrate') ? { code: 1 } : undefined));

describe('the hosts that do not run a task with once', () => {
  it('wait for it without strict', async () => {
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
      await site.run([{ serial, tasks: ({ name }) => [once(name), deploy] }], STRICT);
      assert.deepEqual(done(site), ['h1,deploy', 'deploy', 'deploy']);
    });

  it('continue if its follow-up tasks end the list', async () => {
    const site = new Site();
    const { exitCode } = await site.run([{ tasks: withResult(once('ask'), () => [once('tell')]) }], STRICT);
    assert.deepEqual([exitCode, codes(site), done(site)], [0, [], ['ask,tell', '', '']]);
  });

  it('cause a warning if they skip a follow-up task without once', async () => {
    for (const [hosts, warnings] of [
      ['web', ['task-result']],
      ['h1', []],
    ] as const) {
      const site = new Site();
      await site.run([{ hosts, tasks: withResult(once('ask'), () => [deploy]) }]);
      assert.deepEqual([codes(site), done(site)], [warnings, ['ask,deploy', '', '']]);
    }
  });

  it('do not take the result of an earlier task with the same title', async () => {
    const site = failing();
    const tasks = ({ name }: TaskHost) => [
      ...(name === 'h1' ? [once('check', 'db')] : []),
      once('migrate', 'db'),
      deploy,
    ];
    await site.run([{ tasks }], STRICT);
    assert.deepEqual(done(site), ['check', '', '']);
  });

  it('do not take the result of another item of a loop', async () => {
    const site = failing();
    const items = (host: string) => (host === 'h1' ? ['check', 'migrate'] : ['migrate']);
    await site.run([{ tasks: ({ name }) => [...items(name).map((item) => once(item)), deploy] }], STRICT);
    assert.deepEqual(done(site), ['check', '', '']);
  });

  it('do not take the result of another task at the same position', async () => {
    const site = new Site();
    await site.run([{ tasks: ({ name }) => [name === 'h1' ? once('a') : once('b'), deploy] }], STRICT);
    assert.deepEqual(done(site), ['a,deploy', '', '']);
  });

  it('continue if the playbook repeats the task for them', async () => {
    const site = new Site();
    await site.run([{ tasks: ({ name }) => (name === 'h1' ? [once('a')] : [once('a'), deploy]) }], STRICT);
    assert.deepEqual(done(site), ['a', 'deploy', 'deploy']);
  });
});

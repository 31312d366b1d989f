// failed-turns.spec.ts writes real markers. These hosts only report them.
import assert from 'node:assert/strict';
import { defineRole, type Play, type RunOptions, sh, type Task, withResult } from '../../../lib/index.ts';
import { turnLine } from '../../../lib/model/handler-turns.ts';
import { names, Site } from '../site.ts';
import { action, thing } from '../things.ts';
import { withNotices } from './notices.ts';

describe('a play after a handler with oneAtATime has failed on its last host', () => {
  const notify = { name: 'restart', script: sh`do restart`, oneAtATime: 'app' };
  const config = thing({ name: 'config', value: 'new' }, { notify });
  const roles = (...more: readonly Task[]) => [defineRole({ name: 'web', tasks: [...more, config] })()];

  async function run(play: Partial<Play>, options: Partial<RunOptions> = {}, before: Partial<Play>[] = []) {
    const site = new Site((_, { code }) => (code.includes('do bad') ? { code: 1 } : undefined));
    const turn = turnLine({ lock: 'app', host: 'h3', role: 'web', title: 'restart' });
    const connect = withNotices(site, { h3: [`marker /owed/web--restart@2.a.b ${turn},`] });
    const { errors } = await site.run([...before, { serial: 1, roles: roles(), ...play }], {
      connect,
      ...options,
    });
    const order = site.of('role-end').flatMap(({ host, role }) => (role === 'web' ? host : []));
    return { site, errors, order: order.join(), codes: site.of('warning').map(({ code }) => code) };
  }

  it('begins its batches with that host, and says so', async () => {
    const { site, order, codes } = await run({ tasks: [action({ name: 'last' })] });
    assert.deepEqual([order, codes], ['h3,h1,h2', ['host-order']]);
    assert.match(site.of('warning')[0]?.text ?? '', /begins with h3, where "restart" has failed/);
  });

  const fixed: Record<string, readonly [Partial<Play>, Partial<RunOptions>]> = {
    'in check mode': [{}, { check: true }],
    'for a saved plan': [{}, { refuse: () => undefined }],
    'with the declaration': [{ allow: ['failed-host-later'] }, {}],
  };
  for (const [title, [play, options]] of Object.entries(fixed))
    it(`keeps its order ${title}`, async () => assert.equal((await run(play, options)).order, 'h1,h2,h3'));

  it('is the only play that changes its order', async () => {
    const { site } = await run({}, {}, [{ serial: 1, tasks: [action({ name: 'early' })] }]);
    assert.deepEqual(
      site.of('task').flatMap(({ task, host }) => (task === 'early' ? host : [])),
      names,
    );
  });

  it('restarts no other host if that host has failed in an earlier play', async () => {
    const { site } = await run({}, {}, [
      { hosts: 'h3', allow: ['failed-play'], tasks: [action({ name: 'bad' })] },
    ]);
    assert.deepEqual(
      names.flatMap((name) => site.host(name).done),
      [],
    );
  });

  it('runs an action with once on that host, with a warning', async () => {
    const { site, codes } = await run({ roles: roles(action({ name: 'migrate' }, { once: true })) });
    assert.deepEqual([site.host('h3').done[0], codes], ['migrate', ['host-order', 'failed-host-later']]);
  });

  it('does not give that host a state or a result that belongs to the first host', async () => {
    for (const tasks of [
      [thing({ name: 'primary', value: 'new' }, { once: true })],
      withResult(action({ name: 'key' }, { once: true }), () => []),
    ]) {
      const { site, errors } = await run({ roles: roles(...tasks) });
      assert.match(errors[0]?.what ?? '', /usually on h1, but h3 goes first/);
      assert.deepEqual(site.host('h3').applied, []);
    }
  });
});

import assert from 'node:assert/strict';
import { defineRole } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { names, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const tasks = [thing({ name: 't', value: 'new' })];
const changed = (site: Site) => names.filter((name) => site.host(name).values.has('t'));
const warnings = (site: Site) => site.of('warning').map(({ text }) => text);

describe('ignoreUnreachable', () => {
  const play = { ignoreUnreachable: true, serial: 1, tasks };

  for (const options of [{}, { maxFailed: 0 }, { serial: 2, maxFailed: 0 }, { anyErrorsFatal: true }])
    it(`continues without a host and starts no undo, with ${JSON.stringify(options)}`, async () => {
      const site = new Site(undefined, ['h1']);
      const result = await site.run([{ ...play, ...options, undo: [action({ name: 'undo' })] }]);
      assert.equal(result.exitCode, 4);
      assert.deepEqual(changed(site), ['h2', 'h3']);
      assert.deepEqual([...warnings(site), ...site.host('h2').done], []);
    });

  it('previews the other hosts in check mode', async () => {
    const result = await new Site(undefined, ['h1']).run([play], { check: true });
    assert.deepEqual(
      result.tasks.map(({ host }) => host),
      ['h2', 'h3'],
    );
  });

  it('stops at a failed host', async () => {
    const site = new Site(
      (host, { code }) => (host === 'h2' && code.includes('put t') ? { code: 1 } : undefined),
      ['h1'],
    );
    await site.run([play]);
    assert.deepEqual(warnings(site), ['play "p1" stops: h2 failed; hosts not changed: h3']);
  });

  it('runs undo after a failure only on the hosts that it has reached', async () => {
    const site = new Site(
      (host, { code }) => (host === 'h2' && code.includes('put t') ? { code: 1 } : undefined),
      ['h1'],
    );
    await site.run([{ ...play, serial: 3, undo: [action({ name: 'undo' })] }]);
    assert.deepEqual(site.of('play').at(-1)?.hosts, ['h2', 'h3']);
  });

  it('does not count its unreachable hosts against maxFailed between steps', async () => {
    const site = new Site(undefined, ['h1', 'h2']);
    await site.run([{ ...play, serial: 3, maxFailed: 0, preTasks: [action({ name: 'first' })] }]);
    assert.deepEqual(changed(site), ['h3']);
  });

  it('stops at a host that is lost during its batch', async () => {
    const site = new Site((host, { code }) => {
      if (host === 'h1' && code.includes('put t')) throw new PlayError({ kind: 'unreachable', what: 'lost' });
      return undefined;
    });
    assert.equal((await site.run([play])).exitCode, 4);
    assert.deepEqual(changed(site), []);
  });

  it('gives the tasks with once and the size of the first batch to the next host', async () => {
    const site = new Site(undefined, ['h1']);
    const batches: string[] = [];
    await site.run(
      [
        {
          ...play,
          serial: [1, '100%'],
          tasks: [action({ name: 'migrate' }, { once: true })],
          gates: [
            {
              name: 'log',
              check({ next }) {
                batches.push(next.map(({ name }) => name).join());
                return [];
              },
            },
          ],
        },
      ],
      { inventory: parseInventory('web: {hosts: {h1: , h2: , h3: , h4: }}', 'hosts.yml') },
    );
    assert.deepEqual(batches, ['h1', 'h2', 'h3,h4', '']);
    assert.deepEqual(
      names.map((name) => site.host(name).done),
      [[], ['migrate'], []],
    );
  });
});

describe('anyErrorsFatal with an unreachable host', () => {
  it('warns before the first change', async () => {
    const site = new Site(undefined, ['h1']);
    await site.run([{ anyErrorsFatal: true, tasks }]);
    assert.match(warnings(site).join(), /set maxFailed: 0 to stop/);
    assert.equal(site.events.find(({ type }) => type === 'warning' || type === 'applying')?.type, 'warning');
  });

  it('does not warn if a limit, a gate or a self-contained role decides which hosts are needed', async () => {
    const gates = [{ name: 'g', check: () => [] }];
    const roles = (more: object) => [defineRole({ name: 'plain' })(), defineRole({ name: 'r', ...more })()];
    for (const [play, expected] of [
      [{ gates: [], roles: roles({}) }, ['unreachable-not-fatal h1']],
      [{ anyErrorsFatal: false }, []],
      [{ maxFailed: 1 }, []],
      [{ gates }, []],
      [{ roles: roles({ gates }) }, []],
      [{ roles: roles({ selfContained: true }) }, []],
    ] as const) {
      const site = new Site(undefined, ['h1']);
      await site.run([{ anyErrorsFatal: true, tasks, ...play }]);
      assert.deepEqual(
        site.of('warning').map(({ code, host }) => `${code} ${host}`),
        expected,
      );
    }
  });

  it('changes nothing with maxFailed: 0', async () => {
    const site = new Site(undefined, ['h1']);
    const { exitCode } = await site.run([{ anyErrorsFatal: true, maxFailed: 0, tasks }]);
    assert.deepEqual([exitCode, changed(site)], [4, []]);
  });
});

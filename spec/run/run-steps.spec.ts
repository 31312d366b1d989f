import assert from 'node:assert/strict';
import type { Step } from '../../lib/model/step.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { sh } from '../../lib/util/sh.ts';
import { othersFirst } from '../support/latch.ts';
import { names, role, Site } from './site.ts';
import { action, thing, things } from './things.ts';

/** Removes the place in this file. */
const withoutPlace = (where: string | undefined) => where?.replace(/, \S*\.spec\.[jt]s:\d+:\d+$/, '');

describe('the steps of a run', () => {
  const question = (name: string, fresh = false) => ({
    name,
    script: sh`get ${name}`,
    fresh,
    parse: ({ code, stdout }: { code: number; stdout: string }) => {
      if (code !== 0) throw new Error(`no ${name}`);
      return stdout;
    },
  });

  it('query hosts before they return tasks, and end on all hosts before the next one begins', async () => {
    const order: string[] = [];
    const two = role(
      'two',
      async ({ hosts, query }) => {
        const found = await query(hosts, question('x'));
        return ({ name }) => [thing({ name: `saw-${found.get(name)}`, value: 'new' })];
      },
      (_context) =>
        ({ name }) => {
          order.push(name);
          return [];
        },
    );
    // The check before the run and the prefetch call the steps too, before anything changes.
    const ahead = [...names, ...names];
    const site = new Site(async (name, { id }) => {
      if (id === 'apply') {
        if (name === 'h1') await othersFirst();
        order.push(`${name} applied`);
      }
      return undefined;
    });
    await site.run([{ roles: [two()] }]);
    assert.deepEqual(order.slice(0, 6), ahead);
    assert.deepEqual(order.slice(6, 9).sort(), ['h1 applied', 'h2 applied', 'h3 applied']);
    assert.deepEqual(order.slice(9), names);
    assert.equal(site.of('task')[0]?.task, 'saw-old');
  });

  it('reuse answers until the next change on any host, except those of fresh facts', async () => {
    const asking =
      (fresh: boolean): Step<object> =>
      async ({ hosts, query }) => {
        await query(hosts, question('x', fresh));
        return () => [];
      };
    const changing: Step<object> =
      () =>
      ({ name }) =>
        name === 'h1' ? [action({ name: 'd' })] : [];
    const trips = async (...steps: Step<object>[]) => {
      const { hosts } = await new Site().run([{ roles: [role('r', ...steps)()] }]);
      return [hosts['h1']?.roundTrips, hosts['h2']?.roundTrips];
    };
    assert.deepEqual(await trips(asking(false), asking(false), asking(false)), [1, 1]);
    assert.deepEqual(await trips(asking(false), asking(true), asking(true)), [3, 3]);
    // h1: query and probe the action, run it, query again. h2 changes nothing, but is also queried again.
    assert.deepEqual(await trips(asking(false), changing, asking(false)), [3, 2]);
  });

  it('that throw remove all hosts from the play before anything changes', async () => {
    const site = new Site();
    const broken = role('broken', () => {
      throw new Error('broken step');
    });
    const result = await site.run([{ roles: [broken()], tasks: things(1) }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      site.of('host-failed').map(({ host, error }) => [host, error.what, withoutPlace(error.where)]),
      names.map((name) => [name, 'broken step', 'role broken']),
    );
    assert.deepEqual(site.of('task'), []);
  });

  it('that throw for one host remove only that one', async () => {
    const site = new Site();
    const picky = role('picky', () => ({ name }) => {
      if (name === 'h2') throw new Error('not me');
      return things(1);
    });
    const result = await site.run([{ roles: [picky()] }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      site.of('host-failed').map(({ host }) => host),
      ['h2'],
    );
    assert.deepEqual(
      site
        .of('task')
        .map(({ host }) => host)
        .sort(),
      ['h1', 'h3'],
    );
  });

  it('remove hosts of the play that can’t be read, and ignore others', async () => {
    const seen: unknown[] = [];
    const asking = role('asking', async ({ hosts, group, query }) => {
      const found = await query([...hosts, ...group('rest')], question('x'));
      seen.push([...found.keys()]);
      return () => things(1);
    });
    const site = new Site(
      (name, { code }) => (name === 'h2' && code === 'get x' ? { code: 1 } : undefined),
      ['h9'],
    );
    const result = await site.run([{ allow: ['incomplete-query'], roles: [asking()] }]);
    assert.deepEqual(seen, [['h1', 'h3']]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(Object.keys(result.hosts), names);
    const [failed] = site.of('host-failed');
    assert.deepEqual(
      [failed?.host, failed?.error.what, withoutPlace(failed?.error.where)],
      ['h2', 'no x', 'role asking, task "x"'],
    );
  });

  it('that lose the connection to one host report only that one as unreachable', async () => {
    const fetching = role('fetching', async () => {
      throw new PlayError({ kind: 'unreachable', what: 'connection lost to h1', where: { host: 'h1' } });
    });
    const site = new Site();
    const result = await site.run([{ roles: [fetching()] }]);
    assert.deepEqual(
      site.of('unreachable').map(({ host }) => host),
      ['h1'],
    );
    assert.deepEqual(
      site.of('host-failed').map(({ host }) => host),
      ['h2', 'h3'],
    );
    assert.deepEqual(
      Object.values(result.hosts).map(({ unreachable }) => unreachable),
      [1, 0, 0],
    );
  });
});

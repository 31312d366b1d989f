import assert from 'node:assert/strict';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { defineTask } from '../../../lib/model/define-task.ts';
import type { Pending } from '../../../lib/model/task.ts';
import { sh } from '../../../lib/util/sh.ts';
import { statesOf } from '../../resources.ts';
import { Site } from '../site.ts';
import { thing, thingType } from '../things.ts';

describe('a task on localhost', () => {
  it('runs on the controller, which the inventory need not have', async () => {
    const site = new Site();
    const tasks = [thing({ name: 'x', value: 'new' }, { on: 'localhost' })];
    assert.equal((await site.run([{ hosts: 'h1', tasks }])).exitCode, 0);
    assert.equal(site.host('localhost').values.get('x'), 'new');
    assert.equal(site.host('h1').values.get('x'), undefined);
  });
});

describe('changes that many hosts delegate to one host', () => {
  it('are made once if they are equal, even if the task type first asks for their consequences', async () => {
    const withQuery = defineTask({
      ...thingType,
      consequences: () => ({ name: 'consequences', script: sh`get other`, parse: () => [] }),
    });
    const inventory = parseInventory('lb\n[web]\nh[1:5]\n', 'hosts.ini');
    const site = new Site();
    await site.run([{ tasks: [withQuery({ name: 'x', value: 'new' }, { on: 'lb' })] }], { inventory });
    assert.deepEqual(site.host('lb').applied, ['put x new']);
  });

  it('take a constant number of round trips for each host', async () => {
    const site = new Site();
    const inventory = parseInventory('lb\n[web]\nh[1:20]\n', 'hosts.ini');
    const tasks = ({ name }: { name: string }) =>
      ['down', 'up'].map((value) => thing({ name: `${name}${value}`, value }, { on: 'lb' }));
    await site.run([{ tasks }], { inventory });
    const { values, batches } = site.host('lb');
    assert.equal(values.size, 40);
    assert.ok(batches.length <= 4 * 40, `${batches.length} round trips`);
  });
});

describe('a predicted change on another host', () => {
  const check = { check: true };
  const x = thing({ name: 'x', value: 'new' });
  const xOn9 = thing({ name: 'x', value: 'new' }, { on: 'h9' });
  const y = thing({ name: 'y', value: 'new' });
  const yOn9 = thing({ name: 'y', value: 'new' }, { on: 'h9' });
  const on1 = (...tasks: readonly ReturnType<typeof thing>[]) => ({ hosts: 'h1', tasks });
  const on9 = (...tasks: readonly ReturnType<typeof thing>[]) => ({ hosts: 'h9', tasks });
  /** `host task status`, in check mode. */
  const predicted = async (site: Site, ...plays: Parameters<Site['run']>[0]) =>
    (await site.run(plays, check)).tasks.map(({ host, task, status }) => `${host} ${task} ${status}`);
  /** The answer for y on this host can't be parsed. */
  const unparsable = (where: string) =>
    new Site((host, { code }) =>
      host === where && code.includes('get y') ? { code: 1, stderr: 'no' } : undefined,
    );

  it("is known to that host's own tasks, and the other way round", async () => {
    assert.deepEqual(await predicted(new Site(), on1(xOn9), on9(x)), [
      'h1 x (on h9) would change',
      'h9 x ok',
    ]);
    assert.deepEqual(await predicted(new Site(), on9(x), on1(xOn9)), [
      'h9 x would change',
      'h1 x (on h9) ok',
    ]);
  });

  it('does not affect the same task on its own host', async () => {
    assert.deepEqual(await predicted(new Site(), on1(xOn9, x)), [
      'h1 x (on h9) would change',
      'h1 x would change',
    ]);
    assert.deepEqual(await predicted(new Site(), on1(x, xOn9)), [
      'h1 x would change',
      'h1 x (on h9) would change',
    ]);
  });

  it('is predicted once if several hosts have the same task', async () => {
    const plays = [{ hosts: 'web', tasks: [xOn9] }];
    const statuses = async (options: object) =>
      (await new Site().run(plays, options)).tasks.map(({ status }) => status).sort();
    assert.deepEqual(await statuses(check), ['ok', 'ok', 'would change']);
    assert.deepEqual(await statuses({}), ['changed', 'ok', 'ok']);
  });

  it('makes later tasks on that host unknown if they can’t be predicted', async () => {
    assert.deepEqual(await predicted(unparsable('h9'), on1(xOn9), on9(y)), [
      'h1 x (on h9) would change',
      'h9 y unknown',
    ]);
    assert.deepEqual(await predicted(unparsable('h9'), on9(x), on1(yOn9)), [
      'h9 x would change',
      'h1 y (on h9) unknown',
    ]);
  });

  it('makes later tasks of its own host unknown, too', async () => {
    assert.deepEqual(await predicted(unparsable('h1'), on1(xOn9, y)), [
      'h1 x (on h9) would change',
      'h1 y unknown',
    ]);
    assert.deepEqual(await predicted(unparsable('h9'), on1(x, yOn9)), [
      'h1 x would change',
      'h1 y (on h9) unknown',
    ]);
    assert.deepEqual(await predicted(unparsable('h3'), on1(xOn9), { hosts: 'h3', tasks: [y] }), [
      'h1 x (on h9) would change',
      'h3 y failed',
    ]);
  });

  it('is passed only to tasks on that host', async () => {
    const seen: string[] = [];
    const probeSet = defineTask<string, null>({
      name: 'look',
      title: (name) => name,
      fact: (name) => ({ name, script: sh`get ${name}`, parse: () => null }),
      diff(_state, name, pending: readonly Pending[]) {
        seen.push(`${name}: ${pending.map((each) => Object.keys(statesOf(each)).join()).join()}`);
        return [];
      },
      apply: () => sh`:`,
    });
    await predicted(new Site(), on1(x, yOn9, probeSet('a'), probeSet('b', { on: 'h9' })));
    assert.deepEqual([...new Set(seen)], ['a: thing x', 'b: thing y']);
  });
});

describe('a task on another host, in a run', () => {
  it('is probed again if that host began the same change while the operator was asked', async () => {
    const site = new Site();
    const tasks = ({ name }: { readonly name: string }) => [
      thing({ name: 'x', value: 'new' }, name === 'h1' ? { on: 'h2' } : {}),
    ];
    const asked: string[] = [];
    const confirm = async ({ host }: { readonly host: string }) => {
      asked.push(host);
      await new Promise((resolve) => setTimeout(resolve, 20));
      return true;
    };
    const result = await site.run([{ hosts: 'h1,h2', tasks }], { confirm });
    assert.deepEqual(result.tasks.map(({ status }) => status).sort(), ['changed', 'ok']);
    assert.deepEqual([site.host('h2').applied.length, asked.sort()], [1, ['h1', 'h2']]);
  });

  it('is probed again if a task of that host changed something meanwhile', async () => {
    const site = new Site();
    const tasks = ({ name }: { readonly name: string }) =>
      name === 'h1'
        ? [thing({ name: 'x', value: 'new' }, { on: 'h2' })]
        : [thing({ name: 'x', value: 'new' })];
    const result = await site.run([{ hosts: 'h1,h2', tasks }]);
    assert.deepEqual(result.tasks.map(({ status }) => status).sort(), ['changed', 'ok']);
    assert.equal(site.host('h2').applied.length, 1);
  });
});

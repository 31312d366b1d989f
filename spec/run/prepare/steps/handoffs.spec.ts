import assert from 'node:assert/strict';
import { taskLines } from '../../../../lib/cli/list.ts';
import { prepare } from '../../../../lib/features/run.ts';
import { defineFact } from '../../../../lib/model/fact.ts';
import type { Gate } from '../../../../lib/model/flow/gate.ts';
import { defineHandoff } from '../../../../lib/model/flow/handoff.ts';
import type { Step } from '../../../../lib/model/step.ts';
import { sh } from '../../../../lib/util/sh.ts';
import { inventory, names, role, Site } from '../../site.ts';
import { thing, things } from '../../things.ts';

const leader = defineHandoff<string>({ name: 'leader', from: 'the role giving', scope: 'play' });
const table = defineHandoff<readonly string[]>({ name: 'table', from: 'the role noting', scope: 'run' });
const leaderOf = defineFact({ name: 'leader', script: sh`get leader`, parse: ({ stdout }) => stdout });

/** Queries the leader, and hands it on. */
const gives: Step<object> = async ({ hosts, query, handOff }) => {
  const [first] = (await query(hosts, leaderOf)).values();
  handOff(leader, first ?? 'none');
  return () => [];
};

/** Returns a task that is named after the leader. */
const needs: Step<object> = async ({ received }) => {
  const name = await received(leader);
  return () => [thing({ name, value: 'new' })];
};

const settled = (...values: readonly string[]): Site => {
  const site = new Site();
  for (const name of names) for (const value of values) site.host(name).values.set(value, 'new');
  return site;
};
const tasks = (site: Site) => site.of('task').map(({ host, task, status }) => `${host} ${task} ${status}`);
const trips = (hosts: Readonly<Record<string, { readonly roundTrips: number }>>) =>
  names.map((name) => hosts[name]?.roundTrips);

describe('a value that is handed on', () => {
  it('reaches a later step of its role, and a later role', async () => {
    const site = settled('old');
    const result = await site.run([{ roles: [role('giving', gives, needs)(), role('other', needs)()] }]);
    assert.equal(result.exitCode, 0);
    assert.deepEqual(
      tasks(site).sort(),
      names.flatMap((name) => [`${name} old ok`, `${name} old ok`]),
    );
    // The prefetch waits for the value: one round trip for the leader, one for the task.
    assert.deepEqual(trips(result.hosts), [2, 2, 2]);
  });

  it('is also available in check mode', async () => {
    const site = new Site();
    await site.run([{ roles: [role('giving', gives, needs)()] }], { check: true });
    assert.deepEqual(
      tasks(site),
      names.map((name) => `${name} old would change`),
    );
    assert.ok(names.every((name) => site.host(name).applied.length === 0));
  });

  it('reaches later plays only if its scope is the run', async () => {
    const seen: unknown[] = [];
    const notes: Step<object> = ({ handOff }) => {
      handOff(table, ['a']);
      handOff(leader, 'h1');
      return () => [];
    };
    const reads: Step<object> = async ({ received }) => {
      seen.push(await received(table), await received(leader, () => 'none'));
      return () => [];
    };
    await new Site().run([{ roles: [role('noting', notes)()] }, { roles: [role('reading', reads)()] }]);
    assert.deepEqual(seen, [['a'], 'none']);
  });

  it('reaches later batches of its play and its gates', async () => {
    const seen: string[] = [];
    const gate: Gate = {
      name: 'g',
      check: async ({ moment, received }) => {
        seen.push(`${moment} ${await received(leader, () => 'none')}`);
        return [];
      },
    };
    const names: Step<object> = async ({ hosts, handOff, received }) => {
      const before = await received(leader, () => 'none');
      handOff(leader, `${hosts[0]?.name} after ${before}`);
      return () => [];
    };
    await new Site().run([{ hosts: 'h1,h2', serial: 1, gates: [gate], roles: [role('r', names)()] }]);
    assert.deepEqual(seen, ['before none', 'between h1 after none', 'after h2 after h1 after none']);
  });

  it('can come from a gate', async () => {
    const gate: Gate = {
      name: 'g',
      at: ['before'],
      check: ({ handOff }) => {
        handOff(leader, 't1');
        return [];
      },
    };
    const site = settled('t1', 't2');
    const roles = [
      role('needing', needs)(),
      role('other', () => () => [thing({ name: 't2', value: 'new' })])(),
    ];
    const result = await site.run([{ gates: [gate], roles }]);
    assert.equal(result.exitCode, 0);
    assert.deepEqual(trips(result.hosts), [1, 1, 1], 'the look-ahead has the value');
  });

  it('never comes from the trial run of the look-ahead', async () => {
    // The value changes in between: the trial run sees `old`, the step itself `new`.
    const changing: Step<object> = () => () => [thing({ name: 'leader', value: 'new' })];
    const seen: string[] = [];
    const reads: Step<object> = async ({ received }) => {
      seen.push(await received(leader, () => 'none yet'));
      return () => [];
    };
    await new Site().run([{ roles: [role('giving', changing, reads, gives, reads)()] }]);
    // Trial run: two calls that don't wait. Run: one call before the handoff, and one after.
    assert.deepEqual(seen, ['none yet', 'none yet', 'none yet', 'new']);
  });

  it('is determined again in a second run', async () => {
    const play = [{ roles: [role('giving', gives, needs)()] }];
    for (const value of ['t1', 't2']) {
      const site = settled(value);
      for (const name of names) site.host(name).values.set('leader', value);
      await site.run(play);
      assert.deepEqual([...new Set(site.of('task').map(({ task }) => task))], [value]);
    }
  });
});

describe('a step that needs a missing value', () => {
  it('fails, and names what provides the value', async () => {
    const site = new Site();
    const roles = [role('giving', gives)(), role('needing', needs)()];
    const result = await site.run([{ roles, tasks: things(1) }], { roles: ['needing'] });
    assert.equal(result.exitCode, 2);
    const [failure] = site.of('host-failed');
    assert.equal(failure?.error.what, 'the value "leader" is missing');
    assert.match(failure?.error.why ?? '', /comes from the role giving/);
    assert.match(failure?.error.next ?? '', /--role, --tags or --limit/);
    assert.match(failure?.error.where ?? '', /role needing/);
  });

  it('can use an alternative', async () => {
    const site = settled('t1');
    const alone: Step<object> = async ({ received }) => {
      const name = await received(leader, () => 't1');
      return () => [thing({ name, value: 'new' })];
    };
    const result = await site.run([{ roles: [role('alone', alone)()] }]);
    assert.equal(result.exitCode, 0);
    assert.deepEqual([...new Set(site.of('task').map(({ task }) => task))], ['t1']);
  });

  it('is listed without task titles', async () => {
    const playbook = { plays: [{ name: 'p', hosts: 'web', roles: [role('giving', gives, needs)()] }] };
    const list = taskLines((await prepare(playbook, { inventory })).plays);
    assert.deepEqual(list, ['play p (web)', '  role giving', '    (more tasks, which only a run knows)']);
  });
});

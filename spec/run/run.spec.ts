import assert from 'node:assert/strict';
import { parseInventory } from '../../lib/inventory/load.ts';
import { defineRole } from '../../lib/model/role.ts';
import { othersFirst } from '../support/latch.ts';
import { Site } from './site.ts';
import { action, thing, things } from './things.ts';

describe('run', () => {
  it('returns the same numbers as the recap', async () => {
    const site = new Site();
    site.host('h2').values.set('t1', 'new');
    const result = await site.run([{ tasks: things(2) }]);
    const [recap] = site.of('recap');
    assert.equal(site.events.at(-1), recap);
    assert.deepEqual(
      { exitCode: recap?.exitCode, durationMs: recap?.durationMs, hosts: recap?.hosts },
      { exitCode: result.exitCode, durationMs: result.durationMs, hosts: result.hosts },
    );
    const none = { failed: 0, ignored: 0, rescued: 0, unknown: 0, unreachable: 0, skipped: 0 };
    assert.deepEqual(result.hosts, {
      h1: { ...none, ok: 0, changed: 2, roundTrips: 3, outcome: 'changed' },
      h2: { ...none, ok: 1, changed: 1, roundTrips: 2, outcome: 'changed' },
      h3: { ...none, ok: 0, changed: 2, roundTrips: 3, outcome: 'changed' },
    });
    assert.equal(result.exitCode, 0);
    assert.deepEqual(result.interrupted, []);
    assert.deepEqual(result.tasks, site.of('task'));
    assert.ok(
      [...site.hosts.values()].every(({ closed }) => closed),
      'a connection was left open',
    );
  });

  it('changes nothing when it looks for drift, also without `check`', async () => {
    for (const options of [{ drift: true }, { drift: true, check: false }]) {
      const site = new Site();
      const { exitCode } = await site.run([{ tasks: things(1) }], options);
      assert.equal(site.host('h1').values.get('t1'), undefined);
      assert.equal(exitCode, 2);
    }
  });

  it('changes nothing in a second run', async () => {
    const site = new Site();
    await site.run([{ tasks: things(5) }]);
    const { exitCode, hosts } = await site.run([{ tasks: things(5) }]);
    assert.equal(exitCode, 0);
    for (const { ok, changed, roundTrips } of Object.values(hosts))
      assert.deepEqual([ok, changed, roundTrips], [5, 0, 1]);
  });

  it('leaves out hosts to which a role does not apply: they need no variables and get no tasks', async () => {
    const site = new Site();
    const seen: string[][] = [];
    const limited = defineRole({
      name: 'limited',
      description: 'd',
      prefix: 'l_',
      vars: {
        type: 'object',
        additionalProperties: false,
        required: ['l_needed'],
        properties: { l_needed: { type: 'string', description: 's' } },
      },
      appliesTo: ({ name }) => name !== 'h1',
      validate: (hosts) => void seen.push(hosts.map(({ name }) => name)),
      steps: [
        ({ hosts }) => {
          seen.push(hosts.map(({ name }) => name));
          return () => [
            thing({ name: 't1', value: 'new' }),
            { ...action({ name: 'o' }), options: { once: true } },
          ];
        },
      ],
    });
    const given = { vars: { l_needed: 'x' }, loose: new Set<string>() };
    await site.run([{ roles: [limited()] }], { extraVars: given });
    assert.ok(seen.length >= 2 && seen.every((hosts) => hosts.join() === 'h2,h3'), JSON.stringify(seen));
    assert.deepEqual(
      site
        .of('task')
        .map(({ host, task }) => `${host} ${task}`)
        .sort(),
      ['h2 o', 'h2 t1', 'h3 t1'],
    );
    const none = defineRole({ ...limited.definition, appliesTo: () => false });
    assert.equal((await site.run([{ roles: [none()] }])).exitCode, 0, 'a required variable is not needed');
  });

  it('gives each task a unique id, over all plays and batches', async () => {
    const site = new Site();
    await site.run([
      { name: 'same', serial: 1, tasks: things(2) },
      { name: 'same', tasks: things(2) },
    ]);
    const ids = site.of('task').map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
  });

  it('warns about connection options that have no effect', async () => {
    const site = new Site();
    const noted = parseInventory(
      'all: {hosts: {h1: {ansible_ssh_common_args: "-o SendEnv=x -o Fancy=1"}}}',
      'hosts.yml',
    );
    await site.run([{ hosts: 'h1' }], { inventory: noted });
    assert.match(
      site
        .of('warning')
        .map(({ text }) => text)
        .join(),
      /Fancy=1 is not supported/,
    );
  });

  it('limits the number of hosts in parallel', async () => {
    for (const forks of [1, 2]) {
      let now = 0;
      let most = 0;
      const site = new Site(async () => {
        now += 1;
        most = Math.max(most, now);
        await othersFirst();
        now -= 1;
        return undefined;
      });
      await site.run([{ tasks: things(1) }], { forks });
      assert.equal(most, forks);
    }
  });

  it('stops if a listener throws, blames no host, and closes all connections', async () => {
    const site = new Site();
    const result = await site.run([{ tasks: things(1) }], {
      onEvent: (event) => {
        if (event.type === 'task' && event.host === 'h2') throw new Error('listener broke');
      },
    });
    assert.deepEqual(
      [result.exitCode, result.errors[0]?.why, result.hosts['h2']?.failed],
      [250, 'listener broke', 0],
    );
    assert.ok([...site.hosts.values()].every(({ closed }) => closed));
  });
});

import assert from 'node:assert/strict';
import type { Gate, GateContext } from '../../../lib/model/flow/gate.ts';
import { sh } from '../../../lib/util/sh.ts';
import { role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const recordingGate = (
  log: string[],
  reasons: (context: GateContext) => readonly string[] = () => [],
): Gate => ({
  name: 'g',
  check(context) {
    log.push(`${context.moment} ${context.next.map(({ name }) => name).join()}`);
    return reasons(context);
  },
});

describe('a play in batches', () => {
  const tasks = [thing({ name: 't', value: 'new' })];

  it('checks its gates before, between and after batches', async () => {
    const log: string[] = [];
    const site = new Site();
    const result = await site.run([{ serial: 1, gates: [recordingGate(log)], tasks }]);
    assert.equal(result.exitCode, 0);
    assert.deepEqual(log, ['before h1', 'between h2', 'between h3', 'after ']);
    assert.deepEqual(
      site.of('gate').map(({ moment }) => moment),
      ['before', 'between', 'between', 'after'],
    );
  });

  it("shows a gate's warning once, and continues", async () => {
    const site = new Site();
    const gate = recordingGate([], ({ warn }) => {
      warn?.('a doubt');
      return [];
    });
    assert.equal((await site.run([{ serial: 1, gates: [gate], tasks }])).exitCode, 0);
    assert.deepEqual(
      site.of('warning').map(({ text }) => text),
      ['a doubt'],
    );
  });

  it('changes nothing and ends the run if a gate does not hold at first', async () => {
    const site = new Site();
    const result = await site.run([{ gates: [recordingGate([], () => ['no'])], tasks }, { tasks }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(result.tasks, []);
    assert.match(site.of('warning')[0]?.text ?? '', /a gate does not hold; hosts not changed: h1, h2, h3/);
    assert.deepEqual(
      site.of('play').map(({ play }) => play),
      ['p1'],
    );
  });

  it('stops between batches if a gate does not hold, and reports why', async () => {
    const site = new Site();
    const gate = recordingGate([], ({ moment }) => (moment === 'between' ? ['a partition', 'an alarm'] : []));
    const result = await site.run([{ serial: 1, gates: [gate], tasks }, { tasks }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(new Set(result.tasks.map(({ host }) => host)), new Set(['h1']));
    assert.deepEqual(site.of('gate').at(-1)?.reasons, ['a partition', 'an alarm']);
  });

  it('fails if a gate does not hold at the end', async () => {
    const gate = recordingGate([], ({ moment }) => (moment === 'after' ? ['no'] : []));
    assert.equal((await new Site().run([{ gates: [gate], tasks }])).exitCode, 2);
  });

  it('checks a gate only at its moments; one that throws does not hold', async () => {
    const log: string[] = [];
    const site = new Site();
    const broken: Gate = {
      name: 'broken',
      at: ['after'],
      check: () => {
        throw new Error('no idea');
      },
    };
    const result = await site.run([{ gates: [{ ...recordingGate(log), at: ['before'] }, broken], tasks }]);
    assert.deepEqual(log, ['before h1,h2,h3']);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(site.of('gate').at(-1)?.reasons, ['no idea']);
  });

  it('checks a gate again within its time limit', async () => {
    let count = 0;
    const slow = {
      ...recordingGate([], () => {
        count += 1;
        return count < 2 ? ['not yet'] : [];
      }),
      within: 60,
      at: ['before' as const],
    };
    const result = await new Site().run([{ gates: [slow], tasks }]);
    assert.equal(result.exitCode, 0);
    assert.equal(count, 2);
  });

  it('does not wait for a gate after a host has failed', async () => {
    let count = 0;
    const gate: Gate = {
      name: 'g',
      at: ['after'],
      within: 60,
      check() {
        count += 1;
        return ['h2 does not run'];
      },
    };
    const site = new Site((host, { id }) => (host === 'h2' && id === 'apply' ? { code: 1 } : undefined));
    assert.equal((await site.run([{ gates: [gate], tasks }])).exitCode, 2);
    assert.equal(count, 1);
  });

  it('lets gates query hosts; unreachable ones are missing from the result', async () => {
    const seen: string[][] = [];
    const gate: Gate = {
      name: 'g',
      at: ['before'],
      allow: ['incomplete-query'],
      async check({ query, playHosts }) {
        const question = { name: 'q', script: sh`get x`, parse: ({ stdout }: { stdout: string }) => stdout };
        seen.push([...(await query(playHosts, question))].map(([host, value]) => `${host} ${value}`));
        return [];
      },
    };
    await new Site(undefined, ['h2']).run([{ gates: [gate], tasks }]);
    assert.deepEqual(seen, [['h1 old', 'h3 old']]);
  });

  it('checks gates only before the first batch in check mode', async () => {
    const log: string[] = [];
    await new Site().run([{ serial: 1, gates: [recordingGate(log)], tasks }], { check: true });
    assert.deepEqual(log, ['before h1']);
    const refused = await new Site().run([{ gates: [recordingGate([], () => ['no'])], tasks }], {
      check: true,
    });
    assert.equal(refused.exitCode, 2);
  });

  it('runs undo on all hosts of a batch if one of them fails', async () => {
    const site = new Site((host, { id }) =>
      host === 'h2' && id === 'apply' && !site.done ? fail(site) : undefined,
    ) as Site & {
      done?: boolean;
    };
    const result = await site.run([{ serial: 2, tasks, undo: [action({ name: 'undo' })] }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(site.host('h1').done, ['undo']);
    assert.deepEqual(site.host('h2').done, ['undo']);
    assert.deepEqual(site.host('h3').batches, []);
    assert.match(site.of('warning')[0]?.text ?? '', /h2 failed; hosts not changed: h3/);
  });

  it('runs undo completely even if roles or tags were selected', async () => {
    for (const options of [{ roles: ['r'] }, { tags: ['some'] }, { skipTags: ['untagged'] }]) {
      const site = new Site((_, { code }) =>
        code.includes('do begin') ? { code: 1, stderr: 'no' } : undefined,
      );
      const begin = role('r', () => () => [action({ name: 'begin' }, { tags: ['some'] })]);
      const result = await site.run(
        [{ hosts: 'h1', roles: [begin()], undo: [action({ name: 'undo' })] }],
        options,
      );
      assert.equal(result.exitCode, 2);
      assert.deepEqual(site.host('h1').done, ['undo'], JSON.stringify(options));
    }
  });

  it('excludes a failed host from later plays, except those with always', async () => {
    const site = new Site((host, { id }) => (host === 'h2' && id === 'apply' ? { code: 1 } : undefined));
    const later = thing({ name: 'later', value: 'old' });
    const result = await site.run([
      { tasks },
      { tasks: [later] },
      { always: true, tasks: [later] },
      { tasks: [later] },
    ]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      site.of('play').map(({ hosts }) => hosts.join()),
      ['h1,h2,h3', 'h1,h3', 'h1,h2,h3', 'h1,h3'],
    );
  });

  describe('with anyErrorsFatal', () => {
    const failing = () =>
      new Site((host, { id }) => (host === 'h2' && id === 'apply' ? { code: 1 } : undefined));
    const played = (site: Site) => site.of('play').map(({ play, hosts }) => `${play} ${hosts.join()}`);

    it('ends the run after the play in which a host failed, and lists the plays that don’t start', async () => {
      const site = failing();
      const fatal = { tasks, anyErrorsFatal: true };
      const result = await site.run([fatal, { tasks }, { always: true, tasks }, { tasks }]);
      assert.equal(result.exitCode, 2);
      assert.deepEqual(played(site), ['p1 h1,h2,h3', 'p3 h1,h2,h3']);
      // The other hosts finish the play.
      assert.equal(site.host('h3').values.get('t'), 'new');
      assert.match(
        site.of('warning').at(-1)?.text ?? '',
        /the run stops after play "p1"; plays not started: p2, p4$/,
      );
    });

    it('ends the run between batches, too', async () => {
      const site = failing();
      await site.run([{ tasks, serial: 1, anyErrorsFatal: true }, { tasks }]);
      assert.deepEqual(played(site), ['p1 h1,h2,h3']);
      assert.equal(site.host('h1').values.get('t'), 'new');
      assert.deepEqual(site.host('h3').batches, []);
    });

    it('continues without an unreachable host, and if nothing failed', async () => {
      const site = new Site(undefined, ['h2']);
      await site.run([{ tasks, anyErrorsFatal: true }, { tasks }]);
      assert.deepEqual(played(site), ['p1 h1,h2,h3', 'p2 h1,h3']);
      const well = new Site();
      await well.run([{ tasks, anyErrorsFatal: true }, { tasks }]);
      assert.deepEqual(played(well), ['p1 h1,h2,h3', 'p2 h1,h2,h3']);
    });
  });

  it('does not run undo if nothing failed', async () => {
    const site = new Site();
    const { exitCode } = await site.run([{ tasks, undo: [action({ name: 'undo' })] }]);
    assert.deepEqual([exitCode, site.host('h1').done], [0, []]);
  });
});

function fail(site: { done?: boolean }) {
  site.done = true;
  return { code: 1, stderr: 'no' };
}

describe('a task on another host', () => {
  it('changes that host, but runs in the order of its own host and counts for it', async () => {
    const site = new Site();
    const result = await site.run([
      {
        serial: 1,
        hosts: 'h2',
        tasks: [
          thing({ name: 'a', value: 'new' }),
          thing({ name: 'b', value: 'new' }, { on: 'h9' }),
          thing({ name: 'c', value: 'new' }),
        ],
      },
    ]);
    assert.equal(site.host('h9').values.get('b'), 'new');
    assert.equal(site.host('h2').values.get('b'), undefined);
    assert.equal(result.hosts['h2']?.changed, 3);
    assert.equal(result.hosts['h9']?.changed ?? 0, 0);
    assert.deepEqual(
      result.tasks.map(({ task }) => task),
      ['a', 'b (on h9)', 'c'],
    );
    assert.deepEqual(
      (await site.run([{ hosts: 'h2', tasks: [thing({ name: 'b', value: 'new' }, { on: 'h9' })] }])).hosts[
        'h2'
      ]?.changed,
      0,
    );
  });

  it('is refused if two hosts want different states there', async () => {
    const site = new Site();
    const result = await site.run([
      { hosts: 'web', tasks: ({ name }) => [thing({ name: 'x', value: name }, { on: 'h9' })] },
    ]);
    assert.equal(result.exitCode, 2);
    assert.match(JSON.stringify(site.of('host-failed')), /two tasks want different states of thing x/);
  });

  it('fails its own host if the other one is unreachable or unknown', async () => {
    const lost = new Site(undefined, ['h9']);
    const result = await lost.run([
      { hosts: 'h1', tasks: [thing({ name: 'x', value: 'new' }, { on: 'h9' })] },
    ]);
    assert.ok([2, 4].includes(result.exitCode));
    const unknown = await new Site().run([
      { hosts: 'h1', tasks: [thing({ name: 'x', value: 'n' }, { on: 'h77' })] },
    ]);
    assert.equal(unknown.exitCode, 2);
  });
});

describe('a task with once', () => {
  it("runs only on the play's first host, also in batches", async () => {
    for (const serial of [undefined, 1, 2]) {
      const site = new Site();
      await site.run([
        {
          ...(serial ? { serial } : {}),
          tasks: [action({ name: 'd' })].map(() => action({ name: 'd' }, { once: true })),
        },
      ]);
      assert.deepEqual(
        ['h1', 'h2', 'h3'].map((host) => site.host(host).done.length),
        [1, 0, 0],
      );
    }
  });

  it('runs on the next host if the first one is unreachable', async () => {
    const site = new Site(undefined, ['h1']);
    await site.run([{ tasks: [action({ name: 'd' }, { once: true })] }]);
    assert.deepEqual(site.host('h2').done, ['d']);
    assert.deepEqual(site.host('h3').done, []);
  });
});

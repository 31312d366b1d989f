import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Answer } from '../../../lib/host/probe-set.ts';
import { defineTask } from '../../../lib/model/define-task.ts';
import type { Fact, Probe } from '../../../lib/model/fact.ts';
import { defineHandoff } from '../../../lib/model/flow/handoff.ts';
import type { RoleHost } from '../../../lib/model/host-view.ts';
import type { Layout, Step, StepContext } from '../../../lib/model/step.ts';
import type { Task } from '../../../lib/model/task.ts';
import { Handoffs } from '../../../lib/run/prepare/steps/handoffs.ts';
import type { RunResult } from '../../../lib/run/run.ts';
import { type Ask, type PrefetchedStep, prefetchSteps } from '../../../lib/run/schedule/prefetch-steps.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';
import { sh } from '../../../lib/util/sh.ts';
import { knownHost } from '../../known-host.ts';
import { Latch, othersFirst } from '../../support/latch.ts';
import { names, role, Site } from '../site.ts';
import { thing, things, thingType, thingValue } from '../things.ts';

/** The value that a host has for a name. */
function held(name: string, rest: Partial<Fact<string>> = {}): Fact<string> {
  return {
    name,
    script: sh`get ${name}`,
    parse: ({ code, stdout }) => {
      if (code !== 0) throw new Error(`no ${name}`);
      return stdout;
    },
    ...rest,
  };
}

/** A step that queries a value from its hosts and then returns a task whose name contains it. */
const asking =
  (name: string, rest: Partial<Fact<string>> = {}): Step<object> =>
  async ({ hosts, query }) => {
    const found = await query(hosts, held(name, rest));
    return (host) => [thing({ name: `${name}-${found.get(host.name)}`, value: 'new' })];
  };

/** A site on which these values are already `new`, so that nothing changes. */
function settledSite(...values: readonly string[]): Site {
  const site = new Site();
  for (const name of names) for (const value of values) site.host(name).values.set(value, 'new');
  return site;
}

const statuses = (site: Site, host = 'h1') =>
  site
    .of('task')
    .filter((event) => event.host === host)
    .map(({ task, status }) => `${task} ${status}`);
const trips = ({ hosts }: RunResult) => names.map((name) => hosts[name]?.roundTrips);

describe('the look-ahead of a play', () => {
  it('needs two round trips if nothing changes, with any number of roles and steps', async () => {
    const site = settledSite('a-old', 'b-old', 'c-old', 't1', 't2', 't3');
    const roles = [
      role('one', asking('a'), asking('b'))(),
      role('two', asking('c'), () => () => things(2))(),
    ];
    const result = await site.run([{ roles, tasks: things(3) }]);
    assert.deepEqual(trips(result), [2, 2, 2]);
    assert.deepEqual(
      statuses(site),
      ['a-old', 'b-old', 'c-old', 't1', 't2', 't1', 't2', 't3'].map((task) => `${task} ok`),
    );
    // First the facts, with the tasks that depend on none; then the other tasks. Each script once.
    assert.deepEqual(site.host('h1').sent(0), [
      '0:get a',
      '1:get b',
      '2:get c',
      '3:get t1',
      '4:get t2',
      '5:get t3',
    ]);
    assert.deepEqual(site.host('h1').sent(1), ['0:get a-old', '1:get b-old', '2:get c-old']);
  });

  it('is repeated after the preflight only if something has changed', async () => {
    const callsAfter = async (tasks: readonly Task[]) => {
      let calls = 0;
      const counted: Step<object> = (_context) => {
        calls += 1;
        return () => [];
      };
      const gates = [{ name: 'g', at: ['preflight'] as const, check: () => [] }];
      await new Site().run([{ tasks }, { gates, roles: [role('one', counted, asking('a'))()] }]);
      return calls;
    };
    // The first call is the check before the run.
    assert.deepEqual([await callsAfter([]), await callsAfter(things(1))], [3, 4]);
  });

  it('is skipped for a single step', async () => {
    const site = settledSite('a-old');
    const result = await site.run([{ roles: [role('one', asking('a'))()] }]);
    assert.deepEqual(trips(result), [2, 2, 2]);
    assert.deepEqual(site.host('h1').sent(0), ['0:get a']);
  });

  it('leaves no outdated answers after a change', async () => {
    // Changing t1 on any host changes the answers of all hosts.
    const site = new Site((_, { id, code }) => {
      if (id === 'apply' && code.includes('put t1'))
        for (const host of site.hosts.values()) host.values.set('leader', 'h2').set('t9', 'spoiled');
      return undefined;
    });
    const seen: string[] = [];
    const changing: Step<object> =
      () =>
      ({ name }) =>
        name === 'h1' ? things(1) : [];
    const following: Step<object> = async ({ hosts, query }) => {
      const found = await query(hosts, held('leader'));
      seen.push([...found.values()].join());
      return () => [thing({ name: 't9', value: 'new' })];
    };
    const result = await site.run([{ roles: [role('one', changing)(), role('two', following)()] }]);
    assert.equal(result.exitCode, 0);
    // The first value comes from the trial run.
    assert.deepEqual(seen, ['old,old,old', 'h2,h2,h2']);
    for (const name of names) {
      const [t9] = site.of('task').filter(({ host, task }) => host === name && task === 't9');
      assert.deepEqual(t9?.changes, [{ what: 'value', from: 'spoiled', to: 'new' }]);
    }
  });

  it('does not replace reading a host again after a change on another one', async () => {
    const site = settledSite('a-old', 't2');
    const onFirst: Step<object> =
      () =>
      ({ name }) =>
        name === 'h1' ? things(1) : [];
    await site.run([{ roles: [role('one', onFirst)(), role('two', asking('a'))()] }]);
    const asked = site.host('h3').batches.filter(({ parts }) => parts.some(({ code }) => code === 'get a'));
    assert.equal(asked.length, 2);
  });

  it('does not probe tasks that the tags exclude', async () => {
    const site = settledSite('t1', 't2');
    const [one, two] = [
      thing({ name: 't1', value: 'new' }, { tags: ['yes'] }),
      thing({ name: 't2', value: 'new' }),
    ];
    const roles = [role('one', () => () => [one, two])()];
    const result = await site.run([{ roles, tasks: things(3) }], { tags: ['yes'] });
    assert.deepEqual(trips(result), [1, 1, 1]);
    assert.deepEqual(site.host('h1').sent(0), ['0:get t1']);
  });

  it('also reads the markers of handlers', async () => {
    const notify = { name: 'restart', script: sh`do restart` };
    const site = settledSite('t1', 't2', 't3');
    const noting: Step<object> = () => () => [thing({ name: 't1', value: 'new' }, { notify })];
    const result = await site.run([{ roles: [role('one', noting)()], tasks: things(3) }]);
    assert.deepEqual(trips(result), [1, 1, 1]);
  });

  it('works in check mode, which predicts the next run and changes nothing', async () => {
    const site = settledSite('a-old', 't2');
    site.host('h2').values.set('a-old', 'odd');
    const play = {
      roles: [role('one', asking('a'))(), role('two', () => () => things(2))()],
      tasks: things(3),
    };
    const results = ({ tasks }: RunResult) =>
      tasks.map(({ host, task, status, changes }) => JSON.stringify([host, task, status, changes])).sort();
    const predicted = await site.run([play], { check: true });
    assert.deepEqual(site.host('h2').applied, []);
    assert.deepEqual(trips(predicted), [2, 2, 2]);
    assert.deepEqual(
      results(await site.run([play])),
      results(predicted)
        .map((text) => text.replace('would change', 'changed'))
        .sort(),
    );
  });

  it('keeps the handoffs of its trial run to itself', async () => {
    const values = defineHandoff<readonly string[]>({
      name: 'values',
      from: 'the step before',
      scope: 'play',
    });
    const remembered: (readonly string[])[] = [];
    const learning: Step<object> = async ({ hosts, query, handOff, received }) => {
      const found = await query(hosts, held('a'));
      handOff(values, [...(await received(values, () => [])), ...found.values()]);
      return () => things(1);
    };
    const recalling: Step<object> = async ({ received }) => {
      const known = await received(values, () => []);
      if (known.length > 0) remembered.push(known);
      return () => [];
    };
    await new Site().run([{ roles: [role('one', learning, recalling)()] }]);
    assert.deepEqual(remembered, [['old', 'old', 'old']]);
  });

  describe('is not disturbed by a step that', () => {
    /** Runs a step between two others, which must not be affected. */
    async function between(step: Step<object>, expected: readonly string[] = ['t1 changed']) {
      const site = settledSite('a-old', 'b-old');
      const roles = [role('one', asking('a'))(), role('odd', step)(), role('two', asking('b'))()];
      const result = await site.run([{ roles }]);
      assert.equal(result.exitCode, 0);
      assert.deepEqual(statuses(site), ['a-old ok', ...expected, 'b-old ok']);
      assert.deepEqual([site.of('host-failed'), site.of('unreachable')], [[], []]);
      return { site, result };
    }

    it('warns: the warning is shown once', async () => {
      const { site } = await between(({ warn }) => {
        warn('mind the gap');
        return () => things(1);
      });
      assert.deepEqual(
        site.of('warning').map(({ text }) => text),
        ['mind the gap'],
      );
    });

    it('downloads: the file is copied once, in the run', async () => {
      const folder = await mkdtemp(join(tmpdir(), 'ts-play-ahead-'));
      let downloads = 0;
      try {
        const { site } = await between(async ({ download }) => {
          await download({ name: 'h1' }, '/f', join(folder, 'f'));
          downloads += 1;
          return () => things(1);
        });
        assert.equal(downloads, 1);
        assert.equal(site.host('h1').commands.filter((command) => command.includes('cat -- /f')).length, 1);
        assert.deepEqual(site.of('warning'), []);
      } finally {
        await rm(folder, { recursive: true });
      }
    });

    it('queries a fresh fact: it gets a new answer in the run', async () => {
      let now = 0;
      const seen: string[] = [];
      const site = new Site((name, { code }) => {
        if (name !== 'h1' || code !== 'get clock') return undefined;
        now += 1;
        return String(now);
      });
      const looking: Step<object> = async ({ query }) => {
        const answers = await query([{ name: 'h1' }], held('clock', { fresh: true }));
        seen.push(answers.get('h1') ?? '');
        return () => [];
      };
      await site.run([{ roles: [role('one', looking)(), role('two', looking)()] }]);
      assert.deepEqual(seen, ['1', '2']);
    });

    it('repeats a query until the answer changes', async () => {
      let rounds = 0;
      await between(async ({ hosts, query }) => {
        for (;;) {
          rounds += 1;
          const found = await query(hosts, held('a', { fresh: rounds > 20 }));
          if (rounds > 30) return () => things([...found].length === 3 ? 1 : 2);
        }
      });
      assert.ok(rounds < 50);
    });

    it('repeats a query after every error', async () => {
      let tries = 0;
      await between(async ({ hosts, query }) => {
        // In the run the first query succeeds. If queries failed in the trial run, this loop would never end.
        for (;;) {
          tries += 1;
          try {
            await query(hosts, held('a', { fresh: true }));
            return () => things(1);
          } catch {
            if (tries > 1_000_000) throw new Error('too many queries');
          }
        }
      });
      assert.equal(tries, 3);
    });

    it('starts several queries before it awaits them', async () => {
      const unhandled: unknown[] = [];
      const note = (reason: unknown) => void unhandled.push(reason);
      process.on('unhandledRejection', note);
      try {
        await between(async ({ hosts, query }) => {
          const early = query(hosts, held('a'));
          const late = query(hosts, held('b', { fresh: true }));
          await early;
          await othersFirst();
          await late;
          return () => things(1);
        });
        await othersFirst();
      } finally {
        process.off('unhandledRejection', note);
      }
      assert.deepEqual(unhandled, []);
    });

    it('continues long after its trial run has ended', async () => {
      let calls = 0;
      const real = new Latch();
      const { site, result } = await between(async ({ hosts, query }) => {
        calls += 1;
        if (calls > 2) real.open();
        await (calls <= 2 ? real.opened : othersFirst());
        await query(hosts, held('x'));
        return () => things(1);
      });
      assert.equal(calls, 3);
      const asked = site
        .host('h1')
        .batches.flatMap(({ parts }) => parts.filter(({ code }) => code === 'get x'));
      assert.equal(asked.length, 1, 'the trial run sent a query during the run');
      assert.deepEqual(trips(result), [7, 7, 7]);
    });

    it('throws only in the trial run, because the step before it has not run yet', async () => {
      let calls = 0;
      await between((_context) => {
        calls += 1;
        if (calls <= 2) throw new Error('too early');
        return () => things(1);
      });
      assert.equal(calls, 3);
    });

    it('returns a function that throws only in the trial run', async () => {
      let calls = 0;
      await between((_context) => () => {
        calls += 1;
        if (calls <= names.length + 1) throw new Error('too early');
        return things(1);
      });
    });
  });

  it('reports the error of a step once', async () => {
    const site = new Site();
    const broken: Step<object> = () => {
      throw new Error('broken step');
    };
    const result = await site.run([{ roles: [role('one', () => () => things(1))(), role('two', broken)()] }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      site.of('host-failed').map(({ host, error }) => [host, error.what]),
      names.map((name) => [name, 'broken step']),
    );
    assert.deepEqual(statuses(site), ['t1 changed']);
  });

  it('reports an answer that can’t be parsed once', async () => {
    const site = new Site((name, { code }) => (name === 'h2' && code === 'get a' ? { code: 1 } : undefined));
    const result = await site.run([
      { allow: ['incomplete-query'], roles: [role('one', asking('a'), asking('a'))()] },
    ]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(
      site.of('host-failed').map(({ host, error }) => [host, error.what]),
      [['h2', 'no a']],
    );
  });

  it('reports an unreachable or lost host once', async () => {
    const roles = [role('one', asking('a'))(), role('two', asking('b'))()];
    for (const site of [
      new Site(undefined, ['h2']),
      new Site((name) => (name === 'h2' ? 'LOSE' : undefined)),
    ]) {
      const result = await site.run([{ allow: ['incomplete-query'], roles }]);
      assert.equal(result.exitCode, 4);
      assert.deepEqual(
        site.of('unreachable').map(({ host }) => host),
        ['h2'],
      );
      assert.deepEqual(site.of('host-failed'), []);
      assert.deepEqual(statuses(site), ['a-old changed', 'b-old changed']);
    }
  });

  it('reads hosts outside the play, and ignores unreachable ones', async () => {
    const seen: string[] = [];
    const outside: Step<object> = async ({ group, query }) => {
      const found = await query(group('rest'), held('a'));
      seen.push([...found].join());
      return () => things(1);
    };
    const roles = [role('one', outside)(), role('two', () => () => things(2))()];
    const reached = await new Site().run([{ roles }]);
    assert.deepEqual(seen, ['h9,old', 'h9,old']);
    const site = new Site(undefined, ['h9']);
    const result = await site.run([{ allow: ['incomplete-query'], roles }]);
    for (const { exitCode, hosts } of [reached, result])
      assert.deepEqual([exitCode, Object.keys(hosts)], [0, names]);
    assert.equal(seen.at(-1), '');
    assert.deepEqual(site.of('unreachable'), []);
    assert.equal(site.connected.filter((name) => name === 'h9').length, 1);
  });

  it('ends early if a script takes too long, and the script runs again in its step', async () => {
    let hung = false;
    const site = new Site((name, { code }) => {
      if (name !== 'h1' || code !== 'get slow' || hung) return undefined;
      hung = true;
      return 'HANG';
    });
    const result = await site.run([{ roles: [role('one', asking('slow'))(), role('two', asking('b'))()] }]);
    assert.equal(result.exitCode, 0);
    assert.ok(hung);
    assert.deepEqual(statuses(site), ['slow-old changed', 'b-old changed']);
    const limits = site.host('h1').batches.map(({ limit }) => limit);
    assert.ok((limits[0] ?? 60) <= 5 && (limits[1] ?? 0) >= 30, limits.join());
  });

  it('ends if the run is interrupted', async () => {
    for (const roles of [
      [role('one', asking('a'))(), role('two', asking('b'))()],
      [role('one', () => () => things(1))(), role('two', () => () => things(2))()],
    ]) {
      const abort = new AbortController();
      const site = new Site(() => {
        abort.abort(new Error('enough'));
        return undefined;
      });
      const result = await site.run([{ roles }], { signal: abort.signal });
      assert.equal(result.exitCode, 130);
      assert.deepEqual([site.of('task'), site.of('host-failed'), site.of('unreachable')], [[], [], []]);
      for (const host of site.hosts.values()) assert.deepEqual(host.applied, []);
    }
  });

  it('shows no secrets of scripts or answers', async () => {
    const password = 'hunter22-of-this-run';
    const login: Fact<string> = {
      ...held('login'),
      script: sh`get login ${secret(password)}`,
      parse: ({ stdout }) => stdout,
    };
    const leaky = defineTask({
      ...thingType,
      fact: ({ name }) => thingValue(name, sh`get ${name} # ${secret(password)}`),
      diff: (state: string) => [{ what: 'value', from: state, to: password }],
    });
    const telling: Step<object> = async ({ hosts, query, warn }) => {
      const found = await query(hosts, login);
      warn(`they say ${[...found.values()].join()}`);
      return () => [leaky({ name: 'x', value: '' }, { title: `set ${password}` })];
    };
    const site = new Site((_, { id }) =>
      id === 'apply' ? { code: 1, stderr: password } : `saw ${password}`,
    );
    const result = await site.run([
      {
        allow: ['script-quoting', 'secret-argument'],
        roles: [role('one', telling)(), role('two', telling)()],
      },
    ]);
    assert.ok(site.of('warning').some(({ text }) => text.includes('saw ***')));
    assert.ok(site.of('task').some(({ task }) => task === 'set ***'));
    assert.doesNotMatch(JSON.stringify([site.events, result]), /hunter22/);
  });
});

describe('prefetchSteps', () => {
  const hosts: readonly RoleHost<Record<string, unknown>>[] = ['h1', 'h2'].map((name) => ({
    ...knownHost(name),
    vars: {},
  }));
  const step = (act: PrefetchedStep['step'], rest: Partial<PrefetchedStep> = {}): PrefetchedStep => ({
    step: act,
    view: {
      hosts: () => hosts,
      playHosts: hosts,
      check: false,
      pending: () => [],
      cacheDir: '/nowhere',
      group: () => [],
    },
    probes: (layout) => new Map(hosts.map((host) => [host.name, layout(host).map(({ probe }) => probe)])),
    ...rest,
  });
  const ahead = (steps: readonly PrefetchedStep[], ask: Ask, before = new Handoffs()) =>
    prefetchSteps(steps, ask, before);
  const laid =
    (...tasks: readonly Task[]): Layout<Record<string, unknown>> =>
    () =>
      tasks;
  /** Answers every probe with its own script, and records the probes. */
  function answering(answer: (script: string) => Answer = (stdout) => ({ code: 0, stdout, stderr: '' })) {
    const probeSets: string[] = [];
    const ask = async (host: string, probes: readonly Probe[]) => {
      const scripts = probes.map(({ script }) => String(script));
      probeSets.push(`${host}: ${scripts.join('; ')}`);
      return scripts.map(answer);
    };
    return { looks: probeSets, ask };
  }

  it('reads each host once per round: facts, facts that depend on them, tasks', async () => {
    const { looks: probeSets, ask } = answering();
    const deep = step(async ({ query }: StepContext<unknown>) => {
      const first = await query([{ name: 'h1' }], held('a'));
      const second = await query([{ name: 'h2' }], held(`after ${first.get('h1')}`));
      return laid(thing({ name: `${second.get('h2')}`, value: '' }));
    });
    await ahead([step(() => laid(...things(1))), deep, step(() => laid(...things(2)))], ask);
    assert.deepEqual(probeSets, [
      'h1: get t1; get a; get t1; get t2'.replace('get t1; get a', 'get a; get t1'),
      'h2: get t1; get t1; get t2',
      "h2: get 'after get a'",
      `h1: get 'get '\\''after get a'\\'''`,
      `h2: get 'get '\\''after get a'\\'''`,
    ]);
  });

  it('ends after three rounds, even if a step has more queries', async () => {
    const { looks: probeSets, ask } = answering();
    let rounds = 0;
    const endless = step(async ({ query }) => {
      for (;;) {
        rounds += 1;
        await query([{ name: 'h1' }], held(`q${rounds}`));
      }
    });
    await ahead([endless], ask);
    await othersFirst();
    assert.deepEqual(probeSets, ['h1: get q1', 'h1: get q2', 'h1: get q3']);
    assert.equal(rounds, 4);
  });

  it('needs no round for a fact that it has read already', async () => {
    const { looks: probeSets, ask } = answering();
    const fact = held('a');
    const twice = step(async ({ query }) => {
      await query([{ name: 'h1' }], fact);
      await query([{ name: 'h1' }], held('a'));
      return laid(...things(1));
    });
    await ahead([twice], ask);
    assert.deepEqual(probeSets, ['h1: get a', 'h1: get t1', 'h2: get t1']);
  });

  it('ends if a step repeats one query for ever', async () => {
    const { looks: probeSets, ask } = answering();
    const fact = held('a');
    const endless = step(async ({ query }) => {
      for (;;) await query([{ name: 'h1' }], fact);
    });
    await ahead([endless], ask);
    assert.deepEqual(probeSets, ['h1: get a', 'h1: get a', 'h1: get a']);
  });

  it('ignores answers that are missing or invalid', async () => {
    for (const answer of ['timeout', 'died', undefined, { code: 1, stdout: '', stderr: '' }] as const) {
      const { looks: probeSets, ask } = answering((script) =>
        script === 'get a' ? answer : { code: 0, stdout: 'b', stderr: '' },
      );
      let after = 0;
      const stuck = step(async ({ query }) => {
        await query(hosts, held('a'));
        after += 1;
        return laid(...things(1));
      });
      await ahead(
        [
          stuck,
          step(async ({ query }) =>
            laid(thing({ name: [...(await query(hosts, held('b')))].join(), value: '' })),
          ),
        ],
        ask,
      );
      assert.equal(after, 0);
      assert.equal(probeSets.length, 4, probeSets.join('\n'));
    }
  });

  it('waits for a value that another step hands on', async () => {
    const { looks: probeSets, ask } = answering();
    const name = defineHandoff<string>({ name: 'n', from: 'the other', scope: 'play' });
    const needs = step(async ({ received }) => laid(thing({ name: await received(name), value: '' })));
    const gives = step(async ({ query, handOff }) => {
      handOff(name, `${(await query([{ name: 'h1' }], held('a'))).get('h1')}!`);
      return laid();
    });
    const before = new Handoffs();
    await ahead([needs, gives], ask, before);
    assert.deepEqual(probeSets, ['h1: get a', "h1: get 'get a!'", "h2: get 'get a!'"]);
    assert.equal(before.has(name), false, 'it stays in the trial run');
  });

  it('takes the fallback of a value only if no step has handed it on', async () => {
    const { looks: probeSets, ask } = answering();
    const [given, missing] = ['a', 'b'].map((name) =>
      defineHandoff<string>({ name, from: 'x', scope: 'play' }),
    );
    assert.ok(given && missing);
    const reader = step(async ({ received, handOff, query }) => {
      handOff(given, 'given');
      const values = [await received(given, () => 'fallback'), await received(missing, () => 'fallback')];
      await query([{ name: 'h1' }], held(values.join('-')));
      return laid();
    });
    await ahead([reader], ask);
    assert.deepEqual(probeSets, ['h1: get given-fallback']);
  });

  it('reads a fact again for another user, and reads no fresh fact', async () => {
    const { looks: probeSets, ask } = answering();
    const fact = held('a');
    const reader = step(async ({ query }) => {
      for (const each of [fact, { ...fact, as: 'ann' }, { ...held('b'), fresh: true }])
        await query([{ name: 'h1' }], each);
      return laid();
    });
    await ahead([reader], ask);
    assert.deepEqual(probeSets, ['h1: get a', 'h1: get a']);
  });

  it('builds no tasks for a step that ends after the last round', async () => {
    const [late, built] = [new Latch(), [] as string[]];
    const slow = step(async () => {
      await late.opened;
      return ({ name }) => {
        built.push(name);
        return [];
      };
    });
    await ahead([slow], answering().ask);
    late.open();
    await othersFirst();
    assert.deepEqual(built, []);
  });

  it('ignores a failed round trip', async () => {
    const ask = () => Promise.reject(new Error('gone'));
    await ahead(
      [
        step(() => laid(...things(1))),
        step(async ({ query }) => laid(...things((await query(hosts, held('a'))).size))),
      ],
      ask,
    );
  });

  it('does not wait for a step that waits for something else', async () => {
    const { looks: probeSets, ask } = answering();
    await ahead([step(() => new Promise(() => {})), step(() => laid(...things(1)))], ask);
    assert.deepEqual(probeSets, ['h1: get t1', 'h2: get t1']);
  });
});

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { askUnderway, readUnderway } from '../../../lib/host/lease/apply-record.ts';
import { HostSession } from '../../../lib/host/session.ts';
import {
  action,
  file,
  type Play,
  parallel,
  parseInventory,
  type RunEvent,
  type RunOptions,
  run,
  sh,
  until,
  withResult,
} from '../../../lib/index.ts';
import { attempts } from '../../../lib/util/attempts.ts';
import { Redactor } from '../../../lib/util/secrets/redact.ts';
import { APPLIES, rebasedLocal } from '../../host/hosts.ts';
import { below, chance, pick, type Random, seeded, shuffled } from '../../oracle/random.ts';

const HOSTS = ['h1', 'h2', 'h3'];
const SCHEDULES = Number(process.env['TS_PLAY_SCHEDULES'] ?? 2);
const SEED = Number(process.env['SEED'] ?? 1);

describe('runs that share hosts @ci', () => {
  let folder: string;
  let cases = 0;
  const ending: Promise<unknown>[] = [];
  /** The titles of the tasks that have begun in any run. */
  const begun = new Set<string>();
  let ended: AbortController;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-leases-'));
    cases += 1;
    begun.clear();
    ended = new AbortController();
  });
  afterEach(async () => {
    ended.abort();
    await Promise.allSettled(ending.splice(0));
    rmSync(folder, { recursive: true, force: true });
  });

  const path = (name: string) => join(folder, name);
  const read = (name: string) => (existsSync(path(name)) ? readFileSync(path(name), 'utf8') : '');
  const open = (name: string) => writeFileSync(path(name), '');
  /** Each host has its own processes and stamps, and each test has its own hosts. */
  const connectTo = (host: string) => rebasedLocal('/run/lock', folder, `${APPLIES}-${cases}-${host}`);

  function start(plays: readonly Play[], options: Partial<RunOptions> = {}, hosts = HOSTS) {
    const events: RunEvent[] = [];
    const result = run(
      { plays },
      {
        inventory: parseInventory(`all: { hosts: { ${hosts.join(': , ')}: } }`, 'hosts.yml'),
        connect: async ({ name }) => connectTo(name),
        onEvent(event) {
          events.push(event);
          if (event.type === 'applying') begun.add(event.task);
        },
        signal: ended.signal,
        ...options,
      },
    );
    ending.push(result);
    const warned = (code: string) => events.some((event) => event.type === 'warning' && event.code === code);
    return { result, warned };
  }

  async function eventually(holds: () => boolean): Promise<void> {
    for await (const _ of attempts({ pause: 0.02, within: 120 })) if (holds()) return;
    assert.fail(`timed out: ${holds}`);
  }

  const note = (host: string, word: string, on?: string) =>
    action({ title: `note ${word}`, run: sh`printf %s ${word} >>${path(`${on ?? host}.log`)}` }, { on });
  const version = (host: string, content: string) =>
    file({ path: path(`${host}.version`), content, mode: '0644' });
  /** Changes nothing, and lasts until the test opens it. */
  const pause = (name: string) =>
    until({
      that: `${name} is open`,
      probe: sh`test -e ${path(name)}`,
      holds: ({ code }) => code === 0 || 'no',
      within: 240,
      every: 0.1,
    });
  const reaches = (name: string) => eventually(() => begun.has(`wait until ${name} is open`));
  const noting = (word: string, hosts = 'all'): Play => ({
    name: word,
    hosts,
    tasks: ({ name }) => [note(name, word)],
  });
  const rolling: Play = {
    name: 'deploy',
    hosts: 'all',
    serial: 1,
    tasks: ({ name }) => [note(name, 'A'), version(name, 'new'), pause('go')],
  };
  const logs = () => HOSTS.map((host) => read(`${host}.log`));

  it('change no host while a rolling deployment is on its first one', async () => {
    const first = start([rolling]);
    await reaches('go');
    const later = await Promise.all(['all', 'h3'].map((hosts) => start([noting('B', hosts)]).result));
    for (const { exitCode, errors } of later) {
      assert.deepEqual([exitCode, errors[0]?.code], [2, 'locked']);
      assert.match(errors[0]?.what ?? '', /this run has changed no host/);
    }
    open('go');
    assert.equal((await first.result).exitCode, 0);
    assert.deepEqual(logs(), ['A', 'A', 'A']);
  });

  it('wait for it, and then probe the hosts again that they had found unchanged', async () => {
    for (const host of HOSTS) writeFileSync(path(`${host}.version`), 'old', { mode: 0o644 });
    const first = start([rolling]);
    await reaches('go');
    const back = { name: 'back', hosts: 'all', tasks: ({ name }) => [version(name, 'old')] } satisfies Play;
    const second = start([back], { wait: true });
    await eventually(() => second.warned('host-lease'));
    open('go');
    const [one, two] = await Promise.all([first.result, second.result]);
    assert.deepEqual([one.exitCode, two.exitCode, two.interrupted], [0, 0, []]);
    assert.deepEqual(
      HOSTS.map((host) => read(`${host}.version`)),
      ['old', 'old', 'old'],
    );
    assert.deepEqual(
      two.tasks.map(({ status }) => status),
      ['changed', 'changed', 'changed'],
    );
    assert.deepEqual(
      Object.values(two.hosts).map(({ outcome, ok }) => [outcome, ok]),
      HOSTS.map(() => ['changed', 0]),
    );
  });

  it('start again if another run has come and gone since their first probe', async () => {
    writeFileSync(path('h1.version'), 'old', { mode: 0o644 });
    const slow = start([
      { name: 'slow', hosts: 'h1', tasks: [version('h1', 'old'), pause('go'), note('h1', 'B')] },
    ]);
    await reaches('go');
    await start([{ name: 'fast', hosts: 'h1', tasks: [version('h1', 'new'), note('h1', 'A')] }]).result;
    open('go');
    assert.equal((await slow.result).exitCode, 0);
    assert.deepEqual([read('h1.log'), read('h1.version')], ['AB', 'old']);
  });

  it('claim the hosts of later plays and of delegated tasks, but not those that they only read @full', async () => {
    const first = start(
      [
        { name: 'one', hosts: 'h1', tasks: [version('h1', 'new'), pause('go'), note('h1', 'A', 'h2')] },
        { name: 'look', hosts: 'h3', tasks: [pause('go')] },
        noting('A', 'h4'),
      ],
      {},
      [...HOSTS, 'h4'],
    );
    await reaches('go');
    const codes = ['h2', 'h3', 'h4'].map(
      async (host) => (await start([noting('B', host)], {}, [host]).result).exitCode,
    );
    assert.deepEqual(await Promise.all(codes), [2, 0, 2]);
    open('go');
    assert.equal((await first.result).exitCode, 0);
    assert.deepEqual([...logs(), read('h4.log')], ['', 'A', 'B', 'A']);
  });

  it('do not say that they have changed no host while their first change is running', async () => {
    const first = start([{ name: 'one', hosts: 'h2', tasks: [note('h2', 'A'), pause('go')] }]);
    await reaches('go');
    const slow = sh`printf B >${path('h1.log')}; while [ -d ${folder} ] && [ ! -e ${path('go')} ]; do sleep 0.1; done`;
    const late = withResult(pause('h1.log'), () => [note('h1', 'B', 'h2')]);
    const second = start(
      parallel(
        { name: 'slow', hosts: 'h1', tasks: [action({ title: 'slow', run: slow })] },
        { name: 'late', hosts: 'h1', tasks: late },
      ),
      { onEvent: (event) => void (event.type === 'task' && event.status === 'failed' && open('go')) },
    );
    const { errors } = await second.result;
    assert.match(errors[0]?.what ?? '', /another run is changing this host; this run has not changed it/);
    await first.result;
    assert.deepEqual(logs(), ['B', 'A', '']);
  });

  it('change the other hosts if one is unreachable', async () => {
    const connect: RunOptions['connect'] = async ({ name }) =>
      name === 'h3' ? assert.fail('no route') : connectTo(name);
    assert.equal((await start([{ ...noting('A'), serial: 1 }], { connect }).result).exitCode, 4);
    assert.deepEqual(logs(), ['A', 'A', '']);
  });

  it('send no claim if they change nothing', async () => {
    for (const host of HOSTS) writeFileSync(path(`${host}.version`), 'old', { mode: 0o644 });
    let commands = 0;
    const connect: RunOptions['connect'] = async ({ name }) => {
      const local = connectTo(name);
      return { ...local, run: (...given) => local.run(...given).finally(() => commands++) };
    };
    const play = (content: string): Play => ({
      name: 'p',
      hosts: 'all',
      tasks: ({ name }) => [version(name, content)],
    });
    const runs = [
      await start([play('old')], { connect }).result,
      await start([play('new')], { connect, check: true }).result,
    ];
    assert.deepEqual(
      runs.flatMap(({ hosts }) => Object.values(hosts).map(({ roundTrips }) => roundTrips)),
      [1, 1, 1, 1, 1, 1],
    );
    assert.ok(commands <= 6, `${commands} commands`);
  });

  it('keep the hosts of a large fleet without a connection to each, and release them', async () => {
    const fleet = Array.from({ length: 24 }, (_, i) => `n${i + 10}`);
    const connections = { open: 0, most: 0 };
    const connect: RunOptions['connect'] = async ({ name }) => {
      const local = connectTo(name);
      connections.most = Math.max(connections.most, ++connections.open);
      return { ...local, close: () => local.close().finally(() => connections.open--) };
    };
    const stop = new AbortController();
    const first = start([rolling], { connect, signal: AbortSignal.any([stop.signal, ended.signal]) }, fleet);
    await reaches('go');
    assert.deepEqual([connections.open, connections.most <= 11], [1, true]);
    assert.equal((await start([noting('B')], {}, ['n33']).result).errors[0]?.code, 'locked');
    stop.abort();
    await first.result;
    const watcher = new HostSession('n33', connectTo('n33'), new Redactor());
    const [answer] = await watcher.ask([{ script: askUnderway() }]).finally(() => watcher.close());
    assert.deepEqual(typeof answer === 'object' && readUnderway(answer.stdout), []);
    assert.equal(read('n33.log'), '');
  });

  it('do not wait for each other if each finds out late that it needs the host of the other @full', async () => {
    const crossing = (word: string, own: string, other: string) => {
      const late = withResult(note(own, word), () => [pause(word), note(own, word, other)]);
      return start([{ name: word, hosts: own, tasks: late }], { wait: true }).result;
    };
    const earlier = crossing('A', 'h1', 'h2');
    await reaches('A');
    const later = crossing('B', 'h2', 'h1');
    await reaches('B');
    for (const name of ['A', 'B']) open(name);
    assert.deepEqual([(await earlier).exitCode, (await later).errors[0]?.code], [0, 'locked']);
    assert.deepEqual(logs(), ['A', 'BA', '']);
  });

  it('take turns on localhost only within a project', async () => {
    const inProject = (name: string, tasks: NonNullable<Play['tasks']>) => {
      mkdirSync(path(name), { recursive: true });
      writeFileSync(path(`${name}/package.json`), '{}');
      const inventory = {
        ...parseInventory('all: { hosts: { h1: } }', 'hosts.yml'),
        playbookFolder: path(name),
      };
      return start([{ name, hosts: 'localhost', tasks }], { inventory });
    };
    const first = inProject('one', [note('h1', 'A'), pause('go'), note('h1', 'A')]);
    await reaches('go');
    const same = inProject('one', [note('h1', 'C')]);
    assert.equal((await inProject('two', [note('h1', 'B')]).result).exitCode, 0);
    await eventually(() => same.warned('host-lease'));
    open('go');
    await Promise.all([first.result, same.result]);
    assert.equal(read('h1.log'), 'ABAC');
  });

  /** What a generated run does to one host: it sets the version, and may add its word to the log of a host. */
  interface Effect {
    readonly host: string;
    readonly version: string;
    readonly notesOn: string | undefined;
  }

  function generate(random: Random, word: string) {
    const count = 1 + Math.max(below(random, 3), below(random, 3));
    const hosts = shuffled(random, HOSTS).slice(0, count);
    const wanted = pick(random, ['v0', 'v1', 'v2']);
    const kind = pick(random, ['none', 'own', 'own', 'delegated']);
    const delegate = pick(random, HOSTS);
    const effects = hosts.map(
      (host): Effect => ({ host, version: wanted, notesOn: { own: host, delegated: delegate }[kind] }),
    );
    const tasks: Play['tasks'] = ({ name }) => [
      version(name, wanted),
      ...(kind === 'none' ? [] : [note(name, word, kind === 'own' ? undefined : delegate)]),
    ];
    const shape = pick(random, ['together', 'serial', 'plays']);
    const plays =
      shape === 'plays'
        ? hosts.map((host) => ({ name: host, hosts: host, tasks }))
        : [{ name: word, hosts: hosts.join(), tasks, ...(shape === 'serial' && { serial: 1 }) }];
    const delay = chance(random, 0.5) ? 0 : below(random, 400);
    return { word, effects, plays, shape, delay, wait: chance(random, 0.6) };
  }

  /** The states after each order of these runs. */
  function* serialStates(
    runs: readonly ReturnType<typeof generate>[],
    state: Record<string, string>,
  ): Generator<Record<string, string>> {
    if (runs.length === 0) yield state;
    for (const next of runs) {
      const after = { ...state };
      for (const { host, version, notesOn } of next.effects) {
        after[`${host}.version`] = version;
        if (notesOn) after[`${notesOn}.log`] += next.word;
      }
      yield* serialStates(
        runs.filter((each) => each !== next),
        after,
      );
    }
  }

  for (let seed = SEED; seed < SEED + SCHEDULES; seed += 1)
    it(`all end, and leave the hosts as one order of the successful runs would: seed ${seed}`, async () => {
      const random = seeded(seed);
      const runs = [...'ABCDE'].slice(0, 2 + below(random, 4)).map((word) => generate(random, word));
      for (const host of HOSTS) writeFileSync(path(`${host}.version`), 'v0', { mode: 0o644 });
      const state = () =>
        Object.fromEntries(
          HOSTS.flatMap((host) => [`${host}.version`, `${host}.log`]).map((name) => [name, read(name)]),
        );
      const before = state();
      const results = await Promise.all(
        runs.map(({ plays, wait, delay }) => sleep(delay).then(() => start(plays, { wait }).result)),
      );
      const story = JSON.stringify({ runs, errors: results.map(({ errors }) => errors), state: state() });
      for (const [at, { exitCode, errors }] of results.entries())
        assert.ok(
          exitCode === 0 || (!runs[at]?.wait && errors.every(({ code }) => code === 'locked')),
          story,
        );
      const successful = runs.filter((_, at) => results[at]?.exitCode === 0);
      assert.ok(successful.length > 0, story);
      assert.ok(
        serialStates(successful, before).some((each) => isDeepStrictEqual(each, state())),
        story,
      );
    });

  for (let round = 1; round <= Math.ceil(SCHEDULES / 5); round += 1)
    for (const hosts of ['h1', 'all'])
      it(`let exactly one of two simultaneous runs on ${hosts} proceed: round ${round}`, async () => {
        const hold = sh`while [ -d ${folder} ] && [ ! -e ${path('go')} ]; do sleep 0.1; done`;
        const runs = ['A', 'B'].map(
          (word) =>
            start([
              {
                name: word,
                hosts,
                tasks: ({ name }) => [action({ title: 'hold', run: hold }), note(name, word)],
              },
            ]).result,
        );
        await Promise.race(runs);
        open('go');
        const codes = (await Promise.all(runs)).map(({ errors }) => errors[0]?.code ?? 'ok');
        assert.deepEqual(codes.toSorted(), ['locked', 'ok']);
        const winner = codes[0] === 'ok' ? 'A' : 'B';
        assert.deepEqual(logs(), hosts === 'all' ? [winner, winner, winner] : [winner, '', '']);
      });
});

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { askUnderway, readUnderway } from '../../../lib/host/lease/apply-record.ts';
import {
  action,
  file,
  type Play,
  parallel,
  parseInventory,
  type RunOptions,
  type RunResult,
  run,
  sh,
  until,
} from '../../../lib/index.ts';
import { attempts } from '../../../lib/util/attempts.ts';
import { APPLIES, cuttable, rebasedLocal } from '../../host/hosts.ts';

describe('a run that has lost a host @ci', () => {
  let folder: string;
  let cases = 0;
  let ended: AbortController;
  const ending: Promise<unknown>[] = [];
  const begun = new Set<string>();
  /** Drops the laptop's connections, by host. */
  const drops = new Map<string, (() => void)[]>();
  /** Resolves when the laptop can log in again. */
  let awake: PromiseWithResolvers<void>;
  /** What `stat` says about the hosts' /var/tmp. */
  let fileSystem: string;

  const path = (name: string) => join(folder, name);
  const read = (name: string) => (existsSync(path(name)) ? readFileSync(path(name), 'utf8') : '');
  const open = (name: string) => writeFileSync(path(name), '');
  const setBoot = (id: string) => writeFileSync(path('proc/sys/kernel/random/boot_id'), `${id}\n`);
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-takeover-'));
    for (const each of ['dev/shm', 'var/tmp', 'proc/sys/kernel/random'])
      mkdirSync(path(each), { recursive: true });
    setBoot('old');
    cases += 1;
    begun.clear();
    drops.clear();
    ended = new AbortController();
    awake = Promise.withResolvers();
    awake.resolve();
    fileSystem = 'ext4';
  });
  afterEach(async () => {
    mock.timers.reset();
    awake.resolve();
    ended.abort();
    await Promise.allSettled(ending.splice(0));
    rmSync(folder, { recursive: true, force: true });
  });

  const appliesOn = (host: string) => `${APPLIES}-takeover-${cases}-${host}`;
  function connectTo(host: string) {
    const places =
      /\/dev\/shm\/ts-play-stamp|\/var\/lib\/ts-play\/owed|\/var\/tmp\/|\/proc\/sys\/kernel\/random/g;
    const local = rebasedLocal(places, `${folder}$&`, appliesOn(host));
    return rebasedLocal('stat -f -c %T', `echo ${fileSystem}; :`, APPLIES, local);
  }
  const fromLaptop: RunOptions['connect'] = async ({ name }) => {
    await awake.promise;
    const local = connectTo(name);
    const inputs: PassThrough[] = [];
    const connection = cuttable({
      run(command, options) {
        inputs.push(...(options?.stdin ?? []).filter((part) => part instanceof PassThrough));
        return local.run(command, options);
      },
      close: () => local.close(),
    });
    drops.getOrInsert(name, []).push(() => {
      connection.cut();
      for (const input of inputs) input.end();
    });
    return connection;
  };

  function start(plays: readonly Play[], options: Partial<RunOptions> = {}, hosts = ['h1', 'h2']) {
    const result = run(
      { plays },
      {
        inventory: parseInventory(`all: { hosts: { ${hosts.join(': , ')}: } }`, 'hosts.yml'),
        connect: fromLaptop,
        playbookName: 'laptop.ts',
        onEvent: (event) => void (event.type === 'applying' && begun.add(event.task)),
        signal: ended.signal,
        ...options,
      },
    );
    ending.push(result);
    return result;
  }

  async function eventually(holds: () => boolean): Promise<void> {
    for await (const _ of attempts({ pause: 0.05, within: 60 })) if (holds()) return;
    assert.fail(`timed out: ${holds}`);
  }
  function processesOn(host: string) {
    const script = askUnderway().reveal().replaceAll(APPLIES, appliesOn(host));
    return readUnderway(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout);
  }
  /** Ends the leases and claims of a host, but no shell. */
  async function kill(host: string): Promise<void> {
    await eventually(() => {
      const found = processesOn(host);
      spawnSync('sh', ['-c', `kill -KILL ${found.map(({ pid }) => pid).join(' ')}`]);
      return found.length === 0;
    });
  }
  function dropOn(host: string): void {
    awake = Promise.withResolvers();
    for (const drop of drops.get(host) ?? []) drop();
  }
  /** The laptop sleeps, and the host ends its sessions. */
  async function sleepOn(host: string): Promise<void> {
    dropOn(host);
    await kill(host);
  }
  function reboot(): void {
    rmSync(path('dev/shm'), { recursive: true });
    mkdirSync(path('dev/shm'));
    setBoot('new');
  }

  const note = (host: string, word: string) =>
    action({ title: `note ${word}`, run: sh`printf %s ${word} >>${path(`${host}.log`)}` });
  /** Runs until the test removes its file. */
  const slow = (host: string) =>
    action({
      title: 'slow',
      run: sh`: >${path('slow')}; while [ -e ${path('slow')} ]; do sleep 0.1; done; printf S >>${path(`${host}.log`)}`,
    });
  const pause = (name = 'go') =>
    until({
      that: `${name} is open`,
      probe: sh`test -e ${path(name)}`,
      holds: ({ code }) => code === 0 || 'no',
      within: 240,
      every: 0.1,
    });
  const reaches = (name = 'go') => eventually(() => begun.has(`wait until ${name} is open`));
  const play = (hosts: string, tasks: NonNullable<Play['tasks']>): Play => ({ name: hosts, hosts, tasks });
  const halves = () => play('h1', [note('h1', 'A'), pause(), note('h1', 'a')]);
  async function deploy(host: string): Promise<void> {
    const options = { playbookName: 'ci.ts', connect: async () => connectTo(host) };
    assert.equal((await start([play(host, [note(host, 'B')])], options, [host])).exitCode, 0);
  }
  function wake(laptop: Promise<RunResult>): Promise<RunResult> {
    awake.resolve();
    open('go');
    return laptop;
  }
  const logs = () => [read('h1.log'), read('h2.log')];
  function assertStopped({ exitCode, errors }: RunResult, host = 'h1'): void {
    assert.deepEqual([exitCode, errors.map(({ code }) => code)], [2, ['locked']]);
    assert.match(
      errors[0]?.what ?? '',
      new RegExp(`another run has taken ${host} .* only a part of its changes`),
    );
    assert.match(errors[0]?.why ?? '', /ci\.ts, run by \S+@.*\nthis run has changed: h1 \(.*note A/);
    assert.match(errors[0]?.next ?? '', /--wait/);
  }

  for (const [how, lose] of [
    ['a dropped connection', sleepOn],
    ['a kill of its lease', kill],
  ] as const) {
    it(`stops after ${how} if another run has come`, async () => {
      const laptop = start([halves()], { wait: true });
      await reaches();
      await lose('h1');
      await deploy('h1');
      assertStopped(await wake(laptop));
      assert.deepEqual(logs(), ['AB', '']);
    });

    it(`continues after ${how} if no other run has come`, async () => {
      const laptop = start([halves()]);
      await reaches();
      await lose('h1');
      assert.equal((await wake(laptop)).exitCode, 0);
      assert.deepEqual(logs(), ['Aa', '']);
    });
  }

  it('runs no handler, no later play and no change on its other hosts', async () => {
    const notify = { name: 'load', script: sh`printf H >>${path('h1.log')}` };
    const config = file({ path: path('config'), content: 'A', mode: '0644' }, { notify });
    const laptop = start([
      play('h1', [note('h1', 'A'), config, slow('h1')]),
      { ...play('all', ({ name }) => [note(name, 'a')]), always: true },
    ]);
    await eventually(() => existsSync(path('slow')));
    dropOn('h1');
    rmSync(path('slow'));
    await eventually(() => processesOn('h1').every(({ task }) => task === undefined));
    await sleep(500);
    await kill('h1');
    await deploy('h1');
    assertStopped(await wake(laptop));
    assert.deepEqual(logs(), ['ASB', '']);
  });

  it('lets a running change on another host end, and starts no further one', async () => {
    const laptop = start(parallel([halves()], [play('h2', [slow('h2'), note('h2', 'a')])]));
    await reaches();
    await eventually(() => existsSync(path('slow')));
    await kill('h1');
    await deploy('h1');
    open('go');
    await eventually(() => begun.has('note a'));
    await sleep(2000);
    rmSync(path('slow'));
    assertStopped(await laptop);
    assert.deepEqual(logs(), ['AB', 'S']);
  });

  it('stops in a new shell of a later play @full', async () => {
    const later = parallel(
      [play('h1', [note('h1', 'a')])],
      [{ ...play('h1', [note('h1', 'b')]), name: 'b' }],
    );
    const laptop = start([play('h1', [note('h1', 'A'), pause()]), ...later]);
    await reaches();
    await kill('h1');
    await deploy('h1');
    assertStopped(await wake(laptop));
    assert.deepEqual(logs(), ['AB', '']);
  });

  it('stops if the other run still has the host @full', async () => {
    const laptop = start([halves()], { wait: true });
    await reaches();
    await sleepOn('h1');
    const options = { playbookName: 'ci.ts', connect: async () => connectTo('h1') };
    const ci = start([play('h1', [note('h1', 'B'), pause('ci'), note('h1', 'b')])], options);
    await reaches('ci');
    assertStopped(await wake(laptop));
    open('ci');
    assert.deepEqual([(await ci).exitCode, read('h1.log')], [0, 'ABb']);
  });

  describe('by a reboot that is not its own', () => {
    it('stops if another run has come before the reboot', async () => {
      const laptop = start([halves()]);
      await reaches();
      await sleepOn('h1');
      await deploy('h1');
      reboot();
      assertStopped(await wake(laptop));
      assert.deepEqual(logs(), ['AB', '']);
    });

    for (const [type, exitCode, log] of [
      ['ext4', 0, 'Aa'],
      ['tmpfs', 2, 'A'],
    ] as const)
      it(`exits with ${exitCode} if no other run has come, and /var/tmp is on ${type} @full`, async () => {
        fileSystem = type;
        const laptop = start([halves()]);
        await reaches();
        await sleepOn('h1');
        reboot();
        assert.deepEqual([(await wake(laptop)).exitCode, read('h1.log')], [exitCode, log]);
      });
  });

  describe('that it has only claimed', () => {
    const fleet = Array.from({ length: 12 }, (_, i) => `h${i + 1}`);
    const rolling = { ...play('all', ({ name }) => [note(name, 'A'), pause()]), serial: 1 };
    /** Claims without a connection last some seconds, and the test decides when they are renewed. */
    function startFleet(seconds: number) {
      mock.timers.enable({ apis: ['setInterval'] });
      const connect: RunOptions['connect'] = async ({ name }) =>
        rebasedLocal(/sleep 66\b/g, `sleep ${name === 'h2' ? seconds : 66}`, APPLIES, connectTo(name));
      return start([rolling], { connect }, fleet);
    }
    const renew = () => mock.timers.tick(22_000);

    it('stops at that host if another run has come', async () => {
      const laptop = start([rolling]);
      await reaches();
      await sleepOn('h2');
      await deploy('h2');
      assertStopped(await wake(laptop), 'h2');
      assert.deepEqual(logs(), ['A', 'B']);
    });

    it('stops at the renewal of an expired claim if another run has come', async () => {
      const laptop = startFleet(1);
      await reaches();
      await eventually(() => processesOn('h2').length === 0);
      await deploy('h2');
      renew();
      assertStopped(await laptop, 'h2');
      assert.deepEqual([...logs(), read('h3.log')], ['A', 'B', '']);
    });

    it('keeps the host beyond the end of the first claim by renewing it @full', async () => {
      const laptop = startFleet(12);
      await reaches();
      const [first] = processesOn('h2');
      await sleep(6000);
      renew();
      await eventually(() => processesOn('h2').some(({ pid }) => pid !== first?.pid));
      await eventually(() => processesOn('h2').every(({ pid }) => pid !== first?.pid));
      const other = await start([play('h2', [note('h2', 'B')])], { connect: async () => connectTo('h2') });
      assert.deepEqual([other.errors[0]?.code, (await wake(laptop)).exitCode], ['locked', 0]);
      assert.deepEqual(logs(), ['A', 'A']);
    });
  });
});

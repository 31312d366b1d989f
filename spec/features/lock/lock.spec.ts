import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { action, type Lock, sh } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { run } from '../../../lib/job/run.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { RunResult } from '../../../lib/run/run.ts';
import { APPLIES, cuttable, rebasedLocal } from '../../host/hosts.ts';
import { Latch, whileExists } from '../../support/latch.ts';

const inventory = parseInventory('all: {children: {web: {hosts: {h1: , h2: , h3: }}}}', 'hosts.yml');

describe('the lock of a playbook @ci', () => {
  let folder: string;
  let log: string;
  let cases = 0;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-lock-'));
    log = join(folder, 'log');
    cases += 1;
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  interface Started {
    readonly result: Promise<RunResult>;
    readonly events: RunEvent[];
    /** Resolves when the task has written its word. */
    readonly atWork: Promise<void>;
  }

  /** Starts a run that writes `word` into the log, on hosts that share this machine's file system. */
  function start(
    word: string | (() => string),
    {
      lock,
      host = 'h2',
      holds = false,
      fails = false,
      onEvent,
      check = false,
      deaf = false,
      wait = false,
      cut,
      slow,
      signal,
    }: Options = {},
  ): Started {
    const events: RunEvent[] = [];
    const atWork = new Latch();
    if (holds) writeFileSync(join(folder, 'hold'), '');
    const then = holds ? whileExists(join(folder, 'hold')) : sh`${String(!fails)}`;
    const text = () => (typeof word === 'string' ? word : word());
    const write = () => action({ title: 'write', run: sh`echo ${text()} >>${log}; echo written; ${then}` });
    const result = run(
      {
        lock: lock ?? { name: 'spec', hosts: 'h1' },
        plays: [{ name: 'p', hosts: host, become: false, tasks: () => [write()] }],
      },
      {
        inventory,
        check,
        wait,
        ...(signal ? { signal } : {}),
        playbookName: `${text()}.ts`,
        reconnectSeconds: 0,
        onEvent: (event) => {
          events.push(event);
          if (event.type === 'output') atWork.open();
          onEvent?.(event);
        },
        connect: async ({ name }) => {
          if (deaf && name === 'h1') throw new Error('no route');
          if (name === slow) await sleep(500);
          // Each host has its own processes, and each test has its own hosts.
          const local = rebasedLocal('/run/lock', `${folder}/${name}`, `${APPLIES}-${cases}-${name}`);
          const connection = cut ? cuttable(local, cut) : local;
          // Commands run as the current user, because this machine may have no sudo.
          return {
            ...connection,
            run: (command, options) =>
              connection.run(command.replace(/sudo -n -H -u '?root'? -- /, ''), options),
          };
        },
      },
    );
    return { result, events, atWork: atWork.opened };
  }
  interface Options {
    readonly lock?: Lock;
    readonly host?: string;
    /** The task lasts until `release`, or until the test ends. */
    readonly holds?: boolean;
    readonly fails?: boolean;
    readonly onEvent?: (event: RunEvent) => void;
    readonly check?: boolean;
    readonly wait?: boolean;
    /** A host that connects later than the others. */
    readonly slow?: string;
    readonly signal?: AbortSignal;
    readonly deaf?: boolean;
    /** Loses the connections to all hosts. */
    readonly cut?: AbortSignal;
  }

  const written = () => readFileSync(log, 'utf8').trim().split('\n');
  const reasons = ({ events }: Started) =>
    events.flatMap((event) => (event.type === 'gate' ? event.reasons : [])).join();
  const release = () => rmSync(join(folder, 'hold'), { force: true });

  it('is taken while the shell opens, without a round trip of its own', async () => {
    const tripsWithLockOn = async (hosts: string) =>
      (await start('a', { lock: { name: 'spec', hosts } }).result).hosts['h2']?.roundTrips;
    // One probe set, one change and the test of a new login. A host without the lock is also asked for earlier runs.
    assert.deepEqual([await tripsWithLockOn('h2'), await tripsWithLockOn('h1')], [3, 4]);
  });

  it('lets two waiting runs take turns, even if each reaches another host first', async () => {
    const lock = { name: 'spec', hosts: 'h1,h2' };
    await Promise.all(['h1', 'h2'].map((slow) => start(slow, { lock, slow, wait: true }).result));
    assert.deepEqual(written().sort(), ['h1', 'h2']);
  });

  for (const [title, lockOf, rounds] of [
    ['their lease', (word: string) => ({ name: word, hosts: 'h1' }), 10],
    ['a lock on several hosts', () => ({ name: 'spec', hosts: 'web' }), 4],
  ] as const)
    it(`lets exactly one of two simultaneous runs proceed under ${title}`, async () => {
      for (let round = 0; round < rounds; round += 1) {
        writeFileSync(log, '');
        // With a slow host, each run gets a part of the lock.
        const slow = (host: string) => (rounds < 10 && round === 0 ? { slow: host } : {});
        const runs = ['h1', 'h2'].map(
          (word) => start(word, { lock: lockOf(word), holds: true, ...slow(word) }).result,
        );
        await Promise.race(runs);
        release();
        const outcomes = (await Promise.all(runs)).map(({ errors }) => errors[0]?.code ?? 'ok');
        assert.deepEqual([outcomes.sort(), written().length], [['locked', 'ok'], 1], `round ${round}`);
      }
    });

  it('builds the tasks of a waiting run from the files that the previous holder has left', async () => {
    const version = join(folder, 'version');
    writeFileSync(version, 'old');
    const first = start('first', { holds: true });
    await first.atWork;
    const onEvent = ({ type }: RunEvent) => {
      if (type !== 'warning') return;
      writeFileSync(version, 'new');
      release();
    };
    const second = start(() => readFileSync(version, 'utf8'), { wait: true, onEvent });
    await Promise.all([first.result, second.result]);
    assert.deepEqual(written(), ['first', 'new']);
  });

  it('prevents a second run, and reports who holds it, from where and since when', async () => {
    const first = start('first', { holds: true });
    await first.atWork;
    const second = start('second');
    assert.equal((await second.result).exitCode, 2);
    assert.match(
      reasons(second),
      /\S+@\S+ runs first\.ts \(process \d+\), since 20\d\d-.*released when that run ends/,
    );
    release();
    assert.equal((await first.result).exitCode, 0);
    assert.deepEqual(written(), ['first']);
    assert.equal((await start('third').result).exitCode, 0);
    assert.deepEqual(written(), ['first', 'third']);
  });

  /** Loses a run, as by SIGKILL, while its script on h2 continues. */
  async function lost(): Promise<void> {
    const cut = new AbortController();
    const first = start('first', { holds: true, cut: cut.signal });
    await first.atWork;
    cut.abort();
    assert.equal((await first.result).exitCode, 4);
  }

  it('stays in effect while a script of a lost run is running on a host of the next run, and names it', async () => {
    await lost();
    const second = start('second');
    assert.equal((await second.result).exitCode, 2);
    assert.match(
      reasons(second),
      /h2: an earlier run with this lock is still changing the host: "write" of first\.ts, run by \S+@\S+ \(process \d+\), since 20\d\d-\S+; process \d+ on the host; wait .* kill -TERM -\d+/,
    );
    assert.deepEqual(written(), ['first']);
    // The warning says that it waits.
    const onEvent = ({ type }: RunEvent) => type === 'warning' && release();
    assert.equal((await start('third', { wait: true, onEvent }).result).exitCode, 0);
    assert.deepEqual(written(), ['first', 'third']);
  });

  it('stays in effect also if the script is running on a host of the lock', async () => {
    await lost();
    const second = start('second', { lock: { name: 'spec', hosts: 'h1,h2' }, host: 'h3' });
    assert.equal((await second.result).exitCode, 2);
    assert.match(reasons(second), /h2: an earlier run with this lock is still changing the host/);
    assert.deepEqual(written(), ['first']);
  });

  it('does not prevent runs without the host of such a script', async () => {
    await lost();
    assert.equal((await start('second', { host: 'h3' }).result).exitCode, 0);
    assert.deepEqual(written(), ['first', 'second']);
  });

  it('does not prevent a run with another lock', async () => {
    const first = start('first', { holds: true });
    await first.atWork;
    const other = start('other', { lock: { name: 'another', hosts: 'h1' }, host: 'h3' });
    assert.equal((await other.result).exitCode, 0);
    release();
    await first.result;
    assert.deepEqual(written(), ['first', 'other']);
  });

  it('holds if a link is in the place of its file, and leaves the target alone', async () => {
    mkdirSync(join(folder, 'h1'));
    writeFileSync(join(folder, 'canary'), 'keep');
    symlinkSync(join(folder, 'canary'), join(folder, 'h1/ts-play-spec'));
    const cut = new AbortController();
    const first = start('first', { holds: true, signal: cut.signal });
    await first.atWork;
    const second = start('second', { host: 'h3' });
    await second.result;
    assert.match(reasons(second), /runs first\.ts/);
    assert.equal(readFileSync(join(folder, 'canary'), 'utf8'), 'keep');
    cut.abort();
    await first.result;
  });

  it('is refused while an earlier release holds its file', async () => {
    mkdirSync(join(folder, 'h1'));
    const file = join(folder, 'h1/ts-play-spec');
    writeFileSync(file, '0123456789ab 77 ann@desk runs old.ts\n');
    const old = spawn('flock', [file, 'sh', '-c', 'echo held; cat']);
    await once(old.stdout, 'data');
    const refused = start('new');
    await refused.result.finally(() => old.stdin.end());
    assert.match(reasons(refused), /^ann@desk runs old\.ts; /);
  });

  it('is released after a failed run', async () => {
    assert.equal((await start('first', { fails: true }).result).exitCode, 2);
    assert.equal((await start('second').result).exitCode, 0);
  });

  it('is ignored in check mode', async () => {
    const first = start('first', { holds: true });
    await first.atWork;
    const check = start('check', { check: true });
    assert.equal((await check.result).exitCode, 0);
    assert.equal(reasons(check), '');
    release();
    await first.result;
    assert.deepEqual(written(), ['first']);
  });

  it('ignores its unreachable hosts', async () => {
    const played = start('alone', { deaf: true });
    assert.equal((await played.result).exitCode, 0);
    assert.deepEqual(written(), ['alone']);
  });
});

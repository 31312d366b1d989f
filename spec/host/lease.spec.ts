import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../lib/connection/connection.ts';
import { connectLocal } from '../../lib/connection/local.ts';
import { RenewableConnection } from '../../lib/connection/renewable.ts';
import { type Author, askUnderway, makeAuthor, readUnderway } from '../../lib/host/lease/apply-record.ts';
import type { Patience } from '../../lib/host/lease/busy.ts';
import { HostSession } from '../../lib/host/session.ts';
import { action, parseInventory, run, secret } from '../../lib/index.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { quote, type Script, sh } from '../../lib/util/sh.ts';
import { APPLIES, cuttable, rebasedLocal } from './hosts.ts';

describe('the lease of a run on a host @ci', () => {
  let folder: string;
  let sessions: HostSession[];
  let cases = 0;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-lease-'));
    sessions = [];
    waits.length = 0;
    cases += 1;
    // Each test has a host of its own.
    process.env['TS_PLAY_APPLY_NAME'] = `${APPLIES}-lease-${cases}`;
  });
  afterEach(async () => {
    await Promise.all(sessions.map((session) => session.close()));
    process.env['TS_PLAY_APPLY_NAME'] = APPLIES;
    rmSync(folder, { recursive: true, force: true });
  });

  const file = (name: string) => join(folder, name);
  const waits: string[] = [];
  function start(
    playbook: string,
    {
      patience,
      author = makeAuthor(playbook),
      connection = connectLocal(),
    }: { patience?: Patience; author?: Author; connection?: Connection } = {},
  ): HostSession {
    const onWait = (text: string) => void waits.push(text);
    const session = new HostSession('h1', connection, new Redactor(), {
      author,
      onWait,
      ...(patience && { patience }),
    });
    sessions.push(session);
    return session;
  }
  const lines: string[] = [];
  const change = (session: HostSession, script: Script = sh`true`, title = 'a task') =>
    session.apply({ title, apply: { script }, onLine: (_, line) => lines.push(line) }, []);

  it('refuses the changes of another run from the first change to the end, but not its looks', async () => {
    const [first, second] = [start('one.ts'), start('two.ts')];
    assert.deepEqual((await change(second)).reply, { code: 0, stdout: '', stderr: '' });
    await second.close();
    assert.deepEqual((await change(first)).reply, { code: 0, stdout: '', stderr: '' });
    const third = start('three.ts');
    await assert.rejects(
      change(third, sh`: >${file('third')}`),
      (error: Error & { why?: string; next?: string }) => {
        assert.match(error.message, /another run is changing this host; this run has not changed it/);
        assert.match(
          error.why ?? '',
          /^one\.ts, run by \S+@\S+ \(process \d+\), since 20\S+; process \d+ on the host$/,
        );
        assert.match(error.next ?? '', /--wait/);
        return true;
      },
    );
    assert.equal(existsSync(file('third')), false);
    const [answer] = await third.ask([{ script: sh`echo seen` }]);
    assert.deepEqual(answer, { code: 0, stdout: 'seen', stderr: '' });
    await first.close();
    assert.deepEqual((await change(third)).reply, { code: 0, stdout: '', stderr: '' });
  });

  it('allows all sessions of the same run', async () => {
    const author = makeAuthor('one.ts');
    await change(start('one.ts', { author }));
    assert.deepEqual((await change(start('one.ts', { author }))).reply, { code: 0, stdout: '', stderr: '' });
  });

  it('makes a patient run wait, which then looks again', async () => {
    const first = start('one.ts');
    await change(first);
    const second = start('two.ts', { patience: 'wait' });
    const waiting = change(second, sh`: >${file('second')}`);
    await until(() => waits.length > 0);
    await sleep(1000);
    assert.equal(existsSync(file('second')), false);
    await first.close();
    assert.equal((await waiting).reply, 'outdated');
    assert.match(waits.at(-1) ?? '', /^waiting for the end of one\.ts, run by /);
    await change(second, sh`: >${file('second')}`);
    assert.ok(existsSync(file('second')));
  });

  it('does not say that it waits if the other run has ended meanwhile', async () => {
    assert.equal(await start('two.ts', { patience: 'wait' }).outlast([]), true);
    assert.deepEqual(waits, []);
  });

  async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
    for (let tries = 0; !(await holds()); tries += 1) {
      assert.ok(tries < 1000, `timed out: ${holds}`);
      await sleep(20);
    }
  }
  const latch = () => sh`: >${file('begun')}; while [ -e ${file('begun')} ]; do sleep 0.05; done`;
  const begun = () => until(() => existsSync(file('begun')));

  for (const [password, result] of [
    ['old-one', { code: 0, stdout: 'done', stderr: '' }],
    ['new-one', 'outdated'],
  ] as const) {
    it(`gives a follower the result of a run's last change only for the same secret: ${password}`, async () => {
      const script = (text: string) => sh`: ${secret(text)}; ${latch()}; echo done`;
      const first = start('one.ts');
      const ended = change(first, script('old-one')).then(() => first.close());
      await begun();
      const local = connectLocal();
      // The first run ends after the refusal, and before the follower opens the log.
      const late: Connection = {
        ...local,
        async run(...given) {
          if (waits.length > 0) {
            rmSync(file('begun'), { force: true });
            await ended;
          }
          return local.run(...given);
        },
      };
      const { reply } = await change(
        start('one.ts', { patience: 'follow', connection: late }),
        script(password),
      );
      assert.deepEqual(reply, result);
    });
  }

  for (const [kind, known, hasSecretOutput, own, shown] of [
    ['a run without secrets', 'k7', false, 'another', ['k7-example']],
    ['a run with a secret', secret('k7-example'), false, 'another', []],
    ['an identical task with a secret', secret('k7-example'), false, 'the same', ['***']],
    ['a secret task, even if the script is identical', 'k7', true, 'the same', []],
  ] as const)
    it(`${shown.length > 0 ? 'shows' : 'hides'} the output when it follows ${kind}`, async () => {
      const script = sh`: ${known}; ${latch()}; echo k7-example`;
      const first = start('one.ts');
      const options = { title: 'a task', apply: { script }, hasSecretOutput, onLine() {} };
      const ended = first.apply(options, []).then(() => first.close());
      await begun();
      lines.length = 0;
      const following = change(start('two.ts', { patience: 'follow' }), own === 'the same' ? script : sh`:`);
      await until(() => waits.length > 0);
      rmSync(file('begun'));
      const [{ reply }] = await Promise.all([following, ended]);
      assert.deepEqual(lines, shown);
      assert.equal(
        waits.some((text) => text.includes('is not shown')),
        shown.length === 0,
      );
      if (hasSecretOutput) assert.equal(reply, 'outdated');
    });

  /** A run whose host notices a lost connection. It connects again when the file `down` is gone. */
  function reconnecting(reconnectSeconds: number) {
    const local = connectLocal();
    const inputs: PassThrough[] = [];
    const noting: Connection = {
      ...local,
      run(command, options) {
        inputs.push(...(options?.stdin ?? []).filter((each) => each instanceof PassThrough));
        return local.run(command, options);
      },
    };
    let current = cuttable(noting);
    const open = async () => {
      await until(() => !existsSync(file('down')));
      current = cuttable(noting);
      return current;
    };
    const connection = new RenewableConnection(current, { open });
    const session = new HostSession('h1', connection, new Redactor(), {
      reconnectSeconds,
      renew: (lost) => connection.renew(lost),
    });
    sessions.push(session);
    const cut = () => {
      current.cut();
      for (const input of inputs.splice(0)) input.end();
    };
    return { session, cut };
  }

  async function underway(watcher = start('watch.ts')) {
    const [answer] = await watcher.ask([{ script: askUnderway() }], { fresh: true });
    assert.ok(typeof answer === 'object');
    return readUnderway(answer.stdout);
  }

  /** Waits until the host has these leases. */
  function leasesAre(wanted: string): Promise<void> {
    const watcher = start('watch.ts');
    return until(async () => {
      const states = (await underway(watcher)).map(({ isAbandoned }) => (isAbandoned ? 'lost' : 'held'));
      return states.sort().join() === wanted;
    });
  }

  it('stays while its idle run connects again, and ends with the run', async () => {
    const { session, cut } = reconnecting(60);
    await change(session);
    writeFileSync(file('down'), '');
    cut();
    await leasesAre('lost');
    rmSync(file('down'));
    await leasesAre('held,lost');
    await session.end();
    await leasesAre('');
  });

  it('that another run has taken meanwhile is reported as such', async () => {
    const { session, cut } = reconnecting(0);
    await change(session);
    writeFileSync(file('down'), '');
    cut();
    await leasesAre('');
    await change(start('two.ts'));
    rmSync(file('down'));
    await assert.rejects(change(session), /this run has made only a part of its changes/);
  });

  it('has room for the result of a change after 64 MiB of earlier output', async () => {
    const { session, cut } = reconnecting(60);
    await session.apply(
      { title: 'noise', apply: { script: sh`head -c 70000000 /dev/zero` }, onLine: () => {} },
      [],
    );
    const changing = change(session, sh`${latch()}; echo done`);
    await begun();
    cut();
    rmSync(file('begun'));
    assert.deepEqual((await changing).reply, { code: 0, stdout: 'done', stderr: '' });
  }).timeout(60_000);

  it('ends with its run, also if a process of a change keeps the output open', async () => {
    const session = start('one.ts');
    await change(session, sh`(${latch()}) &`);
    await begun();
    await session.end();
    await leasesAre('');
  });

  for (const [which, earlier] of [
    ['first', 0],
    ['second', 1],
  ] as const) {
    it(`takes the uploads of its ${which} change with it, also if its shell is still there`, async () => {
      const uploading = () => rebasedLocal('/var/tmp/ts-play-', file('upload-'));
      const uploads = () => readdirSync(folder).filter((name) => name.startsWith('upload-'));
      const [local, stalled] = [uploading(), new PassThrough()];
      const stalling: Connection = {
        ...local,
        run: (command, options) =>
          local.run(command, command.includes(APPLIES) ? options : { ...options, stdin: [stalled] }),
      };
      const first = start('one.ts', { connection: stalling });
      if (earlier) await change(first);
      const upload = { from: 'big', sha256: '0'.repeat(64), made: { size: 0, chunks: () => [] } };
      first
        .apply({ title: 'send', apply: { script: sh`true`, uploads: [upload] }, onLine: () => {} }, [])
        .catch(() => {});
      await until(() => uploads().some((name) => readdirSync(file(name)).length > 0));
      await leasesAre('held');
      for (const { pid } of await underway()) process.kill(pid, 'SIGKILL');
      await leasesAre('');
      try {
        await change(start('two.ts', { connection: uploading() }));
        assert.deepEqual(uploads(), []);
      } finally {
        stalled.end();
      }
    });
  }

  it('lets runs of the library on the local connection take turns', async () => {
    const inventory = parseInventory('all: { hosts: { here: { ansible_connection: local } } }', 'hosts.yml');
    const playbook = (script: Script) => ({
      plays: [{ name: 'p', hosts: 'all', tasks: [action({ title: 't', run: script })] }],
    });
    const first = run(playbook(latch()), { inventory });
    await begun();
    const second = await run(playbook(sh`:`), {
      inventory,
      onEvent: ({ type }) => {
        if (type === 'warning' || type === 'recap') rmSync(file('begun'), { force: true });
      },
    });
    assert.deepEqual([(await first).exitCode, second.exitCode], [0, 0]);
  });

  /** A connection whose process on the host can be killed, like that of sshd when the controller has gone. */
  function mortal(): Connection {
    const local = connectLocal();
    return {
      run: (command, options) =>
        local.run(`echo $$ >>${quote(file('parents'))}; /bin/sh -c ${quote(command)}; exit $?`, options),
      close: () => local.close(),
    };
  }

  it('of a lost run ends with its last apply: the next run waits for it, and shows its output on request', async () => {
    const first = start('one.ts', { connection: mortal() });
    const lost = change(
      first,
      sh`: >${file('begun')}; while [ ! -e ${file('go')} ]; do sleep 0.05; done; echo built; sleep 1; : >${file('built')}`,
      'build',
    );
    lost.catch(() => {});
    while (!existsSync(file('begun'))) await sleep(10);
    for (const pid of readFileSync(file('parents'), 'utf8').trim().split('\n'))
      process.kill(Number(pid), 'SIGKILL');
    const next = start('one.ts', { patience: 'follow' });
    const waiting = change(next);
    while (!waits.at(-1)?.includes('"build" of one.ts')) await sleep(10);
    await sleep(500);
    writeFileSync(file('go'), '');
    assert.equal((await waiting).reply, 'outdated');
    assert.ok(existsSync(file('built')));
    assert.ok(lines.includes('built'), lines.join('\n'));
    assert.deepEqual((await change(start('two.ts'))).reply, { code: 0, stdout: '', stderr: '' });
  });
});

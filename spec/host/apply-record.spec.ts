import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FrameReader } from '../../lib/connection/shell/frame.ts';
import { newLog } from '../../lib/host/lease/apply-log.ts';
import {
  type ApplyRecord,
  applyName,
  askUnderway,
  makeAuthor,
  makeRecord,
  readUnderway,
  type Underway,
} from '../../lib/host/lease/apply-record.ts';
import { stillUnderway } from '../../lib/host/lease/busy.ts';
import { REFUSED } from '../../lib/host/lease/guard.ts';
import { payloadLine, payloadScript } from '../../lib/host/payload.ts';
import { formatError } from '../../lib/util/errors.ts';
import { type Script, sh } from '../../lib/util/sh.ts';
import { inEveryShell, shells } from '../support/sandbox.ts';
import './hosts.ts';
import { ends, isAlive } from './processes.ts';

const MARK = 'c0ffee';
const logs: string[] = [];
function logOf(): string {
  const log = newLog();
  logs.push(log);
  return log;
}
after(() => {
  for (const log of logs) rmSync(log, { recursive: true, force: true });
});

inEveryShell('the list of what is under way @ci', (box) => {
  it('leaves out a shell that is being reaped', async () => {
    box().rebase('/proc');
    for (const [pid, group] of [
      [7, 5],
      [8, -1],
    ]) {
      const folder = box().path(`proc/${pid}`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'comm'), `ts-play-${pid}\n`);
      writeFileSync(join(folder, 'cmdline'), `sh ${applyName()} ab12 {}`);
      writeFileSync(join(folder, 'stat'), `${pid} (ts-play-${pid}) S 1 ${group} ${group}\n`);
    }
    const { stdout } = await box().run(askUnderway());
    assert.equal(stdout.trim(), '5 7 0 ab12 {}');
  });
});

describe('the record of an apply @ci', () => {
  it('can be read back with any content', () => {
    const author = { ...makeAuthor("it's.ts", 'rabbit mq'), run: 'ab12' };
    const { run, ...description } = makeRecord(author, 'write "x"\nthen $(rm) ☃', 'c4a9');
    const [read] = readUnderway(`4711 4712 1 ${run} ${JSON.stringify(description)}\n`);
    assert.equal(read?.task, 'write "x" then $(rm) ☃');
    assert.deepEqual(
      { ...read, change: description.change, task: description.task },
      { run, ...description, log: undefined, mark: undefined, group: 4711, pid: 4712, isAbandoned: true },
    );
  });

  it('is short, also when a title is long', () => {
    assert.ok(JSON.stringify(makeRecord(makeAuthor(), 'x'.repeat(100_000), 'c4a9')).length < 1000);
  });

  it('is treated as untrusted text', () => {
    const description = { who: 'a\u001b[2Jb', task: 7, since: null, lock: ['x'], playbook: 'p' };
    const [odd, broken, ...others] = readUnderway(
      `1 2 0 r ${JSON.stringify(description)}\n3 4 0 r {"who": \n5 x 0 r {}\n\nnonsense`,
    );
    assert.deepEqual([odd?.who, odd?.task, odd?.since, odd?.lock], ['a [2Jb', undefined, '?', undefined]);
    assert.deepEqual([broken?.pid, broken?.who], [4, 'an unknown user']);
    assert.deepEqual(others, []);
  });

  it('is shown in the refusal, with who, what, since when, and how to end it', () => {
    const record = makeRecord(
      { ...makeAuthor('site.ts'), who: 'ann@desk', process: '77' },
      'build it',
      'c4a9',
    );
    const error = stillUnderway('h1', [
      { ...record, since: '2030-01-02T03:04:05Z', group: 11, pid: 12, isAbandoned: false },
    ]);
    assert.equal(
      formatError(error),
      `another run is changing this host; this run has not changed it
  at: host h1
  why: "build it" of site.ts, run by ann@desk (process 77), since 2030-01-02T03:04:05Z; process 12 on the host
  next: wait for its end with --wait or --follow, or end it on the host: kill -TERM -11`,
    );
  });
});

/** Also if the first process of the group has ended. */
function killGroup(id: number): void {
  try {
    process.kill(-id, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

for (const shell of shells()) {
  describe(`an apply under ${shell.name} ${shell.name === 'dash' ? '@ci' : '@full'}`, () => {
    let folder: string;
    let children: ChildProcess[];
    beforeEach(() => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-apply-'));
      // Its `setsid` takes the program from PATH.
      if (shell.busybox) symlinkSync(shell.busybox, join(folder, 'timeout'));
      children = [];
    });
    afterEach(async () => {
      for (const { group } of await underway()) killGroup(group);
      for (const { pid } of children) if (pid) killGroup(pid);
      rmSync(folder, { recursive: true, force: true });
    });

    const file = (name: string) => join(folder, name);
    const words = shell.command.join(' ');
    /** A shell that reads payloads, like the one that a session keeps open on a host. */
    function start(line: string) {
      const [program = '', ...args] = shell.command;
      const child = spawn(program, args, {
        env: { PATH: `${folder}:${process.env['PATH']}` },
        detached: true,
      });
      children.push(child);
      const frames = new FrameReader(MARK, () => {});
      child.stdout.on('data', (chunk: Buffer) => frames.push('stdout', chunk));
      child.stderr.on('data', (chunk: Buffer) => frames.push('stderr', chunk));
      child.stdin.on('error', () => {});
      child.stdin.write(line);
      return { child, frames };
    }
    function apply(script: Script, record: ApplyRecord, limit = 60) {
      const parts = [{ id: 'apply', script, apply: true }];
      const payload = payloadScript(MARK, parts, { record, isFirst: true });
      const line = payloadLine(MARK, payload, { limitSeconds: limit, record, log: logOf(), isFirst: true });
      return start(line.reveal().replaceAll('/bin/sh', words));
    }
    async function ask(): Promise<string> {
      const [program = '', ...args] = shell.command;
      const child = spawn(program, [...args, '-c', askUnderway().reveal()]);
      let output = '';
      child.stdout.on('data', (chunk: Buffer) => {
        output += chunk.toString();
      });
      await new Promise((done) => child.on('close', done));
      return output;
    }
    const underway = async (): Promise<readonly Underway[]> => readUnderway(await ask());
    async function waitFor(holds: () => boolean | Promise<boolean>): Promise<void> {
      const until = Date.now() + 45_000;
      while (!(await holds())) {
        assert.ok(Date.now() < until, 'timed out');
        await sleep(20);
      }
    }
    /**
     * The payload's process group. It may arrive after the script has begun, and `kill(0)` would end the specs
     * themselves.
     */
    async function groupOf(frames: FrameReader): Promise<number> {
      await waitFor(() => frames.group !== undefined);
      assert.ok(frames.group);
      return frames.group;
    }
    const begun = (name = 'begun') => waitFor(() => existsSync(file(name)));
    const one = makeRecord(makeAuthor('one.ts', 'a lock'), "it's one", 'c4a9');
    const other = makeRecord(makeAuthor('other.ts'), 'other', 'c4a9');

    it('is visible on its host from beginning to end, with its record', async () => {
      const { frames } = apply(
        sh`: >${file('begun')}; while [ ! -e ${file('end')} ]; do sleep 0.1; done`,
        one,
      );
      await begun();
      const found = await underway();
      assert.equal(found.length, 1, JSON.stringify(found));
      const { pid = 0, group = 0, log, mark, isAbandoned, ...record } = found[0] ?? {};
      assert.deepEqual({ ...record, change: one.change }, one);
      assert.deepEqual([log, mark, isAbandoned], [logs.at(-1), MARK, false]);
      assert.equal(group, await groupOf(frames));
      assert.ok(isAlive(pid) && isAlive(group));
      writeFileSync(file('end'), '');
      await waitFor(() => frames.over);
      assert.deepEqual(await underway(), []);
    });

    it('ends with its script, also when that leaves processes running', async () => {
      // It also ends when the folder is removed.
      const left = sh`: >${file('wanted')}; ( while [ -e ${file('wanted')} ]; do sleep 0.1; done ) &
sh -c 'echo $$ >"$1"; exec sleep 60' sh ${file('daemon')} &
while [ ! -s ${file('daemon')} ]; do sleep 0.1; done`;
      const { frames } = apply(left, one);
      await waitFor(() => frames.over);
      const daemon = Number(readFileSync(file('daemon'), 'utf8'));
      assert.ok(isAlive(daemon));
      assert.deepEqual(await underway(), []);
      process.kill(daemon, 'SIGKILL');
    });

    /** busybox has a `timeout` of its own, which creates no process group and exits with 143. */
    const timeoutOfBusybox = shell.busybox !== undefined;

    it('is ended when its timeout process was killed', async () => {
      const { frames } = apply(sh`sleep 60 & echo $! >${file('pid')}; : >${file('begun')}; wait`, one);
      await begun();
      process.kill(await groupOf(frames), 'SIGKILL');
      await waitFor(() => frames.over);
      assert.ok(await ends(Number(readFileSync(file('pid'), 'utf8')), 10_000));
      assert.deepEqual(await underway(), []);
    });

    it('is refused, and changes nothing, while an apply of another run is running', async () => {
      apply(sh`: >${file('begun')}; sleep 20`, one);
      await begun();
      const refused = apply(sh`: >${file('twin')}`, other);
      await waitFor(() => refused.frames.over);
      assert.equal(refused.frames.exit, 0);
      assert.equal(refused.frames.reply('apply'), undefined);
      const [reply] = readUnderway(refused.frames.reply(REFUSED)?.stdout ?? '');
      assert.deepEqual([reply?.who, reply?.task], [one.who, one.task]);
      assert.equal(existsSync(file('twin')), false);
    });

    it('runs in parallel with an apply of the same run', async () => {
      apply(sh`: >${file('begun')}; sleep 20`, one);
      await begun();
      const same = apply(sh`: >${file('same')}`, { ...other, run: one.run });
      await waitFor(() => same.frames.over);
      assert.equal(same.frames.reply('apply')?.code, 0);
      assert.equal(existsSync(file('same')), true);
    });

    it('never runs twice when two begin at once', async function () {
      this.timeout(60_000);
      for (let round = 0; round < 5; round += 1) {
        const script = sh`mkdir ${file('held')} || { : >${file('overlap')}; exit 9; }
sleep 0.2; rmdir ${file('held')}`;
        const both = [apply(script, one), apply(script, other)];
        await waitFor(() => both.every(({ frames }) => frames.over));
        assert.equal(existsSync(file('overlap')), false, `round ${round}`);
      }
    });

    it('continues when the connection is lost, also when it prints', async () => {
      const script = sh`: >${file('begun')}
i=0; while [ $i -lt 100 ]; do echo "line $i"; echo "error $i" >&2; /bin/echo more; i=$((i + 1)); sleep 0.01; done
: >${file('done')}`;
      const { child } = apply(script, one);
      await begun();
      child.stdout.destroy();
      child.stderr.destroy();
      child.stdin.destroy();
      await waitFor(async () => (await underway()).length === 0);
      assert.equal(existsSync(file('done')), true, 'it ended before its end');
    });

    it('prints like without a relay: line by line, each stream in order, everything before the end', async () => {
      const script = sh`echo begun; while [ ! -e ${file('go')} ]; do sleep 0.05; done
i=0; while [ $i -lt 2000 ]; do echo "line $i"; i=$((i + 1)); done; printf last; echo "error" >&2; exit 3`;
      const lines: string[] = [];
      const { frames, child } = apply(script, one);
      child.stdout.on('data', (chunk: Buffer) => lines.push(chunk.toString()));
      await waitFor(() => lines.join('').includes('begun\n'));
      writeFileSync(file('go'), '');
      await waitFor(() => frames.over);
      const printed = Array.from({ length: 2000 }, (_, i) => `line ${i}`);
      assert.deepEqual(frames.reply('apply'), {
        code: 3,
        stdout: ['begun', ...printed, 'last'].join('\n'),
        stderr: 'error',
      });
    });

    it('ends after its time limit, or when its process group gets a signal', async () => {
      const slow = sh`sh -c 'echo $$ >"$1"; exec sleep 60' sh ${file('pid')}`;
      const late = apply(slow, one, 1);
      await waitFor(() => late.frames.over);
      assert.equal(late.frames.exit, timeoutOfBusybox ? 143 : 124);
      rmSync(file('pid'), { force: true });
      const signalled = apply(slow, one);
      await waitFor(() => existsSync(file('pid')) && readFileSync(file('pid'), 'utf8') !== '');
      process.kill(-(await groupOf(signalled.frames)), 'SIGTERM');
      // The group is then that of the shell itself, which prints nothing any more.
      if (!timeoutOfBusybox) await waitFor(() => signalled.frames.over);
      assert.ok(await ends(Number(readFileSync(file('pid'), 'utf8')), 10_000));
      await waitFor(async () => (await underway()).length === 0);
    });

    it('of another user is visible too', async function () {
      if (process.getuid?.() !== 0) return this.skip();
      const parts = [{ id: 'apply', script: sh`sleep 20`, apply: true }];
      const payload = payloadScript(MARK, parts, { record: one, isFirst: true });
      const line = payloadLine(MARK, payload, {
        limitSeconds: 60,
        record: one,
        log: logOf(),
        isFirst: true,
      }).reveal();
      const child = spawn('setpriv', ['--reuid=65534', '--regid=65534', '--clear-groups', '/bin/sh'], {
        detached: true,
      });
      children.push(child);
      child.stdin.write(line);
      await waitFor(async () => (await underway()).length === 1);
    });
  });
}

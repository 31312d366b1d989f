import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { claimScript, receiveScript, sweepScript } from '../../lib/host/uploads.ts';
import type { Script } from '../../lib/util/sh.ts';
import { until } from '../support/polling.ts';
import { shells } from '../support/sandbox.ts';
import { ends } from './processes.ts';

const sum = (text: string) => createHash('sha256').update(text).digest('hex');

for (const shell of shells()) {
  describe(`uploads, under ${shell.name} ${shell.name === 'dash' ? '@ci' : '@full'}`, () => {
    let folder: string;
    let owner: ChildProcess;
    beforeEach(() => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-uploads-'));
      owner = spawn('sleep', ['60']);
    });
    afterEach(() => {
      owner.kill('SIGKILL');
      rmSync(folder, { recursive: true, force: true });
    });

    const [program = '', ...args] = shell.command;
    const rebased = (script: Script) => script.reveal().replaceAll('/var/tmp/ts-play-', `${folder}/ts-play-`);
    const run = (script: Script, ...before: readonly string[]) =>
      spawnSync(program, [...args, '-c', [...before, rebased(script)].join('\n')], { encoding: 'utf8' });
    const claim = () => run(claimScript('ab12ab12ab12'), `owner=${owner.pid}`).stdout.trim();
    const sweep = (by = 'cd34cd34cd34') => run(sweepScript(by));
    const left = () => readdirSync(folder);
    const ended = (child: ChildProcess) => new Promise((done) => child.on('close', done));

    /** Sends only the beginning of a file. */
    async function sending(to: string) {
      const script = rebased(receiveScript({ from: '', sha256: sum('all of it') }, to));
      const child = spawn(program, [...args, '-c', script], { detached: true });
      child.stdin.on('error', () => {});
      child.stdin.write('all');
      await until(
        () => readdirSync(to),
        (names) => names.length > 0,
        30,
      );
      await sleep(50);
      return child;
    }

    it('are verified, and readable only for their owner', async () => {
      const to = claim();
      const child = await sending(to);
      child.stdin.end(' of it');
      assert.equal(await ended(child).then(() => child.exitCode), 0);
      assert.equal(readFileSync(join(to, `ts-play-${sum('all of it')}`), 'utf8'), 'all of it');
      assert.equal(spawnSync('stat', ['-c', '%a', to], { encoding: 'utf8' }).stdout, '700\n');
    });

    for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) {
      it(`leave nothing when ${signal} ends it`, async () => {
        const child = await sending(claim());
        process.kill(-(child.pid ?? 0), signal);
        await ended(child);
        assert.deepEqual(left(), []);
      });
    }

    it('leave nothing when the connection is lost', async () => {
      const child = await sending(claim());
      child.stdout.destroy();
      child.stderr.destroy();
      child.stdin.end();
      await ended(child);
      assert.deepEqual(left(), []);
    });

    it('are removed when their run has ended, and not before', async () => {
      const to = claim();
      const child = await sending(to);
      process.kill(-(child.pid ?? 0), 'SIGKILL');
      await ended(child);
      sweep();
      assert.equal(existsSync(to), true, 'it was removed while its run was active');
      owner.kill('SIGKILL');
      await ended(owner);
      sweep();
      assert.deepEqual(left(), []);
    });

    it('are removed when their run has ended, and its parent has not noticed', async () => {
      owner.kill('SIGKILL');
      owner = spawn('/bin/sh', ['-c', 'sleep 60 & echo $!; exec sleep 60']);
      const pid = Number(await once(owner.stdout ?? owner, 'data'));
      const to = run(claimScript('ab12ab12ab12'), `owner=${pid}`).stdout.trim();
      const isSleeping = () => readFileSync(`/proc/${owner.pid}/comm`, 'utf8').includes('sleep');
      await until(isSleeping, Boolean, 30);
      assert.ok(existsSync(to));
      process.kill(pid, 'SIGKILL');
      assert.ok(await ends(pid, 5000), 'it is still running');
      sweep();
      assert.deepEqual(left(), []);
    });

    it('are kept by their own run, which may have connected again', async () => {
      const to = claim();
      owner.kill('SIGKILL');
      await ended(owner);
      sweep('ab12ab12ab12');
      assert.ok(existsSync(to));
    });

    it('do not belong to a later process with the same id', () => {
      const to = claim();
      const later = to.replace(/-\d+\./, '-1.');
      mkdirSync(later);
      sweep();
      assert.deepEqual([existsSync(to), existsSync(later)], [true, false]);
    });

    it('of earlier releases are removed, too', () => {
      const file = join(folder, `ts-play-${sum('x')}`);
      writeFileSync(file, 'x');
      sweep();
      assert.equal(existsSync(file), false);
    });

    it('are distinguished from files of others', () => {
      const others = [
        'ts-play-build-abcdefgh',
        'ts-play-notes',
        `ts-play-${sum('x')}.txt`,
        'ts-play-12',
        'ts-play-2024-01.backup',
        'x',
      ];
      for (const name of others) mkdirSync(join(folder, name));
      sweep();
      assert.deepEqual(left().sort(), [...others].sort());
    });
  });
}

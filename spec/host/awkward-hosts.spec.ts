import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BecomeUser } from '../../lib/connection/become/become-user.ts';
import type { Connection } from '../../lib/connection/connection.ts';
import { connectLocal } from '../../lib/connection/local.ts';
import { connectSpawned } from '../../lib/connection/spawned.ts';
import { HostSession } from '../../lib/host/session.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { type Script, sh } from '../../lib/util/sh.ts';
import { APPLIES } from './hosts.ts';
import { type Machine, makeMachine, PASSWORD, whyNoMachine } from './machine.ts';
import { ends } from './processes.ts';

const BUSYBOX = process.env['TS_PLAY_BUSYBOX'];
const ROOT = { user: 'root', password: secret(PASSWORD) };
const NOISE = `printf 'try again\nChange your password: '; printf 'Password: ' >&2`;
/** PAM prints on both streams when a session opens and closes, and sudo has a lecture and a prompt of its own. */
const TALKATIVE = {
  sudoers: 'Defaults lecture=always, passprompt="Kennwort "\nann ALL=(ALL) ALL',
  'doas.conf': 'permit ann',
  'pam.d/common-session': 'session required pam_exec.so stdout /bin/echo change your password soon',
  'pam.d/common-session-noninteractive':
    'session required pam_exec.so stdout /bin/echo change your password soon',
};

/** A login that runs code before and after each command. */
function withRc(connection: Connection, before: string, after = ':'): Connection {
  return {
    run: (command, options) => connection.run(`${before}\n(${command})\n${after}`, options),
    close: () => connection.close(),
  };
}

/** This machine after some changes to its mounts. */
function mounted(code: string): Connection {
  return connectSpawned({
    name: 'the host',
    cwd: '/',
    argv: (command) => ['unshare', '--mount', '/bin/sh', '-c', `${code} || exit\n${command}`],
  });
}

const reason = whyNoMachine();
describe(`an awkward host${reason ? ` (skipped: ${reason})` : ''} @ci`, () => {
  const sessions: HostSession[] = [];
  const machines: Machine[] = [];
  let folder = '';
  before(function () {
    if (reason) this.skip();
  });
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-awkward-'));
  });
  afterEach(async () => {
    for (const each of sessions.splice(0)) await each.close();
    for (const each of machines.splice(0)) each.dispose();
    rmSync(folder, { recursive: true });
  });

  function login(files: Readonly<Record<string, string>>): Connection {
    const machine = makeMachine(files);
    machines.push(machine);
    return machine.login();
  }

  function session(connection: Connection, become?: BecomeUser): HostSession {
    const opened = new HostSession('h', connection, new Redactor(), {
      become,
      sudoPassword: () => ROOT.password,
    });
    sessions.push(opened);
    return opened;
  }

  describe('that prints at login and logout', () => {
    for (const method of [undefined, 'sudo', 'su', 'doas'] as const) {
      it(`gives clean answers, locks and files with ${method ?? 'the login user'}`, async () => {
        const host = session(
          withRc(login(TALKATIVE), `${NOISE}; set -x`, `${NOISE}; exit 3`),
          method && { ...ROOT, method },
        );
        const script = sh`printf out; printf err >&2`;
        const reply = { code: 0, stdout: 'out', stderr: 'err' };
        assert.deepEqual(await host.ask([{ script }, { script, as: 'bob' }]), [reply, reply]);
        const held = await host.hold(sh`echo held; cat`);
        held.release();
        assert.equal(held.line, 'held');
        await host.download('/bin/true', join(folder, 'copy'));
        assert.ok(readFileSync(join(folder, 'copy')).equals(readFileSync('/bin/true')));
      });
    }

    it('saves no file if the login runs no command', async () => {
      const host = session(withRc(connectLocal(), 'echo log in as admin; exit 0'));
      await assert.rejects(host.download('/bin/true', join(folder, 'copy')), { why: 'log in as admin' });
      assert.equal(existsSync(join(folder, 'copy')), false);
    });

    it('saves no file if the login mixes both streams', async () => {
      const host = session(withRc(connectLocal(), 'exec 2>&1'));
      await assert.rejects(host.download('/bin/true', join(folder, 'copy')), { why: /redirects/ });
    });

    it('saves no file into which a process of the login has printed, and does not wait for that process', async () => {
      const pipe = join(folder, 'pipe');
      const host = session(
        withRc(connectLocal(), `mkfifo ${pipe}; { { echo noise; echo a >&3; } 3>${pipe}; sleep 100; } &`),
      );
      await assert.rejects(host.download(pipe, join(folder, 'copy')), { why: /2 bytes, but 8 arrived/ });
      assert.equal(existsSync(join(folder, 'copy')), false);
    });
  });

  describe('that sets TMOUT', () => {
    it('waits for input in locks, probes and changes, although bash is its sh and the variable is read-only', async () => {
      const host = session(
        withRc(mounted('mount --bind /bin/bash /bin/sh'), 'export TMOUT=0.01; readonly TMOUT'),
      );
      const script = sh`{ sleep 0.2; echo late; } | { read -r line; echo "\${BASH:+bash} $line"; }`;
      const held = await host.hold(script);
      held.release();
      assert.equal(held.line, 'bash late');
      const late = { code: 0, stdout: 'bash late', stderr: '' };
      assert.deepEqual(await host.ask([{ script }]), [late]);
      const { reply } = await host.apply(
        { title: APPLIES, apply: { script }, timeLimit: 50, onLine() {} },
        [],
      );
      assert.deepEqual(reply, late);
    });

    it('does not pass it on if sudo sets it again', async () => {
      const sudoers = 'Defaults env_file=/etc/hardened\nann ALL=(ALL) ALL';
      const script = sh`echo "$HARDENED \${TMOUT-unset}"`;
      const connect = () => login({ sudoers, hardened: 'HARDENED=yes\nTMOUT=900' });
      const reply = { code: 0, stdout: 'yes unset', stderr: '' };
      assert.deepEqual(await session(connect(), ROOT).ask([{ script }]), [reply]);
      assert.deepEqual(await session(connect()).ask([{ script, as: 'bob' }]), [reply]);
    });
  });

  it('gets no password that sudo has not asked for', async () => {
    const sudoers = `Defaults log_input, !compress_io, iolog_dir=${folder}\nann ALL=(ALL) NOPASSWD: ALL`;
    for (const become of [ROOT, undefined]) {
      const host = session(withRc(login({ sudoers }), NOISE), become);
      await host.ask([{ script: sh`echo logged`, as: 'bob' }]);
      await host.close();
    }
    const logsWith = (text: string) => spawnSync('grep', ['-rlF', text, folder], { encoding: 'utf8' }).stdout;
    assert.notEqual(logsWith('echo logged'), '');
    assert.equal(logsWith('$ecret'), '');
  });

  it('gives a whole file to a slow reader although sudo logs the output', async () => {
    const connection = login({
      sudoers: `Defaults log_output, iolog_dir=${folder}/log\nann ALL=(ALL) NOPASSWD: ALL`,
    });
    const run: Connection['run'] = (command, options) =>
      connection.run(`${command} | { sleep 1; cat; }`, options);
    writeFileSync(join(folder, 'file'), 'x'.repeat(100_000));
    await session({ ...connection, run }, { user: 'root' }).download(
      join(folder, 'file'),
      join(folder, 'copy'),
    );
    assert.equal(readFileSync(join(folder, 'copy')).length, 100_000);
  });

  describe('at a time limit', () => {
    /** Runs a script that prints the ids of its processes. */
    async function endsAll(host: HostSession, script: Script, as?: string): Promise<void> {
      const pids: number[] = [];
      const onLine = (stream: string, line: string) => stream === 'stdout' && pids.push(Number(line));
      const { reply } = await host.apply({ title: APPLIES, apply: { script }, as, timeLimit: 3, onLine }, []);
      assert.equal(reply, 'timeout');
      assert.notEqual(pids.length, 0);
      for (const pid of pids) assert.ok(await ends(pid, 5000), `${pid} still runs`);
    }
    const sleeping = sh`sleep 100 & echo $!; timeout 100 sleep 100 & echo $!; wait`;

    it('ends processes that ignore SIGTERM or have their own group', () =>
      endsAll(session(connectLocal()), sh`(trap '' TERM; exec sleep 100) & echo $!; ${sleeping}`));

    it('ends the processes of another user', () => endsAll(session(login(TALKATIVE)), sleeping, 'bob'));

    it('ends all processes with the timeout of BusyBox', async function () {
      if (BUSYBOX === undefined) return this.skip();
      await endsAll(session(mounted(`mount --bind ${BUSYBOX} /usr/bin/timeout`)), sleeping);
    });
  });

  describe('that lacks something', () => {
    /** The files of the folder replace those of /usr/bin. */
    const overlaid = () =>
      session(mounted(`mount -t overlay overlay -o ro,lowerdir=${folder}:/usr/bin /usr/bin`));
    const remove = (name: string) => symlinkSync('/nowhere', join(folder, name));
    const refuses = (host: HostSession, lacks: string, script = sh`echo a`) =>
      assert.rejects(host.ask([{ script }]), { what: `the host is not supported: it lacks ${lacks}` });

    it('is refused without /proc, also at the second look', async () => {
      const host = session(mounted('mount -t tmpfs tmpfs /proc'));
      await refuses(host, '/proc');
      await refuses(host, '/proc');
    });

    it('is refused with one error for all that is missing', async () => {
      remove('timeout');
      writeFileSync(join(folder, 'stat'), '#!/bin/sh\necho "stat: illegal option -- c" >&2; exit 1', {
        mode: 0o755,
      });
      await refuses(overlaid(), 'timeout, a stat with the option -c');
    });

    it('is refused without getent only where a script needs it', async () => {
      remove('getent');
      const host = overlaid();
      assert.deepEqual(await host.ask([{ script: sh`echo a` }]), [{ code: 0, stdout: 'a', stderr: '' }]);
      await refuses(host, 'getent', sh`getent passwd root || echo absent`);
    });
  });
});

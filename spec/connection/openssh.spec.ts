import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { builtinConnections } from '../../lib/connection/builtin.ts';
import { Connections } from '../../lib/connection/registry.ts';
import type { Vars } from '../../lib/inventory/inventory.ts';
import { allAtOnce } from './all-at-once.ts';
import { capture, connectionContract, streamingContract } from './contract.ts';
import { checkConnectionVars, host, openConnection } from './host.ts';
import { newKey } from './keys.ts';
import { type SshServer, startSshServer } from './ssh-server.ts';
import { type Sshd, startSshd, whyNoSshd } from './sshd.ts';

const PASSWORD = 'it\'s "a" $ecret';
const reason = existsSync('/usr/bin/ssh') ? undefined : 'ssh is not installed';

describe(`the connection openssh${reason ? ` (skipped: ${reason})` : ''} @full`, () => {
  const hostKey = newKey();
  const userKey = newKey();
  let dir: string;
  before(function () {
    if (reason) return this.skip();
    dir = mkdtempSync(join(tmpdir(), 'ts-play-openssh-'));
    writeFileSync(join(dir, 'id'), userKey.pem, { mode: 0o600 });
  });
  after(() => dir && rmSync(dir, { recursive: true }));

  /** The variables of a host on this machine. Its known_hosts has the server's key, unless `known` is another one. */
  function varsOf(port: number, rest: Vars = {}, known = hostKey): Vars {
    const file = join(dir, `known_hosts_${port}`);
    writeFileSync(file, `[127.0.0.1]:${port} ${known.line}\n`);
    return {
      ansible_connection: 'openssh',
      ansible_host: '127.0.0.1',
      ansible_port: port,
      ansible_user: 'root',
      ansible_ssh_private_key_file: join(dir, 'id'),
      ansible_ssh_common_args: `-F none -o UserKnownHostsFile=${file} -o GlobalKnownHostsFile=none`,
      ...rest,
    };
  }

  const noSshd = reason ?? whyNoSshd();
  describe(`to a real sshd${noSshd ? ` (skipped: ${noSshd})` : ''}`, () => {
    let sshd: Sshd;
    before(async function () {
      if (noSshd) return this.skip();
      sshd = await startSshd([hostKey.pem], userKey.line);
    });
    after(() => sshd?.close());

    const open = () => openConnection(host(varsOf(sshd.port)));
    describe('as a connection @ci', () => connectionContract(open));
    streamingContract(open);

    it('logs in with a user certificate', async () => {
      const authority = newKey();
      writeFileSync(join(dir, 'ca'), authority.pem, { mode: 0o600 });
      writeFileSync(join(dir, 'ca.pub'), authority.line);
      const certified = newKey();
      writeFileSync(join(dir, 'certified'), certified.pem, { mode: 0o600 });
      writeFileSync(join(dir, 'certified.pub'), certified.line);
      const sign = ['-q', '-s', join(dir, 'ca'), '-I', 'spec', '-n', 'root', join(dir, 'certified.pub')];
      execFileSync('ssh-keygen', sign);
      const strict = await startSshd([hostKey.pem], newKey().line, [`TrustedUserCAKeys ${dir}/ca.pub`]);
      try {
        const key = { ansible_ssh_private_key_file: join(dir, 'certified') };
        const connection = await openConnection(host(varsOf(strict.port, key)));
        assert.equal((await capture(connection, 'id -un')).stdout.toString(), 'root\n');
        await connection.close();
      } finally {
        await strict.close();
      }
    });

    it('uses one login for all commands, and leaves nothing behind', async () => {
      // The machine's temporary folder has the connections of other specs too.
      const [own, usual] = [mkdtempSync(join(dir, 't')), process.env['TMPDIR']];
      process.env['TMPDIR'] = own;
      const connection = await open().finally(() => {
        if (usual === undefined) delete process.env['TMPDIR'];
        else process.env['TMPDIR'] = usual;
      });
      assert.equal(readdirSync(own).length, 1);
      const ppids = await Promise.all(
        Array.from({ length: 4 }, async () => {
          // The shell, the one that reports its end, and the sshd of the login.
          const { stdout } = await capture(connection, 'cut -d" " -f4 /proc/$PPID/stat');
          return stdout.toString();
        }),
      );
      assert.equal(new Set(ppids).size, 1);
      await connection.close();
      assert.deepEqual(readdirSync(own), []);
    });

    it('ends the login when ts-play is killed', async () => {
      const mark = `TS_PLAY_SPEC_${process.pid}`;
      const vars = { ...varsOf(sshd.port), ansible_ssh_extra_args: `-o SendEnv=${mark}` };
      const module = pathToFileURL(join(import.meta.dirname, 'host.ts')).href;
      const code = `
        const { host, openConnection } = await import(${JSON.stringify(module)});
        await openConnection(host(${JSON.stringify(vars)}));
        console.log('ready');`;
      const child = spawn(process.execPath, ['--input-type=module', '-e', code], {
        stdio: 'pipe',
        // What a killed process leaves is removed with this folder.
        env: { ...process.env, TMPDIR: dir },
      });
      await new Promise((resolve) => child.stdout.once('data', resolve));
      const isRunning = () => spawnSync('pgrep', ['-f', `^ssh .*SendEnv=${mark}`]).status === 0;
      assert.ok(isRunning());
      child.kill('SIGKILL');
      for (let tries = 0; isRunning(); tries += 1) {
        assert.ok(tries < 300, 'ssh is still running');
        await sleep(100);
      }
    });

    it('connects all of a burst although sshd drops some connections', async () => {
      const busy = await startSshd([hostKey.pem], userKey.line, ['MaxStartups 1:100:2']);
      try {
        const vars = varsOf(busy.port);
        const connections = await Promise.all(Array.from({ length: 6 }, () => openConnection(host(vars))));
        await Promise.all(connections.map((connection) => connection.close()));
      } finally {
        await busy.close();
      }
    });

    it('works with a host that allows fewer sessions', async () => {
      const strict = await startSshd([hostKey.pem], userKey.line, ['MaxSessions 2']);
      try {
        const connection = await openConnection(host(varsOf(strict.port)));
        const ran = await Promise.all(
          Array.from({ length: 5 }, (_, i) => capture(connection, `sleep 0.2; echo ${i}; echo e >&2`)),
        );
        assert.deepEqual(
          ran.map(({ stdout, stderr }) => `${stdout}${stderr}`),
          [0, 1, 2, 3, 4].map((i) => `${i}\ne\n`),
        );
        await connection.close();
      } finally {
        await strict.close();
      }
    });

    it('runs commands that wait for each other with MaxSessions 1', async () => {
      const strict = await startSshd([hostKey.pem], userKey.line, ['MaxSessions 1']);
      try {
        const connection = await openConnection(host(varsOf(strict.port)));
        assert.deepEqual(await allAtOnce(connection, 9), [0, 1, 2, 3, 4, 5, 6, 7, 8]);
        const cut = await capture(connection, `kill -KILL $(cut -d' ' -f4 /proc/$PPID/stat)`);
        assert.deepEqual([cut.code, String(cut.stderr)], [255, '']);
        await connection.close();
      } finally {
        await strict.close();
      }
    }).timeout(60_000);

    it('reports unknown and changed host keys', async () => {
      const changed = host(varsOf(sshd.port, {}, newKey()));
      await assert.rejects(openConnection(changed), { what: 'the host key of web1 has changed' });
      const args = '-F none -o UserKnownHostsFile=/dev/null -o GlobalKnownHostsFile=none';
      const unknown = host(varsOf(sshd.port, { ansible_ssh_common_args: args }));
      await assert.rejects(openConnection(unknown), {
        what: 'the host key of web1 is unknown',
        next: /accept-new/,
      });
      await (await openConnection(unknown, { hostKeyChecking: 'accept-new' })).close();
    });

    it('reports a refused login and a refused connection', async () => {
      writeFileSync(join(dir, 'other'), newKey().pem, { mode: 0o600 });
      const other = host(varsOf(sshd.port, { ansible_ssh_private_key_file: join(dir, 'other') }));
      await assert.rejects(openConnection(other), {
        kind: 'unreachable',
        what: 'web1 refused the login',
        why: /Permission denied/,
      });
      await assert.rejects(openConnection(host(varsOf(1))), { what: 'web1 refused the connection' });
    });

    it('stops connecting when it is aborted', async () => {
      const gone = new Error('enough');
      const route = new Connections(builtinConnections).route(host(varsOf(sshd.port)));
      await assert.rejects(route.open(AbortSignal.abort(gone)), (error) => error === gone);
    });
  });

  describe('to a server in this process', () => {
    let server: SshServer;
    let shown: string;
    before(async function () {
      if (reason) return this.skip();
      server = await startSshServer({
        hostKeys: [hostKey.pem],
        methods: ['password'],
        authenticate: (context) => context.method === 'password' && context.password === PASSWORD,
      });
    });
    after(() => server?.close());

    it('logs in with a password, which is in no argument, environment or file @ci', async () => {
      const connection = await openConnection(host(varsOf(server.port, { ansible_password: PASSWORD })));
      const search = `grep -ls -D skip 'a. [$]ecret' /proc/[0-9]*/cmdline /proc/[0-9]*/environ ${tmpdir()}/ts-play-*/*`;
      const { stdout } = await capture(connection, `${search}; echo searched`);
      shown = stdout.toString();
      await connection.close();
      assert.equal(shown, 'searched\n');
    });

    it('reports a wrong password @ci', async () => {
      const wrong = host(varsOf(server.port, { ansible_password: 'nonsense' }));
      await assert.rejects(openConnection(wrong), { what: 'web1 refused the login' });
    });

    it('rejects running and later commands when the connection is lost', async () => {
      const connection = await openConnection(host(varsOf(server.port, { ansible_password: PASSWORD })));
      // A command that has not started yet would log in again, so the connection is dropped at its first output.
      await assert.rejects(connection.run('echo started; sleep 60', { onStdout: () => server.drop() }), {
        kind: 'unreachable',
        message: 'connection lost to web1',
      });
      await assert.rejects(connection.run('true'), { kind: 'unreachable' });
      await connection.close();
    });
  });

  it('takes the login user from ssh_config when nothing else sets one @ci', () => {
    writeFileSync(join(dir, 'config'), 'Host web1\n  User deploy\n');
    const vars = { ansible_connection: 'openssh', ansible_ssh_common_args: `-F ${dir}/config` };
    assert.equal(new Connections(builtinConnections).route(host(vars)).user, 'deploy');
    assert.equal(new Connections(builtinConnections, { user: 'ann' }).route(host(vars)).user, 'ann');
  });

  it('uses the program that the inventory names @ci', async () => {
    const vars = { ansible_connection: 'openssh', ansible_user: 'x', ansible_ssh_executable: '/nowhere/ssh' };
    assert.deepEqual(checkConnectionVars(host(vars)), []);
    await assert.rejects(openConnection(host(vars)), {
      what: '/nowhere/ssh is not installed on the controller',
    });
  });
});

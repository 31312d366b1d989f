import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rememberHostKey } from '../../../lib/connection/ssh/host-keys/known-hosts-append.ts';
import type { Vars } from '../../../lib/inventory/inventory.ts';
import type { PlayError } from '../../../lib/util/errors.ts';
import { capture } from '../contract.ts';
import { host, openConnection } from '../host.ts';
import { newKey } from '../keys.ts';
import { type Sshd, startSshd, whyNoSshd } from '../sshd.ts';

const reason = whyNoSshd();

/** What is tested with OpenSSH's own server: everything is on loopback. */
describe(`OpenSSH's server${reason ? ` (skipped: ${reason})` : ''} @ci`, () => {
  const hostKey = newKey();
  const userKey = newKey();
  let dir: string;
  let known: string;
  let started: Sshd[];

  before(function () {
    if (reason) this.skip();
  });
  beforeEach(async () => {
    started = [];
    dir = await mkdtemp(join(tmpdir(), 'ts-play-real-'));
    known = join(dir, 'known_hosts');
    await writeFile(join(dir, 'id'), userKey.pem, { mode: 0o600 });
    await writeFile(known, '');
    await configure();
  });
  afterEach(async () => {
    for (const sshd of started) await sshd.close();
    await rm(dir, { recursive: true, force: true });
  });

  async function start(settings: readonly string[] = [], files: Readonly<Record<string, string>> = {}) {
    const sshd = await startSshd([hostKey.pem], userKey.line, settings, files);
    started.push(sshd);
    return sshd;
  }
  /** Starts one whose key is known, also under the name `inner`. */
  async function startKnown(settings: readonly string[] = [], files: Readonly<Record<string, string>> = {}) {
    const sshd = await start(settings, files);
    for (const address of ['127.0.0.1', '::1', 'inner'])
      await rememberHostKey(known, { address, port: sshd.port }, hostKey.blob);
    return sshd;
  }
  const vars = (port: number, args = '', more: Vars = {}): Vars => ({
    ansible_host: '127.0.0.1',
    ansible_port: port,
    ansible_user: 'root',
    ansible_ssh_private_key_file: join(dir, 'id'),
    ansible_ssh_common_args: `-F ${join(dir, 'config')} -o UserKnownHostsFile=${known} ${args}`,
    ...more,
  });
  const configure = (...lines: readonly string[]) =>
    writeFile(
      join(dir, 'config'),
      [...lines, 'Host *', `UserKnownHostsFile ${known}`, `IdentityFile ${join(dir, 'id')}`, ''].join('\n'),
    );
  const hello = async (given: Vars, name = 'web1') => {
    const connection = await openConnection(host(given, name));
    const { stdout } = await capture(connection, 'echo hello');
    await connection.close();
    return stdout.toString();
  };
  const failure = (given: Vars): Promise<PlayError> =>
    hello(given).then(
      () => assert.fail('connected'),
      (error) => error,
    );

  it('is reached through two jump hosts, of which only the last one knows its name', async () => {
    const [target, first] = [await startKnown(), await startKnown(['MaxSessions 1'])];
    const second = await startKnown([], { '/etc/hosts': '127.0.0.1 inner\n' });
    await configure(
      `Host b1 b2`,
      'HostName 127.0.0.1',
      'Host b1',
      `Port ${first.port}`,
      'Host b2',
      `Port ${second.port}`,
    );
    const inner = { ansible_host: 'inner' };
    const names = ['web1', 'web2', 'web3', 'web4'];
    const answers = await Promise.all(
      names.map((name) => hello(vars(target.port, '-o ProxyJump=b1,b2', inner), name)),
    );
    assert.deepEqual(new Set(answers), new Set(['hello\n']));
    assert.match((await failure(vars(target.port, '', inner))).what, /host name inner/);
    assert.match(
      (await failure(vars(target.port, '-J b1', inner))).what,
      /jump host b1 can't connect to inner:/,
    );
  });

  it('is lost when it closes its connection behind a jump host', async () => {
    const [target, first] = [await startKnown(), await startKnown()];
    const connection = await openConnection(host(vars(target.port, `-J root@127.0.0.1:${first.port}`)));
    await assert.rejects(connection.run('kill -KILL $PPID'), { what: /^connection lost/ });
    await connection.close();
  });

  it('refuses to forward connections', async () => {
    const [target, first] = [await startKnown(), await startKnown(['AllowTcpForwarding no'])];
    const { what, next } = await failure(vars(target.port, `-J root@127.0.0.1:${first.port}`));
    assert.equal(what, `the jump host 127.0.0.1 does not allow connections to 127.0.0.1:${target.port}`);
    assert.match(next ?? '', /AllowTcpForwarding/);
  });

  it('drops connections of a burst behind a jump host, which is tried again', async () => {
    const [target, first] = [
      await startKnown(['MaxStartups 1:100:2']),
      await startKnown(['ListenAddress ::1']),
    ];
    const args = `-J root@[::1]:${first.port}`;
    const answers = await Promise.all(
      Array.from({ length: 8 }, (_, i) => hello(vars(target.port, args), `web${i}`)),
    );
    assert.deepEqual(new Set(answers), new Set(['hello\n']));
  });

  for (const type of ['ed25519', 'ecdsa', 'rsa'] as const) {
    it(`proves its name with a host certificate: ${type}`, async () => {
      const [authority, certified] = [newKey(type), newKey(type)];
      const file = join(dir, 'host');
      await writeFile(join(dir, 'ca'), authority.pem, { mode: 0o600 });
      await writeFile(`${file}.pub`, `${certified.line}\n`);
      const sign = (...options: readonly string[]) =>
        execFileSync(
          'ssh-keygen',
          ['-q', '-s', join(dir, 'ca'), '-I', 'web', '-h', ...options, `${file}.pub`],
          {
            stdio: 'pipe',
          },
        );
      sign('-n', '127.0.0.1');
      const sshd = await startSshd([certified.pem], userKey.line, [`HostCertificate ${file}-cert.pub`]);
      started.push(sshd);
      await writeFile(known, `@cert-authority 127.* ${authority.line}\n`);
      assert.equal(await hello(vars(sshd.port)), 'hello\n');
      await writeFile(known, `@cert-authority 127.* ${newKey().line}\n`);
      const foreign = await failure(vars(sshd.port));
      assert.equal(foreign.what, 'the host certificate of web1 is not accepted');
      assert.match(foreign.why ?? '', /no @cert-authority line for this host has the key/);
      const lines = [`@cert-authority 127.* ${authority.line}`, `@revoked * ${authority.line}`];
      await writeFile(known, `${lines.join('\n')}\n`);
      assert.equal((await failure(vars(sshd.port))).what, 'the host key of web1 is revoked');
    });
  }

  for (const type of ['ed25519', 'ecdsa', 'rsa'] as const) {
    it(`accepts a user certificate, from files and from an ssh-agent: ${type}`, async () => {
      const [authority, key] = [newKey(type), newKey(type)];
      const [file, socket, certificate] = [join(dir, 'me'), join(dir, 'agent'), join(dir, 'me-cert.pub')];
      await writeFile(join(dir, 'ca'), authority.pem, { mode: 0o600 });
      await writeFile(join(dir, 'ca.pub'), `${authority.line}\n`);
      await writeFile(join(dir, 'other'), newKey().pem, { mode: 0o600 });
      await writeFile(`${file}.pub`, `${key.line}\n`);
      await writeFile(file, key.pem, { mode: 0o600 });
      const run = (program: string, ...args: readonly string[]) =>
        execFileSync(program, args, { stdio: 'pipe', env: { ...process.env, SSH_AUTH_SOCK: socket } });
      const sign = (...options: readonly string[]) =>
        run('ssh-keygen', '-q', '-s', join(dir, 'ca'), '-I', 'me', '-n', 'root', ...options, `${file}.pub`);
      const sshd = await startKnown([`TrustedUserCAKeys ${join(dir, 'ca.pub')}`]);
      const given = (keyFile: string, agent: string) =>
        vars(sshd.port, '', {
          ansible_ssh_private_key_file: keyFile,
          ansible_ssh_common_args: `-F none -o UserKnownHostsFile=${known} -o IdentityAgent=${agent}`,
        });
      const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: ['ignore', 'pipe', 'ignore'] });
      try {
        await once(agent.stdout, 'data');
        run('ssh-add', '-q', file);
        sign();
        await writeFile(file, 'the key is in the agent', { mode: 0o600 });
        assert.equal(await hello(given(file, socket)), 'hello\n');
        await writeFile(file, key.pem, { mode: 0o600 });
        assert.equal(await hello(given(file, 'none')), 'hello\n');
        run('ssh-add', '-q', '-D');
        run('ssh-add', '-q', file);
        assert.equal(await hello(given(join(dir, 'other'), socket)), 'hello\n');
      } finally {
        agent.kill();
      }
      sign('-V', '20200101:20200102');
      const { why } = await failure(given(file, 'none'));
      assert.ok(why?.includes(`${certificate} can't be used: it expired on 2020`), why);
    });
  }

  describe('agent forwarding', () => {
    /** Whether each of two commands on one connection can list the key of the controller's agent. */
    async function seesAgent(
      args: string,
      settings: readonly string[] = [],
      more: Vars = {},
      constraints: readonly string[] = [],
    ) {
      const socket = join(dir, 'agent');
      const sshd = await startKnown(settings);
      const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: ['ignore', 'pipe', 'ignore'] });
      try {
        await once(agent.stdout, 'data');
        execFileSync('ssh-add', ['-q', ...constraints, join(dir, 'id')], {
          env: { ...process.env, SSH_AUTH_SOCK: socket },
        });
        const connection = await openConnection(
          host(vars(sshd.port, `-o IdentityAgent=${socket} ${args}`, more)),
        );
        const sees = async () =>
          (await capture(connection, 'ssh-add -L')).stdout.includes(userKey.blob.toString('base64'));
        const seen = [await sees(), await sees()];
        await connection.close();
        return seen;
      } finally {
        agent.kill();
      }
    }

    for (const type of ['ssh', 'openssh']) {
      const more = { ansible_connection: type };

      it(`is off by default: ${type}`, async () => {
        assert.deepEqual(await seesAgent('', [], more), [false, false]);
      });

      it(`follows the inventory: ${type}`, async () => {
        assert.deepEqual(await seesAgent('-A', [], more), [true, true]);
      });
    }

    it('follows ssh_config', async () => {
      await configure('ForwardAgent yes');
      assert.deepEqual(await seesAgent(''), [true, true]);
    });

    it('stays off if the inventory overrides ssh_config', async () => {
      await configure('ForwardAgent yes');
      assert.deepEqual(await seesAgent('-o ForwardAgent=no'), [false, false]);
    });

    it('hides a key that is restricted to another host', async () => {
      const hosts = join(dir, 'other_hosts');
      await writeFile(hosts, `other ssh-ed25519 ${newKey().blob.toString('base64')}\n`);
      assert.deepEqual(await seesAgent('-A', [], {}, ['-H', hosts, '-h', 'other']), [false, false]);
    });

    it('is left out if the host forbids it', async () => {
      assert.deepEqual(await seesAgent('-A', ['AllowAgentForwarding no']), [false, false]);
    });
  });

  it('ends a login with too many keys', async () => {
    const sshd = await startKnown(['MaxAuthTries 1']);
    const files = await Promise.all(
      ['a', 'b', 'c'].map(async (name) => {
        await writeFile(join(dir, name), newKey().pem, { mode: 0o600 });
        return `-i ${join(dir, name)}`;
      }),
    );
    const none = { ansible_ssh_private_key_file: null };
    const { why, next } = await failure(vars(sshd.port, files.join(' '), none));
    assert.match(why ?? '', /^the host answered: .*too many authentication failures/i);
    assert.match(next ?? '', /^offer fewer keys: .*-o IdentitiesOnly=yes/);
  });

  it('has a changed or a revoked key', async () => {
    const sshd = await start();
    await writeFile(known, `[127.0.0.1]:${sshd.port} ${newKey().line}\n`);
    assert.equal((await failure(vars(sshd.port))).what, 'the host key of web1 has CHANGED');
    await writeFile(known, `@revoked * ${hostKey.line}\n`);
    assert.equal((await failure(vars(sshd.port))).what, 'the host key of web1 is revoked');
  });

  describe('with passwords only', () => {
    // The password is hunter2.
    const shadow =
      'root:$6$tsplay$IRG0969P3OH92kX0KsBdz754JW5WBJzVNoPi36koDzpTdfksGVRW0TXL.bl0olUnfsgEvFmoGgpOuVBX4ZJdF/:19000:0:99999:7:::\n';
    const allowed = ['PermitRootLogin yes', 'PubkeyAuthentication no'];
    const password = { ansible_password: 'hunter2' };

    it('accepts the right one', async () => {
      const sshd = await startKnown([...allowed, 'PasswordAuthentication yes'], { '/etc/shadow': shadow });
      assert.equal(await hello(vars(sshd.port, '', password)), 'hello\n');
      const { what, why } = await failure(vars(sshd.port, '', { ansible_password: 'hunter3' }));
      assert.equal(what, 'web1 refused the login of root');
      assert.match(why ?? '', /tried the password\n.*the host accepts: password/s);
    });

    it('accepts it by keyboard-interactive', async () => {
      const interactive = ['UsePAM yes', 'KbdInteractiveAuthentication yes', 'PasswordAuthentication no'];
      const sshd = await startKnown([...allowed, ...interactive], { '/etc/shadow': shadow });
      assert.equal(await hello(vars(sshd.port, '', password)), 'hello\n');
    });
  });

  it('has a new key that is added for an IPv6 address', async () => {
    const sshd = await start(['ListenAddress ::1']);
    const ipv6 = vars(sshd.port, '-o StrictHostKeyChecking=accept-new', { ansible_host: '::1' });
    assert.equal(await hello(ipv6), 'hello\n');
    assert.equal(await readFile(known, 'utf8'), `[::1]:${sshd.port} ${hostKey.line}\n`);
    assert.equal(await hello(vars(sshd.port, '', { ansible_host: '::1' })), 'hello\n');
  });
});

import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Connection } from '../../../lib/connection/connection.ts';
import type { Vars } from '../../../lib/inventory/inventory.ts';
import type { PlayError } from '../../../lib/util/errors.ts';
import { capture, connectionContract, streamingContract } from '../contract.ts';
import { host, openConnection } from '../host.ts';
import { newKey } from '../keys.ts';
import { type SshServer, startSshServer } from '../ssh-server.ts';

describe('jump hosts @ci', () => {
  const hostKey = newKey();
  let dir: string;
  let target: SshServer;
  let first: SshServer;
  let second: SshServer;
  let users: string[];
  let closed: SshServer[];

  const start = (options: Partial<Parameters<typeof startSshServer>[0]> = {}) =>
    startSshServer({ hostKeys: [hostKey.pem], forwards: true, ...options });

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'ts-play-jump-'));
    await writeFile(join(dir, 'id'), newKey().pem, { mode: 0o600 });
  });
  after(() => rm(dir, { recursive: true }));
  beforeEach(async () => {
    users = [];
    closed = [];
    target = await start({ forwards: false });
    first = await start({
      authenticate: ({ method, username }) => {
        if (method === 'publickey') users.push(username);
        return method === 'publickey';
      },
    });
    second = await start();
    await configure();
  });
  afterEach(async () => {
    for (const server of [target, first, second, ...closed]) await server.close();
  });

  /** Writes an ssh_config in which the jump hosts are `b1` and `b2`. */
  async function configure(...more: readonly string[]): Promise<void> {
    const servers = [target, first, second, ...closed];
    const known = servers.map(({ port }) => `[127.0.0.1]:${port},[localhost]:${port} ${hostKey.line}\n`);
    await writeFile(join(dir, 'known_hosts'), known.join(''));
    const lines = [
      ...more,
      'Host b1',
      `  Port ${first.port}`,
      '  User jumper',
      'Host b2',
      `  Port ${second.port}`,
      'Host b*',
      '  HostName 127.0.0.1',
      'Host *',
      `  UserKnownHostsFile ${join(dir, 'known_hosts')}`,
      `  IdentityFile ${join(dir, 'id')}`,
      '  IdentityAgent none',
    ];
    await writeFile(join(dir, 'config'), `${lines.join('\n')}\n`);
  }

  const vars = (args: string, more: Vars = {}): Vars => ({
    ansible_host: '127.0.0.1',
    ansible_port: target.port,
    ansible_user: 'root',
    ansible_ssh_common_args: `-F ${join(dir, 'config')} ${args}`,
    ...more,
  });
  const open = (args: string, more: Vars = {}, name = 'web1') => openConnection(host(vars(args, more), name));
  const failure = (args: string, more: Vars = {}): Promise<PlayError> =>
    open(args, more).then(
      async (connection) => {
        await connection.close();
        assert.fail('connected');
      },
      (error) => error,
    );
  const echo = async (connection: Connection) => (await capture(connection, 'echo hello')).stdout.toString();

  describe('with a connection through one', () => {
    connectionContract(() => open('-J b1'));
    streamingContract(() => open('-J b1'));
  });

  it('have their own settings in ssh_config', async () => {
    const connection = await open('-J b1');
    assert.equal(await echo(connection), 'hello\n');
    await connection.close();
    assert.deepEqual(first.forwarded, [`127.0.0.1:${target.port}`]);
    assert.deepEqual(new Set(users), new Set(['jumper']));
  });

  it('are found in ssh_config, too, also for a name that only they can resolve', async () => {
    await configure('Host inner*', '  HostName localhost', '  ProxyJump someone@b1');
    const connection = await open('', { ansible_host: 'inner1' });
    assert.equal(await echo(connection), 'hello\n');
    await connection.close();
    assert.deepEqual(first.forwarded, [`localhost:${target.port}`]);
    assert.equal(users.at(-1), 'someone');
  });

  it('are found when only ssh can tell that they are needed', async () => {
    await configure('Match originalhost 127.0.0.1 user root exec "true"', '  ProxyJump b1');
    const connection = await open('');
    assert.equal(await echo(connection), 'hello\n');
    await connection.close();
    assert.equal(first.forwarded.length, 1);
    await (await open('', { ansible_user: 'other' })).close();
    assert.equal(first.forwarded.length, 1);
  });

  it('form a chain', async () => {
    const connection = await open('-J b1,b2');
    assert.equal(await echo(connection), 'hello\n');
    await connection.close();
    assert.deepEqual(first.forwarded, [`127.0.0.1:${second.port}`]);
    assert.deepEqual(second.forwarded, [`127.0.0.1:${target.port}`]);
  });

  it('form a chain in which each has its own ProxyJump', async () => {
    await configure('Host b2', '  ProxyJump b1');
    const connection = await open('-J b2');
    assert.equal(await echo(connection), 'hello\n');
    await connection.close();
    assert.equal(second.forwarded.length, 1);
    assert.equal(first.forwarded.length, 1);
  });

  it('serve all hosts behind them with one connection, which ends with the last host', async () => {
    const names = Array.from({ length: 12 }, (_, i) => `web${i}`);
    const connections = await Promise.all(names.map((name) => open('-J b1', {}, name)));
    assert.deepEqual(new Set(await Promise.all(connections.map(echo))), new Set(['hello\n']));
    assert.equal(first.connections, 1);
    assert.equal(target.connections, 12);
    const last = connections.pop();
    await Promise.all(connections.map((connection) => connection.close()));
    assert.ok(last);
    assert.equal(await echo(last), 'hello\n');
    await last.close();
    await (await open('-J b1')).close();
    assert.equal(first.connections, 2);
  });

  it('are used for ssh -W in a ProxyCommand, too', async () => {
    const command = `-o ProxyCommand="ssh -F ${join(dir, 'config')} -W %h:%p -q b1 2>/dev/null"`;
    const connections = await Promise.all([open(command), open(command), open('-J b1')]);
    assert.deepEqual(new Set(await Promise.all(connections.map(echo))), new Set(['hello\n']));
    assert.equal(first.connections, 1);
    await Promise.all(connections.map((connection) => connection.close()));
  });

  it('can be any other command', async () => {
    const relay = `node -e 'const s=require(\\"net\\").connect(%p,\\"%h\\");process.stdin.pipe(s).pipe(process.stdout)'`;
    const connection = await open(`-o ProxyCommand="${relay}"`);
    assert.equal(await echo(connection), 'hello\n');
    await connection.close();
    const { what, why, where } = await failure(`-o ProxyCommand="sh -c 'echo no way >&2; exit 3'"`);
    assert.match(what, /^the ProxyCommand ended: sh -c/);
    assert.match(why ?? '', /exit code 3\nno way\nweb1 is reached through the command/);
    assert.equal(where.host, 'web1');
    const injected = await failure('-o ProxyCommand="nc %h %p"', { ansible_host: 'a;id' });
    assert.match(injected.what, /^"a;id" has characters that a shell would interpret/);
  });

  it('cause one clear error for each host when the connection to them is lost', async () => {
    const connection = await open('-J b1');
    await assert.rejects(connection.run('echo started; sleep 60', { onStdout: () => first.drop() }), {
      kind: 'unreachable',
      message: 'connection lost to web1',
      why: /lost the connection to the jump host b1/,
    });
    await connection.close();
    const again = await open('-J b1');
    assert.equal(await echo(again), 'hello\n');
    await again.close();
  });

  it('cause an error with the place of the setting when they refuse the login', async () => {
    const deny = await start({ authenticate: () => false });
    closed.push(deny);
    await configure('Host b3', `  Port ${deny.port}`, '  User nobody');
    const { what, why, next, where } = await failure('-J b3');
    assert.equal(what, 'b3 refused the login of nobody');
    assert.match(why ?? '', /^web1 is reached through the jump host b3 \(hosts\.yml:4\)$/m);
    assert.match(why ?? '', new RegExp(`User from ${join(dir, 'config')}:3`));
    assert.match(next ?? '', /under "Host b3" in ~\/\.ssh\/config/);
    assert.equal(where.host, 'web1');
  });

  it('have host keys that are checked like all others', async () => {
    const other = await start({ hostKeys: [newKey().pem] });
    closed.push(other);
    await configure('Host b3', `  Port ${other.port}`);
    assert.equal((await failure('-J b3')).what, 'the host key of b3 has CHANGED');
    await configure('Host b3', `  Port ${other.port}`, '  HostKeyAlias third');
    const { what, next } = await failure('-J b3');
    assert.equal(what, 'the host key of b3 is unknown');
    assert.match(next ?? '', /echo 'third ssh-ed25519 \S+' >> /);
  });

  it('report a host that they can not reach', async () => {
    const gone = await start();
    await gone.close();
    const { what, why } = await failure('-J b1', { ansible_port: gone.port });
    assert.equal(what, `the jump host b1 can't connect to 127.0.0.1:${gone.port}`);
    assert.match(why ?? '', /web1 is reached through the jump host b1/);
  });

  it('are refused when they are behind themselves', async () => {
    await configure('Host *', '  ProxyJump b1');
    const { what, next } = await failure('');
    assert.equal(what, 'the jump host b1 would be reached through itself');
    assert.match(next ?? '', /Host b1\n {2}ProxyJump none/);
    assert.match((await failure('-J a:b:c]')).what, /is not a jump host: write \[USER@\]HOST\[:PORT\]/);
  });
});

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { askOpenSsh } from '../../../../lib/connection/ssh/config/ask-openssh.ts';
import { SshConfig } from '../../../../lib/connection/ssh/config/config.ts';
import { readConfigFile } from '../../../../lib/connection/ssh/config/config-file.ts';
import type { SshOptions } from '../../../../lib/connection/ssh/config/options.ts';
import type { PlayError } from '../../../../lib/util/errors.ts';

const none: SshOptions = { ignored: [] };

describe('ssh_config @ci', () => {
  let dir: string;
  let file: string;
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'ts-play-config-'));
    file = join(dir, 'config');
  });
  after(() => rm(dir, { recursive: true }));

  const config = async (...lines: string[]) => {
    await writeFile(file, `${lines.join('\n')}\n`);
    return new SshConfig(file);
  };
  const error = async (...lines: string[]): Promise<PlayError> => {
    try {
      (await config(...lines)).for('web1', none);
    } catch (thrown) {
      return thrown as PlayError;
    }
    assert.fail('it was accepted');
  };

  it('sets the first value that applies to a host, and all key files', async () => {
    const { options, unsure } = (
      await config(
        'User first',
        'Host web* !web9',
        '  User second',
        '  Port=2222 # a comment',
        '  IdentityFile "~/a key"',
        'Host *',
        '  Port 1',
        '  IdentityFile ~/.ssh/b',
      )
    ).for('web1', none);
    assert.equal(unsure, undefined);
    assert.deepEqual([options.user, options.port], ['first', 2222]);
    assert.deepEqual(options.identityFiles, ['~/a key', '~/.ssh/b']);
    assert.deepEqual(options.from, { User: `${file}:1`, Port: `${file}:4` });
  });

  it('does not override what the inventory sets', async () => {
    const { options } = (await config('Port 1', 'ProxyJump a')).for('web1', {
      port: 2,
      proxy: { kind: 'none', value: 'none' },
      ignored: [],
    });
    assert.deepEqual([options.port, options.proxy?.kind, options.from], [2, 'none', undefined]);
  });

  it('uses a ProxyCommand after ProxyJump none, like current versions of OpenSSH', async () => {
    const { options } = (await config('ProxyJump none', 'ProxyJump b1', 'ProxyCommand nc a')).for(
      'web1',
      none,
    );
    assert.deepEqual([options.proxy?.kind, options.proxy?.value], ['command', 'nc a']);
  });

  it('reads included files under the conditions of their Include', async () => {
    await mkdir(join(dir, 'more'), { recursive: true });
    await writeFile(join(dir, 'more/1.conf'), 'Port 1\nHost web1\nUser one\n');
    await writeFile(join(dir, 'more/2.conf'), 'User two\n');
    await writeFile(join(dir, 'more/.hidden.conf'), 'User hidden\n');
    const read = await config('Host web*', `Include ${dir}/more/*.conf`, 'Port 3', 'Host *', 'Port 4');
    const settings = (name: string) => {
      const { user, port } = read.for(name, none).options;
      return [user, port];
    };
    assert.deepEqual(['web1', 'web2', 'db1'].map(settings), [
      ['one', 1],
      ['two', 1],
      [undefined, 4],
    ]);
  });

  it('reports an invalid line with its place', async () => {
    const port = await error('Host *', '  Port many');
    assert.match(port.what, /Port must be a whole number from 1 to 65535, not many/);
    assert.deepEqual([port.kind, port.where.file, port.where.line], ['input', file, 2]);
    assert.equal((await error('User "x')).what, 'a quote is not closed');
    assert.match((await error('Port')).what, /Port needs a value/);
    assert.equal((await error('- Port 22')).what, 'this line is not a setting: - Port 22');
    const unreadable = await error(`Include ${dir}/more*`, 'Host *', 'Include /proc/self/mem');
    assert.equal(unreadable.what, "can't read the ssh_config file /proc/self/mem");
    assert.match((await error(`Include ${file}`)).what, /includes itself/);
  });

  it('refuses the user’s file when others can change it', async () => {
    await config('User x');
    await chmod(file, 0o666);
    assert.throws(() => readConfigFile(file, { base: dir, isOwn: true }), {
      message: `other users can change ${file}`,
    });
    await chmod(file, 0o600);
    assert.equal(readConfigFile(file, { base: dir, isOwn: true }).length, 1);
  });

  it('leaves Match to OpenSSH', async () => {
    const read = await config(
      'Host web1',
      'Match user deploy exec "true"',
      '  Port 7',
      'Match all',
      'User all',
    );
    const { options, unsure } = read.for('web1', none);
    assert.equal(options.user, 'all');
    assert.deepEqual(unsure?.place, { file, line: 3 });
    const ask = (user: string) => {
      assert.ok(unsure);
      const question = { name: 'web1', port: undefined, file, because: unsure };
      return askOpenSsh({ ...question, user, given: { user, ignored: [] } }, new Map());
    };
    assert.equal((await ask('deploy')).port, 7);
    assert.deepEqual([(await ask('root')).port, (await ask('root')).user], [22, 'root']);
    assert.equal((await ask('root')).identityFiles, undefined);
  });

  it('reports what ssh says about its configuration', async () => {
    const [because] = readConfigFile(file, { base: dir });
    assert.ok(because);
    const question = { name: 'web1', user: undefined, port: undefined, given: none, because };
    await writeFile(file, 'Nonsense yes\n');
    await assert.rejects(askOpenSsh({ ...question, file }, new Map()), {
      message: "ssh can't tell how to reach web1",
      why: /Bad configuration option: nonsense/,
    });
  });

  it('reports a missing ssh with the line that needs it', async () => {
    const [because] = readConfigFile(file, { base: dir });
    assert.ok(because);
    const { PATH } = process.env;
    process.env.PATH = '/nowhere';
    const asked = askOpenSsh(
      { name: 'web1', user: undefined, port: undefined, file, given: none, because },
      new Map(),
    );
    await assert
      .rejects(asked, {
        message: `OpenSSH's client is missing, which ${file}:1 needs`,
        next: /apt-get install openssh-client/,
      })
      .finally(() => {
        process.env.PATH = PATH;
      });
  });

  it('agrees with OpenSSH about random files', async () => {
    const random = generator(7);
    const pick = <T>(...items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
    const setting = () =>
      pick(
        () => `User ${pick('a', 'b', '"c d"')}`,
        () => `Port${pick(' ', '=', ' = ')}${pick(22, 2222, 7)}`,
        () => `HostName ${pick('10.0.0.1', '%h.example.com', 'x%%y')}`,
        () => `IdentityFile ${pick('~/.ssh/a', '/b', '"/b"', 'none')}`,
        // Not none: whether a later ProxyCommand counts then depends on the version of OpenSSH.
        () => `ProxyJump ${pick('b1', 'u@b1:22,b2')}`,
        () => `ProxyCommand ${pick('none', 'nc %h %p', 'ssh -W "%h:%p" b # x')}`,
        () => `StrictHostKeyChecking ${pick('yes', 'no', 'accept-new')}`,
        () => `hostkeyalias ${pick('k1', 'k2')}`,
        () => `ConnectTimeout ${pick('5', '1m', '2m5')}`,
        () => `IdentitiesOnly ${pick('yes', 'no')}`,
      )();
    const line = () =>
      pick(
        setting,
        setting,
        setting,
        () =>
          `Host ${pick('web1', 'web*', 'web? !web1', '"web1" db', '!web1 *', '*', 'WEB1', 'w?b*,db', '* !db')}`,
        () => `${pick('#', '  #', '')}${pick('', ' User no')}`.replace(/^ User no$/, ''),
        () => 'Match all',
      )();
    for (let round = 0; round < 40; round++) {
      const lines = Array.from({ length: 12 }, () => `${pick('', '  ', '\t')}${line()}${pick('', ' ')}`);
      const name = pick('web1', 'web2', 'db');
      const { options, unsure } = (await config(...lines)).for(name, none);
      assert.equal(unsure, undefined);
      assert.deepEqual(summary(options, name), fromSsh(file, name), `${name}:\n${lines.join('\n')}`);
    }
  });
});

/** Numbers from 0 to 1 that are the same in every run. */
function generator(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

/** The options as `ssh -G` prints them. */
function summary(options: SshOptions, name: string): Readonly<Record<string, unknown>> {
  const { proxy, hostKeyChecking: checking } = options;
  return {
    hostname: (options.hostName ?? name).replace(/%([%h])/g, (_, letter) => (letter === 'h' ? name : '%')),
    user: options.user ?? userInfo().username,
    port: String(options.port ?? 22),
    identityfile: options.identityFiles && [...new Set(options.identityFiles)],
    proxyjump: proxy?.kind === 'jump' ? proxy.value : undefined,
    proxycommand: proxy?.kind === 'command' ? proxy.value : undefined,
    stricthostkeychecking: checking && { strict: 'true', off: 'false', 'accept-new': 'accept-new' }[checking],
    hostkeyalias: options.hostKeyAlias,
    connecttimeout: options.connectTimeoutMs && String(options.connectTimeoutMs / 1000),
    identitiesonly: options.identitiesOnly ? 'yes' : undefined,
  };
}

function fromSsh(file: string, name: string): Readonly<Record<string, unknown>> {
  const printed = execFileSync('ssh', ['-G', '-F', file, name], { stdio: ['ignore', 'pipe', 'ignore'] });
  const lines = printed.toString().split('\n');
  const first = (option: string, unset?: string) => {
    const value = lines.find((line) => line.startsWith(`${option} `))?.slice(option.length + 1);
    return value === unset ? undefined : value;
  };
  const keys = lines.flatMap((line) => (line.startsWith('identityfile ') ? [line.slice(13)] : []));
  return {
    hostname: first('hostname'),
    user: first('user'),
    port: first('port'),
    identityfile: keys[0] === '~/.ssh/id_rsa' ? undefined : keys,
    proxyjump: first('proxyjump'),
    proxycommand: first('proxycommand'),
    stricthostkeychecking: first('stricthostkeychecking', 'ask'),
    hostkeyalias: first('hostkeyalias'),
    connecttimeout: first('connecttimeout', 'none'),
    identitiesonly: first('identitiesonly', 'no'),
  };
}

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtinConnections } from '../../../lib/connection/builtin.ts';
import type { ConnectionDefaults } from '../../../lib/connection/definition.ts';
import { Connections } from '../../../lib/connection/registry.ts';
import { wireString } from '../../../lib/connection/ssh/auth/wire.ts';
import type { Vars } from '../../../lib/inventory/inventory.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { Secret } from '../../../lib/util/secrets/secret.ts';
import { capture } from '../contract.ts';
import { host } from '../host.ts';
import { newKey } from '../keys.ts';
import { type SshServer, startSshServer } from '../ssh-server.ts';

const PKCS8 = ['-t', 'ecdsa', '-m', 'PKCS8'];
const CHACHA = ['-t', 'ed25519', '-a', '1', '-Z', 'chacha20-poly1305@openssh.com'];
const FUTURE = 'ssh-future@example.com';
const FUTURE_KEY = `${FUTURE} ${Buffer.concat([wireString(FUTURE), wireString('x')]).toString('base64')}`;

describe('the automatic use of OpenSSH @ci', () => {
  const hostKey = newKey();
  const { HOME, PATH } = process.env;
  let dir: string;
  let server: SshServer;
  /** The public keys that the server accepts, in base64. */
  let allowed: string[];

  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'ts-play-needed-'));
    allowed = [];
    server = await startSshServer({
      hostKeys: [hostKey.pem],
      authenticate: (context) =>
        context.method === 'publickey' && allowed.includes(context.key.data.toString('base64')),
      forwards: true,
    });
    mkdirSync(join(dir, '.ssh'));
    know(hostKey.line);
    process.env['HOME'] = dir;
  });
  afterEach(async () => {
    Object.assign(process.env, { HOME, PATH });
    await server.close();
    rmSync(dir, { recursive: true });
  });

  const know = (...keys: readonly string[]) =>
    writeFileSync(join(dir, 'known'), keys.map((key) => `[127.0.0.1]:${server.port} ${key}\n`).join(''));

  /** Creates a key that the server accepts. @returns its file */
  function keygen(name: string, options: readonly string[], passphrase = ''): string {
    const file = join(dir, name);
    execFileSync('ssh-keygen', ['-q', ...options, '-N', passphrase, '-f', file]);
    allowed.push(readFileSync(`${file}.pub`, 'utf8').split(' ')[1] ?? '');
    rmSync(`${file}.pub`);
    return file;
  }

  function vars(config: readonly string[], more: Vars = {}): Vars {
    const usual = [`Port ${server.port}`, `UserKnownHostsFile ${dir}/known`, 'IdentityAgent none'];
    writeFileSync(join(dir, 'config'), [...config, 'Host *', 'HostName 127.0.0.1', ...usual, ''].join('\n'));
    return { ansible_user: 'root', ansible_ssh_common_args: `-F ${dir}/config`, ...more };
  }

  /** Runs a command on some hosts in one run, one after the other. @returns the questions of the run */
  const logIn = (
    given: Vars,
    { hosts = 1, answers = [] as string[], defaults = {} as ConnectionDefaults } = {},
  ) =>
    inNewScope(async () => {
      const asked: string[] = [];
      const connections = new Connections(builtinConnections, defaults);
      for (let index = 0; index < hosts; index++) {
        const route = connections.route(host(given, `web${index + 1}`));
        await route.unlock?.(async (question) => {
          const answer = answers[asked.push(question) - 1];
          return answer === undefined ? undefined : new Secret(answer);
        });
        const connection = await route.open(undefined);
        const { stdout } = await capture(connection, 'echo hello').finally(() => connection.close());
        assert.equal(stdout.toString(), 'hello\n');
      }
      return asked;
    });

  for (const [name, options, passphrase] of [
    ['PKCS#8', PKCS8, undefined],
    ['PKCS#8 with a passphrase', PKCS8, 'open sesame'],
    ['ChaCha20', CHACHA, 'open sesame'],
  ] as const)
    it(`logs in with a key file in ${name}, without a failed login`, async () => {
      const file = keygen('key', options, passphrase);
      await logIn(
        vars([`IdentityFile ${file}`], passphrase && { ansible_private_key_passphrase: passphrase }),
      );
      assert.equal(server.connections, 1);
    });

  it('asks for the passphrase of such a key until it is right', async () => {
    const file = keygen('key', CHACHA, 'open sesame');
    const asked = await logIn(vars([`IdentityFile ${file}`]), { answers: ['close sesame', 'open sesame'] });
    assert.deepEqual(asked, [`Passphrase for ${file}: `, `Wrong. Passphrase for ${file}: `]);
  });

  it('finds such a key in ~/.ssh, and tries the usable key only once in a run', async () => {
    keygen('.ssh/id_mldsa44_ed25519', PKCS8);
    writeFileSync(join(dir, '.ssh/id_ed25519'), newKey().pem, { mode: 0o600 });
    await logIn(vars([]), { hosts: 2 });
    assert.equal(server.connections, 3);
  });

  it('keeps the built-in client while another key works, and asks for its passphrase', async () => {
    keygen('.ssh/id_ed25519_sk', PKCS8);
    keygen('.ssh/id_ed25519', ['-t', 'ed25519', '-a', '1'], 'open sesame');
    writeFileSync(join(dir, 'ssh'), '#!/bin/sh\nexit 255\n', { mode: 0o755 });
    process.env['PATH'] = `${dir}:${PATH}`;
    assert.equal((await logIn(vars([]), { answers: ['open sesame'] })).length, 1);
  });

  it("uses such a key for a jump host, with the key's passphrase", async () => {
    const [jump, own] = [keygen('jump', PKCS8, 'open sesame'), keygen('own', ['-t', 'ed25519'])];
    const config = ['Host bastion', `IdentityFile ${jump}`, 'Host web1', `IdentityFile ${own}`];
    await logIn(vars([...config, 'ProxyJump bastion']), { answers: ['open sesame'] });
    assert.deepEqual(server.forwarded, [`127.0.0.1:${server.port}`]);
  });

  it('leaves the keys of a PKCS#11 provider to ssh', () =>
    assert.rejects(logIn(vars([`PKCS11Provider ${dir}/token.so`])), {
      why: /token\.so.*Permission denied/s,
    }));

  it('tells to install OpenSSH if it is missing', async () => {
    const file = keygen('key', PKCS8);
    process.env['PATH'] = dir;
    await assert.rejects(logIn(vars([`IdentityFile ${file}`])), {
      why: /key is a key that the built-in client cannot use/,
      next: /^install the OpenSSH client/,
    });
  });

  describe('for a host key of a type that only ssh knows', () => {
    let given: Vars;
    beforeEach(() => {
      given = vars([`IdentityFile ${keygen('key', ['-t', 'ed25519'])}`]);
    });

    for (const [others, connections] of [
      [[], 1],
      [[newKey('ecdsa').line], 2],
    ] as const)
      it(`lets ssh judge the host, with ${others.length} outdated keys`, async () => {
        know(FUTURE_KEY, ...others);
        // This ssh recognizes the host, as one that knows the type would.
        writeFileSync(join(dir, 'trusted'), `[127.0.0.1]:${server.port} ${hostKey.line}\n`);
        const script = `#!/bin/sh\nPATH='${PATH}' exec ssh -o UserKnownHostsFile=${dir}/trusted "$@"\n`;
        writeFileSync(join(dir, 'ssh'), script, { mode: 0o755 });
        process.env['PATH'] = `${dir}:${PATH}`;
        await logIn(given);
        assert.equal(server.connections, connections);
      });

    it('never accepts another key of that host as new', async () => {
      know(FUTURE_KEY);
      const before = readFileSync(join(dir, 'known'), 'utf8');
      const defaults = { hostKeyChecking: 'accept-new' } as const;
      await assert.rejects(logIn(given, { defaults }), { code: 'host-key-rejected' });
      assert.deepEqual([readFileSync(join(dir, 'known'), 'utf8'), server.offers], [before, []]);
    });
  });
});

import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtinConnections } from '../../../lib/connection/builtin.ts';
import { Connections } from '../../../lib/connection/registry.ts';
import { capture } from '../contract.ts';
import { host, openConnection } from '../host.ts';
import { newKey } from '../keys.ts';
import { type Sshd, startSshd, whyNoSshd } from '../sshd.ts';

const reason = whyNoSshd();
const POST_QUANTUM = 'sntrup761x25519-sha512@openssh.com';

describe(`the algorithms of an SSH connection${reason ? ` (skipped: ${reason})` : ''} @ci`, function () {
  this.timeout(120_000);
  const [hostKey, userKey] = [newKey(), newKey('rsa')];
  let directory: string;
  let sshd: Sshd | undefined;

  before(function () {
    if (reason) this.skip();
  });
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ts-play-algorithms-'));
  });
  afterEach(async () => {
    await sshd?.close();
    await rm(directory, { recursive: true });
  });

  async function hello(server: readonly string[], client: readonly string[]): Promise<string> {
    sshd = await startSshd([hostKey.pem], userKey.line, server);
    const [key, known, config] = [join(directory, 'id'), join(directory, 'known'), join(directory, 'config')];
    await writeFile(key, userKey.pem, { mode: 0o600 });
    await writeFile(known, `[127.0.0.1]:${sshd.port} ${hostKey.line}\n`);
    const login = [`Port ${sshd.port}`, 'User root', `IdentityFile ${key}`, `UserKnownHostsFile ${known}`];
    await writeFile(config, [...login, 'IdentityAgent none', ...client, ''].join('\n'));
    const vars = { ansible_host: '127.0.0.1', ansible_ssh_common_args: `-F ${config}` };
    const connection = await openConnection(host(vars));
    return (await capture(connection, 'echo hello').finally(() => connection.close())).stdout.toString();
  }

  for (const [server, client] of [
    [[`KexAlgorithms ${POST_QUANTUM}`], []],
    [[], [`KexAlgorithms ${POST_QUANTUM}`]],
    [['Ciphers aes256-ctr'], ['Ciphers -aes128*', 'MACs hmac-sha2-512']],
  ] as const)
    it(`logs in with [${server}] on the server and [${client}] on the client`, async () => {
      assert.equal(await hello(server, client), 'hello\n');
    });

  for (const [server, client, code] of [
    ['KexAlgorithms curve25519-sha256', 'KexAlgorithms -curve*', 'no-common-algorithm'],
    ['Ciphers aes128-ctr', 'Match host 127.0.0.1\nCiphers aes256-ctr', 'no-common-algorithm'],
    ['Ciphers aes128-ctr\nMACs hmac-sha1', 'MACs hmac-sha2-256', 'no-common-algorithm'],
    ['', 'HostKeyAlgorithms rsa-sha2-512', 'no-common-algorithm'],
    ['', 'PubkeyAcceptedAlgorithms ssh-ed25519', 'login-refused'],
    ['', 'RequiredRSASize 3072', 'login-refused'],
  ] as const)
    it(`obeys ${JSON.stringify(client)}`, () => assert.rejects(hello([server], [client]), { code }));
});

describe('the retry settings of a host @ci', () => {
  const waitOf = (vars: Parameters<typeof host>[0]) =>
    new Connections(builtinConnections).route(host(vars)).loginWait?.();

  for (const connection of ['ssh', 'openssh'])
    it(`include ConnectionAttempts with ${connection}`, async () => {
      const vars = { ansible_connection: connection, ansible_ssh_args: '-F none -o ConnectionAttempts=90' };
      assert.deepEqual(await waitOf(vars), { seconds: 89, attempts: 90 });
    });

  it("last as long as Ansible's pauses", async () => {
    assert.deepEqual(await waitOf({ ansible_ssh_retries: 8 }), { seconds: 116, attempts: 9 });
  });
});

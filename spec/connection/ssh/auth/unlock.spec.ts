import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtinConnections } from '../../../../lib/connection/builtin.ts';
import { Connections } from '../../../../lib/connection/registry.ts';
import type { Vars } from '../../../../lib/inventory/inventory.ts';
import { Secret } from '../../../../lib/util/secrets/secret.ts';
import { host } from '../../host.ts';
import { newKey } from '../../keys.ts';
import { type SshServer, startSshServer } from '../../ssh-server.ts';
import { startAgent } from '../agent-server.ts';

describe('the passphrase of a key @ci', () => {
  const hostKey = newKey();
  const locked = newKey('ed25519', 'open sesame');
  let dir: string;
  let server: SshServer;
  let asked: string[];

  before(async () => {
    server = await startSshServer({
      hostKeys: [hostKey.pem],
      authenticate: (context) => context.method === 'publickey' && context.key.data.equals(locked.blob),
    });
    dir = await mkdtemp(join(tmpdir(), 'ts-play-unlock-'));
    await writeFile(join(dir, 'locked'), locked.pem, { mode: 0o600 });
    await writeFile(join(dir, 'open'), newKey().pem, { mode: 0o600 });
    await writeFile(join(dir, 'known'), `[127.0.0.1]:${server.port} ${hostKey.line}\n`);
  });
  after(async () => {
    await server.close();
    await rm(dir, { recursive: true });
  });
  beforeEach(() => {
    asked = [];
  });

  const vars = (more: Vars = {}, args = '-o IdentityAgent=none'): Vars => ({
    ansible_host: '127.0.0.1',
    ansible_port: server.port,
    ansible_ssh_private_key_file: join(dir, 'locked'),
    ansible_ssh_common_args: `-F none -o UserKnownHostsFile=${join(dir, 'known')} ${args}`,
    ...more,
  });
  const answering = (...answers: readonly (string | undefined)[]) => {
    const left = [...answers];
    return async (question: string) => {
      asked.push(question);
      const answer = left.shift();
      return answer === undefined ? undefined : new Secret(answer);
    };
  };

  it('is asked for once for all hosts', async () => {
    const connections = new Connections(builtinConnections);
    const hosts = ['web1', 'web2', 'web3'].map((name) => host(vars(), name));
    const ask = answering('close sesame', 'open sesame');
    await Promise.all(hosts.map((each) => connections.route(each).unlock?.(ask)));
    const file = join(dir, 'locked');
    assert.deepEqual(asked, [`Passphrase for ${file}: `, `Wrong. Passphrase for ${file}: `]);
    for (const each of hosts) await (await connections.route(each).open(undefined)).close();
  });

  it('is asked for only once when it is not given, and the error tells what to do', async () => {
    const connections = new Connections(builtinConnections);
    for (const name of ['web1', 'web2']) {
      const route = connections.route(host(vars(), name));
      await route.unlock?.(answering(undefined));
      await assert.rejects(route.open(undefined), {
        next: /ssh-add .*locked, or set ansible_private_key_passphrase/,
      });
    }
    assert.equal(asked.length, 1);
  });

  it('is not asked for when a variable has it, or another credential may work', async () => {
    const agent = await startAgent(dir, [locked]);
    const cases = [
      vars({ ansible_private_key_passphrase: 'open sesame' }),
      vars({ ansible_password: 'hunter2' }),
      vars({ ansible_ssh_private_key_file: join(dir, 'open') }),
      vars({}, `-o IdentityAgent=${agent.path}`),
    ];
    for (const each of cases)
      await new Connections(builtinConnections).route(host(each)).unlock?.(answering());
    await agent.close();
    assert.deepEqual(asked, []);
  });
});

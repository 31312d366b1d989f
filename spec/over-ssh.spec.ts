import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { Workplace } from './cli/command.ts';
import { newKey, type SpecKey } from './connection/keys.ts';
import { type SshServer, startSshServer } from './connection/ssh-server.ts';

describe('a playbook that the command line runs over SSH on loopback', () => {
  const [hostKey, userKey] = [newKey(), newKey()];
  let server: SshServer;
  let place: Workplace;

  const trust = ({ line }: SpecKey) => place.write({ known_hosts: `[127.0.0.1]:${server.port} ${line}\n` });
  const read = (name: string) => readFileSync(place.path(name), 'utf8');

  /** Always starts a process, as a user does. */
  const run = (...args: readonly string[]) => place.start('site.ts', '-i', 'hosts.json', ...args).ended;

  async function succeed(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await run(...args);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  }

  beforeEach(async () => {
    server = await startSshServer({
      hostKeys: [hostKey.pem],
      authenticate: (context) => context.method === 'publickey' && context.key.data.equals(userKey.blob),
    });
    place = new Workplace();
    writeFileSync(place.path('key'), userKey.pem, { mode: 0o600 });
    const web1 = {
      ansible_host: '127.0.0.1',
      ansible_port: server.port,
      ansible_user: userInfo().username,
      ansible_ssh_private_key_file: place.path('key'),
      ansible_ssh_common_args: `-F /dev/null -o UserKnownHostsFile=${place.path('known_hosts')}`,
    };
    place.write({
      'hosts.json': JSON.stringify({ all: { hosts: { web1 } } }),
      'site.ts': `import { directory, file, type Playbook } from 'ts-play';
const path = ${JSON.stringify(place.path('app'))};
const tasks = [directory({ path }), file({ path: path + '/app.conf', content: 'port = 80\\n', mode: '0640' })];
export default { name: 'site', plays: [{ name: 'app', hosts: 'all', become: false, tasks }] } satisfies Playbook;`,
    });
  });
  afterEach(async () => {
    await server.close();
    place.dispose();
  });

  it('predicts its changes, applies them once, and repairs drift', async () => {
    trust(hostKey);
    assert.match(await succeed('--check', '--diff'), /\+ ?port = 80/);
    assert.equal(existsSync(place.path('app')), false);

    assert.match(await succeed(), /1 host, 2 changed/);
    assert.equal(read('app/app.conf'), 'port = 80\n');
    assert.equal(statSync(place.path('app/app.conf')).mode & 0o777, 0o640);
    assert.match(await succeed(), /^web1 +2 +0 /m);

    place.write({ 'app/app.conf': 'port = 81\n' });
    assert.match(await succeed(), /1 host, 1 changed/);
    assert.equal(read('app/app.conf'), 'port = 80\n');
    assert.equal(server.connections, 4);
  });

  it('does not log in to a host whose key has changed', async () => {
    trust(newKey());
    const { code, stdout, stderr } = await run();
    assert.notEqual(code, 0);
    assert.match(stdout + stderr, /host key/);
    assert.deepEqual([server.offers, existsSync(place.path('app'))], [[], false]);
  });
});

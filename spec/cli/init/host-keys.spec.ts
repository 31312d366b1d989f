import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { offerHostKeys } from '../../../lib/cli/init/host-keys.ts';
import { fingerprint } from '../../../lib/connection/ssh/host-keys/known-hosts.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { quote } from '../../../lib/util/sh.ts';
import { newKey } from '../../connection/keys.ts';
import { type SshServer, startSshServer } from '../../connection/ssh-server.ts';
import { Workplace } from '../command.ts';

describe('the host keys that ts-play init offers @ci', () => {
  const place = new Workplace();
  const [key, jumpKey] = [newKey(), newKey()];
  const file = place.path('known_hosts');
  const known = () => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const lineOf = ({ port }: SshServer, { line }: { readonly line: string }) =>
    `[127.0.0.1]:${port} ${line}\n`;
  let server: SshServer;
  let jump: SshServer;

  before(async () => {
    server = await startSshServer({ hostKeys: [key.pem] });
    jump = await startSshServer({ hostKeys: [jumpKey.pem], forwards: true });
    mkdirSync(place.path('.ssh'));
    mkdirSync(place.path('bin'));
    // Packing the clone takes seconds.
    const npm = `#!/bin/sh\necho '[{ "files": [{ "path": "package.json" }] }]'\n`;
    writeFileSync(place.path('bin/npm'), npm, { mode: 0o755 });
    place.write({
      id: newKey().pem,
      '.ssh/config': `Host bastion\n Port ${jump.port}\nHost behind*\n ProxyJump bastion\nHost down\n Port 1
Host unchecked\n StrictHostKeyChecking no\nHost forgetful\n ProxyJump lost
Host lost\n UserKnownHostsFile none\n GlobalKnownHostsFile ${place.path('global')}
Host *\n GlobalKnownHostsFile none\n HashKnownHosts no\n HostName 127.0.0.1\n Port ${server.port}\n UserKnownHostsFile ${file}\n IdentityFile ${place.path('id')}\n`,
    });
  });
  beforeEach(() => rmSync(file, { force: true }));
  after(async () => {
    await Promise.all([server.close(), jump.close()]);
    place.dispose();
  });

  async function offer(names: readonly string[], answer = true) {
    const vars = { ansible_ssh_common_args: `-F ${place.path('.ssh/config')}` };
    const hosts = Object.fromEntries(names.map((name) => [name, vars]));
    let said = '';
    let questions = 0;
    const isComplete = await offerHostKeys(parseInventory(JSON.stringify({ all: { hosts } }), 'hosts.yml'), {
      say(text) {
        said += `${text}\n`;
      },
      async isTrusted() {
        questions += 1;
        return answer;
      },
    });
    return { said, result: { isComplete, questions } };
  }

  it('are shown without a login, saved only if they are trusted, and offered once', async () => {
    const refused = await offer(['a'], false);
    assert.ok(refused.said.includes(`ssh-ed25519 ${fingerprint(key.blob)}`), refused.said);
    assert.deepEqual([refused.result, known()], [{ isComplete: false, questions: 1 }, '']);
    assert.deepEqual((await offer(['a'])).result, { isComplete: true, questions: 1 });
    assert.deepEqual(await offer(['a']), { said: '', result: { isComplete: true, questions: 0 } });
    assert.equal(known(), lineOf(server, key));
    assert.deepEqual(server.offers, []);
  });

  it('never replace a known key', async () => {
    place.write({ known_hosts: lineOf(server, jumpKey) });
    const { said, result } = await offer(['a']);
    assert.match(said, /the host key of a has CHANGED/);
    assert.deepEqual([result, known()], [{ isComplete: false, questions: 0 }, lineOf(server, jumpKey)]);
  });

  it('are those of the hosts that answer and whose keys are checked', async () => {
    const { said, result } = await offer(['down', 'unchecked', 'a']);
    assert.match(said, /^warning: down refused the connection/);
    assert.doesNotMatch(said, /unchecked/);
    assert.deepEqual([result, known()], [{ isComplete: false, questions: 1 }, lineOf(server, key)]);
  });

  it('begin with that of a jump host', async () => {
    await offer(['behind1'], false);
    assert.deepEqual(jump.offers, []);
    assert.deepEqual((await offer(['behind1', 'behind2'])).result, { isComplete: true, questions: 2 });
    assert.equal(known(), lineOf(jump, jumpKey) + lineOf(server, key));
  });

  it('end with a jump host whose key no file keeps', async () => {
    assert.deepEqual((await offer(['forgetful'])).result, { isComplete: false, questions: 1 });
    assert.equal(existsSync(place.path('global')), false);
  });

  /** Runs `init` with the spec's ssh_config. With answers it has a terminal. */
  async function init(folder: string, flags: string, answers?: readonly string[]) {
    const { argv, options } = place.commandLine(
      ...`init ${folder} --template rabbitmq --proxies a --vip 192.0.2.200 ${flags}`.split(' '),
    );
    const line = argv.map(quote).join(' ');
    const path = `${place.path('bin')}:${process.env['PATH']}`;
    const how = { ...options, env: { ...options.env, HOME: place.folder, PATH: path } };
    const child = answers
      ? spawn('script', ['-qec', line, '/dev/null'], how)
      : spawn('sh', ['-c', line], how);
    let shown = '';
    let answered = 0;
    child.stderr.resume();
    child.stdout.on('data', (chunk) => {
      shown += chunk;
      if (shown.split(/, as in |Trust these/).length - 1 > answered)
        child.stdin.write(`${answers?.[answered++]}\r`);
    });
    const [code] = await once(child, 'close');
    assert.ok(existsSync(place.path(`${folder}/site.ts`)), shown);
    return code;
  }

  it('are saved after a yes on a terminal', async () => {
    assert.equal(await init('asked', '--brokers a', ['', 'y']), 0);
    assert.equal(known(), lineOf(server, key));
    assert.match(readFileSync(place.path('asked/inventory.yml'), 'utf8'), /# ansible_user/);
  });

  it('are read without a terminal only with --accept-new, whose exit code tells of a host that is down', async () => {
    const { connections } = server;
    assert.equal(await init('quiet', '--brokers a'), 0);
    assert.equal(server.connections, connections);
    assert.equal(await init('accepted', '--brokers a,down --accept-new'), 4);
    assert.equal(known(), lineOf(server, key));
  });
});

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { command } from '../hosts/support/lab.ts';

describe('npm run test:platform @ci', () => {
  let directory: string;
  let contacts = 0;
  const server = createServer((socket) => {
    contacts += 1;
    socket.end('no SSH here\n');
  });
  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-platform-'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
  });
  after(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });

  /** Runs the command for a declared host and a second one, both on the server above. */
  function start(second: object, ...args: readonly string[]) {
    const { port } = server.address() as AddressInfo;
    const vars = { ansible_host: '127.0.0.1', ansible_port: port, ansible_user: 'ops' };
    const hosts = { spare: { ts_play_disposable: true }, second };
    writeFileSync(join(directory, 'hosts.yml'), JSON.stringify({ all: { hosts, vars } }));
    const npm = ['npm', '--prefix', packageRoot, 'run', '--silent', 'test:platform', '--'];
    contacts = 0;
    return command([...npm, '-i', 'hosts.yml', ...args], { cwd: directory, env: { HOME: directory } });
  }

  const declared = { ts_play_disposable: true };
  for (const [title, second, error, ...args] of [
    ['a host without the declaration', {}, /not declared disposable.*host second.*ts_play_disposable: true/s],
    ['a declaration that is false', { ts_play_disposable: 'no' }, /not declared disposable/],
    ['another connection than SSH', { ...declared, ansible_connection: 'docker' }, /need SSH/],
    ['a password login', { ...declared, ansible_password: 'pw-123456' }, /log in with a key/],
    ['a login that the tests remove', { ...declared, ansible_user: 'sysadmin' }, /remove the account/],
    ['a login without root', { ...declared, ansible_become: false }, /need root/],
    ['a proxy', { ...declared, ansible_ssh_common_args: '-o ProxyCommand=false' }, /log in through/],
    ['an invalid virtual IP', declared, /not an IPv4 address/, '--vip', 'mq'],
  ] as const)
    it(`refuses ${title} before it contacts any host${title.includes('declaration') ? '' : ' @full'}`, async () => {
      const { code, stdout, stderr } = await start(second, ...args);
      assert.match(stderr, error);
      assert.deepEqual({ code, stdout, contacts }, { code: 1, stdout: '', contacts: 0 });
    });

  it('contacts declared hosts, and prints no row if it cannot log in @full', async () => {
    const { code, stdout } = await start(declared);
    assert.deepEqual([code, stdout, contacts > 0], [1, '', true]);
  });
});

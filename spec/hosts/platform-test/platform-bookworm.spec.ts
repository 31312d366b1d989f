import assert from 'node:assert/strict';
import { HOST, onLab } from './on-lab.ts';

/** The login's sudo rule is in the file that the server template overwrites. The network is that of the workflow's runners. */
const PREPARE = `echo 'Port 2222' >/etc/ssh/sshd_config.d/port.conf; systemctl restart ssh
echo 'plain ALL=(ALL) ALL' >/etc/sudoers.d/admin; echo plain:pw-123456 | chpasswd
ip link add cluster0 type veth peer name cluster1
ip address add 203.0.113.11/24 dev cluster0
ip link set cluster0 up; ip link set cluster1 up`;

describe('npm run test:platform on Debian 12 @full', function () {
  this.timeout('20m');
  const testPlatform = onLab('bookworm', [HOST], PREPARE);
  const vip = ['--vip', '203.0.113.200/24'];

  it('runs some tests with a new host key, another port and a password for sudo', async () => {
    const login = { ansible_user: 'plain', ansible_port: 2222, ansible_become_password: 'pw-123456' };
    const vars = { ...login, ansible_ssh_common_args: '-o UserKnownHostsFile=new_hosts' };
    const tests = 'packageFiles|take back|sets up the admin|is built';
    const row = await testPlatform(vars, ...vip, '--accept-new', '-g', tests);
    assert.match(row, /\| passed in part with .* RabbitMQ 3\.10\.8: 1 passed, 3 not run\. \|$/);
  });

  it('passes all tests on the same host afterwards', async () => {
    const row = await testPlatform({ ansible_user: 'root', ansible_port: 2222 }, ...vip);
    assert.match(row, /^\| Debian GNU\/Linux 12, \w+ \| passed with .* on 1 host with RabbitMQ 3\.10/);
    assert.doesNotMatch(row, /not applicable|not run/);
  });
});

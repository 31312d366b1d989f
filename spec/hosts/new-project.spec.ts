import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterTemplate } from '../../roles/program/cluster-template.ts';
import { ADMIN_CURL } from './support/cluster.ts';
import { lab, on, play, troubles } from './support/lab.ts';
import { assertUnchanged, succeeded } from './support/outcomes.ts';

const HOST = 'hadoop001';

describe('the inventory of init, on an empty host with RabbitMQ 4 @full', function () {
  this.timeout('10m');
  this.bail(true);

  const directory = mkdtempSync(join(tmpdir(), 'ts-play-new-'));
  const inventory = join(directory, 'inventory.yml');
  const run = (playbook: string, vars: object = {}, ...args: readonly string[]) => {
    const all = { ansible_connection: 'lab', rabbit_admin_password: 'lab-admin-password', ...vars };
    return play(`playbooks/${playbook}`, ['-e', JSON.stringify(all), ...args], { inventory });
  };
  const starts = () => on(HOST, "journalctl -u rabbitmq-server | grep -c 'systemd.*: Starting ' || :");
  const publicPorts = () =>
    on(
      HOST,
      'echo $(for p in 4369 15672 15692 25672; do bash -c ": </dev/tcp/198.51.100.7/$p" 2>/dev/null && echo $p; done)',
    );

  before(async () => {
    writeFileSync(
      inventory,
      clusterTemplate.contentOf({ brokers: HOST, user: 'root', vip: '192.0.2.200/24' }).inventory,
    );
    await lab('down');
    await lab('up', '--hosts', '1', '--image', 'forky');
    await on(
      HOST,
      `set -e
timeout 280 systemctl is-system-running --wait
DEBIAN_FRONTEND=noninteractive apt-get -qy purge rabbitmq-server
rm -rf /var/lib/rabbitmq /etc/rabbitmq
ip address add 198.51.100.7/32 dev lo
printf '127.0.0.1 localhost\\n127.0.1.1 ${HOST}\\n' >/etc/hosts`,
    );
  });
  after(async () => {
    rmSync(directory, { recursive: true });
    await lab('down');
  });

  it('boots the broker once, even if the first run fails after the installation', async () => {
    const before = Number(await starts());
    assert.match(troubles(await run('site.ts', { rabbit_config_advanced: '[oops].' })), /not valid/);
    assert.equal(await on(HOST, 'systemctl show -p ActiveState --value rabbitmq-server'), 'inactive');
    succeeded(await run('site.ts'));
    assert.equal(Number(await starts()), before + 1);
    assert.doesNotMatch(await on(HOST, 'systemctl cat rabbitmq-server'), /ConditionPathExists/);
    assertUnchanged(await run('site.ts'));
  });

  it('lets status.ts name only the queues that drop redelivered messages', async () => {
    const put = (path: string, body: object) =>
      on(HOST, `${ADMIN_CURL} -sSf -X PUT -d '${JSON.stringify(body)}' http://192.0.2.11:15672/api/${path}`);
    await put('policies/%2F/own', { pattern: '^own', priority: 9, definition: { 'max-length': 9 } });
    const limit = { 'x-delivery-limit': 3 };
    const routed = { ...limit, 'x-dead-letter-exchange': '' };
    // The replication policy parks dead letters, and an operator policy lifts the default limit of `own`.
    const queues = { plain: {}, limited: limit, own: {}, 'own-limited': limit, 'own-routed': routed };
    for (const [name, given] of Object.entries(queues))
      await put(`queues/%2F/${name}`, { durable: true, arguments: given });
    const [, names = ''] = /no dead-letter exchange: (.*?);/.exec((await run('status.ts')).stdout) ?? [];
    assert.equal(names, 'own-limited');
    await on(HOST, 'rabbitmqctl -q delete_queue own-routed');
  });

  it('moves the private ports of a running broker, also after its old address is gone', async () => {
    const addresses = () =>
      on(HOST, "ss -Hltn | grep -oE '192[0-9.]+:(4369|15672|25672)' | cut -d: -f1 | sort | uniq -c");
    await on(HOST, 'ip address add 192.0.2.77/24 dev eth0');
    succeeded(await run('site.ts', { rabbit_cluster_address: '192.0.2.77' }));
    assert.equal(await addresses(), '3 192.0.2.77');
    await on(HOST, 'ip address del 192.0.2.77/24 dev eth0');
    succeeded(await run('site.ts'));
    assert.equal(await addresses(), '3 192.0.2.11');
  });

  it('closes ports that are open although all files are right', async () => {
    const [dropIn, open] = [
      '/etc/systemd/system/epmd.socket.d/50-ts-play.conf',
      '/etc/rabbitmq/conf.d/99-open.conf',
    ];
    await on(
      HOST,
      `set -e
systemctl stop rabbitmq-server epmd.socket epmd.service
mkdir -p /etc/rabbitmq/conf.d
mv ${dropIn} /root/saved; echo 'management.tcp.ip = 0.0.0.0' >${open}
systemctl daemon-reload; systemctl start epmd.socket rabbitmq-server
mv /root/saved ${dropIn}; rm ${open}`,
    );
    assert.equal(await publicPorts(), '4369 15672');
    succeeded(await run('site.ts'));
    assert.equal(await publicPorts(), '');
  });

  it('opens and closes the administrative ports of a running broker', async () => {
    assert.equal(await publicPorts(), '');
    const keys = ['distribution.listener.interface', 'management.tcp.ip', 'prometheus.tcp.ip'];
    const open = Object.fromEntries(keys.map((key) => [key, '0.0.0.0']));
    succeeded(await run('site.ts', { rabbit_config_settings: open }));
    assert.equal(await publicPorts(), '4369 15672 15692 25672');
    await on(HOST, `printf '127.0.0.1 localhost\\n127.0.1.1 ${HOST}\\n' >/etc/hosts`);
    succeeded(await run('site.ts', {}, '--role', 'rabbit-config'));
    assert.equal(await publicPorts(), '');
    await on(HOST, 'rabbitmqctl -q await_startup');
  });

  it('lets the package start the broker in a run without the role rabbit-join', async () => {
    await on(
      HOST,
      'DEBIAN_FRONTEND=noninteractive dpkg --purge --force-all rabbitmq-server; rm -rf /var/lib/rabbitmq /etc/rabbitmq',
    );
    succeeded(await run('site.ts', { rabbit_pin_series: false }, '--role', 'erlang-cookie'));
    assert.equal(await on(HOST, 'systemctl is-active rabbitmq-server'), 'active');
  });
});

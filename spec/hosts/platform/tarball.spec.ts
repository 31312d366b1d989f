import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostCommand } from '../../../lib/extras/lab/inside.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { FRONT_PORT, PROXIES, VIP, vipHolders } from '../support/cluster.ts';
import { command, LAB, lab, on, play, troubles } from '../support/lab.ts';
import { assertRejected, assertUnchanged, succeeded } from '../support/outcomes.ts';
import { folder } from '../tasks/world.ts';
import { inventoryWithout } from './inventory.ts';

const [FIRST, SECOND] = PROXIES;
const HOME = '/usr/app/rabbitmq';

/** Turns the package into what RabbitMQ's generic tarball contains, and starts that as the user. */
const unpacked = (user: string, env: string) => `set -e
systemctl mask -q rabbitmq-server; systemctl kill -s KILL rabbitmq-server || :; systemctl stop rabbitmq-server
mkdir -p /usr/app; cp -aL /usr/lib/rabbitmq/lib/rabbitmq_server-* ${HOME}
rm -rf /usr/lib/rabbitmq /usr/sbin/rabbitmq* /var/lib/rabbitmq /etc/rabbitmq; userdel -f rabbitmq
sed -i 's|^SYS_PREFIX=.*|SYS_PREFIX=$RABBITMQ_HOME|' ${HOME}/sbin/rabbitmq-defaults
mkdir -p ${HOME}/etc/rabbitmq; echo ${env} >${HOME}/etc/rabbitmq/rabbitmq-env.conf; chown -R ${user} ${HOME}
systemd-run -q --uid ${user} -p RemainAfterExit=yes ${HOME}/sbin/rabbitmq-server start -detached
timeout 300 sh -c 'until grep -rqs "startup complete" ${HOME}/var/log; do sleep 1; done'`;

/** The image of the brokers offers no firewall. */
async function installUfw(): Promise<void> {
  const [status, debs] = [join(folder, 'status'), join(folder, 'ufw')];
  writeFileSync(status, `${await on(FIRST, 'cat /var/lib/dpkg/status')}\n`);
  const fetched = await command([
    'sh',
    `${packageRoot}/spec/hosts/by-hand/fetch.sh`,
    'bookworm',
    status,
    debs,
    'ufw',
  ]);
  assert.equal(fetched.code, 0, fetched.stderr);
  for (const host of PROXIES) {
    const untar = await hostCommand(LAB, host, ['tar', '-xC', '/srv']);
    const copied = await command(['sh', '-c', 'tar -cC "$0" . | nsenter "$@"', debs, ...untar]);
    assert.equal(copied.code, 0, copied.stderr);
    await on(host, 'dpkg -i /srv/*.deb && ufw allow 22/tcp && ufw default reject && ufw --force enable');
  }
}

describe('brokers from a tarball, started by hand, behind firewalls @full', function () {
  this.timeout('10m');
  const run = (name: string, vars: object = {}) =>
    play(`${packageRoot}/playbooks/${name}.ts`, ['-e', JSON.stringify(vars)], {
      inventory: inventoryWithout('345'),
    });
  const managed = {
    rabbit_firewall: 'manage',
    rabbit_service: 'keep',
    // These brokers read the rabbitmq.conf of their tarball.
    rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'],
  };
  const pids = () => Promise.all(PROXIES.map((host) => on(host, 'pgrep -x beam.smp')));

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '2');
    await Promise.all([
      on(FIRST, unpacked('root', '')),
      on(SECOND, unpacked('plain', 'NODENAME=hare')),
      installUfw(),
    ]);
  });
  after(() => lab('down'));

  it('names all that is closed, and the broker of an ordinary user, before any change', async () => {
    const played = await run('site');
    for (const text of [
      '25672/tcp from 192.0.2.12',
      ' 5672/tcp from 192.0.2.11',
      '5673/tcp',
      'vrrp from',
      'runs as plain',
    ])
      assert.ok(troubles(played).includes(text), `${text}\n${troubles(played)}`);
    assertRejected(played);
  });

  it('joins them and sets the policy without a restart', async () => {
    const before = await pids();
    succeeded(await run('site', managed));
    assert.deepEqual(await pids(), before);
    const said = await on(
      FIRST,
      `HOME=/root ${HOME}/sbin/rabbitmqctl eval '{rabbit_nodes:all_running(), rabbit_policy:list()}.'`,
    );
    assert.match(said, /hare@hadoop002.*ha-mode/s);
    assertUnchanged(await run('site', managed));
  });

  it('opens only the front port to other machines', async () => {
    assert.equal((await vipHolders()).length, 1);
    const open = `for port in 4369 5672 ${FRONT_PORT} 8100 15672 25672; do if (: </dev/tcp/${VIP}/$port); then echo $port; fi; done`;
    assert.equal(await lab('enter', '--', 'bash', '-c', open), String(FRONT_PORT));
  });

  it('reports and adopts them', async () => {
    const status = await run('status');
    assert.match(status.stdout, /hare@hadoop002/);
    assert.doesNotMatch(status.stdout, /stopped|Erlang cookie of|can't connect|does not answer/);
    assert.match(succeeded(await run('adopt')).stdout, /rabbit_service: keep +# the broker runs as/);
  });

  it('refuses to restart them', async () => {
    assert.match(
      troubles(await run('restart-rolling')),
      /runs as root from \/usr\/app\/rabbitmq, without the service/,
    );
  });
});

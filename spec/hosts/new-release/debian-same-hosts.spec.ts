import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { reports } from '../migration/support/playbooks.ts';
import { ADMIN_CURL, brokerVersions } from '../support/cluster.ts';
import { useRelease } from '../support/debian-packages.ts';
import { lab, on, troubles, tsPlay } from '../support/lab.ts';
import { assertServesClient } from '../support/load/load.ts';
import { assertRejected, assertUnchanged, changedTasks } from '../support/outcomes.ts';
import { packagedProject } from './project.ts';

const HOSTS = ['hadoop001', 'hadoop002'] as const;
const [FIRST, SECOND] = HOSTS;
const UPGRADE = 'DEBIAN_FRONTEND=noninteractive apt-get -qy -o Dpkg::Options::=--force-confold dist-upgrade';

const api = (method: string, path: string, body: object) =>
  on(
    FIRST,
    `${ADMIN_CURL} -fsS -H content-type:application/json -X ${method} http://192.0.2.11:15672/api/${path} -d '${JSON.stringify(body)}'`,
  );

async function reboot(host: string): Promise<void> {
  await on(host, 'systemctl stop rabbitmq-server; sync');
  await lab('kill', host);
  await lab('start', host);
}

/** The shell commands that the runbook's procedure runs on the brokers. */
function runbookCommands(): readonly string[] {
  const runbook = readFileSync(join(packageRoot, 'docs/rabbitmq/upgrades.md'), 'utf8');
  const [section = ''] = /^## Rebuild the same hosts\n.*?^```$/ms.exec(runbook) ?? [];
  return [...section.matchAll(/^npx ts-play exec brokers -b -- '(.*)'$/gm)].map(([, script = '']) => script);
}

describe('from Debian 12 to 13 on the same hosts @full', function () {
  this.timeout('20m');
  this.bail(true);
  const { directory, inventory, setGroups, run, succeeds } = packagedProject();
  const backups = join(directory, 'backups');

  before(async () => {
    await lab('up', '--hosts', '2');
    await useRelease([FIRST], 'bookworm');
    setGroups({ brokers: HOSTS, proxies: [FIRST] });
    await succeeds('site');
    await api('PUT', 'vhosts/shop', {});
    await api('PUT', 'users/app', { password: 'app-password', tags: '' });
    await api('PUT', 'policies/shop/limits', {
      pattern: '.*',
      definition: { 'ha-mode': 'all', 'max-length': 77 },
    });
    await api('PUT', 'queues/shop/orders', { durable: true });
    await api('POST', 'exchanges/shop/amq.default/publish', {
      properties: { delivery_mode: 2 },
      routing_key: 'orders',
      payload: 'left behind',
      payload_encoding: 'string',
    });
    await useRelease(HOSTS, 'trixie', 'dist-upgrade');
  });

  it('rejects a rolling upgrade, and advises no version that Debian lacks', async () => {
    const rejected = await run('upgrade-rolling');
    assert.match(troubles(rejected), /3\.10\.8 can't be upgraded directly to 4\.0\.5.*blue-green\.ts/);
    assert.doesNotMatch(troubles(rejected), /to 3\.1[123]|migrate-queues/);
    assertRejected(rejected);
  });

  it('keeps RabbitMQ and Erlang through a release upgrade', async () => {
    await on(SECOND, UPGRADE);
    await reboot(SECOND);
    await succeeds('start-cluster');
    assert.match(await on(SECOND, 'cat /etc/debian_version; dpkg-query -W erlang-base'), /^13\..*\t1:25\./s);
    assert.deepEqual(await brokerVersions(HOSTS), ['3.10.8', '3.10.8']);
  });

  it('quotes the cause if a broker was upgraded without the pin', async () => {
    await on(SECOND, `rm /etc/apt/preferences.d/ts-play-rabbitmq; ! ${UPGRADE}`);
    assert.match(
      reports(await run('status')),
      /rabbitmq-server\.log says: .*required feature flag not enabled/,
    );
    assert.match(troubles(await run('site')), /The log says: .*required feature flag not enabled/);
  });

  it('rebuilds the cluster with the commands of the runbook', async () => {
    await succeeds('backup', '--to', backups);
    await succeeds('stop-cluster');
    assert.equal(runbookCommands().length, 2);
    for (const script of runbookCommands()) {
      const { code, stdout, stderr } = await tsPlay(['exec', 'brokers', '-i', inventory, '-b', '--', script]);
      assert.equal(code, 0, stdout + stderr);
    }
    await Promise.all(HOSTS.map((host) => on(host, UPGRADE)));
    for (const host of HOSTS) await reboot(host);
    await succeeds('site');
    assert.match(
      (await succeeds('restore', '--from', backups)).stdout,
      /rejects mirrored queues.*policy limits on shop/,
    );
    await succeeds('migrate-queues');
    assert.deepEqual(await brokerVersions(HOSTS), ['4.0.5', '4.0.5']);
  });

  it('has the users, limits and replicated queues, but leaves the messages in the old data', async () => {
    await on(SECOND, 'rabbitmqctl -q authenticate_user app app-password');
    const queues = await on(
      SECOND,
      'rabbitmqctl -q list_queues -p shop name type messages effective_policy_definition members',
    );
    assert.match(queues, /^orders\tquorum\t0\t.*max-length\D+77.*hadoop00.*hadoop00/m);
    await on(FIRST, "grep -rq 'left behind' /var/lib/rabbitmq/mnesia/debian12");
    await assertServesClient({ type: 'quorum', startWithin: 3 });
  });

  it('pins the new series, and leaves only policies to site.ts', async () => {
    assert.match(await on(FIRST, 'cat /etc/apt/preferences.d/ts-play-rabbitmq'), / 4\.0\.x.* 27\.x/s);
    // The restored virtual host lacks the policies of RabbitMQ 4.
    assert.deepEqual(
      changedTasks(await succeeds('site')).filter((task) => !task.includes('| ha-policy |')),
      [],
    );
    assertUnchanged(await succeeds('site'));
  });
});

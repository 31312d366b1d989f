import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { until } from '../../support/polling.ts';
import { publicPorts } from '../defaults/support.ts';
import { BROKERS, type ClusterStatus, rabbit, untilBackendsUp, waitForBoot } from '../support/cluster.ts';
import { copyPackages, INSTALL_COPIED } from '../support/debian-packages.ts';
import { describeHosts, inventoryPath, remove, succeeds } from '../support/init-cluster.ts';
import { on, type Played } from '../support/lab.ts';
import { assertUnchanged, changedTasks } from '../support/outcomes.ts';

const [FIRST, SECOND, THIRD] = BROKERS;
const TEMPLATE = '/etc/cloud/templates/hosts.debian.tmpl';
const REWRITE = 'cloud-init single --name update_etc_hosts --frequency always >/dev/null';

/** The user data is that of a Proxmox guest. The other modules would change the lab's disks, network and SSH keys. */
const install = (host: string) => `set -e
mkdir -p /etc/cloud/cloud.cfg.d /var/lib/cloud/seed/nocloud
cat >/etc/cloud/cloud.cfg.d/99_lab.cfg <<'END'
datasource_list: [ NoCloud ]
network: { config: disabled }
cloud_init_modules: [update_etc_hosts]
cloud_config_modules: []
cloud_final_modules: []
END
cd /var/lib/cloud/seed/nocloud
echo 'instance-id: ${host}' >meta-data
printf '#cloud-config\\nhostname: ${host}\\nmanage_etc_hosts: true\\nfqdn: ${host}${host === SECOND ? '' : '.example.com'}\\n' >user-data
${INSTALL_COPIED}
cloud-init init --local >/dev/null; cloud-init init >/dev/null`;

/** The first address in the order of /etc/hosts, as Erlang gets it. `ahosts` would sort a loopback address first. */
const addressOf = (host: string, name: string) =>
  on(host, `getent -s files hosts ${name} | sed 's/ .*//; q'`);

/** The address of the third broker on each host, after cloud-init has rewritten /etc/hosts. */
const afterRewrite = (hosts: readonly string[]) =>
  Promise.all(hosts.map((host) => on(host, REWRITE).then(() => addressOf(host, THIRD))));

const edits = (played: Played) => changedTasks(played).filter((task) => task.includes(TEMPLATE));

describe('brokers under cloud-init @full', function () {
  this.timeout('15m');

  before(async () => {
    await describeHosts('bookworm', BROKERS);
    await copyPackages(BROKERS, ['cloud-init']);
    await Promise.all(BROKERS.map((host) => on(host, install(host))));
    assert.deepEqual(await afterRewrite(BROKERS), ['', '', '127.0.1.1']);
  });
  after(remove);

  it('get their names in the template, as check mode predicts', async () => {
    const predicted = await succeeds('site.ts', '--check');
    const built = await succeeds('site.ts');
    assert.equal(edits(built).length, 9);
    assert.deepEqual(edits(predicted), edits(built));
    const warnings = built.events.flatMap((event) => (event.type === 'warning' ? event.text : []));
    assert.doesNotMatch(warnings.join('\n'), /cloud-init/);
  });

  it('are a cluster with private ports after a reboot of all hosts', async () => {
    const reboot = "echo '# before the reboot' >>/etc/hosts; systemd-run -q --on-active=1 systemctl reboot";
    await Promise.all(BROKERS.map((host) => on(host, reboot)));
    for (const host of BROKERS) {
      const read = () => on(host, 'cat /etc/hosts').catch(() => '');
      await until(read, (text) => text !== '' && !text.includes('before the reboot'), 240);
    }
    await waitForBoot(BROKERS);
    for (const host of BROKERS) {
      const { running_nodes } = await rabbit<ClusterStatus>(host, 'cluster_status');
      assert.deepEqual(
        [...running_nodes].sort(),
        BROKERS.map((name) => `rabbit@${name}`),
      );
      assert.equal(await publicPorts(host), '', host);
    }
    assert.equal(await on(FIRST, 'hostname -f'), `${FIRST}.example.com`);
    await untilBackendsUp();
    assertUnchanged(await succeeds('site.ts'));
  });

  it('keep a new address', async () => {
    await on(
      THIRD,
      "ip address add 192.0.2.113/24 dev $(ip -o -4 address | awk '/192.0.2.13/ { print $2 }')",
    );
    const folder = join(dirname(inventoryPath()), 'host_vars');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, `${THIRD}.yml`), 'rabbit_cluster_address: 192.0.2.113\n');
    await succeeds('site.ts');
    assert.deepEqual(await afterRewrite(BROKERS), Array(3).fill('192.0.2.113'));
    assert.doesNotMatch(await on(THIRD, `cat ${TEMPLATE}`), /192\.0\.2\.13/);
  });

  it('lose the name of a broker that leaves, and get it when it is added', async () => {
    const predicted = await succeeds('scale-in.ts', '--node', THIRD, '--check');
    assert.deepEqual(edits(predicted), edits(await succeeds('scale-in.ts', '--node', THIRD)));
    assert.deepEqual(await afterRewrite([FIRST, SECOND]), ['', '']);
    await succeeds('scale-out.ts', '--node', THIRD);
    assert.deepEqual(await afterRewrite(BROKERS), Array(3).fill('192.0.2.113'));
  });
});

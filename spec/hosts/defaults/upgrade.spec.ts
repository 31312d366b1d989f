import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { REMOVED_VARIABLES } from '../../../roles/domain/removed-variables.ts';
import { BROKERS, FRONT_PORT, PROXIES, untilBackendsUp, VIP, waitForBoot } from '../support/cluster.ts';
import { command, LAB, lab, on, play, tasksWith, tsPlay } from '../support/lab.ts';
import { underLoad } from '../support/load/load.ts';
import { assertUnchanged, succeeded } from '../support/outcomes.ts';
import { addClusterNetwork } from '../support/two-networks.ts';
import { onBrokers, publicPorts, starts } from './support.ts';

const { buildRelease } = await import(join(packageRoot, 'spec/compat/release.mjs'));

/** 0.5.0 */
const RELEASE = 'd823ab28';
const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');
const ADDRESSES = BROKERS.map((host, at) => [host, `192.0.2.${11 + at}`] as const);
const LOGINS = {
  ansible_connection: 'lab',
  rabbit_admin_password: 'lab-admin-password',
  haproxy_stats_password: 'lab-stats-password',
  keepalived_auth_pass: 'lab-vrrp',
};
const MINIMAL = {
  brokers: { hosts: Object.fromEntries(ADDRESSES.map(([host, ansible_host]) => [host, { ansible_host }])) },
  proxies: { hosts: Object.fromEntries(PROXIES.map((host) => [host, null])) },
  all: {
    vars: {
      ansible_user: 'root',
      keepalived_vips: [`${VIP}/24`],
      haproxy_install: 'package',
      keepalived_install: 'package',
    },
  },
};
/** The default virtual host, and one that the inventory does not know. */
const VHOSTS = ['%2F', 'manual'];

/** The result of declaring each kind of queue in each virtual host. */
async function declarations(prefix: string): Promise<Readonly<Record<string, unknown>>> {
  const script = new URL('../support/declare-kinds.ts', import.meta.url).pathname;
  const results: Record<string, unknown> = {};
  for (const vhost of VHOSTS) {
    const url = `amqp://admin@${VIP}:${FRONT_PORT}/${vhost}`;
    const args = ['lab', 'enter', '--name', LAB, '--', process.execPath, script, url, prefix];
    const { code, stdout, stderr } = await tsPlay(args, { stdin: LOGINS.rabbit_admin_password });
    assert.equal(code, 0, stderr);
    for (const [kind, result] of Object.entries(JSON.parse(stdout))) results[`${vhost} ${kind}`] = result;
  }
  return results;
}

/** The brokers of `init` have today's settings already, and need no restart. */
const CLUSTERS = [
  { image: 'trixie', origin: 'minimal', networks: 1, restarts: 1, asked: ['queue_outage'] },
  { image: 'trixie', origin: 'init', networks: 1, restarts: 0, asked: [] },
  {
    image: 'bookworm',
    origin: 'minimal',
    networks: 2,
    restarts: 1,
    asked: ['closing_ports', 'queue_outage'],
  },
  { image: 'bookworm', origin: 'init', networks: 1, restarts: 0, asked: [] },
] as const;

/** Makes the brokers reach each other in another network than that of SSH and the virtual IP. */
async function separateReplication(): Promise<void> {
  await addClusterNetwork(BROKERS);
  await onBrokers(`text=$(sed 's/^192.0.2.1/198.51.100.1/' /etc/hosts); echo "$text" >/etc/hosts`);
}

for (const { image, origin, networks, restarts, asked } of CLUSTERS)
  describe(`the upgrade of a cluster that 0.5.0 built on ${image} from the ${origin} inventory @full`, function () {
    this.timeout('20m');
    this.bail(true);

    let folder: string;
    let working: readonly string[];
    const inventory = () => join(folder, 'inventory.yml');
    const site = (...args: readonly string[]) =>
      play(join(packageRoot, 'playbooks/site.ts'), args, { inventory: inventory() });

    before(async () => {
      const release: string = buildRelease(RELEASE);
      const released = async (...args: readonly string[]) => {
        const { code, stdout, stderr } = await command([process.execPath, 'lib/bin.mjs', ...args], {
          cwd: release,
        });
        assert.equal(code, 0, stdout + stderr);
      };
      folder = mkdtempSync(join(tmpdir(), 'ts-play-upgrade-'));
      await lab('down');
      await lab('up', '--hosts', '3', '--image', image, '--profile', PROFILE);
      await waitForBoot(BROKERS);
      if (networks === 2) await separateReplication();
      const hosts = `--brokers ${ADDRESSES.map((each) => each.join('='))} --proxies ${PROXIES} --vip ${VIP}/24`;
      const init = `init ${folder} --template rabbitmq --install package --no-host-keys --user root ${hosts}`;
      if (origin === 'init') await released(...init.split(' '));
      else writeFileSync(inventory(), JSON.stringify(MINIMAL));
      mkdirSync(join(folder, 'group_vars/all'), { recursive: true });
      writeFileSync(join(folder, 'group_vars/all/vault.yml'), JSON.stringify(LOGINS));
      await released('playbooks/site.ts', '-i', inventory(), '-e', `lab_name=${LAB}`);
      await on(
        BROKERS[0],
        "rabbitmqctl add_vhost manual && rabbitmqctl set_permissions -p manual admin '.*' '.*' '.*'",
      );
      await untilBackendsUp();
      working = Object.entries(await declarations('old')).flatMap(([kind, result]) =>
        result === 'ok' ? kind : [],
      );
      // The upgrade step for the inventory.
      const removed = new RegExp(`^ *(${Object.keys(REMOVED_VARIABLES).join('|')}):.*\n`, 'gm');
      writeFileSync(inventory(), readFileSync(inventory(), 'utf8').replaceAll(removed, ''));
    });
    after(async () => {
      rmSync(folder, { recursive: true });
      await lab('down');
    });

    let answers: readonly string[];

    it('loses no message, and keeps no client waiting for more than 5 s', async () => {
      const before = await starts();
      await underLoad(
        async () => {
          let run = await site();
          const reasons = run.events.flatMap((event) => (event.type === 'gate' ? event.reasons : []));
          answers = reasons.join('\n').match(/rabbit_allow_\w+(?=: true)/g) ?? [];
          if (answers.length > 0) {
            assert.deepEqual(tasksWith('changed', run), []);
            run = await site(...answers.flatMap((name) => ['-e', `${name}=true`]));
          }
          succeeded(run);
        },
        { type: 'quorum', maxWait: 5 },
      );
      assert.deepEqual(
        await starts(),
        before.map((count) => count + restarts),
      );
    });

    it('has asked once, and only for what it interrupts', () =>
      assert.deepEqual(
        answers,
        asked.map((name) => `rabbit_allow_${name}`),
      ));

    it('lets every declaration succeed that succeeded before', async () => {
      assert.ok(working.length > 16, working.join());
      for (const prefix of ['old', 'new']) {
        const now = await declarations(prefix);
        assert.deepEqual(
          working.flatMap((kind) => (now[kind] === 'ok' ? [] : `${prefix} ${kind}: ${now[kind]}`)),
          [],
        );
      }
    });

    it('binds the administrative ports to the addresses at which the brokers have reached each other', async () => {
      const subnet = networks === 2 ? '198.51.100' : '192.0.2';
      assert.deepEqual(
        await onBrokers("ss -Hltn 'sport = :25672' | awk '{ print $4 }'"),
        BROKERS.map((_, at) => `${subnet}.${11 + at}:25672`),
      );
      for (const host of BROKERS) assert.equal(await publicPorts(host), '', host);
    });

    it('needs no consent and no further change afterwards', async () => {
      // The queues of the last declarations may need their policies.
      succeeded(await site());
      assertUnchanged(await site());
    });
  });

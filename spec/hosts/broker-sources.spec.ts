import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { NEW, OLD, offerErlangUpdate, type Sources, serveSources } from './support/broker-sources.ts';
import { BROKERS, brokerVersions, freshLab, rabbit } from './support/cluster.ts';
import { LAB, lab, on, type Played, play, SITE, troubles } from './support/lab.ts';
import { assertRejected, changedTasks } from './support/outcomes.ts';

const SINGLE = 'hadoop004';
const HOSTS = [...BROKERS, SINGLE];

const gateReasons = ({ events }: Played) =>
  events.flatMap((event) => (event.type === 'gate' ? event.reasons : [])).join('\n');

describe('a broker from another source than the distribution @full', function () {
  this.timeout('8m');

  let folder: string;
  let sources: Sources & { readonly close: () => void };
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-sources-'));
    await freshLab(HOSTS);
    sources = await serveSources(SINGLE, '192.0.2.14');
    await Promise.all(HOSTS.map(withoutBroker));
  });
  after(async () => {
    sources?.close();
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  /** The hosts of the lab have the distribution's broker, with its Erlang. */
  const withoutBroker = (host: string) =>
    on(
      host,
      'systemctl kill -s KILL rabbitmq-server; apt-mark unhold rabbitmq-server >/dev/null; apt-get -y purge rabbitmq-server >/dev/null 2>&1; rm -rf /var/lib/rabbitmq',
    );

  function run(
    playbook: string,
    hosts: readonly string[],
    vars: Readonly<Record<string, unknown>>,
    args: readonly string[] = [],
  ) {
    const inventory = join(folder, 'hosts.json.yml');
    const all = {
      vars: {
        ansible_connection: 'lab',
        lab_name: LAB,
        ansible_user: 'root',
        rabbit_admin_password: 'lab-admin-password',
        ha_policy_replication: 'mirrored',
        ...vars,
      },
      children: {
        brokers: { hosts: Object.fromEntries(hosts.map((host) => [host, {}])) },
        proxies: { hosts: {} },
      },
    };
    writeFileSync(inventory, JSON.stringify({ all }));
    return play(playbook, args, { inventory });
  }
  const upgrade = join(packageRoot, 'playbooks', 'upgrade-rolling.ts');

  async function succeeds(played: Promise<Played>): Promise<readonly string[]> {
    return changedTasks(await played);
  }

  it('installs a version from a signed repository, holds it, and upgrades it one broker at a time', async () => {
    const from = (key: string, version: string) => ({
      rabbit_version: version,
      rabbit_source: {
        repositories: [{ name: 'rabbitmq', url: sources.url, key, packages: ['rabbitmq-server'] }],
      },
    });
    const refused = await run(SITE, BROKERS, from(sources.wrongKey, OLD));
    assert.match(gateReasons(refused), /NO_PUBKEY/);
    assertRejected(refused);

    await succeeds(run(SITE, BROKERS, from(sources.key, OLD)));
    assert.deepEqual(await succeeds(run(SITE, BROKERS, from(sources.key, OLD))), []);
    await on(BROKERS[0], 'apt-get update && apt-get -y upgrade');
    assert.deepEqual(await brokerVersions(BROKERS), [OLD, OLD, OLD]);
    assert.match(gateReasons(await run(SITE, BROKERS, from(sources.key, NEW))), /upgrade-rolling\.ts/);

    await on(BROKERS[0], 'rabbitmqctl -q enable_feature_flag all');
    await succeeds(run(upgrade, BROKERS, from(sources.key, NEW)));
    assert.deepEqual(await brokerVersions(BROKERS), [NEW, NEW, NEW]);
    assert.match(await on(BROKERS[0], 'ls /var/lib/ts-play/rabbitmq/definitions'), /^\d+-\d+\.json$/);
    assert.equal(await on(BROKERS[0], 'apt-mark showhold'), 'erlang-base\nrabbitmq-server');
    assert.deepEqual(await succeeds(run(SITE, BROKERS, from(sources.key, NEW))), []);
  });

  it("takes RabbitMQ's own repositories on a host whose distribution has no broker", async () => {
    await on(
      SINGLE,
      'mkdir /root/lists; mv /etc/apt/sources.list* /root/lists; mkdir /etc/apt/sources.list.d; apt-get update',
    );
    const refused = await run(SITE, [SINGLE], {});
    assert.match(
      gateReasons(refused),
      /'rabbitmq-server' has no installation candidate.*\n# group_vars\/brokers\.yml\nrabbit_source: \{ upstream: true, series: '4\.3' \}$/s,
    );
    assertRejected(refused);

    const { url, fingerprint } = sources;
    const from = (version: string, fingerprints?: readonly string[]) => ({
      rabbit_version: version,
      rabbit_source: { upstream: true, mirror: url, keys: url, fingerprints },
    });
    assert.match(gateReasons(await run(SITE, [SINGLE], from(OLD))), /has the key \w{40}, not 0A9AF211/);
    await succeeds(run(SITE, [SINGLE], from(OLD, [fingerprint])));
    assert.deepEqual(await succeeds(run(SITE, [SINGLE], from(OLD, [fingerprint]))), []);
    assert.match(await on(SINGLE, 'apt-cache policy erlang-small'), /Candidate: 1:25\.2\.9-1/);

    const forget = 'rm /etc/apt/*/rabbitmq-upstream*';
    await on(SINGLE, `${forget}; rabbitmqctl -q enable_feature_flag all`);
    await succeeds(run(upgrade, [SINGLE], from(NEW, [fingerprint])));
    assert.deepEqual(await brokerVersions([SINGLE]), [NEW]);
    await on(SINGLE, `${forget}; cp -a /root/lists/. /etc/apt; apt-get update`);
    await withoutBroker(SINGLE);
  });

  it('installs package files with their checksum', async () => {
    const name = `rabbitmq-server_${OLD}-1_all.deb`;
    const from = (sha256 = '') => ({
      rabbit_source: { packages: [{ url: `${sources.url}/${name}`, sha256 }] },
    });
    const refused = await run(SITE, [SINGLE], from('0'.repeat(64)));
    assert.match(troubles(refused), /has sha256 .*, not 0000/);
    assert.equal(await on(SINGLE, 'dpkg -l rabbitmq-server 2>/dev/null | grep -c ^.i || :'), '0');

    await succeeds(run(SITE, [SINGLE], from(sources.sums.get(name))));
    assert.deepEqual(await succeeds(run(SITE, [SINGLE], from(sources.sums.get(name)))), []);
    assert.deepEqual(await brokerVersions([SINGLE]), [OLD]);
  });

  it('installs an update of Erlang alone', async () => {
    await offerErlangUpdate(SINGLE);
    await succeeds(
      run(upgrade, [SINGLE], { rabbit_version: OLD }, [
        '-e',
        '{"packages":["rabbitmq-server","erlang-base"]}',
      ]),
    );
    assert.match(await on(SINGLE, 'dpkg -l erlang-base'), /^hi +erlang-base +\S+\+update /m);
  });

  it('builds a cluster from a tarball, and upgrades it one broker at a time', async () => {
    await Promise.all(BROKERS.map(withoutBroker));
    const from = (version: string) => {
      const name = `rabbitmq-server-generic-unix-${version}.tar`;
      return {
        rabbit_source: { tarball: { url: `${sources.url}/${name}`, sha256: sources.sums.get(name) } },
        rabbit_config_settings: { channel_max: '99' },
      };
    };
    await succeeds(run(SITE, BROKERS, from(OLD)));
    assert.deepEqual(await succeeds(run(SITE, BROKERS, from(OLD))), []);
    const { running_nodes } = await rabbit<{ running_nodes: readonly string[] }>(
      BROKERS[0],
      'cluster_status',
    );
    assert.equal(running_nodes.length, 3);
    assert.equal(
      await on(BROKERS[0], "rabbitmqctl -q eval 'application:get_env(rabbit, channel_max).'"),
      '{ok,99}',
    );

    await on(BROKERS[0], 'rabbitmqctl -q enable_feature_flag all');
    await succeeds(run(upgrade, BROKERS, from(NEW)));
    assert.deepEqual(await brokerVersions(BROKERS), [NEW, NEW, NEW]);
    assert.deepEqual(await succeeds(run(SITE, BROKERS, from(NEW))), []);
  });
});

// What the inventory of `init` rules out: an operator's rabbitmq.conf, a watchdog with only the rejoin loop, and disabled
// feature flags. The proxies of this cluster are compiled.
import assert from 'node:assert/strict';
import { BROKERS, mainPids, PROXIES, partitionHandling, rabbit } from './support/cluster.ts';
import { lab, on, site, tasksWith, troubles } from './support/lab.ts';
import { oldDefaultsLab } from './support/old-defaults.ts';
import { assertAsPredicted, assertUnchanged } from './support/outcomes.ts';
import { run } from './support/rolling.ts';
import { erlang } from './support/sabotages.ts';

const hasLoop = async (host: string) =>
  /true/.test(await on(host, erlang('is_pid(whereis(ts_play_watchdog))')));

describe('a cluster without rabbit_defaults @full', function () {
  this.timeout('15m');

  before(oldDefaultsLab);
  after(() => lab('down'));

  it('keeps the partition handling that an operator has set, and reports it', async () => {
    const conf = '/etc/rabbitmq/rabbitmq.conf';
    const eachDoes = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));
    await eachDoes(`echo 'cluster_partition_handling = autoheal' >${conf}`);
    const config = ['--role', 'rabbit-config'];
    const check = await site([...config, '--check']);
    const played = await site(config);
    assertAsPredicted(played, check);
    assert.deepEqual(
      await partitionHandling(),
      BROKERS.map(() => 'autoheal'),
    );
    const reports = played.events.flatMap((event) => (event.type === 'report' ? [event.text] : []));
    assert.match(
      reports.join(),
      /hadoop001, hadoop002, hadoop003: .* = autoheal in \/etc\/rabbitmq\/rabbitmq\.conf/,
    );
    assert.deepEqual(
      await eachDoes(`cat ${conf}`),
      BROKERS.map(() => 'cluster_partition_handling = autoheal'),
    );
    assertUnchanged(await site(config));
    await eachDoes(`echo 'cluster_partition_handling = ignore' >${conf}`);
    const warned = await site(config);
    assertUnchanged(warned);
    assert.match(
      JSON.stringify(warned.events.filter(({ type }) => type === 'warning')),
      /= ignore in .*pause_minority/,
    );
    await eachDoes(
      `rm ${conf}; rabbitmqctl -q eval 'application:set_env(rabbit, cluster_partition_handling, ignore).'`,
    );
    const back = await site(config);
    assert.equal(back.code, 0, troubles(back));
    assert.deepEqual(
      await partitionHandling(),
      BROKERS.map(() => 'pause_minority'),
    );
  });

  it('names a missing rejoin loop, and adds it without a restart unless the partition handling is kept', async () => {
    const pids = await mainPids('rabbitmq-server', BROKERS);
    await on('hadoop003', erlang('exit(whereis(ts_play_watchdog), kill)'));
    await on(
      'hadoop003',
      'cd /etc/rabbitmq; rm ts-play-watchdog.erl; sed -i /ts-play-watchdog/d rabbitmq-env.conf',
    );
    assert.match((await run('status')).stdout, /hadoop003: a broker that was frozen stays partitioned/);
    const config = ['--role', 'rabbit-config'];
    const kept = await site([...config, '-e', 'rabbit_config_partition_handling=keep']);
    assertUnchanged(kept);
    const played = await site(config);
    assert.equal(played.code, 0, troubles(played));
    assert.deepEqual(await Promise.all(BROKERS.map(hasLoop)), [true, true, true]);
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), pids);
  });

  it('refuses an impossible upgrade, and changes nothing when the cluster has the version already', async () => {
    const refused = await run('upgrade-rolling', ['-e', 'version=4.0.5']);
    assert.equal(refused.code, 2);
    const before = await mainPids('rabbitmq-server', BROKERS);
    const same = await run('upgrade-rolling');
    assert.equal(same.code, 0, troubles(same));
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), before);
    // The broker's package leaves some feature flags disabled, but the next upgrade needs them.
    const flags = await rabbit<readonly { readonly state: string }[]>(
      'hadoop003',
      'list_feature_flags state',
    );
    assert.ok(flags.length > 3 && flags.every(({ state }) => state === 'enabled'), JSON.stringify(flags));
    assertUnchanged(await run('upgrade-rolling'));
  });

  it('returns to an installed build without building it again', async () => {
    const other = [
      '-e',
      'haproxy_flags=["TARGET=linux-glibc","USE_OPENSSL=1","USE_PCRE2=1","USE_SYSTEMD=1"]',
    ];
    const current = () => on(PROXIES[0], 'readlink /usr/app/haproxy/current');
    const before = await current();
    const newer = await site(['--role', 'haproxy-build', ...other]);
    assert.equal(newer.code, 0, troubles(newer));
    assert.notEqual(await current(), before);
    const back = await site(['--role', 'haproxy-build', '-e', `haproxy_use_installed=${before}`]);
    assert.equal(back.code, 0, troubles(back));
    assert.equal(await current(), before);
    assert.deepEqual(
      tasksWith('changed', back),
      PROXIES.flatMap((host) => [
        `${host} | haproxy-build | link /usr/app/haproxy/current → ${before}`,
        `${host} | haproxy-build | reload haproxy`,
      ]).sort(),
    );
    const running = await on(PROXIES[0], 'readlink /proc/$(systemctl show -p MainPID --value haproxy)/exe');
    assert.ok(running.includes(before), running);
  });
});

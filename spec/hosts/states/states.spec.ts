import assert from 'node:assert/strict';
import type { Status } from '../../../roles/rabbit-status/status.ts';
import { leftOut } from '../../support/left-out.ts';
import { until } from '../../support/polling.ts';
import { BROKERS, PROXIES } from '../support/cluster.ts';
import { build, play, remove, succeeds } from '../support/init-cluster.ts';
import { lab, on, type Played, troubles } from '../support/lab.ts';
import { underLoad } from '../support/load/load.ts';
import { assertRejected } from '../support/outcomes.ts';
import { erlang } from '../support/sabotages.ts';
import {
  assertClosedToClients,
  links,
  paused,
  type Situation,
  STOP,
  statusOf,
  survive,
  TARGET,
  untilHealthy,
  untilState,
} from './situations.ts';

const ALARM = erlang('rabbit_disk_monitor:set_disk_free_limit(1 bsl 60)');
/** In a file of its own, status.ts would report this setting as a second cause. */
const HIGH_LIMIT = 'disk_free_limit.absolute = 900000GB';
const CONF = '/etc/rabbitmq/rabbitmq.conf';
const UNDRAIN = `ts-play undrain.ts --node ${TARGET}`;
/** Clients wait for as long as a broker has an alarm, or the cluster has no majority. */
const OUTAGE = 600;

const drain = () => succeeds('drain.ts', '--node', TARGET);
const warnings = ({ events }: Played) =>
  events.flatMap((event) => (event.type === 'warning' ? JSON.stringify(event) : [])).join();
const stopMajority = () => Promise.all(PROXIES.map((host) => on(host, STOP)));

const handle = (mode: string) =>
  Promise.all(
    BROKERS.map((host) =>
      on(host, erlang(`application:set_env(rabbit, cluster_partition_handling, ${mode})`)),
    ),
  );

const COMMON: Readonly<Record<string, Situation>> = {
  'systemctl stop': { state: 'stopped', enter: () => on(TARGET, STOP) },
  'rabbitmqctl stop_app': { state: 'stopped', enter: () => on(TARGET, 'rabbitmqctl -q stop_app') },
  'rabbitmq-upgrade drain': {
    state: 'maintenance',
    enter: () => on(TARGET, 'rabbitmq-upgrade -q drain'),
    check: (site) => void assert.match(warnings(site), /hadoop003 is in maintenance/),
    advice: 'rabbitmq-upgrade revive',
  },
  'drain.ts': { state: 'drained', enter: drain, advice: UNDRAIN },
  'a disk alarm': {
    state: 'alarmed',
    enter: () => on(TARGET, ALARM),
    check: (site) => void assert.match(warnings(site), /hadoop003 has an alarm: disk/),
    advice: `ts-play drain.ts --node ${TARGET}`,
    async follow(confirms) {
      await drain();
      await confirms();
      // No playbook brings the alarm back.
      await untilState(play, 'offline');
      assertRejected(await play('site.ts'));
      await succeeds('start-cluster.ts');
      await assertClosedToClients();
      await succeeds('undrain.ts', '--node', TARGET);
    },
    maxWait: OUTAGE,
  },
  'a stop with a full disk': {
    state: 'full',
    enter: () => on(TARGET, `${STOP}; echo '${HIGH_LIMIT}' >>${CONF}`),
    advice: 'then run ts-play start-cluster.ts',
    follow: () => on(TARGET, `sed -i '/${HIGH_LIMIT}/d' ${CONF}`).then(() => succeeds('start-cluster.ts')),
  },
  'rabbitmqctl reset': {
    state: 'standalone',
    enter: () => on(TARGET, 'rabbitmqctl -q stop_app && rabbitmqctl -q reset && rabbitmqctl -q start_app'),
  },
  'a stop of the two other brokers': { state: 'minority', enter: stopMajority, maxWait: OUTAGE },
  'rabbitmqctl forget_cluster_node': {
    state: 'forgotten',
    enter: () =>
      on(TARGET, STOP).then(() => on(PROXIES[0], `rabbitmqctl -q forget_cluster_node rabbit@${TARGET}`)),
    // Its disk still has replicas.
    code: 2,
    advice: 'run ts-play site.ts',
    follow: () => succeeds('site.ts', '-e', JSON.stringify({ rabbit_allow_data_loss: [TARGET] })),
  },
  'a power cut': {
    state: 'unreachable',
    code: 4,
    enter: () => lab('kill', TARGET),
    advice: `start ${TARGET}`,
    follow: () => lab('start', TARGET),
  },
};

const ON_MNESIA: Readonly<Record<string, Situation>> = {
  'a partition': paused(play),
  'a partition without pause_minority': {
    state: 'stale',
    async enter() {
      await handle('ignore');
      await links('cut');
      await untilState(play, 'stale');
      await links('restore');
      const isReported = ({ causes }: Status) => causes?.[0]?.what.startsWith('a network partition') === true;
      await until(() => statusOf(play), isReported, 60);
    },
    advice: `--rejoin ${TARGET}`,
    follow: () => succeeds('start-cluster.ts', '--rejoin', TARGET).then(() => handle('pause_minority')),
  },
  'a partition and a stop': {
    ...paused(play),
    state: 'isolated',
    enter: () =>
      links('cut')
        .then(() => untilState(play, 'paused'))
        .then(() => on(TARGET, STOP)),
    follow: () => links('restore').then(() => succeeds('start-cluster.ts')),
  },
};

const ON_KHEPRI: Readonly<Record<string, Situation>> = {
  'a partition': {
    state: 'disconnected',
    enter: () => links('cut'),
    advice: 'restore the network',
    follow: () => links('restore'),
  },
};

for (const [version, image, own, cutOff] of [
  ['3.10', 'bookworm', ON_MNESIA, 'paused'],
  ['4.3', 'forky', ON_KHEPRI, 'disconnected'],
] as const)
  describe(`the states of a broker on RabbitMQ ${version} @full`, function () {
    this.timeout('15m');
    this.bail(true);

    before(() => build(image));
    after(remove);

    for (const [cause, situation] of Object.entries({ ...own, ...COMMON }))
      it(`${situation.state} after ${cause}: no message is lost, and the cluster recovers`, () =>
        survive(play, situation));

    it('start-cluster.ts ends the outage of a minority, as status.ts advises', async () => {
      const work = async () => {
        await stopMajority();
        assert.equal((await untilState(play, 'minority')).causes?.[0]?.next, 'run ts-play start-cluster.ts');
        await succeeds('start-cluster.ts');
        await untilHealthy(play);
      };
      await underLoad(work, { maxWait: OUTAGE });
    });

    it('drain.ts takes a broker out of service that is cut off, and undrain.ts waits for the network', async () => {
      await underLoad(async () => {
        await links('cut');
        await untilState(play, cutOff);
        await drain();
        if (cutOff === 'paused') assertRejected(await play('undrain.ts', ['--node', TARGET]));
        await assertClosedToClients();
        await links('restore');
        await succeeds('undrain.ts', '--node', TARGET);
        await untilHealthy(play);
      });
    });

    it('drain.ts takes a frozen broker out of service', async () => {
      await underLoad(async () => {
        await on(TARGET, 'systemctl kill -s STOP rabbitmq-server');
        assert.match((await untilState(play, 'silent')).causes?.[0]?.next ?? '', /^kill -CONT/);
        await drain();
        await assertClosedToClients();
        await succeeds('undrain.ts', '--node', TARGET);
        await untilHealthy(play);
      });
    });

    if (cutOff !== 'paused') leftOut('--without', 'Khepri cannot start without a majority');
    else
      it('--without starts a paused broker whose peers are down', async () => {
        await Promise.all(PROXIES.map((host) => lab('kill', host)));
        await untilState(play, 'paused');
        assert.match(troubles(await play('start-cluster.ts', ['--without', PROXIES[0]])), /is paused/);
        await assertClosedToClients();
        assert.match(
          warnings(await play('start-cluster.ts', ['--without', PROXIES.join()])),
          /without a majority/,
        );
        assert.notEqual(await on(TARGET, 'ss -Hltn sport = :5672'), '');
        await Promise.all(PROXIES.map((host) => lab('start', host)));
        await untilHealthy(play);
      });

    it('scale-in.ts removes a broker despite its alarm', async () => {
      const work = async () => {
        await on(TARGET, ALARM);
        await untilState(play, 'alarmed');
        await succeeds('scale-in.ts', '--node', TARGET);
      };
      await underLoad(work, { maxWait: OUTAGE });
      assert.deepEqual(
        (await statusOf(play)).nodes.map(({ condition }) => condition),
        ['serving', 'serving'],
      );
    });
  });

import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { statusOf, TARGET, untilHealthy } from '../states/situations.ts';
import { BROKERS, mainPids } from '../support/cluster.ts';
import { closedDuring } from '../support/idle-clients.ts';
import { build, play, remove, setInventory, succeeds } from '../support/init-cluster.ts';
import { on } from '../support/lab.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import {
  evaluate,
  operatorCommands,
  partitionWhileSuspended,
  partitionWithLimits,
  slowQueue,
  survivesOutage,
} from './events.ts';

const ALL = '5672 15672 15692';
const RESTART = 'systemctl restart rabbitmq-server';

const configure = (vars: object = {}) =>
  succeeds('site.ts', '--role', 'rabbit-config', '-e', JSON.stringify(vars));
const actions = async () =>
  (await statusOf(play)).remarks.filter((text) => text.startsWith('the watchdog')).join('\n');
const untilProblem = (pattern: RegExp) =>
  until(
    () => statusOf(play),
    ({ wrong }) => pattern.test(wrong.join('\n')),
    60,
  );

for (const [version, image, isKhepri] of [
  ['4.3', 'forky', true],
  ['3.10', 'bookworm', false],
] as const)
  describe(`the watchdog on RabbitMQ ${version} @full`, function () {
    this.timeout('15m');
    before(() => build(image));
    after(remove);

    /** Only the closed AMQP port of a Khepri minority differs, which is a documented job. With Mnesia, RabbitMQ restarts a minority. */
    function ordinaryEvents(broker: 'with the watchdog' | 'plain'): void {
      it(`${broker}: a slow queue gets each dead letter once`, async () =>
        assert.equal(await slowQueue(), 20));

      it(`${broker}: a direct client survives a short outage`, async () => assert.ok(await survivesOutage()));

      it(`${broker}: an operator's commands stay in effect`, async () => {
        const before = await actions();
        assert.deepEqual(await operatorCommands(), ['', ALL, '', ALL, '', ALL]);
        assert.equal(await actions(), before);
      });

      it(`${broker}: a partition hides no metrics and uses up no limit`, async () => {
        const ports = broker === 'plain' ? ALL : '15672 15692';
        assert.deepEqual(await partitionWithLimits(), { ports: isKhepri ? ports : '', admitted: 25 });
      });

      it(`${broker}: only a restart resumes suspended listeners`, async () =>
        assert.equal(await partitionWhileSuspended(), isKhepri ? '' : ALL));
    }

    ordinaryEvents('with the watchdog');

    it('logs its actions, and status.ts shows them', async () => {
      const action = isKhepri ? 'this broker has lost links' : 'closing this broker to clients';
      const shown = await actions();
      assert.match(shown, new RegExp(`${TARGET}, \\S+Z: ${action}`));
      assert.doesNotMatch(shown, /has failed/);
      await on(TARGET, `grep -q 'ts-play: ${action}' /var/log/rabbitmq/*.log`);
    });

    it("starts beside the operator's Erlang options", async () => {
      const own = ['RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-first 1"', 'SERVER_START_ARGS="-second 2"'];
      await on(TARGET, `echo '${own.join('\n')}' >>/etc/rabbitmq/rabbitmq-env.conf; ${RESTART}`);
      assert.equal(await evaluate('init:get_argument(second)'), '{ok,[["2"]]}');
      await untilProblem(/the watchdog of hadoop003 is missing/);
      await configure();
      await on(TARGET, RESTART);
      await untilHealthy(play);
      assert.equal(
        await evaluate('{init:get_argument(first), init:get_argument(second), net_kernel:connecttime()}'),
        '{{ok,[["1"]]},{ok,[["2"]]},2000}',
      );
      assertUnchanged(await configure());
    });

    it('is a problem if a function is renamed or its process has ended, until site.ts repairs it', async () => {
      await on(
        TARGET,
        `sed -i s/ranch:suspend_listener/ranch:renamed/ /etc/rabbitmq/ts-play-watchdog.erl; ${RESTART}`,
      );
      await untilProblem(
        /hadoop003 is broken: the job \w+ cannot run, because this RabbitMQ lacks ranch:renamed\/1/,
      );
      await on(BROKERS[0], "rabbitmqctl eval 'exit(whereis(ts_play_watchdog), kill).'");
      await untilProblem(/the watchdog of hadoop001 is missing/);
      await configure();
      await untilHealthy(play);
    });

    it('is removed by one variable, without a restart or a closed connection', async () => {
      const pids = await mainPids('rabbitmq-server', BROKERS);
      await setInventory('rabbit_watchdog: false');
      assert.equal(await closedDuring(configure), 0);
      assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), pids);
      assert.equal(
        await evaluate(
          '{whereis(ts_play_watchdog), application:get_env(rabbit, consumer_disconnected_timeout)}',
        ),
        '{undefined,{ok,60000}}',
      );
      assert.equal(await on(TARGET, 'grep -rl watchdog /etc/rabbitmq | wc -l'), '0');
      assertUnchanged(await configure());
    });

    ordinaryEvents('plain');
  });

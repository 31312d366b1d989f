import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { explainStart, restartUnit, stopUnit } from '../../../../../roles/domain/rabbitmq/boot/boot.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';

inEveryShell('a script that stops a broker', (box) => {
  const put = (path: string, text = '') => {
    mkdirSync(dirname(box().path(path)), { recursive: true });
    writeFileSync(box().path(path), text);
  };
  const members = (...names: readonly string[]) =>
    put(
      'var/lib/rabbitmq/mnesia/rabbit@broker1/cluster_nodes.config',
      `{[${names.join(',\n ')}],[${names.join()}]}.\n`,
    );
  /** A stand-in for systemd. It returns these states one after the other, and then repeats the last one. */
  const unit = (...states: readonly string[]) => {
    states.forEach((state, i) => void put(`states/${i}`, state));
    put('asked', '-1');
    box().standIn(
      'systemctl',
      `cd @ROOT@
if [ "$1" = show ]; then
  n=$(($(cat asked) + 1)); [ -e "states/$n" ] || n=$((n - 1))
  echo "$n" >asked
  cat "states/$n"
fi`,
    );
  };
  const BOOTS = 'ActiveState=activating\nSubState=start\nJob=7';
  const RUNS = 'ActiveState=active\nSubState=running\nJob=';
  /** The actions in order: `wait` is a second. */
  const done = () =>
    box()
      .calls()
      .flatMap(([name = '', ...args]) => {
        if (name === 'sleep') return ['wait'];
        return name === 'systemctl' ? [args.find((arg) => !arg.startsWith('-')) ?? ''] : [];
      })
      .filter((verb) => verb !== 'show' && verb !== 'is-active');

  beforeEach(() => {
    box().rebase('/var/lib/rabbitmq', '/var/log/rabbitmq');
    box().standIn('hostname', 'echo broker1');
    box().standIn('sleep');
  });

  it('quotes the standard output of an early boot failure, unless the log of the node is newer', async () => {
    const [own, early] = ['var/log/rabbitmq/rabbit@broker1.log', 'var/log/rabbitmq/rabbitmq-server.log'];
    const errors = [
      'Feature flags: `x`: required feature flag not enabled!',
      'BOOT FAILED',
      'Error during startup',
    ];
    put(own, 'shutting down\n');
    put(early, errors.map((text) => `2026-01-01 13:01:15.9+00:00 [error] <0.216.0> ${text}\n`).join(''));
    utimesSync(box().path(own), 2, 2);
    assert.match(
      (await box().run(explainStart)).stderr,
      /rabbitmq-server\.log:\n.*not enabled!\nError during startup/,
    );
    utimesSync(box().path(early), 1, 1);
    assert.match((await box().run(explainStart)).stderr, /rabbit@broker1\.log:\nshutting down/);
  });

  it('names the data disk instead of quoting an old log after a failed assertion', async () => {
    put('var/log/rabbitmq/rabbit@broker1.log', 'shutting down\n');
    box().standIn('systemctl', 'echo AssertResult=no; echo AssertTimestampMonotonic=70');
    const { code, stderr } = await box().run(explainStart);
    assert.equal(code, 1);
    assert.match(stderr, /data disk is not mounted or \S+\/mnesia is missing.*site\.ts first$/);
    box().standIn('systemctl', 'echo AssertResult=no; echo AssertTimestampMonotonic=0');
    assert.match((await box().run(explainStart)).stderr, /shutting down/);
  });

  it('first stops a broker that somebody started without systemd', async () => {
    for (const script of [stopUnit, restartUnit]) {
      unit('ActiveState=inactive\nSubState=dead\nJob=');
      box().standIn('systemctl', 'case $1 in show) echo ActiveState=inactive ;; is-active) exit 3 ;; esac');
      box().standIn('runuser');
      assert.equal((await box().run(script, { setE: true })).code, 0);
      const calls = box()
        .calls()
        .map((call) => call.join(' '));
      const shutdown = calls.findIndex((call) => / shutdown$/.test(call));
      const next = calls.findIndex((call) => /^systemctl (re)?s?t(op|art)/.test(call));
      assert.ok(shutdown >= 0 && shutdown < next, calls.join('\n'));
    }
  });

  it('waits until a node without other members has booted', async () => {
    for (const script of [stopUnit, restartUnit]) {
      unit(BOOTS, BOOTS, BOOTS, RUNS);
      members('rabbit@broker1');
      const { code, stderr } = await box().run(script, { setE: true });
      assert.equal(code, 0, stderr);
      assert.match(stderr, /rabbit@broker1 is booting: waiting/);
      const verbs = done();
      if (box().canReplaceTools)
        assert.deepEqual(verbs, ['wait', 'wait', script === stopUnit ? 'stop' : 'restart']);
    }
  });

  it('waits for the boot even when there is no data folder yet', async () => {
    unit(BOOTS, BOOTS, RUNS);
    assert.equal((await box().run(stopUnit, { setE: true })).code, 0);
    if (box().canReplaceTools) assert.deepEqual(done(), ['wait', 'stop']);
  });

  it('waits when the host is about to start the broker', async () => {
    unit(
      'ActiveState=inactive\nSubState=dead\nJob=61',
      'ActiveState=inactive\nSubState=dead\nJob=61',
      BOOTS,
      RUNS,
    );
    assert.equal((await box().run(stopUnit, { setE: true })).code, 0);
    if (box().canReplaceTools) assert.deepEqual(done(), ['wait', 'wait', 'stop']);
  });

  it('does not wait when the broker is not booting', async () => {
    members('rabbit@broker1');
    for (const state of [
      RUNS,
      'ActiveState=inactive\nSubState=dead\nJob=',
      'ActiveState=failed\nSubState=failed\nJob=',
      'ActiveState=activating\nSubState=auto-restart\nJob=',
      'ActiveState=deactivating\nSubState=stop-sigterm\nJob=7',
    ]) {
      unit(state);
      assert.equal((await box().run(stopUnit, { setE: true })).code, 0);
      assert.deepEqual(done(), ['stop'], state);
    }
  });

  it('does not wait when the node may be waiting for other members', async () => {
    unit(BOOTS);
    members('rabbit@broker1', "'rabbit@broker-2'");
    assert.equal((await box().run(stopUnit, { setE: true })).code, 0);
    assert.deepEqual(done(), ['stop']);
  });

  if (box.canReplaceTools)
    it('does not stop a broker that does not finish its boot, and shows its log', async () => {
      unit(BOOTS);
      members('rabbit@broker1');
      put(
        'var/log/rabbitmq/rabbit@broker1.log',
        '2026-11-24 23:46:29.807723+00:00 [info] <0.216.0> starting Ra system: coordination\n\n',
      );
      put('now', '1000');
      box().standIn('date', 'cd @ROOT@; n=$(($(cat now) + 100)); echo "$n" >now; echo "$n"');
      const { code, stderr } = await box().run(stopUnit, { setE: true });
      assert.equal(code, 1);
      assert.match(
        stderr,
        /rabbit@broker1 is still booting after 240 s.* Run this again when it is up\. The last lines of .*rabbit@broker1\.log:\ninfo: starting Ra system: coordination$/,
      );
      assert.deepEqual(done(), ['wait', 'wait']);
    });
});

describe('the code that stops a broker', () => {
  /** Files that wait for a boot by other means, can't interrupt one, or only tell a person what to type. */
  const EXCEPTIONS = [
    'roles/domain/rabbitmq/boot/able-to-boot.ts',
    'roles/domain/rabbitmq/boot/boot.ts',
    'roles/domain/rabbitmq/boot/evidence.ts',
    'roles/domain/rabbitmq/boot/start-application.ts',
    'roles/domain/rabbitmq/membership/cluster-faults.ts',
    'roles/domain/rabbitmq/membership/partition.ts',
    'roles/domain/rabbitmq/node/data-folder.ts',
    'roles/domain/rabbitmq/states/explain.ts',
    // It kills a broker that does not answer.
    'roles/domain/rolling/brokers/drain-components.ts',
    'roles/domain/rolling/brokers/phases.ts',
    'roles/erlang-cookie/cookie.ts',
    'roles/operations/rabbit-forget/index.ts',
    'roles/operations/rabbit-start/advice.ts',
    // It ends a boot that waits for a host which will not return.
    'roles/operations/rabbit-start/without.ts',
    'roles/rabbit-join/application.ts',
    'roles/rabbit-status/brokers.ts',
  ];
  const STOPS =
    /systemctl[^\n`]* (?:stop|restart) [^\n`]*\$\{BROKER_SERVICE\}|(?:restart|reload)\(BROKER_SERVICE\)|BROKER_SERVICE, state: '(?:stopped|restarted)'/;

  it('uses the scripts that wait for a boot', () => {
    const roles = join(process.cwd(), 'roles');
    const files = readdirSync(roles, { recursive: true, encoding: 'utf8' })
      // The proof breaks clusters on purpose.
      .filter((file) => file.endsWith('.ts') && !file.startsWith('proof/'))
      .filter((file) => STOPS.test(readFileSync(join(roles, file), 'utf8')))
      .map((file) => `roles/${file}`);
    assert.deepEqual(files.sort(), EXCEPTIONS);
  });
});

import assert from 'node:assert/strict';
import { BROKERS, mainPids, untilBackendsUp } from './cluster.ts';
import { on, type Played, site, troubles } from './lab.ts';
import { underLoad } from './load/load.ts';
import { assertKilled, assertRejected, assertUnchanged } from './outcomes.ts';

const [FIRST, ...LATER] = BROKERS;
const given = (vars: object) => ['-e', JSON.stringify(vars)];
const PORT = given({ haproxy_backend_port: 5680, rabbit_config_listeners: ['5680'] });
const HEADER = given({ haproxy_proxy_protocol: true, rabbit_config_proxy_protocol: true });
/** The broker boots, but no proxy on another host reaches it. */
const LOCAL = given({ haproxy_backend_port: 5680, rabbit_config_listeners: ['127.0.0.1:5680'] });
/** sshd has that port, and the inventory does not say so. */
const TAKEN = given({ rabbit_config_listeners: ['5672', '22'] });

const NO_LOGIN = given({ rabbit_config_settings: { 'auth_mechanisms.1': 'AMQPLAIN' } });
const ALARM = given({ rabbit_config_settings: { 'vm_memory_high_watermark.absolute': '1MB' } });

const files = () =>
  Promise.all(
    BROKERS.map((host) =>
      on(host, 'cat /etc/rabbitmq/rabbitmq.conf /etc/haproxy/haproxy.cfg 2>/dev/null || :'),
    ),
  );

/** Runs site.ts so that it fails, and expects the cluster as it was. */
async function takenBack(run: () => Promise<Played>, reason: RegExp): Promise<void> {
  const [before, pids] = [await files(), await mainPids('rabbitmq-server', LATER)];
  const played = await run();
  assert.equal(played.code, 2, troubles(played));
  assert.match(troubles(played), reason);
  assert.match(troubles(played), new RegExp(`${FIRST} runs with its previous settings again`));
  assert.deepEqual([await files(), await mainPids('rabbitmq-server', LATER)], [before, pids]);
  await untilBackendsUp();
}

/** Adds tests of runs that would change only one side, for a lab on which site.ts has built the cluster. They change nothing. */
export function describeOneSide(): void {
  describe('a setting that brokers and proxies share', () => {
    for (const [args, reason] of [
      [
        [...HEADER, '--role', 'rabbit-config'],
        /about the AMQP listener.*--role rabbit-config --role haproxy-build/,
      ],
      [
        [...PORT, '--role', 'haproxy-build'],
        /about the AMQP listener.*--role haproxy-build --role rabbit-config/,
      ],
      [
        [...HEADER, '--limit', 'hadoop001,hadoop002'],
        /with RabbitMQ on hadoop003 about the AMQP listener.*ts-play site\.ts"/,
      ],
    ] as const)
      it(`is refused before the first change with ${args.slice(2).join(' ')}`, async () => {
        const played = await site(args);
        assert.match(troubles(played), reason);
        assertRejected(played);
      });
  });
}

/** Adds tests of settings with which the first broker fails, for such a lab. */
export function describeFailedSettings(): void {
  describe('settings with which the first broker fails', () => {
    it('are taken back under load if the proxies get no answer', async () => {
      await underLoad(() => takenBack(() => site(LOCAL), /hadoop001 answers .*Connection refused/));
    });

    it('are taken back if it does not boot, also by the run after a killed one', async () => {
      const killed = async () => {
        const onLine = (line: string, kill: (signal: NodeJS.Signals) => void) => {
          if (line.includes('"status":"rescued"')) kill('SIGKILL');
        };
        await assertKilled(site(TAKEN, { onLine }));
        return site(TAKEN);
      };
      await takenBack(killed, /did not start.*\b22\b/);
    });

    it('are taken back if a login no longer works', () =>
      takenBack(() => site(NO_LOGIN), /admin can still log in at hadoop001.*no port offers a login/));

    it('are taken back if they raise an alarm', () =>
      takenBack(() => site(ALARM), /blocks all publishers: memory/));

    it('leave nothing to do for the previous inventory', async () => {
      const played = await site();
      assertUnchanged(played);
    });
  });
}

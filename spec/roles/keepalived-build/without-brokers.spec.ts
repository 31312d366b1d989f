import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { type Check, checkOf, checkScript } from '../../../roles/domain/keepalived/check-script.ts';
import { priorities, rankOf } from '../../../roles/domain/keepalived/priority.ts';
import { haproxySettings } from '../../../roles/domain/settings/haproxy.ts';
import type { KeepalivedVars } from '../../../roles/domain/settings/keepalived.ts';
import { holder, proxies } from './hosts.ts';

const SECONDS = 90;
const GRACE = 10;

/** Whether bash's check succeeds, for each second without a broker. */
async function results(check: Check): Promise<readonly boolean[]> {
  let seconds = 0;
  const server = createServer((socket) => {
    const status = seconds < GRACE ? '200 OK' : '503 Service Unavailable';
    const answer = `HTTP/1.1 ${status}\r\nseconds-without-broker: ${seconds}\r\n\r\n`;
    seconds += 1;
    socket.on('error', () => {}).once('data', () => socket.end(answer));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address ? address.port : 0;
  const all = `for ((i = 0; i < ${SECONDS}; i++)); do (
${checkScript({ ...check, port })}) && echo ok || echo failed; done`;
  const { stdout } = await promisify(execFile)('bash', ['-c', all]);
  server.close();
  return stdout
    .trim()
    .split('\n')
    .map((line) => line === 'ok');
}

/** The seconds in which Keepalived is in FAULT. @param late how much later HAProxy noticed that the brokers are down */
function faults(ok: readonly boolean[], late: number, vars: KeepalivedVars): ReadonlySet<number> {
  const {
    keepalived_check_interval: interval,
    keepalived_check_fall: fall,
    keepalived_check_rise: rise,
  } = vars;
  const found = new Set<number>();
  let isFault = false;
  let others = 0;
  for (let now = 0; now + late < SECONDS; now += 1) {
    if (now % interval === 0) {
      others = ok[now] === isFault ? others + 1 : 0;
      if (others >= (isFault ? rise : fall)) [isFault, others] = [!isFault, 0];
    }
    if (isFault) found.add(now + late);
  }
  return found;
}

describe('two proxies without any broker', () => {
  for (const changed of [
    {},
    {
      keepalived_check_interval: 3,
      keepalived_check_fall: 1,
      keepalived_check_rise: 4,
      haproxy_check_inter: 5000,
    },
  ]) {
    it(`never release the addresses together, with ${JSON.stringify(changed)}`, async () => {
      const hosts = proxies.map((host) => holder(host, changed));
      const order = priorities(proxies);
      const [first = [], second = []] = await Promise.all(
        hosts.map((host) => results(checkOf(host, rankOf(host.name, order)))),
      );
      const { vars, setting } = holder(proxies[0], changed);
      // The proxies check the brokers, and Keepalived checks HAProxy, at different moments.
      const most =
        Math.ceil(setting(haproxySettings, 'haproxy_check_inter') / 1000) + vars.keepalived_check_interval;
      for (let late = 0; late <= most; late += 1) {
        for (const [a, b] of [
          [late, 0],
          [0, late],
        ] as const) {
          const [one, other] = [faults(first, a, vars), faults(second, b, vars)];
          assert.ok(
            one.size > 0 && other.size > 0,
            'each one releases them, because the other may have a broker',
          );
          assert.deepEqual(
            [...one].filter((now) => other.has(now)),
            [],
            `${a} s and ${b} s late`,
          );
        }
      }
    });
  }
});

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ADMIN_CURL, BROKERS, underLoad, VIP } from '../cluster.ts';
import { command, on, type Played, site, tasksWith, troubles, until } from '../lab.ts';
import { assertBecomes, clusterConfiguration, settledConfiguration } from './configuration.ts';
import { type Stop, type Variables, walkOf } from './inventories.ts';

/** Its walk changes brokers and proxies, but restarts no broker: that takes too long for CI. */
export const SEED = 6285;
const BACKLOG = Array.from({ length: 20 }, (_, n) => `waiting ${n}`);

const api = (method: string, path: string, body: object = {}) =>
  on(
    'hadoop003',
    `${ADMIN_CURL} -sSf -X ${method} -d '${JSON.stringify(body)}' http://127.0.0.1:15672/api/${path}`,
  );

/** Runs site.ts with more variables. It must succeed. */
export async function siteWith(variables: Variables): Promise<Played> {
  const played = await site(['-e', JSON.stringify(variables)]);
  assert.equal(played.code, 0, `${JSON.stringify(variables)}\n${troubles(played)}`);
  return played;
}

/** Adds hooks that make the certificates of a walk, and remove them. @returns their folder */
export function useCertificates(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-walk-'));
  const addresses = [VIP, '192.0.2.201', '192.0.2.11', '192.0.2.12', '192.0.2.13'];
  const names = [...BROKERS.map((host) => `DNS:${host}`), ...addresses.map((address) => `IP:${address}`)];
  const make = `for name in one two; do
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=$name \
    -addext subjectAltName=${names.join()} -keyout $name.key -out $name.crt && cat $name.crt $name.key >$name.pem
done`;
  before(async () => {
    const { code, stderr } = await command(['sh', '-c', make], { cwd: folder });
    assert.equal(code, 0, stderr);
  });
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/**
 * Applies one inventory after the other, while a client works through the virtual IP and messages wait in a queue. None may be
 * lost, and the last inventory must have converged.
 * @returns the client's longest wait for a confirm, in seconds
 */
export async function walk(stops: readonly Stop[]): Promise<number> {
  await api('PUT', 'queues/%2F/backlog', { durable: true });
  for (const payload of BACKLOG)
    await api('POST', 'exchanges/%2F/amq.default/publish', {
      routing_key: 'backlog',
      payload,
      payload_encoding: 'string',
      properties: { delivery_mode: 2 },
    });
  let [longest, total] = [0, 0];
  for (const [at, { change, variables }] of stops.entries()) {
    const started = performance.now();
    const { confirmed, lost, reconnects, longestWait } = await underLoad(
      async () => void (await siteWith(variables)),
    );
    const seconds = Math.round((performance.now() - started) / 1000);
    console.log(
      `      ${at + 1}. ${change}: ${seconds} s, ${confirmed} confirmed, ${reconnects} reconnects, longest wait ${longestWait.toFixed(1)} s`,
    );
    assert.equal(lost, 0, `lost messages after ${change}`);
    longest = Math.max(longest, longestWait);
    total += confirmed;
  }
  assert.ok(total > stops.length, `${total} confirmed messages`);
  assert.deepEqual(tasksWith('changed', await siteWith(stops.at(-1)?.variables ?? {})), []);
  const all = { count: BACKLOG.length + 1, ackmode: 'ack_requeue_false', encoding: 'auto' };
  const taken = await until(() => api('POST', 'queues/%2F/backlog/get', all).catch(() => ''), Boolean, 60);
  const messages: readonly { readonly payload: string }[] = JSON.parse(taken);
  assert.deepEqual(
    messages.map(({ payload }) => payload),
    BACKLOG,
  );
  await api('DELETE', 'queues/%2F/backlog');
  return longest;
}

/** Adds a walk of five changes, for a lab on which site.ts has built the cluster. It ends where it began, which saves a fresh build. */
export function describeWalk(): void {
  describe('a random walk through inventories', () => {
    const files = useCertificates();

    it('loses no message, and leaves nothing behind when it returns to the first inventory', async () => {
      const first = await settledConfiguration(BROKERS);
      await walk([...walkOf(SEED, 4, files), { change: 'all removed', variables: {} }]);
      await assertBecomes(() => clusterConfiguration(BROKERS), first);
    });
  });
}

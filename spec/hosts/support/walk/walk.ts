import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BROKERS, VIP } from '../cluster.ts';
import { command } from '../lab.ts';
import { assertUnchanged } from '../outcomes.ts';
import { assertBecomes, clusterConfiguration, settledConfiguration } from './configuration.ts';
import { siteWith, takeStep } from './step.ts';
import { BACK_TO_START, type Stop } from './stops.ts';

/** One cheap step of each kind. None restarts a broker, which takes too long for CI. */
const SHORT_WALK: readonly Stop[] = [
  {
    kind: 'partial',
    change: 'VRRP group set',
    variables: { keepalived_auth_pass: 'walking' },
    options: ['--role', 'keepalived-build', '--limit', 'hadoop001'],
  },
  { kind: 'bad', change: 'a wrong check port', variables: { keepalived_check_port: 8119 } },
  {
    kind: 'interrupted',
    change: 'metrics set, policies set, plugins set',
    variables: {
      keepalived_auth_pass: 'walking',
      haproxy_metrics_port: 8405,
      rabbit_entities_policies: [
        {
          name: 'short',
          pattern: '^short',
          priority: 5,
          definition: { 'max-length': 5, overflow: 'drop-head' },
        },
      ],
      rabbit_entities_plugins: ['rabbitmq_shovel'],
    },
    changes: 5,
  },
  BACK_TO_START,
];

/** Adds hooks that make the certificates of a walk, and remove them. @returns their folder */
export function useCertificates(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-walk-'));
  const addresses = [VIP, '192.0.2.201', '192.0.2.202', '192.0.2.11', '192.0.2.12', '192.0.2.13'];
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
 * Applies one inventory after the other, while a client works through the virtual IP and messages wait in queues. None may be
 * lost, and the last inventory must have converged.
 * @returns the client's longest wait for a confirm in steps without Ctrl-C, in seconds beyond any outage that a run announced
 */
export async function walk(stops: readonly Stop[]): Promise<number> {
  let longest = 0;
  for (const [at, stop] of stops.entries()) {
    const started = performance.now();
    const title = `${at + 1}. ${stop.change} (${stop.kind === 'partial' ? stop.options.join(' ') : stop.kind})`;
    const { longestWait, codes, announcedOutage } = await takeStep(stop).catch((cause: unknown) => {
      throw new Error(`step ${title} failed with ${JSON.stringify(stop.variables)}`, { cause });
    });
    const seconds = Math.round((performance.now() - started) / 1000);
    console.log(`      ${title}: exit ${codes.join(', ')}; ${seconds} s`);
    if (stop.kind !== 'interrupted') longest = Math.max(longest, longestWait - announcedOutage);
  }
  assertUnchanged(await siteWith(stops.at(-1)?.variables ?? {}));
  return longest;
}

/** Adds a short walk, for a lab on which site.ts has built the cluster. It ends where it began, which saves a fresh build. */
export function describeWalk(): void {
  describe('a walk through inventories', () => {
    it('loses no message, and leaves nothing behind when it returns to the first inventory', async () => {
      const first = await settledConfiguration(BROKERS);
      await walk(SHORT_WALK);
      await assertBecomes(() => clusterConfiguration(BROKERS), first);
    });
  });
}

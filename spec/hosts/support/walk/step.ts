import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { BROKERS, FRONT_PORT, PROXIES, scriptsEnded, VIP } from '../cluster.ts';
import { type Options, on, type Played, site, tasksWith, troubles } from '../lab.ts';
import { assertServesClient, underLoad } from '../load/load.ts';
import type { QueueReport } from '../load/model.ts';
import type { Variables } from './inventories.ts';
import type { Stop } from './stops.ts';

/** Milliseconds after a run in which Keepalived and HAProxy react to its changes. */
const SETTLE = 10_000;

const urlAt = (port: unknown, scheme = 'amqp'): string => `${scheme}://admin@${VIP}:${port}`;

/** Every port that an inventory of the walk can leave to clients. */
const URLS = [urlAt(FRONT_PORT), urlAt(5683), urlAt(5674, 'amqps')];

function apply(variables: Variables, args: readonly string[] = [], options?: Options): Promise<Played> {
  return site(['-e', JSON.stringify(variables), ...args], options);
}

/** Runs site.ts with more variables. It must succeed. */
export async function siteWith(variables: Variables, args: readonly string[] = []): Promise<Played> {
  const played = await apply(variables, args);
  assert.equal(played.code, 0, `${args.join(' ')} ${JSON.stringify(variables)}\n${troubles(played)}`);
  return played;
}

interface StepReport extends QueueReport {
  readonly codes: readonly unknown[];
  /** The seconds without a virtual IP that the runs warned about. */
  readonly announcedOutage: number;
}

/** Takes one step with a client at work. Afterwards, a new client must work, and one host must have each virtual IP. */
export async function takeStep(stop: Stop): Promise<StepReport> {
  let runs: readonly Played[] = [];
  const work = async () => {
    runs = await runsOf(stop);
    if (runs.some(hasTouchedHosts)) await sleep(SETTLE);
    await assertOneHolder();
  };
  // After Ctrl-C, clients may have to wait for the next run.
  const limit = stop.kind === 'interrupted' && { maxWait: 180 };
  const report = await underLoad(work, { urls: URLS, pause: 200, ...limit });
  const urls = stop.kind === 'full' || stop.kind === 'interrupted' ? [urlOf(stop.variables)] : URLS;
  await assertServesClient({ urls, startWithin: 0 });
  const outages = runs.map(({ stdout }) => Number(/unreachable for about ([\d.]+) s/.exec(stdout)?.[1] ?? 0));
  return { ...report, codes: runs.map(({ code }) => code), announcedOutage: Math.max(...outages) };
}

async function runsOf(stop: Stop): Promise<readonly Played[]> {
  if (stop.kind === 'full') return [await siteWith(stop.variables)];
  if (stop.kind === 'partial') return partialRuns(stop.variables, stop.options);
  if (stop.kind === 'interrupted') return interruptedRuns(stop.variables, stop.changes);
  const played = await apply({ ...stop.variables, rabbit_clients_within: 10 });
  assert.notEqual(played.code, 0, 'the bad value was accepted');
  return [played];
}

/** A partial run succeeds, or it changes nothing and prints a command that succeeds. */
async function partialRuns(variables: Variables, options: readonly string[]): Promise<readonly Played[]> {
  const played = await apply(variables, options);
  if (played.code === 0) return [played];
  const advised = /-e options: ts-play site\.ts([^"]*)/.exec(troubles(played))?.[1];
  assert.ok(advised !== undefined && !hasTouchedHosts(played), troubles(played));
  return [played, await siteWith(variables, advised.match(/\S+/g) ?? [])];
}

async function interruptedRuns(variables: Variables, changes: number): Promise<readonly Played[]> {
  let seen = 0;
  const played = await apply(variables, [], {
    onLine(line, kill) {
      if (!line.includes('"status":"changed"')) return;
      seen += 1;
      if (seen === changes) kill('SIGINT');
    },
  });
  if (played.code === 0) return [played];
  assert.ok(seen >= changes, troubles(played));
  await scriptsEnded(BROKERS);
  return [played, await siteWith(variables)];
}

function hasTouchedHosts(played: Played): boolean {
  return ['changed', 'failed', 'rescued'].some((status) => tasksWith(status, played).length > 0);
}

function urlOf({ haproxy_tls_only, haproxy_tls_port, haproxy_front_port = FRONT_PORT }: Variables): string {
  return haproxy_tls_only ? urlAt(haproxy_tls_port, 'amqps') : urlAt(haproxy_front_port);
}

/** Compares the virtual IPs that any proxy has configured with the addresses in the proxies' kernels. */
async function assertOneHolder(): Promise<void> {
  const vipsIn = async (script: string) => {
    const outputs = await Promise.all(PROXIES.map((proxy) => on(proxy, script)));
    return (
      outputs
        .join('\n')
        .match(/192\.0\.2\.20\d/g)
        ?.sort() ?? []
    );
  };
  const [configured, held] = await Promise.all([
    vipsIn('cat /etc/keepalived/keepalived.conf'),
    vipsIn('ip -o -4 addr'),
  ]);
  assert.deepEqual(
    held,
    [...new Set([VIP, ...configured])],
    `the proxies hold ${held.join(', ') || 'no virtual IP'}`,
  );
}

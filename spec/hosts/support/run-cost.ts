import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { on, site } from './lab.ts';
import { succeeded } from './outcomes.ts';

/** What a run costs, in counts that don't depend on the machine's speed. Of the hosts, the highest one counts. */
export interface RunCost {
  readonly roundTrips: number;
  /** Started on a host by sshd and its descendants. */
  readonly processes: number;
  /** The bytes of the modules and functions that ran on the controller, without those of Node.js. */
  readonly codeBytes: number;
  /** Of these functions. */
  readonly calls: number;
}

const COUNT_FORKS = join(packageRoot, 'spec/hosts/support/count_forks.py');

/** The runner loads this file into each process. It is no part of ts-play. */
const ANSWER_LOG = '/answer-log.mjs';

/** Runs site.ts, and counts. */
export async function countedSite(hosts: readonly string[]): Promise<RunCost> {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-cost-'));
  try {
    const counters = await Promise.all(hosts.map(countProcesses));
    const ended = await site([], { env: { NODE_V8_COVERAGE: folder } });
    const processes = await Promise.all(counters.map((stop) => stop()));
    const played = succeeded(ended);
    const scripts = scriptsIn(folder);
    return {
      roundTrips: Math.max(...Object.values(played.recap.hosts).map(({ roundTrips }) => roundTrips)),
      processes: Math.max(...processes),
      codeBytes: sum(scripts.map(bytesThatRan)),
      calls: sum(scripts.flatMap(({ functions }) => functions.map(({ ranges }) => ranges[0]?.count ?? 0))),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Follows sshd, because a host's pids also go to others: Keepalived checks HAProxy each second, and the broker starts a second Erlang
 * VM each minute. @returns a function that stops, and returns the count
 */
async function countProcesses(host: string): Promise<() => Promise<number>> {
  const { promise: ready, resolve: onLine } = Promise.withResolvers<string>();
  const script = `exec python3 - "$(systemctl show -p MainPID --value ssh)" <<'END'\n${readFileSync(COUNT_FORKS, 'utf8')}END`;
  const output = on(host, script, { onLine });
  const pid = await Promise.race([ready, output]);
  return async () => {
    await on(host, `kill ${pid}`);
    const count = Number((await output).split('\n')[1]);
    assert.ok(count > 0, `the sshd of ${host} has started no process`);
    return count;
  };
}

function scriptsIn(folder: string): readonly Profiler.ScriptCoverage[] {
  return readdirSync(folder)
    .map(
      (file): Profiler.TakePreciseCoverageReturnType => JSON.parse(readFileSync(join(folder, file), 'utf8')),
    )
    .flatMap(({ result }) => result)
    .filter(({ url }) => url.startsWith('file:') && !url.endsWith(ANSWER_LOG));
}

/** V8 lists a function before those inside it. */
function bytesThatRan({ functions }: Profiler.ScriptCoverage): number {
  const wholes = functions.flatMap(({ ranges }) => ranges.slice(0, 1));
  const hasRun = new Uint8Array(wholes.reduce((end, { endOffset }) => Math.max(end, endOffset), 0));
  for (const { count, startOffset, endOffset } of wholes)
    hasRun.fill(Math.sign(count), startOffset, endOffset);
  return sum(hasRun);
}

function sum(numbers: Iterable<number>): number {
  let total = 0;
  for (const each of numbers) total += each;
  return total;
}

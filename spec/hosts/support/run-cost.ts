import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { on, site } from './lab.ts';
import { succeeded } from './outcomes.ts';

/** What a run costs, in counts that don't depend on the machine's speed. Of the hosts, the highest one counts. */
export interface RunCost {
  readonly roundTrips: number;
  /** Started on a host. */
  readonly processes: number;
  /** The bytes of the modules and functions that ran on the controller, without those of Node.js. */
  readonly codeBytes: number;
  /** Of these functions. */
  readonly calls: number;
}

/** How many processes a host starts in a second by itself: Keepalived checks HAProxy, and the broker its disk. */
const OWN_PROCESSES = 3;

/** The runner loads this file into each process. It is no part of ts-play. */
const ANSWER_LOG = '/answer-log.mjs';

/** Runs site.ts, and counts. */
export async function countedSite(hosts: readonly string[]): Promise<RunCost> {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-cost-'));
  const lastPids = () => Promise.all(hosts.map(async (host) => Number(await on(host, 'echo $$'))));
  try {
    const started = performance.now();
    const before = await lastPids();
    const played = succeeded(await site([], { env: { NODE_V8_COVERAGE: folder } }));
    const after = await lastPids();
    const own = Math.round((OWN_PROCESSES * (performance.now() - started)) / 1000);
    const scripts = scriptsIn(folder);
    return {
      roundTrips: Math.max(...Object.values(played.recap.hosts).map(({ roundTrips }) => roundTrips)),
      processes: Math.max(...after.map((pid, i) => pid - (before[i] ?? 0))) - own,
      codeBytes: sum(scripts.map(bytesThatRan)),
      calls: sum(scripts.flatMap(({ functions }) => functions.map(({ ranges }) => ranges[0]?.count ?? 0))),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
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

// @ts-check
// Divides a run into phases, with the cheapest first. Phases never overlap, so brokers have the machine to themselves.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { COVERAGE, runChecks } from './checks.mjs';
import { readDurations } from './durations.mjs';
import { root } from './files.mjs';
import { runHostSpec, runOnLabs } from './labs.mjs';
import { runQuickTierAsNobody } from './ordinary-user.mjs';
import { runInPool } from './pool.mjs';
import { getPrograms } from './programs.mjs';
import { makeResult } from './results.mjs';
import { hasTestsIn, tierOf, tiersUpTo, unmatchedFragments } from './table.mjs';
import { Worker } from './worker.mjs';

/** @import { Tier } from '../tiers.mjs' */
/** @import { Result } from './results.mjs' */
/** @import { Selection } from './selection.mjs' */

/**
 * @param {Selection} selection
 * @param {readonly Result[]} results the results so far, which at first are those of the run that this run resumes
 * @param {(result: Result) => void} record adds a result to `results`
 * @returns {{ name: string, run: () => Promise<void> }[]}
 */
export function phasesOf({ parts, tier, checks, local, hosts, isSerial }, results, record) {
  const resumed = new Set(results.map(({ name }) => name));
  const hasQuickPhase = tier === 'ci' && parts.includes('ci');
  const tiers = tiersUpTo(tier).slice(hasQuickPhase ? 1 : 0);
  const quickChecks = checks.filter(({ name }) => hasQuickPhase && tierOf(name) === 'quick');
  const openChecks = checks.filter((check) => !resumed.has(check.name) && !quickChecks.includes(check));
  const openHosts = hosts.filter((file) => !resumed.has(file));

  /** The slowest files start first, so that all workers end at about the same time. */
  function runLocal(/** @type {readonly Tier[]} */ chosen, env = {}) {
    const durations = readDurations();
    const files = local.filter((file) => !resumed.has(file) && hasTestsIn(file, chosen));
    files.sort((a, b) => (durations[b] ?? 0) - (durations[a] ?? 0));
    return runInPool(files, chosen, env, record);
  }

  async function runQuickTier() {
    if (process.getuid?.() === 0) return (await runQuickTierAsNobody()).forEach(record);
    await runChecks(quickChecks, record);
    await runLocal(['quick']);
  }

  async function runWithoutHosts() {
    if (tier === 'quick') return runLocal(tiers);
    getPrograms([...local, ...hosts]);
    if (parts.includes('coverage')) {
      if (!local.some((file) => resumed.has(file))) rmSync('coverage', { recursive: true, force: true });
      await runLocal(tiers, { NODE_V8_COVERAGE: join(root, 'coverage/raw') });
      if (!resumed.has(COVERAGE.name)) record(await COVERAGE.run());
    } else await runLocal(tiers);
    // A worker verifies the row of its file. The row of a directory needs the titles of all files.
    const matched = results.flatMap((result) => result.matched ?? []);
    const failures = unmatchedFragments((key) => key.endsWith('/'), matched);
    if (failures.length > 0) record(makeResult('spec/tiers.mjs', { failures }));
  }

  function runWithHosts() {
    getPrograms(openHosts);
    return runOnLabs(openHosts, tiers, record);
  }

  async function runSerially() {
    if (tier !== 'quick') getPrograms([...local, ...hosts]);
    if (local.length > 0) {
      const worker = new Worker({});
      for (const file of new Set(local)) record(await worker.run(file, tiers));
      await worker.end();
    }
    for (const file of hosts) record(await runHostSpec(file, tiers));
  }

  if (isSerial) return [{ name: 'the named specs', run: runSerially }];
  return [
    hasQuickPhase && { name: 'the quick tier, without root', run: runQuickTier },
    openChecks.length > 0 && { name: 'checks', run: () => runChecks(openChecks, record) },
    local.length > 0 && { name: 'specs without hosts', run: runWithoutHosts },
    openHosts.length > 0 && { name: 'specs on real hosts', run: runWithHosts },
  ].filter((phase) => phase !== false);
}

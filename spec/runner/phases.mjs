// @ts-check
// Divides a run into phases, with the cheapest first. Phases never overlap, so brokers have the machine to themselves.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { COVERAGE, runChecks } from './checks.mjs';
import { root } from './files.mjs';
import { runHostSpec, runOnLabs } from './labs.mjs';
import { LOCAL } from './last-runs.mjs';
import { runMocha } from './mocha.mjs';
import { runQuickTierAsNobody } from './ordinary-user.mjs';
import { getPrograms } from './programs.mjs';
import { hasTestsIn, tiersUpTo } from './tiers.mjs';

/** @import { Tier } from './tiers.mjs' */
/** @import { Result } from './results.mjs' */
/** @import { Selection } from './selection.mjs' */

/** Results and coverage are saved when Mocha ends, so an interrupted `full` repeats at most this many files. */
const FILES_PER_CHECKPOINT = 100;

/**
 * @param {Selection} selection
 * @param {readonly Result[]} results the results so far, which at first are those of the run that this run resumes
 * @param {(result: Result) => void} record adds a result to `results`
 * @param {(name: string, share?: number) => boolean} hasTimeFor whether to start a spec or check, or a part of it
 * @returns {{ name: string, run: () => Promise<void> }[]}
 */
export function phasesOf({ parts, tier, checks, local, hosts, isSerial }, results, record, hasTimeFor) {
  const resumed = new Set(results.map(({ name }) => name));
  const hasQuickPhase = tier === 'ci' && parts.includes('ci');
  const tiers = tiersUpTo(tier).slice(hasQuickPhase ? 1 : 0);
  const quickChecks = checks.filter((check) => hasQuickPhase && check.tier === 'quick');
  const openChecks = checks.filter((check) => !resumed.has(check.name) && !quickChecks.includes(check));
  const openHosts = hosts.filter((file) => !resumed.has(file));

  async function runLocal(/** @type {readonly Tier[]} */ chosen, env = {}) {
    const files = local.filter((file) => !resumed.has(file) && hasTestsIn(file, chosen));
    const size = parts.includes('full') ? FILES_PER_CHECKPOINT : files.length;
    while (files.length > 0 && hasTimeFor(LOCAL, Math.min(size, files.length) / local.length))
      (await runMocha(files.splice(0, size), chosen, env)).forEach(record);
    return files.length === 0;
  }

  async function runQuickTier() {
    if (process.getuid?.() === 0) return (await runQuickTierAsNobody()).forEach(record);
    await runChecks(quickChecks, record);
    await runLocal(['quick']);
  }

  async function runWithoutHosts() {
    if (tier === 'quick') return void (await runLocal(tiers));
    getPrograms([...local, ...hosts]);
    if (parts.includes('coverage')) {
      if (!local.some((file) => resumed.has(file))) rmSync('coverage', { recursive: true, force: true });
      const hasAllRun = await runLocal(tiers, { NODE_V8_COVERAGE: join(root, 'coverage/raw') });
      if (hasAllRun && !resumed.has(COVERAGE.name) && hasTimeFor(COVERAGE.name)) record(await COVERAGE.run());
    } else await runLocal(tiers);
  }

  function runWithHosts() {
    getPrograms(openHosts);
    return runOnLabs(openHosts, tiers, record, hasTimeFor);
  }

  async function runSerially() {
    if (tier !== 'quick') getPrograms([...local, ...hosts]);
    if (local.length > 0) (await runMocha([...new Set(local)], tiers)).forEach(record);
    for (const file of hosts) record(await runHostSpec(file, tiers));
  }

  if (isSerial) return [{ name: 'the named specs', run: runSerially }];
  const runOpenChecks = () => runChecks(openChecks, record, hasTimeFor);
  return [
    hasQuickPhase && { name: 'the quick tier, without root', run: runQuickTier },
    openChecks.length > 0 && { name: 'checks', run: runOpenChecks },
    local.length > 0 && { name: LOCAL, run: runWithoutHosts },
    openHosts.length > 0 && { name: 'specs on real hosts', run: runWithHosts },
  ].filter((phase) => phase !== false);
}

// @ts-check
// Runs the specs on real hosts in two labs, each spec in a new process.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { answerLog, checkAnswers, loggedAnswers } from './answers.mjs';
import { root, specName, temporaryDirectory } from './files.mjs';
import { HOST_ROWS } from './host-rows.mjs';
import { runMocha } from './mocha.mjs';
import { total } from './results.mjs';

/** @import { Tier } from './tiers.mjs' */
/** @import { Result } from './results.mjs' */

const LOGS = join(root, '.ts-play/tests');

/**
 * @param {readonly string[]} files in the order in which they start
 * @param {readonly Tier[]} tiers
 * @param {(result: Result) => void} record
 * @param {(file: string) => boolean} hasTimeFor
 */
export async function runOnLabs(files, tiers, record, hasTimeFor) {
  mkdirSync(LOGS, { recursive: true });
  const waiting = [...files];
  const shared = temporaryDirectory();
  const runLane = async (/** @type {string} */ lab) => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift())
      if (hasTimeFor(file)) record(await runOnLab(file, tiers, lab, shared));
  };
  const lab =
    process.env['TS_PLAY_TEST_LAB'] ?? `e2e-${createHash('sha256').update(root).digest('hex').slice(0, 6)}`;
  await Promise.all([lab, `${lab}1`].map(runLane));
}

/**
 * @param {string} file
 * @param {readonly Tier[]} tiers
 * @param {string} lab
 * @param {string} shared holds the compiled programs and lab snapshots for all specs of a run
 */
async function runOnLab(file, tiers, lab, shared) {
  const name = specName(file);
  const [log, playbookLog] = [join(LOGS, `${name}.log`), join(shared, `${name}.playbooks`)];
  console.log(`\n== ${name} on real hosts, with its output in ${log}`);
  const figures = join(shared, `${name}.figures`);
  const env = {
    TS_PLAY_TEST_FIGURES: figures,
    TS_PLAY_TEST_CACHE: process.env['TS_PLAY_TEST_CACHE'] ?? shared,
    TS_PLAY_TEST_LAB: lab,
    TS_PLAY_TEST_PLAYBOOK_LOG: playbookLog,
  };
  const result = await runHostSpec(file, tiers, env, log);
  if (existsSync(figures)) result.figures = readFileSync(figures, 'utf8').trimEnd().split('\n');
  const succeeded = readFileSync(playbookLog, { encoding: 'utf8', flag: 'a+' }).split('\n');
  for (const playbook of HOST_ROWS.find(({ key }) => key === file)?.playbooks ?? [])
    if (!succeeded.includes(playbook))
      result.failures.push(`no run of ${playbook} succeeded, although spec/host-specs.mjs lists it`);
  return result;
}

/**
 * The spec saves the logs of its hosts when it removes a lab. They are kept only after a failure.
 * @param {string} file
 * @param {readonly Tier[]} tiers
 * @param {NodeJS.ProcessEnv} [env]
 * @param {string} [log] receives the spec's output
 */
export async function runHostSpec(file, tiers, env, log) {
  const hostLogs = join(LOGS, `${specName(file)}-hosts`);
  rmSync(hostLogs, { recursive: true, force: true });
  const variables = { ...env, ...answerLog(specName(file)), TS_PLAY_TEST_HOST_LOGS: hostLogs };
  const result = total(file, await runMocha([file], tiers, variables, log));
  // `full` stores a pass before it checks all answers, and must not count a spec with a wrong answer as passed.
  const answers = process.env['TS_PLAY_TEST_RECORD'] ? loggedAnswers([specName(file)]) : [];
  if (answers.length > 0) result.failures.push(...(await checkAnswers(answers)).failures);
  if (result.failures.length === 0) rmSync(hostLogs, { recursive: true, force: true });
  else if (existsSync(hostLogs)) {
    result.note = `the hosts' logs are in ${hostLogs}`;
    console.log(`${file} failed, and ${result.note}`);
  }
  return result;
}

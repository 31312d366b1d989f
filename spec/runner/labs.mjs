// @ts-check
// Runs specs on real hosts in two labs at the same time, because a single lab leaves a third of the CPU idle.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, specName } from './files.mjs';
import { HOST_SPECS } from './parts.mjs';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

const LOGS = join(root, '.ts-play/tests');

/** Holds the builds and lab snapshots for all stages of a run. @type {string | undefined} */
let sharedDirectory;

/** Why this machine can't run real hosts; `undefined` when it can. */
export function whyNoHosts() {
  if (process.platform !== 'linux') return 'they need Linux';
  if (process.getuid?.() !== 0) return 'they need root';
  if (!existsSync('/usr/bin/apt-get')) return 'they need Debian or Ubuntu';
  return undefined;
}

/**
 * Each file has its own process, whose output appears when it has ended. The files share compiled programs and snapshots of labs.
 * @param {readonly string[]} files in the order in which they start
 * @param {(result: Result) => void} onResult
 * @param {1 | 2} count how many labs run at the same time
 */
export async function runOnLabs(files, onResult, count = 2) {
  mkdirSync(LOGS, { recursive: true });
  console.log(`The output of running specs is in ${LOGS}`);
  const waiting = [...files];
  sharedDirectory ??= temporaryDirectory();
  const shared = sharedDirectory;
  const work = async (/** @type {string} */ lab) => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift())
      onResult(await runOnLab(file, lab, shared));
  };
  const lab = process.env['TS_PLAY_TEST_LAB'] ?? 'e2e';
  await Promise.all([lab, `${lab}1`].slice(0, count).map(work));
}

/** Creates a directory that is removed when the runner exits. */
function temporaryDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-shared-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/**
 * @param {string} file
 * @param {string} lab
 * @param {string} shared the directory that all specs of this run share
 * @returns {Promise<Result>}
 */
async function runOnLab(file, lab, shared) {
  const name = specName(file);
  const [log, playbookLog] = [join(LOGS, `${name}.log`), join(shared, `${name}.playbooks`)];
  const output = openSync(log, 'w');
  const child = fork(new URL('./lab-worker.mjs', import.meta.url), [file], {
    env: {
      TS_PLAY_TEST_CACHE: shared,
      ...process.env,
      // Only specs without hosts count for coverage.
      NODE_V8_COVERAGE: '',
      TS_PLAY_TEST_LAB: lab,
      TS_PLAY_TEST_PLAYBOOK_LOG: playbookLog,
    },
    stdio: ['ignore', output, output, 'ipc'],
  });
  closeSync(output);
  let result = makeResult(file, { failures: ['ended without a result'] });
  child.on('message', (/** @type {Result} */ message) => {
    result = message;
  });
  await once(child, 'close');
  console.log(readFileSync(log, 'utf8').trimEnd());
  const succeeded = readFileSync(playbookLog, { encoding: 'utf8', flag: 'a+' }).split('\n');
  for (const playbook of HOST_SPECS[name]?.playbooks ?? [])
    if (!succeeded.includes(playbook))
      result.failures.push(`no run of ${playbook} succeeded, although spec/host-specs.json lists it`);
  return result;
}

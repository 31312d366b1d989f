// @ts-check
// Runs a spec on real hosts in a process of its own, so that two labs can work at the same time.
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

/** Holds the builds and lab snapshots for all specs of a run. @type {string | undefined} */
let sharedDirectory;

/** Why this machine can't run real hosts; `undefined` when it can. */
export function whyNoHosts() {
  if (process.platform !== 'linux') return 'they need Linux';
  if (process.getuid?.() !== 0) return 'they need root';
  if (!existsSync('/usr/bin/apt-get')) return 'they need Debian or Ubuntu';
  return undefined;
}

/** Creates a directory that is removed when the runner exits. */
function temporaryDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-shared-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/**
 * The spec's output appears when it has ended. All specs of a run share compiled programs and snapshots of labs.
 * @param {string} file
 * @param {string} lab
 * @returns {Promise<Result>}
 */
export async function runOnLab(file, lab) {
  mkdirSync(LOGS, { recursive: true });
  sharedDirectory ??= temporaryDirectory();
  const name = specName(file);
  const [log, playbookLog] = [join(LOGS, `${name}.log`), join(sharedDirectory, `${name}.playbooks`)];
  console.log(`\n== ${name} on real hosts, with its output in ${log}`);
  const output = openSync(log, 'w');
  const child = fork(new URL('./lab-worker.mjs', import.meta.url), [file], {
    env: {
      TS_PLAY_TEST_CACHE: sharedDirectory,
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

// @ts-check
// Repeats the specs of modules, roles and playbooks with the ansible-core of Debian testing, and those of playbooks with the
// version of conda-forge. The other specs use the version of this machine's Debian release.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { specFiles } from '../runner/files.mjs';
import { getPrograms } from '../runner/programs.mjs';
import { condaAnsible, testingAnsible } from './ansible-versions.mjs';

const ALL = specFiles().filter((file) => file.startsWith('spec/extras/ansible/'));
const PLAYBOOKS = ['command', 'playbook', 'ssh'].map((name) => `spec/extras/ansible/play/${name}.spec.ts`);
const WORKERS = 4;

getPrograms(ALL);
const [testing, conda] = [await testingAnsible(), condaAnsible()];
const queue = [
  ...PLAYBOOKS.map((file) => ({ file, ...conda })),
  ...ALL.map((file) => ({ file, ...testing })),
];

async function work() {
  for (let job = queue.pop(); job; job = queue.pop()) {
    const { file, prefix, version } = job;
    const env = {
      ...process.env,
      PATH: `${join(prefix, 'bin')}:${process.env['PATH']}`,
      TS_PLAY_ORACLE_PYTHON: join(prefix, 'bin/python'),
    };
    const child = spawn(process.execPath, ['spec/run.mjs', file], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [output, [status]] = await Promise.all([child.stdout.toArray(), once(child, 'close')]);
    console.log(`\n== ${file} with ansible-core ${version}\n${Buffer.concat(output)}`);
    if (status === 0) continue;
    console.error(`${file} fails with ansible-core ${version}`);
    process.exitCode = 1;
  }
}

await Promise.all(Array.from({ length: WORKERS }, work));

// @ts-check
// Repeats the specs of YAML playbooks with the newest ansible-core of conda-forge. The other specs use Debian's version.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';

const SPECS = ['command', 'playbook', 'ssh'].map((name) => `spec/extras/ansible/play/${name}.spec.ts`);
const prefix = join(realpathSync('node_modules'), '.cache/ts-play-ansible');

if (!existsSync(join(prefix, 'bin/ansible-playbook')))
  run(
    'micromamba',
    'create',
    '--quiet',
    '--yes',
    '--channel',
    'conda-forge',
    '--prefix',
    prefix,
    'ansible-core',
  );
process.env['PATH'] = `${join(prefix, 'bin')}:${process.env['PATH']}`;
process.env['TS_PLAY_ORACLE_PYTHON'] = join(prefix, 'bin/python');
run(process.execPath, 'spec/run.mjs', ...SPECS);

/** @param {string} program @param {string[]} args */
function run(program, ...args) {
  const { status, error } = spawnSync(program, args, { stdio: 'inherit' });
  if (error) console.log(`cannot start ${program}: install it first`);
  if (status !== 0) process.exit(1);
}

// @ts-check
// Installs newer versions of ansible-core into the cache of the clone. It needs no root, and changes no system package.
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../runner/files.mjs';

/** @typedef {{ prefix: string, version: string }} Ansible */

const CACHE = join(realpathSync('node_modules'), '.cache');
const PYTHON = '3.13';
const LIBRARIES = ['jinja2', 'pyyaml', 'cryptography', 'packaging', 'resolvelib'];

/** The newest release of conda-forge. @returns {Ansible} */
export function condaAnsible() {
  const prefix = join(CACHE, 'ts-play-ansible');
  if (!existsSync(join(prefix, 'bin/ansible-playbook'))) createEnvironment(prefix, ['ansible-core']);
  return describe(prefix);
}

/** The package of Debian testing, with a Python of conda-forge, because that of Debian 12 is too old. @returns {Promise<Ansible>} */
export async function testingAnsible() {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-ansible-'));
  try {
    const archive = await download(folder);
    const prefix = join(CACHE, `ts-play-${archive.replaceAll(/[^\w.]/g, '-')}`);
    const installed = join(prefix, 'installed');
    if (!existsSync(installed)) {
      createEnvironment(prefix, [`python=${PYTHON}`, ...LIBRARIES]);
      execFileSync('dpkg-deb', ['--extract', archive, 'files'], { cwd: folder });
      copyPackage(join(folder, 'files/usr'), prefix);
      writeFileSync(installed, '');
    }
    return describe(prefix);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Uses this machine's mirror, with package lists of its own. @param {string} folder @returns the name of the archive */
async function download(folder) {
  const { aptSources, machineMirror } = await import(join(root, 'dist/lib/extras/lab/image/mirror.js'));
  const { TESTING } = await import(join(root, 'dist/lib/extras/lab/image/recipe.js'));
  mkdirSync(join(folder, 'lists/partial'), { recursive: true });
  writeFileSync(join(folder, 'sources.list'), `${aptSources(await machineMirror(), TESTING)[0]}\n`);
  const options = [
    `Dir::Etc::sourcelist=${folder}/sources.list`,
    'Dir::Etc::sourceparts=/dev/null',
    `Dir::State::lists=${folder}/lists`,
    'Dir::State::status=/dev/null',
    `Dir::Cache=${folder}`,
    'APT::Sandbox::User=root',
  ].flatMap((option) => ['-o', option]);
  for (const command of [['update'], ['download', 'ansible-core']])
    execFileSync('apt-get', ['-qq', ...options, ...command], { cwd: folder, stdio: 'inherit' });
  return readdirSync(folder).find((name) => name.endsWith('.deb')) ?? '';
}

/** @param {string} usr @param {string} prefix */
function copyPackage(usr, prefix) {
  const packages = join(prefix, `lib/python${PYTHON}/site-packages`);
  cpSync(join(usr, 'lib/python3/dist-packages'), packages, { recursive: true, verbatimSymlinks: true });
  for (const name of readdirSync(join(usr, 'bin'))) {
    const script = readFileSync(join(usr, 'bin', name), 'utf8').replace(/^#!.*/, `#!${prefix}/bin/python`);
    writeFileSync(join(prefix, 'bin', name), script, { mode: 0o755 });
  }
}

/** @param {string} prefix @param {readonly string[]} packages */
function createEnvironment(prefix, packages) {
  const options = ['--quiet', '--yes', '--channel', 'conda-forge', '--prefix', prefix];
  execFileSync('micromamba', ['create', ...options, ...packages], { stdio: 'inherit' });
}

/** @param {string} prefix @returns {Ansible} */
function describe(prefix) {
  const code = 'from ansible.release import __version__; print(__version__)';
  const version = execFileSync(join(prefix, 'bin/python'), ['-c', code], { encoding: 'utf8' }).trim();
  return { prefix, version };
}

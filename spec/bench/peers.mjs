// @ts-check
// A released ansible-core from conda-forge. The collections and Mitogen come from Debian testing,
// and are unpacked into the same Python environment. The machine's own Ansible stays unchanged.
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { execute } from './execute.mjs';
import { root } from './lab.mjs';

const PACKAGES = ['ansible', 'ansible-mitogen', 'python3-mitogen'];
/** Delete this directory to get newer versions. */
const PREFIX = join(homedir(), '.cache/ts-play-bench/peers');
const PYTHON = join(PREFIX, 'bin/python3');
/** Written last, so an interrupted installation is repeated. */
const VERSIONS = join(PREFIX, 'versions.2.json');

/** @typedef {{ Ansible: string, Mitogen: string } & Record<string, string>} Peers their names with versions */

/** Debian's package links this strategy into Ansible's plugin directory. */
export const MITOGEN = { ANSIBLE_STRATEGY: 'mitogen_linear' };

/**
 * Installs the peers if they are missing, and puts them first on `PATH`, for Ansible's runs and for ts-play's.
 * @param {{ temp: string, say: (text: string) => void }} bench
 * @returns {Promise<Peers>}
 */
export async function usePeers({ temp, say }) {
  if (!existsSync(VERSIONS)) {
    say(`installing Ansible and Mitogen in ${PREFIX}`);
    await install(join(temp, 'peers'));
  }
  process.env['PATH'] = `${join(PREFIX, 'bin')}${delimiter}${process.env['PATH']}`;
  const { ansible, mitogen } = JSON.parse(await readFile(VERSIONS, 'utf8'));
  return { Ansible: `Ansible ${ansible}`, Mitogen: `Mitogen ${mitogen}` };
}

/** @param {string} folder for temporary files */
async function install(folder) {
  await rm(PREFIX, { recursive: true, force: true });
  const create = ['create', '--yes', '--override-channels', '--channel', 'conda-forge', '--prefix', PREFIX];
  await execute('micromamba', [...create, 'ansible-core']).catch((error) => {
    throw error.code === 'ENOENT' ? new Error('cannot start micromamba: install it first') : error;
  });
  const files = join(folder, 'files');
  for (const archive of await download(folder)) await execute('dpkg-deb', ['--extract', archive, files]);

  const site = await python('import sysconfig; print(sysconfig.get_path("purelib"))');
  await execute('cp', ['-a', '.', site], { cwd: join(files, 'usr/lib/python3/dist-packages') });
  // apt would compile these files too. Otherwise, the first measured run would have to.
  await execute(PYTHON, ['-m', 'compileall', '-q', '-x', '/(ansible_collections|ansible_test|pip)/', site]);

  const versions = {
    ansible: await python('from ansible.release import __version__ as v; print(v)'),
    mitogen: await python('from mitogen import __version__ as v; print(*v, sep=".")'),
  };
  await writeFile(VERSIONS, JSON.stringify(versions));
}

/** @param {string} code */
async function python(code) {
  return (await execute(PYTHON, ['-c', code])).stdout.trim();
}

/** Downloads the packages with a separate apt state. apt verifies signatures and checksums. @param {string} folder */
async function download(folder) {
  const { aptSources, machineMirror } = await import(join(root, 'dist/lib/extras/lab/image/mirror.js'));
  const { TESTING } = await import(join(root, 'dist/lib/extras/lab/image/recipe.js'));
  await mkdir(join(folder, 'lists/partial'), { recursive: true });
  const [source] = aptSources(await machineMirror(), TESTING);
  await writeFile(join(folder, 'sources.list'), `${source}\n`);
  const options = [
    `Dir::Etc::SourceList=${folder}/sources.list`,
    'Dir::Etc::SourceParts=/dev/null',
    `Dir::State::Lists=${folder}/lists`,
    'Dir::State::status=/dev/null',
    `Dir::Cache=${folder}`,
    'Acquire::Languages=none',
  ].flatMap((option) => ['-o', option]);
  await execute('apt-get', [...options, '--error-on=any', 'update']);
  await execute('apt-get', [...options, 'download', ...PACKAGES], { cwd: folder });
  return (await readdir(folder)).filter((name) => name.endsWith('.deb')).map((name) => join(folder, name));
}

// @ts-check
// A new user's first two commands: `npx --package=URL ts-play init`, and `npm install` in the new project.
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execute } from '../execute.mjs';
import { alternate, median, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * Measures HEAD, without uncommitted changes. With `commit`, it measures that commit in turn.
 * @param {{ temp: string, rounds: number, commit?: string, say: (text: string) => void }} bench
 */
export async function install({ temp, rounds, commit, say }) {
  const contestant = async (/** @type {string} */ revision) => {
    const url = await repositoryAt(revision, temp);
    const args = await readmeArguments(revision, url);
    say(`${revision}: npx ${args.join(' ')}`);
    return async () => {
      const [init, packages] = await createProject(args, temp);
      say(`${revision}: npx ${times([init])}, npm install ${times([packages])}`);
      return init + packages;
    };
  };
  const contestants = { own: await contestant('HEAD'), ...(commit && { other: await contestant(commit) }) };
  const { own = [], other } = await alternate(contestants, rounds);
  const name = commit && (await git('rev-parse', '--short=8', commit));
  return [
    row({
      what: '`npx --package=URL ts-play init` and `npm install`',
      measured: times(own),
      bound: 'most',
      ...(other
        ? { against: `${name}: ${times(other)}`, figure: ratio(own, other), target: 1, unit: '×' }
        : { against: '', figure: median(own) / 1000, target: 120, unit: ' s' }),
    }),
  ];
}

/** @param {string[]} args */
async function git(...args) {
  return (await execute('git', args, { cwd: ROOT })).stdout.trim();
}

/** Returns the URL of a new repository whose default branch is at the revision. @param {string} revision @param {string} temp */
async function repositoryAt(revision, temp) {
  const folder = await mkdtemp(join(temp, 'repository-'));
  await git('init', '--quiet', '--bare', '--initial-branch=main', folder);
  await git('push', '--quiet', folder, `${revision}^{commit}:refs/heads/main`);
  return `git+file://${folder}`;
}

/** The arguments of `npx` in the README of the revision. @param {string} revision @param {string} url */
async function readmeArguments(revision, url) {
  const readme = (await git('show', `${revision}:README.md`)).replaceAll('\\\n', '');
  const [, line] = /^npx (.*--package=URL .*init cluster.*)/m.exec(readme) ?? [];
  if (line === undefined) throw new Error(`the README of ${revision} has no command with --package=URL`);
  // The example hosts do not exist, so init must not contact them.
  return ['--yes', ...line.split(/ +/).map((word) => word.replace('URL', url)), '--no-host-keys'];
}

/** @param {string[]} args @param {string} temp @returns {Promise<[number, number]>} the milliseconds of each command */
async function createProject(args, temp) {
  const folder = await mkdtemp(join(temp, 'install-'));
  const env = { npm_config_cache: join(folder, 'cache') };
  const init = await execute('npx', args, { cwd: folder, env });
  const packages = await execute('npm', ['install'], { cwd: join(folder, 'cluster'), env });
  await rm(folder, { recursive: true });
  return [init.ms, packages.ms];
}

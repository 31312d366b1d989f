// @ts-check
// Lets root run plain `npm test` as the user nobody. That user gets copies of the clone and of Node.js, because the
// originals may be in a directory that only root can read.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, temporaryDirectory } from './files.mjs';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

const NOBODY = { uid: 65534, gid: 65534 };
const NOT_COPIED = ['.git', '.ts-play', '.cache', 'coverage', 'node_modules'];

/** @returns {Promise<Result[]>} */
export async function runQuickTierAsNobody() {
  const home = temporaryDirectory(canNobodyRead(tmpdir(), '-maxdepth', '0') ? tmpdir() : '/tmp');
  const [clone, bin] = [join(home, 'ts-play'), join(home, 'bin')];
  copyEntries(root, clone);
  // The packages are large, so they are copied only if necessary. The setup never reinstalls linked packages.
  const packages = realpathSync(join(root, 'node_modules'));
  const readable = canNobodyRead(packages, '-name', '.cache', '-prune', '-o')
    ? packages
    : join(home, 'node_modules');
  if (readable !== packages) copyEntries(packages, readable);
  symlinkSync(readable, join(clone, 'node_modules'));
  mkdirSync(bin);
  copyFileSync(process.execPath, join(bin, 'node'));
  execFileSync('chown', ['-hR', `${NOBODY.uid}:${NOBODY.gid}`, home]);
  const { CI, LANG, SEED } = process.env;
  const child = spawn(join(bin, 'node'), ['spec/run.mjs'], {
    ...NOBODY,
    cwd: clone,
    env: { CI, LANG, SEED, HOME: home, USER: 'nobody', PATH: `${bin}:/usr/bin:/bin` },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  let results = [makeResult('npm test as the user nobody', { failures: ['ended without a result'] })];
  child.on('message', (/** @type {Result[]} */ message) => {
    results = message;
  });
  await once(child, 'close');
  rmSync(home, { recursive: true });
  return results;
}

/** @param {string[]} selection the arguments of `find` that select the files */
function canNobodyRead(...selection) {
  const { status, stdout } = spawnSync('find', [...selection, '!', '-readable', '-print', '-quit'], {
    ...NOBODY,
    cwd: '/',
  });
  return status === 0 && stdout.length === 0;
}

/** The copies keep their modification times, so nothing is built again. @type {(from: string, to: string) => void} */
function copyEntries(from, to) {
  mkdirSync(to);
  const entries = readdirSync(from).filter((name) => !NOT_COPIED.includes(name));
  execFileSync('cp', ['-RP', '--preserve=timestamps', '--', ...entries, to], { cwd: from });
}

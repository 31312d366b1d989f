// @ts-check
// Runs public roles on twin hosts, through ts-play and through the ansible-playbook on PATH. It compares exit codes, recaps, the
// tasks that change something, what has changed on the hosts, and what a client then sees.
//   --roles FOLDER  has the roles by name; missing ones are cloned into it. Default: a temporary folder
//   --only NAME     one role (repeatable)
//   --check         runs check mode instead; for a lab in which the roles have run
//   --lab NAME      uses and keeps this lab
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { execute, interrupt } from '../../bench/execute.mjs';
import { Lab, tsPlay } from '../../bench/lab.mjs';
import { OURS, THEIRS } from '../modules/hosts.mjs';
import { bootHosts, stateOf } from './hosts.mjs';
import { ROLES } from './roles.mjs';
import { throughAnsible, throughTsPlay } from './sides.mjs';

const { values } = parseArgs({
  options: {
    roles: { type: 'string' },
    only: { type: 'string', multiple: true },
    check: { type: 'boolean', default: false },
    lab: { type: 'string' },
  },
});
const unknown = values.only?.find((name) => !ROLES.some((role) => role.name === name));
if (unknown) throw new Error(`--only takes ${ROLES.map(({ name }) => name).join(', ')}, not ${unknown}`);
const chosen = ROLES.filter(({ name }) => values.only?.includes(name) ?? true);
const folder = await mkdtemp(join(tmpdir(), 'roles-'));
const roles = resolve(values.roles ?? join(folder, 'roles'));
const lab = new Lab(values.lab ?? 'ansible-roles', folder);
process.once('SIGINT', () => interrupt(new Error('interrupted')));

/**
 * A run, with the lines of the host's state that it has added and removed.
 * @param {typeof throughTsPlay} side
 * @param {import('./sides.mjs').Trial} trial
 * @param {string} use
 */
async function observed(side, trial, use) {
  const before = await stateOf(lab, trial.host);
  const { code, counts, changed, output } = await side(trial);
  const after = await stateOf(lab, trial.host);
  const added = [...after].filter((line) => !before.has(line)).sort();
  const removed = [...before].filter((line) => !after.has(line)).sort();
  const client = [
    'lab',
    'exec',
    '--name',
    lab.name,
    trial.host,
    '--',
    'sh',
    '-c',
    `{ ${use}; } 2>&1 || exit 1`,
  ];
  const { code: useCode, stdout: seen } = await tsPlay(client, { codes: [0, 1] });
  return { output, compared: { code, counts, changed, added, removed, works: useCode === 0, seen } };
}

/** @param {import('./roles.mjs').PublicRole} role @returns {Promise<boolean>} whether both have succeeded in the same way */
async function compare({ name, vars, use }) {
  const trial = { lab, folder, roles, name, vars, user: 'ops', check: values.check };
  const [ours, theirs] = await Promise.all([
    observed(throughTsPlay, { ...trial, host: OURS }, use),
    observed(throughAnsible, { ...trial, host: THEIRS }, use),
  ]);
  const { code, counts, added, removed, works } = ours.compared;
  const isSame = isDeepStrictEqual(ours.compared, theirs.compared);
  const hasSucceeded = code === 0 && works;
  const verdict = isSame ? (hasSucceeded ? 'same' : 'BOTH FAILED') : 'DIFFERENT';
  console.log(`${verdict}: ${name}: ${counts}; lines of state: +${added.length} -${removed.length}`);
  if (verdict !== 'same') console.dir({ ours, theirs }, { depth: null, maxArrayLength: null });
  return verdict === 'same';
}

/** @param {import('./roles.mjs').PublicRole} role */
async function clone({ name, repository, commit }) {
  if (existsSync(join(roles, name))) return;
  await execute('git', ['clone', '--quiet', `https://github.com/${repository}`, join(roles, name)]);
  await execute('git', ['-C', join(roles, name), 'checkout', '--quiet', commit]);
}

try {
  console.log((await execute('ansible-playbook', ['--version'])).stdout.split('\n')[0]);
  for (const role of chosen) await clone(role);
  await bootHosts(lab, folder);
  let same = 0;
  for (const role of chosen) if (await compare(role)) same += 1;
  console.log(`${same} of ${chosen.length} roles have succeeded in the same way`);
  process.exitCode = same === chosen.length ? 0 : 1;
} finally {
  if (values.lab === undefined) await lab.down();
  await rm(folder, { recursive: true, force: true });
}

// @ts-check
// Runs public roles on twin hosts, through ts-play and through the ansible-playbook on PATH. It compares exit codes, recaps, the
// tasks that have changed something, and what has changed on the hosts.
//   --roles FOLDER  has the roles by name; missing ones are cloned into it. Default: a temporary folder
//   --only NAME     one role (repeatable)
//   --lab NAME      uses and keeps this lab
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { execute, interrupt } from '../../bench/execute.mjs';
import { Lab, tsPlay } from '../../bench/lab.mjs';
import { ROLES } from './roles.mjs';
import { throughAnsible, throughTsPlay } from './sides.mjs';

const HOSTS = /** @type {const} */ (['hadoop001', 'hadoop002']);
const LOGIN = `id ops || { useradd -m -u 1500 -p '*' ops && cp -r /root/.ssh /home/ops && chown -R ops: /home/ops/.ssh &&
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops; }`;
/** Backups have the time in their names. */
const STATE = `places='/etc /home /opt /usr/local /var/www'
{ find $places -printf '%p %y %m %u:%g %l\\n'; find $places -type f -exec md5sum {} +; } 2>/dev/null | grep -v '/\\.ansible\\|@..:..:..~'
dpkg-query -W; systemctl list-units --type=service --state=running,failed --plain --no-legend | cut -d' ' -f1 | grep -v '^user@'`;

const { values } = parseArgs({
  options: { roles: { type: 'string' }, only: { type: 'string', multiple: true }, lab: { type: 'string' } },
});
const unknown = values.only?.find((name) => !ROLES.some((role) => role.name === name));
if (unknown) throw new Error(`--only takes ${ROLES.map(({ name }) => name).join(', ')}, not ${unknown}`);
const chosen = ROLES.filter(({ name }) => values.only?.includes(name) ?? true);
const folder = await mkdtemp(join(tmpdir(), 'roles-'));
const roles = resolve(values.roles ?? join(folder, 'roles'));
const lab = new Lab(values.lab ?? 'ansible-roles', folder);
process.once('SIGINT', () => interrupt(new Error('interrupted')));

/** A run, with the lines of the host's state that it has added. @param {string} host @param {() => ReturnType<typeof throughTsPlay>} run */
async function observed(host, run) {
  const state = async () => (await lab.exec(host, STATE, 600)).stdout.split('\n');
  const before = await state();
  const { code, counts, changed, output } = await run();
  const after = await state();
  const [was, is] = [new Set(before), new Set(after)];
  const added = after.filter((line) => !was.has(line)).sort();
  return {
    output,
    compared: { code, counts, changed, added, removed: before.filter((line) => !is.has(line)).sort() },
  };
}

/** @param {(typeof ROLES)[number]} role @returns {Promise<boolean>} whether both have succeeded in the same way */
async function compare({ name, repository, commit, vars }) {
  if (!existsSync(join(roles, name))) {
    await execute('git', ['clone', '--quiet', `https://github.com/${repository}`, join(roles, name)]);
    await execute('git', ['-C', join(roles, name), 'checkout', '--quiet', commit]);
  }
  const trial = { lab, folder, roles, name, vars, user: 'ops' };
  const [ours, theirs] = await Promise.all([
    observed(HOSTS[0], () => throughTsPlay({ ...trial, host: HOSTS[0] })),
    observed(HOSTS[1], () => throughAnsible({ ...trial, host: HOSTS[1] })),
  ]);
  const { code, counts, added } = ours.compared;
  const isSame = isDeepStrictEqual(ours.compared, theirs.compared);
  console.log(
    `${isSame ? 'same' : 'DIFFERENT'}: ${name}: exit code ${code}, ${counts}, ${added.length} new lines of state`,
  );
  if (!isSame || code !== 0) console.dir({ ours, theirs }, { depth: null, maxArrayLength: null });
  return isSame && code === 0;
}

try {
  const profile = 'spec/life/tasks/tasks.profile.yml';
  await tsPlay(['lab', 'up', '--name', lab.name, '--hosts', '2', '--profile', profile]);
  await Promise.all(HOSTS.map((host) => lab.exec(host, LOGIN, 600)));
  let same = 0;
  for (const role of chosen) if (await compare(role)) same += 1;
  console.log(`${same} of ${chosen.length} roles have succeeded in the same way`);
  process.exitCode = same === chosen.length ? 0 : 1;
} finally {
  if (values.lab === undefined) await lab.down();
  await rm(folder, { recursive: true, force: true });
}

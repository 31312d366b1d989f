// @ts-check
// Runs unedited playbooks of public repositories on twin hosts, through ts-play and through the ansible-playbook on PATH: in check mode,
// a first time and a second time. It compares exit codes, the result of each task, and what has changed on the hosts.
//   --repositories DIRECTORY  has the repositories by name; missing ones are cloned into it. Default: a temporary directory
//   --only OWNER/NAME         one repository
//   --lab NAME                uses and keeps this lab
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { execute, interrupt } from '../../bench/execute.mjs';
import { Lab, root, tsPlay } from '../../bench/lab.mjs';
import { stateOf } from '../ansible-roles/hosts.mjs';
import { OURS, THEIRS } from '../modules/hosts.mjs';
import { REPOSITORIES } from './repositories.mjs';

/** @typedef {import('./repositories.mjs').Repository} Repository */

const { values } = parseArgs({
  options: { repositories: { type: 'string' }, only: { type: 'string' }, lab: { type: 'string' } },
});
const chosen = REPOSITORIES.filter(({ name }) => name === (values.only ?? name));
if (chosen.length === 0) throw new Error(`--only takes ${REPOSITORIES.map(({ name }) => name).join(', ')}`);
const temp = await mkdtemp(join(tmpdir(), 'playbooks-'));
const lab = new Lab(values.lab ?? 'ansible-playbooks', temp);
process.once('SIGINT', () => interrupt(new Error('interrupted')));

/** @param {Repository} repository */
const folderOf = ({ name }) => resolve(values.repositories ?? temp, basename(name));

/** Ansible's words for the statuses of ts-play. @type {Record<string, string>} */
const WORDS = {
  'would change': 'changed',
  skipped: 'skipping',
  unknown: 'skipping',
  ignored: 'failed',
  rescued: 'failed',
};

const SIDES = [
  {
    host: OURS,
    command: [process.execPath, join(root, 'lib/bin.mjs')],
    options: ['--output', 'json'],
    /** @param {string} stdout */
    results: (stdout) =>
      stdout.split('\n').flatMap((line) => {
        const { type, task, status } = JSON.parse(line || '{}');
        return type === 'task' ? `${task.replace(/^handler: |^.* : /, '')}: ${WORDS[status] ?? status}` : [];
      }),
  },
  {
    host: THEIRS,
    command: ['ansible-playbook'],
    options: [],
    /** A loop has the most severe status of its items. @param {string} stdout */
    results: (stdout) =>
      stdout
        .split(/^(?:TASK|RUNNING HANDLER) \[(?:.* : )?/m)
        .slice(1)
        .map((text) => {
          const status = ['fatal', 'failed', 'changed', 'ok', 'skipping'].find((word) =>
            text.includes(`\n${word}: [`),
          );
          return `${text.replace(/\] \*+\n.*/s, '')}: ${status === 'fatal' ? 'failed' : status}`;
        }),
  },
];

/** Both sides run in the lab's network, so they can reach nothing else. @param {Repository} repository @param {typeof SIDES[number]} side @param {string[]} mode */
async function observe(repository, { host, command, options, results }, mode) {
  const inventory = join(folderOf(repository), repository.inventory, `twin-${host}`);
  const line = `${host} ansible_python_interpreter=/usr/bin/python3 ansible_ssh_common_args='-F ${lab.sshConfig}'`;
  await writeFile(inventory, repository.groups.map((group) => `[${group}]\n${line}\n`).join(''));
  const env = {
    ANSIBLE_INVENTORY: inventory,
    ANSIBLE_STDOUT_CALLBACK: 'default',
    ANSIBLE_FORCE_COLOR: 'false',
    ANSIBLE_SSH_CONTROL_PATH_DIR: temp,
    SSH_AUTH_SOCK: '',
    TS_PLAY_JOURNAL: 'false',
    TS_PLAY_UNDO: 'false',
  };
  const before = await stateOf(lab, host);
  const argv = [
    'env',
    '-C',
    folderOf(repository),
    ...command,
    ...repository.args,
    '-i',
    inventory,
    ...options,
    ...mode,
  ];
  const { code, stdout, stderr } = await lab
    .enter(argv, { env, codes: [0, 1, 2, 4] })
    .finally(() => rm(inventory));
  const after = await stateOf(lab, host);
  const added = [...after].filter((each) => !before.has(each)).sort();
  const removed = [...before].filter((each) => !after.has(each)).sort();
  return {
    compared: { code, tasks: results(stdout), added, removed },
    output: stdout.slice(-1500) + stderr.slice(-1500),
  };
}

/** Check mode may fail on a new host, but then on both sides. @param {Repository} repository */
async function compare(repository) {
  if (!existsSync(folderOf(repository))) {
    await execute('git', ['clone', '--quiet', `https://github.com/${repository.name}`, folderOf(repository)]);
    await execute('git', ['-C', folderOf(repository), 'checkout', '--quiet', repository.commit]);
  }
  await Promise.all(SIDES.map(({ host }) => lab.exec(host, repository.prepare)));
  for (const [run, mode] of Object.entries({
    'check mode': ['--check', '--diff'],
    'first run': [],
    'second run': [],
  })) {
    const [ours, theirs] = await Promise.all(SIDES.map((side) => observe(repository, side, mode)));
    if (!ours || !theirs) throw new Error('a side is missing');
    const { code, tasks, added, removed } = ours.compared;
    const isSame = isDeepStrictEqual(ours.compared, theirs.compared);
    const verdict = isSame ? (code === 0 || mode.length > 0 ? 'same' : 'BOTH FAILED') : 'DIFFERENT';
    console.log(
      `${verdict}: ${repository.name}, ${run}: exit code ${code}, ${tasks.length} tasks; lines of state: +${added.length} -${removed.length}`,
    );
    if (verdict === 'same') continue;
    console.dir({ ours, theirs }, { depth: null });
    process.exitCode = 1;
  }
}

try {
  console.log((await execute('ansible-playbook', ['--version'])).stdout.split('\n')[0]);
  await tsPlay([
    'lab',
    'up',
    '--name',
    lab.name,
    '--hosts',
    '2',
    '--profile',
    'spec/hosts/tasks/tasks.profile.yml',
  ]);
  for (const repository of chosen) await compare(repository);
} finally {
  if (values.lab === undefined) await lab.down();
  await rm(temp, { recursive: true, force: true });
}

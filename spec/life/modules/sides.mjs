// @ts-check
// One pass over the cases, by each of the two programs.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../../bench/lab.mjs';
import { CASES } from './cases.mjs';

/**
 * @typedef {'check' | 'first' | 'again'} Pass
 * @typedef {{ status: string, result?: Record<string, unknown> | undefined }} Outcome
 * @typedef {import('../../bench/lab.mjs').Lab} Lab
 * @typedef {(lab: Lab, host: string, pass: Pass, folder: string) => Promise<Outcome[]>} Side
 */

/** @type {Side} */
export async function withAnsible(lab, host, pass, folder) {
  const tasks = CASES.map(({ module, args, as }) => ({
    [module]: args,
    ignore_errors: true,
    ...(as && { become: true, become_user: as }),
  }));
  const playbook = join(folder, 'site.yml');
  await writeFile(playbook, JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]));
  const env = {
    ANSIBLE_STDOUT_CALLBACK: 'ansible.posix.json',
    ANSIBLE_PIPELINING: 'true',
    ANSIBLE_PYTHON_INTERPRETER: '/usr/bin/python3',
    ANSIBLE_SSH_COMMON_ARGS: `-F ${lab.sshConfig}`,
    ANSIBLE_SSH_CONTROL_PATH_DIR: folder,
    ANSIBLE_TIMEOUT: '120',
    LC_ALL: 'C.UTF-8',
  };
  const argv = ['ansible-playbook', '-i', `${host},`, playbook, ...(pass === 'check' ? ['--check'] : [])];
  const { stdout } = await lab.enter(argv, { env });
  /** @type {{ hosts: Record<string, Record<string, unknown>> }[]} */
  const done = JSON.parse(stdout).plays[0].tasks;
  return done.map(({ hosts }) => {
    const result = hosts[host] ?? {};
    return { status: ['failed', 'skipped', 'changed'].find((key) => result[key]) ?? 'ok', result };
  });
}

/** Our names for what Ansible reports. @type {Readonly<Record<string, string>>} */
const STATUSES = { 'would change': 'changed', unknown: 'skipped', ignored: 'failed' };

/** Only the first run takes the results. In the other passes, adjacent modules share a round trip. @type {Side} */
export async function withTsPlay(lab, host, pass) {
  /** @param {string} name */
  const bundle = (name) => import(pathToFileURL(join(root, 'dist', 'bundle', name)).href);
  const [{ definePlaybook, loadInventory, run, withResult }, { ansibleModule }] = await Promise.all(
    ['index.js', 'ansible.js'].map(bundle),
  );
  /** @type {Record<string, unknown>[]} */
  const results = [];
  const tasks = CASES.flatMap(({ module, args, as, fails = false }, index) => {
    const ignoreFailure = fails || pass !== 'again';
    const task = ansibleModule(module, args, { title: String(index), ignoreFailure, ...(as && { as }) });
    /** @param {{ data: Record<string, unknown> }} reply */
    const keep = ({ data }) => {
      results[index] = data;
      return [];
    };
    return pass === 'first' ? withResult(task, keep) : task;
  });
  const vars = { ansible_connection: 'lab', lab_name: lab.name, ansible_user: 'root' };
  const inventory = await loadInventory({ all: { hosts: { [host]: vars } } });
  const playbook = definePlaybook({ plays: [{ name: pass, hosts: 'all', tasks }] });
  /** @type {{ tasks: { task: string, status: string, error?: unknown }[] }} */
  const ended = await run(playbook, { inventory, check: pass === 'check' });
  if (ended.tasks.length === 0) throw new Error(`no task has run: ${JSON.stringify(ended)}`);
  return CASES.map((_, index) => {
    const { status = 'not run', error } = ended.tasks.find(({ task }) => task === String(index)) ?? {};
    if (error && !CASES[index]?.fails && pass !== 'check') console.error(JSON.stringify(error));
    return { status: STATUSES[status] ?? status, result: results[index] };
  });
}

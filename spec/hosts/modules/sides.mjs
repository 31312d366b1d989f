// @ts-check
// The passes over the cases, by each of the two programs.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../../bench/lab.mjs';
import { CASES, LOGIN, STATE, THIRD } from './cases.mjs';

/**
 * @typedef {'check' | 'first' | 'again'} Pass
 * @typedef {{ status: string, result?: Record<string, unknown> | undefined }} Outcome
 * @typedef {import('../../bench/lab.mjs').Lab} Lab
 * @typedef {{ outcomes: Outcome[], state: string }} Seen
 * @typedef {(lab: Lab, host: string, passes: readonly Pass[], folder: string) => Promise<Seen[]>} Side
 */

/** All passes are one playbook, so that Ansible packs each module once. @type {Side} */
export async function withAnsible(lab, host, passes, folder) {
  const tasks = CASES.map(({ module, args, as, on }) => ({
    [module]: args,
    ignore_errors: true,
    become_user: as,
    delegate_to: on,
  }));
  const state = { command: { argv: ['sh', '-c', STATE] }, check_mode: false };
  const play = { hosts: host, become: true, gather_facts: false, tasks: [...tasks, state] };
  const playbook = join(folder, 'site.yml');
  await writeFile(
    playbook,
    JSON.stringify(passes.map((pass) => ({ ...play, check_mode: pass === 'check' }))),
  );
  const env = {
    ANSIBLE_STDOUT_CALLBACK: 'ansible.posix.json',
    ANSIBLE_PIPELINING: 'true',
    ANSIBLE_MODULE_COMPRESSION: 'ZIP_STORED',
    ANSIBLE_PYTHON_INTERPRETER: '/usr/bin/python3',
    ANSIBLE_SSH_COMMON_ARGS: `-F ${lab.sshConfig}`,
    ANSIBLE_SSH_CONTROL_PATH_DIR: folder,
    ANSIBLE_TIMEOUT: '120',
    LC_ALL: 'C.UTF-8',
  };
  const argv = ['ansible-playbook', '-i', `${host},${THIRD}`, '-u', LOGIN, '--diff', playbook];
  const { stdout } = await lab.enter(argv, { env, seconds: 3600 });
  /** @type {{ tasks: { hosts: Record<string, Record<string, unknown>> }[] }[]} */
  const plays = JSON.parse(stdout).plays;
  return plays.map(({ tasks: done }) => {
    const results = done.map(({ hosts }) => hosts[host] ?? {});
    const outcomes = results.slice(0, -1).map((result) => ({
      status: ['failed', 'skipped', 'changed'].find((key) => result[key]) ?? 'ok',
      result,
    }));
    return { outcomes, state: String(results.at(-1)?.['stdout']).trim() };
  });
}

/** @type {Side} */
export async function withTsPlay(lab, host, passes, folder) {
  // One start of Ansible resolves all names that a file has literally.
  const makers = CASES.map(({ module }) => `(ansibleModule, ...rest) => ansibleModule('${module}', ...rest)`);
  const file = join(folder, 'tasks.mjs');
  await writeFile(file, `export default [${makers.join(',\n')}];`);
  const seen = [];
  for (const pass of passes) {
    const outcomes = await outcomesOf(lab, host, pass, file);
    seen.push({ outcomes, state: (await lab.exec(host, STATE, 600)).stdout.trim() });
  }
  return seen;
}

/** Our names for what Ansible reports. @type {Readonly<Record<string, string>>} */
const STATUSES = { 'would change': 'changed', ignored: 'failed' };

/** After a predicted change, our check mode doubts what a module says. The reason still has its answer. @param {string} reason */
function doubted(reason) {
  return /; it may depend on|^for the same reason as/.test(reason) ? 'failed' : 'skipped';
}

/**
 * Only the first run takes the results. In the other passes, adjacent modules share a round trip.
 * @param {Lab} lab
 * @param {string} host
 * @param {Pass} pass
 * @param {string} file exports a function for each case, which makes its task
 * @returns {Promise<Outcome[]>}
 */
async function outcomesOf(lab, host, pass, file) {
  /** @param {string} name */
  const bundle = (name) => import(pathToFileURL(join(root, 'dist', 'bundle', name)).href);
  const [{ definePlaybook, loadInventory, run, withResult }, { ansibleModule }] = await Promise.all(
    ['index.js', 'ansible.js'].map(bundle),
  );
  const { default: makers } = await import(pathToFileURL(file).href);
  /** @type {Record<string, unknown>[]} */
  const results = [];
  const tasks = CASES.flatMap(({ args, as, on, fails = false }, index) => {
    const ignoreFailure = fails || pass === 'first';
    const task = makers[index](ansibleModule, args, { title: String(index), ignoreFailure, as, on });
    /** @param {{ data: Record<string, unknown> }} reply */
    const keep = ({ data }) => {
      results[index] = data;
      return [];
    };
    return pass === 'first' ? withResult(task, keep) : task;
  });
  const vars = { ansible_connection: 'lab', lab_name: lab.name, ansible_user: LOGIN };
  const inventory = await loadInventory({ all: { hosts: { [host]: vars, [THIRD]: vars } } });
  const playbook = definePlaybook({ plays: [{ name: pass, hosts: host, become: true, tasks }] });
  /** @type {{ type: string, task?: string, status?: string, reason?: string, error?: unknown }[]} */
  const events = [];
  const onEvent = events.push.bind(events);
  const ended = await run(playbook, { inventory, check: pass === 'check', diff: true, onEvent });
  if (ended.tasks.length === 0) throw new Error(`no task has run: ${JSON.stringify(ended)}`);
  return CASES.map((_, index) => {
    const own = events.find(({ type, task = '' }) => type === 'task' && Number.parseInt(task, 10) === index);
    const { status = 'not run', reason = '', error } = own ?? {};
    if (error && !CASES[index]?.fails && pass !== 'check') console.error(JSON.stringify(error));
    if (status === 'unknown') return { status: doubted(reason) };
    return { status: STATUSES[status] ?? status, result: results[index] };
  });
}

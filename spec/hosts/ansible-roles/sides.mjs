// @ts-check
// One role on one host of a lab, through ts-play or through ansible-playbook.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execute } from '../../bench/execute.mjs';
import { tsPlay } from '../../bench/lab.mjs';

/**
 * @typedef {object} Trial
 * @property {import('../../bench/lab.mjs').Lab} lab
 * @property {string} folder for the playbooks
 * @property {string} roles the folder of the roles
 * @property {string} name
 * @property {Record<string, unknown>} vars
 * @property {string} host
 * @property {string} user who logs in, and then becomes root
 * @property {Record<string, string>} [env] additional settings of Ansible
 * @property {string} [relayConfig] an ssh_config for `Lab.relay`; without a relay, Ansible bypasses the lab's delay
 * @property {boolean} [check]
 * @property {boolean} [isYaml] whether ts-play runs Ansible's playbook instead of `ansibleRole`
 */
/** @typedef {{ ms: number, code: number, counts: string, changed: string[], output: string }} Side */

/**
 * @param {Trial} trial
 * @param {string} side
 * @param {Record<string, unknown>} connection
 * @param {string} file
 * @param {string} playbook
 */
async function prepare({ folder, roles, name, host, user, check }, side, connection, file, playbook) {
  const own = join(folder, `${name}-${side}`);
  const vars = { ansible_user: user, ansible_python_interpreter: '/usr/bin/python3', ...connection };
  await mkdir(own, { recursive: true });
  await writeFile(join(own, 'hosts.yml'), JSON.stringify({ all: { hosts: { [host]: vars } } }));
  await writeFile(join(own, file), playbook);
  const env = { ANSIBLE_ROLES_PATH: roles, ANSIBLE_PIPELINING: 'true', ANSIBLE_NOCOLOR: 'true' };
  return {
    own,
    args: [join(own, file), '-i', join(own, 'hosts.yml'), ...(check ? ['--check', '--diff'] : [])],
    options: { env, codes: [0, 1, 2, 4] },
  };
}

/** @param {Trial} trial */
function yamlPlaybook({ name, vars }) {
  return JSON.stringify([{ hosts: 'all', become: true, roles: [{ role: name, vars }] }]);
}

/** @param {Trial} trial @returns {Promise<Side>} */
export async function throughTsPlay(trial) {
  const { lab, name, vars, host } = trial;
  const playbook = `import { definePlaybook } from 'ts-play';
import { ansibleRole } from 'ts-play/ansible';
const roles = [ansibleRole('${name}', { vars: ${JSON.stringify(vars)} })];
export default definePlaybook({ plays: [{ name: 'role', hosts: 'all', become: true, roles }] });
`;
  const connection = { ansible_connection: 'lab', lab_name: lab.name };
  const { args, options } = trial.isYaml
    ? await prepare(trial, 'ours', connection, 'site.yml', yamlPlaybook(trial))
    : await prepare(trial, 'ours', connection, 'site.ts', playbook);
  const argv = [...args, '--output', 'json'];
  const { ms, code, stdout, stderr } = await tsPlay(argv, options);
  const events = stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line)] : []));
  const { ok, changed, ignored, unreachable, failed, skipped, unknown, rescued } =
    events.at(-1)?.hosts[host] ?? {};
  return {
    ms,
    code,
    // Ansible's `ok` includes two of the others, and it calls a task without check mode skipped.
    counts: `ok=${ok + changed + ignored} changed=${changed} unreachable=${unreachable} failed=${failed} skipped=${skipped + unknown} rescued=${rescued} ignored=${ignored}`,
    changed: events.flatMap(({ status, task }) =>
      status === 'changed' || status === 'would change' ? task.replace(/^handler: /, '') : [],
    ),
    output: [...events.flatMap(({ error }) => (error ? JSON.stringify(error) : [])), stderr].join('\n'),
  };
}

/** @param {Trial} trial */
function sshConnection({ lab, relayConfig }) {
  return { ansible_ssh_common_args: `-F ${relayConfig ?? lab.sshConfig}` };
}

/**
 * Runs a command that reaches the host by SSH. Ansible has one SSH connection for the run.
 * @param {Trial} trial
 * @param {string} own the directory for the control socket
 * @param {string[]} command
 * @param {{ env: Record<string, string>, codes: number[] }} options
 */
async function withSsh({ lab, relayConfig, env }, own, command, options) {
  /** @type {typeof lab.enter} */
  const run = (argv, given) => (relayConfig ? execute('env', argv, given) : lab.enter(argv, given));
  const sockets = { ANSIBLE_SSH_CONTROL_PATH_DIR: own, ANSIBLE_SSH_CONTROL_PATH: '%(directory)s/s' };
  const result = await run(command, { ...options, env: { ...options.env, ...sockets, ...env } });
  await run(['ssh', '-O', 'exit', '-S', join(own, 's'), 'any'], { codes: [0, 255] });
  return result;
}

/** Ansible has pipelining. @param {Trial} trial @returns {Promise<Side>} */
export async function throughAnsible(trial) {
  const { name } = trial;
  const { own, args, options } = await prepare(
    trial,
    'theirs',
    sshConnection(trial),
    'site.yml',
    yamlPlaybook(trial),
  );
  const { ms, code, stdout, stderr } = await withSsh(trial, own, ['ansible-playbook', ...args], options);
  const tasks = stdout.split(/^(?:TASK|RUNNING HANDLER) \[/m).filter((text) => /^changed: /m.test(text));
  return {
    ms,
    code,
    counts: /^\S+ +: (ok=.*)/m.exec(stdout)?.[1]?.trim().replaceAll(/ +/g, ' ') ?? '',
    changed: tasks.map((text) => text.replace(/\] \*+\n.*/s, '').replace(`${name} : `, '')),
    output: `${stdout.slice(-1500)}\n${stderr.slice(-1500)}`,
  };
}

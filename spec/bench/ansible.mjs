// The same job with Ansible. Its playbook is in spec/bench/ansible.
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execute } from './execute.mjs';
import { root } from './lab.mjs';

const folder = join(root, 'spec', 'bench', 'ansible');

/** Ansible for one lab, with its own home folder, fact cache and SSH control sockets. */
export class Ansible {
  #lab;
  #home;

  constructor(lab, temp) {
    this.#lab = lab;
    this.#home = join(temp, lab.name);
  }

  /** The environment of its programs. */
  get env() {
    return {
      ANSIBLE_CONFIG: join(folder, 'ansible.cfg'),
      ANSIBLE_HOME: this.#home,
      ANSIBLE_CACHE_PLUGIN_CONNECTION: join(this.#home, 'facts'),
      ANSIBLE_SSH_CONTROL_PATH_DIR: join(this.#home, 'cp'),
      ANSIBLE_NOCOLOR: '1',
    };
  }

  /** Deletes facts and connections of hosts that do not exist any more. */
  async forget() {
    const sockets = join(this.#home, 'cp');
    for (const socket of await readdir(sockets).catch(() => [])) {
      const end = ['-O', 'exit', '-o', `ControlPath=${join(sockets, socket)}`, 'any'];
      await execute('ssh', end, { always: true, codes: [0, 255], seconds: 20 });
    }
    await rm(this.#home, { recursive: true, force: true });
  }

  /** Runs a playbook. @returns wall-clock milliseconds and the number of changes that it reports */
  async play({ playbook = 'site.yml', env: more = {} } = {}) {
    await mkdir(this.#home, { recursive: true });
    const inventory = join(this.#home, 'hosts.yml');
    await writeFile(inventory, hosts(this.#lab.sshConfig));
    return this.run(['-i', inventory, join(folder, playbook)], more);
  }

  /** Runs ansible-playbook with these arguments. @param {string[]} args @param {Record<string, string>} more its environment */
  async run(args, more = {}) {
    const env = { ...this.env, ...more };
    const argv = ['ansible-playbook', ...args];
    const { ms, code, stdout, stderr } = await this.#lab.enter(argv, { env, codes: [0, 1, 2, 4, 8] });
    if (code !== 0) throw new Error(whatFailed(code, stdout, stderr));
    return { ms, changed: sum(stdout, 'changed'), tasks: sum(stdout, 'ok') };
  }
}

/** The failed tasks with hosts and messages. The recap at the end of the output has neither. */
export function whatFailed(code, stdout, stderr) {
  const failures = [];
  let task = 'no task';
  for (const line of stdout.split('\n')) {
    task = /^(?:TASK|RUNNING HANDLER) \[(.*)\]/.exec(line)?.[1] ?? task;
    // A failed item of a loop has no word in capitals.
    const [, host, how = 'FAILED', said] =
      /^(?:fatal|failed): \[([^\]]+)\](?:: ([A-Z]+)!| \(item=.*\)) => (.*)$/.exec(line) ?? [];
    if (host !== undefined) failures.push(`${host}: task "${task}" ${how.toLowerCase()}: ${message(said)}`);
  }
  const told = failures.length > 0 ? failures : [`${stdout}\n${stderr}`.trim().slice(-2000)];
  return [`Ansible ended with ${code}`, ...told].join('\n  ');
}

/** The message of a task: these fields of its JSON result are for people. */
function message(result) {
  try {
    const { msg, stderr, stdout } = JSON.parse(result);
    return [msg, stderr || stdout]
      .filter(Boolean)
      .map((text) => String(text).trim())
      .join('; ');
  } catch {
    return result;
  }
}

function sum(recap, word) {
  const counts = [...recap.matchAll(new RegExp(`^hadoop\\d+ +:.*\\b${word}=(\\d+)`, 'gm'))];
  if (counts.length === 0) throw new Error(`no recap in what Ansible printed:\n${recap.slice(-2000)}`);
  return counts.reduce((total, [, count]) => total + Number(count), 0);
}

function hosts(sshConfig) {
  return `all:
  vars:
    ansible_user: root
    ansible_ssh_common_args: -F ${sshConfig}
  children:
    brokers:
      hosts:
        hadoop001: {ansible_host: 192.0.2.11}
        hadoop002: {ansible_host: 192.0.2.12}
        hadoop003: {ansible_host: 192.0.2.13}
    proxies:
      hosts:
        hadoop001:
        hadoop002:
`;
}

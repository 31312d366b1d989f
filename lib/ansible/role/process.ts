import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { ForeignJob } from '../../model/foreign.ts';
import { onAbort } from '../../util/abort.ts';
import { ansibleProgram } from '../../util/ansible-program.ts';
import { killTree } from '../../util/kill-tree.ts';
import { pluginFolder } from './workspace.ts';

/** The most characters that are kept of what Ansible prints. */
const KEPT = 256 * 1024;
/** For how many milliseconds its output is read after its end: a process of a local task may keep it open. */
const DRAIN_MS = 500;

/** They override `ansible.cfg`: ts-play has read the inventory, asks for passwords, logs in and shows the run. */
const SETTINGS = {
  ANSIBLE_STDOUT_CALLBACK: 'ts_play',
  ANSIBLE_INVENTORY_ENABLED: 'yaml',
  ANSIBLE_INVENTORY_UNPARSED_FAILED: 'true',
  ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS: 'ignore',
  ANSIBLE_VARS_ENABLED: '',
  ANSIBLE_ASK_PASS: 'false',
  ANSIBLE_ASK_VAULT_PASS: 'false',
  ANSIBLE_BECOME_ASK_PASS: 'false',
  ANSIBLE_BECOME_METHOD: 'sudo',
  ANSIBLE_VAULT_ID_MATCH: '',
  ANSIBLE_ENABLE_TASK_DEBUGGER: 'false',
  ANSIBLE_RETRY_FILES_ENABLED: 'false',
  ANSIBLE_DEPRECATION_WARNINGS: 'false',
  ANSIBLE_FORCE_COLOR: 'false',
  ANSIBLE_NOCOLOR: 'true',
};

export interface Launch {
  readonly folder: string;
  readonly files: readonly string[];
  /** The first one opens the files. */
  readonly passwords: readonly [Buffer, ...Buffer[]];
}

/** Runs `ansible-playbook` to its end, or until the run is interrupted. */
export async function runPlaybook(job: ForeignJob, launch: Launch): Promise<{ end: string; output: string }> {
  const { folder, files, passwords } = launch;
  const script = join(pluginFolder(), 'vault-password.sh');
  const env = {
    ...process.env,
    ...SETTINGS,
    ANSIBLE_VAULT_PASSWORD_FILE: script,
    ANSIBLE_VAULT_IDENTITY_LIST: passwords.map((_, at) => `ts-play-${at}@${script}`).join(),
    ANSIBLE_LOCAL_TEMP: join(folder, 'tmp'),
    TS_PLAY_ROLE_FOLDER: folder,
  };
  // In a session of its own it gets no Ctrl-C, and can't use the terminal.
  const child = spawn(ansibleProgram('ansible-playbook'), [...optionsOf(job), ...files], {
    env,
    detached: true,
  });
  const escaped = (bytes: Buffer) =>
    [...bytes].map((byte) => `\\0${byte.toString(8).padStart(3, '0')}`).join('');
  child.stdin.on('error', () => {});
  child.stdin.end([...passwords, passwords[0]].map((password) => `${escaped(password)}\n`).join(''));
  let output = '';
  child.stdout.resume();
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-KEPT);
  });
  const kill = () => killTree(child);
  const release = onAbort([job.signal], kill);
  process.once('exit', kill);
  child.once('exit', () => setTimeout(kill, DRAIN_MS).unref());
  try {
    const [code, signal] = await once(child, 'close');
    return { end: signal ? `the signal ${signal}` : `exit code ${code}`, output };
  } finally {
    release();
    process.off('exit', kill);
  }
}

function optionsOf({ forks, check, diff, tags, skipTags, startAtTask, user }: ForeignJob): readonly string[] {
  return [
    `--forks=${forks}`,
    ...(check ? ['--check'] : []),
    ...(diff ? ['--diff'] : []),
    ...tags.map((tag) => `--tags=${tag}`),
    ...skipTags.map((tag) => `--skip-tags=${tag}`),
    ...(startAtTask === undefined ? [] : [`--start-at-task=${startAtTask}`]),
    ...(user === undefined ? [] : [`--user=${user}`]),
  ];
}

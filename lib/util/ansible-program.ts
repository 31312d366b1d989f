import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { inputError } from './errors.ts';
import { packageRoot } from './package.ts';
import { perRun } from './run-scope.ts';
import { sharedValue } from './shared.ts';

/** The number of `-v` options, for the playbooks and roles of the current run. */
export const ansibleVerbosity = sharedValue('ansible-verbosity.1', () => perRun(() => ({ level: 0 })));

/**
 * The absolute path of a program of the user's Ansible, such as `ansible-playbook`.
 * @param purpose what needs it, as in `the inventory plugin aws_ec2`
 * @throws PlayError `input` that says what to install
 */
export function ansibleProgram(name: string, purpose = 'ts-play/ansible'): string {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter(Boolean);
  const found = folders.map((folder) => resolve(folder, name)).find(isExecutable);
  if (found !== undefined) return found;
  throw inputError(`${purpose} needs Ansible on this machine`, {
    why: `${name} is not on PATH`,
    next: 'install it: apt install ansible, dnf install ansible-core, or pipx install --include-deps ansible',
  });
}

/** The environment for Ansible's programs. They reject `ANSIBLE_CONFIG=/dev/null`, so they get an empty file instead. */
export function ansibleEnvironment(): NodeJS.ProcessEnv {
  const { env } = process;
  return env['ANSIBLE_CONFIG'] === '/dev/null'
    ? { ...env, ANSIBLE_CONFIG: resolve(packageRoot, 'lib/extras/ansible/empty.cfg') }
    : env;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** How the command line shows Ansible's output and prompts. */
export interface AnsibleTerminal {
  /** Whether all of Ansible's output is shown. Otherwise only additional callbacks and the debugger are. */
  readonly showsOutput: boolean;
  readonly hasColour: boolean;
  write(stream: 'stdout' | 'stderr', text: string): void;
  /** Undefined if nobody can answer. */
  readonly prompt: ((question: string, isPrivate: boolean) => Promise<string>) | undefined;
}

/** The terminal of the current run. A run that a program has started has none. */
export const ansibleTerminal = sharedValue('ansible-terminal.1', () =>
  perRun((): { current?: AnsibleTerminal } => ({})),
);

/** The part of a YAML playbook's command line that Ansible parses. */
export interface AnsibleCommand {
  /** Further playbooks, followed by options. */
  readonly args: readonly string[];
  /** The run's extra variables that `args` already contains. */
  readonly parsedVars?: readonly string[];
}

/** What `ts-play ansible add` writes. */
export const MODULE_TYPES_FILE = 'ts-play-ansible.d.ts';

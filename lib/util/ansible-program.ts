import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { inputError } from './errors.ts';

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

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

import { findFile, parseFile } from '../../../inventory/ansible-cfg/file.ts';
import { SettingReader, shortPath, word } from '../../../inventory/ansible-cfg/reader.ts';
import { isTemplate } from '../../../inventory/vars/templates.ts';
import type { CallHost } from '../../../model/call.ts';
import { inputError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import { findAnsible } from '../installation.ts';

/**
 * The words of the Python for a module, such as `/usr/bin/env python3`, by Ansible's precedence. None if the host must search for one.
 * @param own the option of the task
 */
export function interpreterOf(own: string | undefined, host: CallHost | undefined): readonly string[] {
  const given = own ?? host?.variable('ansible_python_interpreter') ?? undefined;
  if (given !== undefined || host === undefined) return wordsOf(given ?? '');
  // Ansible's own Python has the libraries that were installed for its modules, such as those of a cloud.
  return host.isController ? [findAnsible().python] : wordsOf(configured() ?? '');
}

/** It is no variable of the inventory, as in Ansible: templates and roles don't see it. */
const configured = perRun(() => {
  const around = { cwd: process.cwd(), env: process.env };
  const found = findFile(around, () => {});
  const reader = new SettingReader(found ? parseFile(found.text, shortPath(found.file)) : new Map(), around);
  return reader.read('defaults.interpreter_python ANSIBLE_PYTHON_INTERPRETER', (setting) => {
    if (!isTemplate(setting.text)) return word(setting);
    throw inputError(`${setting.name} has a template, which ts-play does not evaluate there`, {
      where: setting.place,
      next: 'write a literal path, or set ansible_python_interpreter in the inventory',
    });
  });
});

function wordsOf(given: unknown): readonly string[] {
  if (typeof given !== 'string')
    throw new Error('ansible_python_interpreter must be a path, such as /usr/bin/python3');
  return /^auto(?:_legacy)?(?:_silent)?$/.test(given) ? [] : given.split(/\s+/).filter(Boolean);
}

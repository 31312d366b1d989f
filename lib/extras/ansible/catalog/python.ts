import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { findFile } from '../../../inventory/ansible-cfg/file.ts';
import { ansibleEnvironment } from '../../../util/ansible-program.ts';
import { inputError } from '../../../util/errors.ts';
import { workingDirectory } from '../../../util/working-directory.ts';
import { findAnsible } from '../installation.ts';

/** Sets up Ansible's loaders as `ansible-playbook` does. Whatever Ansible prints goes to stderr. */
const BEFORE = `
import sys
sys.path[:] = [path for path in sys.path if path]
import json, os
request = json.load(sys.stdin)
reply = os.fdopen(os.dup(1), 'w')
os.dup2(2, 1)
if request['site'] not in sys.path:
    sys.path.insert(0, request['site'])
from ansible import constants
from ansible.plugins import loader
from ansible.utils.collection_loader import AnsibleCollectionConfig
if hasattr(loader, 'init_plugin_loader'):
    loader.init_plugin_loader()
AnsibleCollectionConfig.playbook_paths = request['folders']
for folder in request['folders']:
    loader.add_all_plugin_dirs(folder)
`;

const AFTER = `
json.dump(answer(request['given']), reply, default=str)
reply.close()
`;

/**
 * Runs Python with the user's Ansible, whose loaders also know these folders of the project.
 * @param script defines `answer(given)`, which returns JSON
 * @throws PlayError `input`
 */
export function askAnsible(script: string, given: unknown, folders: readonly string[]): unknown {
  const { python, version, package: folder } = findAnsible();
  const { status, stdout, stderr, error } = spawnSync(python, ['-c', `${BEFORE}${script}\n${AFTER}`], {
    input: JSON.stringify({ site: dirname(folder), folders, given }),
    encoding: 'utf8',
    env: ansibleEnvironment(),
    maxBuffer: 1 << 28,
    timeout: 300_000,
  });
  if (status === 0) return JSON.parse(stdout);
  throw inputError(`ansible-core ${version} can't read its modules`, {
    why: stderr?.trim().split('\n').slice(-5).join('\n') || error?.message,
    next: 'try it: ansible-doc ansible.builtin.ping',
  });
}

/** Everything besides files of modules that decides what Ansible answers, for the keys of the cache. */
export function surroundings(folders: readonly string[]): unknown {
  const { env } = process;
  const cwd = workingDirectory();
  const variables = Object.entries(env).filter(([name]) => /^(?:ANSIBLE_|HOME$|PYTHONPATH$)/.test(name));
  return [findAnsible(), folders, cwd, variables.sort(), findFile({ cwd, env }, () => {})];
}

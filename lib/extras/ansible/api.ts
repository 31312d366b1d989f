/** `ts-play/ansible`: the modules, roles and playbooks of the Ansible that is installed on the controller. */

import type { TaskWithData } from '../../model/task.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import type { ModuleResult } from './module/result.ts';
import { type ModuleOptions, moduleTask } from './module/task.ts';

export type { ModuleOptions, ModuleResult, TaskWithData };

/**
 * The arguments and results of modules by name, each as `{ args, result }`. The files of `ts-play ansible add` extend it.
 */
// biome-ignore lint/suspicious/noEmptyInterface: generated files add its members
export interface AnsibleModules {}

/** The arguments or the result of a module; `Otherwise` if it has no generated types. */
type TypeOf<Name, Part extends string, Otherwise> = Name extends keyof AnsibleModules
  ? AnsibleModules[Name] extends Readonly<Record<Part, infer Type>>
    ? Type
    : Otherwise
  : Otherwise;

type ResultOf<Name> = ModuleResult & TypeOf<Name, 'result', unknown>;

/**
 * A task that runs an Ansible module, which needs Python on the host. The module says whether it has changed something.
 * `withResult` gets its result as `data`.
 * @example
 * ansibleModule('community.postgresql.postgresql_db', { name: 'shop' }, { as: 'postgres' })
 */
export function ansibleModule<Name extends keyof AnsibleModules | (string & {})>(
  name: Name,
  args: NoInfer<TypeOf<Name, 'args', Readonly<Record<string, unknown>>>>,
  options: NoInfer<WithUndefined<ModuleOptions<ResultOf<Name>>>> = {},
): TaskWithData<ResultOf<Name>> {
  const task = moduleTask(name, args as Readonly<Record<string, unknown>>, options as ModuleOptions);
  return Object.assign(task, { hasData: true } as const);
}

export { ansiblePlaybook } from './play/ansible-playbook.ts';
export { type AnsibleRoleOptions, ansibleRole } from './play/ansible-role.ts';

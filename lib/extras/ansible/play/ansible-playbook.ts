import { statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { Play } from '../../../model/play.ts';
import type { AnsibleCommand } from '../../../util/ansible-program.ts';
import { callerPlace } from '../../../util/caller.ts';
import { inputError } from '../../../util/errors.ts';
import type { ExternalPlaybook } from '../run/jobs.ts';

/**
 * Includes an Ansible playbook in the `plays` of a TypeScript playbook. The `ansible-playbook` of this machine runs
 * them unchanged, over the run's connections.
 * @param path relative to the calling file
 * @example
 * plays: [...ansiblePlaybook('db.yml'), { name: 'web', hosts: 'web', roles: [nginx()] }]
 */
export function ansiblePlaybook(path: string): readonly Play[];
export function ansiblePlaybook(path: unknown, ...rest: readonly unknown[]): readonly Play[] {
  const where = callerPlace(ansiblePlaybook);
  if (typeof path !== 'string' || path === '' || rest.length > 0)
    throw inputError('ansiblePlaybook takes only the path of a playbook', {
      where,
      next: "write ...ansiblePlaybook('db.yml'), and set variables and tags in that file",
    });
  const file = resolve(dirname(where.file ?? '.'), path);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile())
    throw inputError(`no such playbook: ${file}`, {
      where,
      next: 'correct the path: it is relative to this file',
    });
  return [placeholderOf(file)];
}

/** The play that a run replaces with the plays of a playbook. @param command set if the run has no other plays */
export function placeholderOf(file: string, command?: AnsibleCommand): Play {
  const externalPlaybook: ExternalPlaybook = {
    open: async (context) => (await import('./run-playbook.ts')).openPlaybook(file, context, command),
  };
  const placeholder = { name: basename(file), hosts: 'all', foreignPlaybook: externalPlaybook };
  return placeholder;
}

// A rollback loads the playbook of its run only if a host needs one of the playbook's connections.
import { existsSync } from 'node:fs';
import { builtinConnections } from '../connection/builtin.ts';
import type { ConnectionType } from '../connection/definition.ts';
import { NAMES } from '../connection/known-vars.ts';
import { VarReader } from '../connection/var-reader.ts';
import { withExtraVars } from '../inventory/vars/extra-vars.ts';
import type { Project } from '../job/job.ts';
import { isAnsiblePlaybook } from '../load/find-playbook.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import { makePlaybook } from '../run/prepare/make.ts';
import { Mistakes } from '../util/mistakes.ts';
import { processPath } from '../util/working-directory.ts';

/** Whether one of these hosts uses a connection that is neither built in nor among `given`. */
export function hasUnknownConnection(
  { options: { inventory, extraVars } }: Project,
  names: readonly string[],
  given: readonly ConnectionType[] = [],
): boolean {
  const known = [...builtinConnections, ...given].flatMap((type) => type.names);
  const { hosts } = withExtraVars(inventory, extraVars?.vars ?? {});
  return [...new Set(names)].some((name) => {
    const host = hosts.get(name);
    // The run reports an invalid variable, unless its limit excludes the host.
    const type = host && new Mistakes().attempt(() => new VarReader(host, {}).text(NAMES.connection));
    return type !== undefined && !known.includes(type);
  });
}

/**
 * The connections of the playbook file that a request names.
 * @param given replaces the file
 * @throws PlayError `input`
 */
export async function playbookConnections(
  { request: { playbook: path }, options }: Project,
  given?: Project['playbook'],
): Promise<readonly ConnectionType[]> {
  if (!given && (isAnsiblePlaybook(path) || !existsSync(processPath(path)))) return [];
  const requested = given ?? (await openPlaybook(path)).playbook;
  return (await makePlaybook(requested, { ...options, write: false })).playbook.connections ?? [];
}

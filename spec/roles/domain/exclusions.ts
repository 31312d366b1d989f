import type { RoleHost } from '../../../lib/index.ts';
import { excludeFromUpdates } from '../../../roles/domain/ownership/automatic-updates.ts';
import { context, known } from './rabbitmq/nodes.ts';

/** The files that the roles write with this value of `rabbit_automatic_updates`, by path. */
export async function exclusionFiles(mode: string): Promise<ReadonlyMap<string, string>> {
  const host: RoleHost<object> = {
    ...known('a', '192.0.2.11', { rabbit_automatic_updates: mode }),
    vars: {},
  };
  const run = context(
    [host],
    {},
    {
      query: async (_, fact) => new Map([['a', fact.parse({ code: 0, stdout: '', stderr: '' })]]),
    },
  );
  const files = new Map<string, string>();
  for (const program of ['rabbitmq', 'haproxy', 'keepalived'] as const)
    for (const task of (await excludeFromUpdates<object>(program)(run.context))(host)) {
      const [{ path, content }] = Object(task.given?.());
      if (task.type === 'file') files.set(path, content);
    }
  return files;
}

import { type HostView, sh } from '../../../lib/index.ts';
import { statusOf } from '../role-parts.ts';
import type { Comparison, Conflict, Selection } from './compare.ts';

const SITE = 'ts-play site.ts';

/** The values of `--role` and `--limit`. Undefined means that the option is not needed. */
interface Scope {
  readonly roles: readonly string[] | undefined;
  readonly hosts: readonly string[] | undefined;
}

/**
 * The command of a run without these conflicts: the current roles and hosts, extended until the comparison passes. It has no tags.
 * @param hosts all brokers and proxies
 */
export async function workingCommand(
  comparison: Comparison,
  hosts: readonly HostView[],
  conflicts: readonly Conflict[],
): Promise<string> {
  const roles = hosts[0]?.selection?.().roles ?? [];
  let scope: Scope = {
    roles: roles.length > 0 ? roles : undefined,
    hosts: hosts.filter((host) => !host.selection?.().isOutsideLimit).map(({ name }) => name),
  };
  const tried = new Set<string>();
  // The scope only grows, so a command repeats after a finite number of rounds.
  for (let open = conflicts; open.length > 0;) {
    const missing = open.flatMap((conflict) => conflict.missing);
    scope = extended(scope, missing, hosts.length);
    if (tried.has(commandOf(scope)) || missing.some(({ host, part }) => statusOf(host, part) === 'absent'))
      return SITE;
    tried.add(commandOf(scope));
    open = await comparison.conflicts(selectionOf(scope));
  }
  return commandOf(scope);
}

function extended({ roles, hosts }: Scope, missing: Conflict['missing'], total: number): Scope {
  const names = hosts && [...new Set([...hosts, ...missing.map(({ host }) => host.name)])];
  return {
    roles: roles && [...new Set([...roles, ...missing.map(({ part }) => part.role)])],
    hosts: names?.length === total ? undefined : names,
  };
}

function selectionOf({ roles, hosts }: Scope): Selection {
  return (host, part) => {
    const hasHost = hosts === undefined || (hosts.includes(host.name) && !part.needsAllHosts);
    return hasHost && (roles?.includes(part.role) ?? true) ? 'selected' : 'excluded';
  };
}

function commandOf({ roles = [], hosts }: Scope): string {
  const options = [...roles.flatMap((role) => ['--role', role]), ...(hosts ? ['--limit', hosts.join()] : [])];
  return [SITE, ...options.map((word) => String(sh`${word}`))].join(' ');
}

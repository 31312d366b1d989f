import { createHash } from 'node:crypto';
import { type Change, type Script, sh } from '../../../lib/index.ts';
import type { PolicyModule } from './needs.ts';

/** What a host has of a module. */
export interface ModuleState {
  /** Whether its policy is one for which the module's own rules were written. */
  readonly needsRules: boolean;
  /** The names of the installed versions. */
  readonly installed: readonly string[];
  readonly hasWrongLabel: boolean;
}

/** One change of the policy or of its labels. */
export interface Edit {
  readonly change: Change;
  /** Lines for `semanage import`. */
  readonly commands: readonly string[];
  /** Runs first, in the folder in which `semanage` runs. */
  readonly before?: Script;
  readonly after?: Script;
}

/** Prints what {@link moduleStateIn} reads. */
export function askModule({ onlyWith, folder }: PolicyModule): Script {
  return sh`semodule -l && if grep -qsw ${onlyWith} /etc/selinux/*/contexts/files/file_contexts; then
  echo rules are needed; restorecon -inv ${folder.path}
fi`;
}

export function moduleStateIn(stdout: string, { name }: PolicyModule): ModuleState {
  return {
    needsRules: /^rules are needed$/m.test(stdout),
    installed: stdout.match(new RegExp(`^${name}_[0-9a-f]{8}\\b`, 'gm')) ?? [],
    hasWrongLabel: /^Would relabel /m.test(stdout),
  };
}

/**
 * Installs the module in the place of its other versions.
 * @param shared labels of ports that the program may also use, with the permissions
 */
export function moduleEdits(
  { needsRules, installed, hasWrongLabel }: ModuleState,
  module: PolicyModule,
  shared: ReadonlyMap<string, string>,
): readonly Edit[] {
  const { path, type } = module.folder;
  const rules = [
    ...(needsRules
      ? [...module.rules, `(filecon "${path}(/.*)?" any (system_u object_r ${type} ((s0) (s0))))`]
      : []),
    // A policy leaves out an optional rule for a domain that it does not know.
    ...[...shared].flatMap(([label, permissions]) =>
      module.domains.map(
        (domain) => `(optional ${domain}_${label} (allow ${domain} ${label} (tcp_socket (${permissions}))))`,
      ),
    ),
  ];
  const hash = createHash('sha256').update(rules.join('\n')).digest('hex').slice(0, 8);
  const name = rules.length > 0 ? `${module.name}_${hash}` : undefined;
  const relabel = needsRules ? { after: sh`restorecon -Ri ${path}` } : {};
  if (installed.join() === (name ?? ''))
    return hasWrongLabel
      ? [{ change: { what: `label of ${path}`, to: type }, commands: [], ...relabel }]
      : [];
  const others = installed.filter((each) => each !== name);
  const uses = shared.size > 0 ? `, which shares ${[...shared.keys()].join(', ')}` : '';
  return [
    {
      change: { what: 'module', from: others.join(', ') || undefined, to: name ? name + uses : 'absent' },
      commands: [...others.map((each) => `module -r ${each}`), ...(name ? [`module -a ${name}.cil`] : [])],
      ...(name && { before: sh`printf '%s\n' ${rules} >${name}.cil` }),
      ...relabel,
    },
  ];
}

import { createHash } from 'node:crypto';
import { type Change, type Script, sh } from '../../../lib/index.ts';
import type { PolicyModule } from './needs.ts';

/** What a host has of a module. */
export interface ModuleState {
  /** Whether its policy is one for which the module was written. */
  readonly isNeeded: boolean;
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
  return sh`if grep -qsw ${onlyWith} /etc/selinux/*/contexts/files/file_contexts; then
  echo module is needed; semodule -l && restorecon -inv ${folder.path}
fi`;
}

export function moduleStateIn(stdout: string, { name }: PolicyModule): ModuleState {
  return {
    isNeeded: /^module is needed$/m.test(stdout),
    installed: stdout.match(new RegExp(`^${name}_[0-9a-f]{8}\\b`, 'gm')) ?? [],
    hasWrongLabel: /^Would relabel /m.test(stdout),
  };
}

/** Installs the module in the place of its other versions. */
export function moduleEdits(
  { isNeeded, installed, hasWrongLabel }: ModuleState,
  module: PolicyModule,
): readonly Edit[] {
  if (!isNeeded) return [];
  const { path, type } = module.folder;
  const rules = [...module.rules, `(filecon "${path}(/.*)?" any (system_u object_r ${type} ((s0) (s0))))`];
  const name = `${module.name}_${createHash('sha256').update(rules.join('\n')).digest('hex').slice(0, 8)}`;
  const others = installed.filter((each) => each !== name);
  const after = sh`restorecon -Ri ${path}`;
  if (installed.includes(name) && others.length === 0)
    return hasWrongLabel ? [{ change: { what: `label of ${path}`, to: type }, commands: [], after }] : [];
  return [
    {
      change: { what: 'module', from: others.join(', ') || undefined, to: name },
      before: sh`printf '%s\n' ${rules} >${name}.cil`,
      commands: [...others.map((each) => `module -r ${each}`), `module -a ${name}.cil`],
      // semanage does not fail if it can't install a module.
      after: sh`semodule -l | grep -qw ${name}; ${after}`,
    },
  ];
}

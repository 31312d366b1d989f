// The variables of another program's roles. Typed tasks see those in files. Reading any other raises a rule.
import type { Definitions } from '../model/external.ts';
import type { RoleUse } from '../model/role.ts';
import { currentStack } from '../util/caller.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { ownPlace } from '../util/stack.ts';
import { ruleOnRead } from '../validation/rules/read-rules.ts';
import { readFile } from './role-files.ts';

/** What an external role and its dependencies define, lowest precedence first. */
export function externalDefinitions(
  { foreign: external }: RoleUse,
  playbookFolder: string | undefined,
): readonly (Definitions & { readonly names: readonly string[] })[] {
  return (external?.definitions?.(playbookFolder) ?? []).map((each) => ({
    ...each,
    names: each.names ?? orUndefined(() => [...readFile(each.file, 'play').entries.keys()]) ?? [],
  }));
}

/** Whether only a run knows the values. They override those of files, and last until the playbook ends. */
export function isSetByTask({ kind }: Definitions): boolean {
  return kind !== 'defaults' && kind !== 'vars';
}

/** Raises the rule if one of these defines a variable that a typed task has read in vain. */
export function reportUnseen(name: string, definitions: readonly Definitions[]): void {
  const found = definitions.findLast(({ names }) => names?.includes(name));
  if (found === undefined) return;
  const text = `a typed task or template reads ${name}, but does not see the value in the ${found.kind} of the Ansible role ${found.role}`;
  ruleOnRead('unseen-variable')(text, () => ownPlace(currentStack()) ?? {});
}

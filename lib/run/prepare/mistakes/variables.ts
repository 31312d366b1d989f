import { externalPlayOf } from '../../../model/external.ts';
import { playbookFiles } from '../../../model/mistakes/odd-texts.ts';
import type { ParametricPlaybook, Playbook } from '../../../model/play.ts';
import { unlessAllowed } from '../../../model/results/strict.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import type { PlannedRun } from '../plan.ts';
import { playFiles } from '../vars/play-files.ts';
import { namesInFiles } from '../vars/role-files.ts';
import { acceptedNames } from '../vars/vars.ts';
import { sourceOf } from './odd-texts.ts';
import { checkNames, isNamedIn } from './variable-names.ts';
import { valueWarnings } from './variable-values.ts';

/** Warns about variable names and values that no schema checks. */
export function checkVariables(
  requested: Playbook | ParametricPlaybook,
  run: PlannedRun,
  warn: CodedWarn,
): void {
  const { plays } = run.playbook;
  const uses = plays.flatMap(({ roles = [] }) => roles);
  const schemas = [
    ...uses.map(({ schema }) => schema),
    ...plays.flatMap(({ vars }) => vars ?? []),
    ...('params' in requested ? [requested.params] : []),
  ];
  const inFiles = uses.flatMap(({ source }) => [...namesInFiles(source)]);
  const declared = new Set([...schemas.flatMap(acceptedNames), ...inFiles]);
  const files = playbookFiles.get(requested);
  const scopes = run.plays
    .filter(({ play }) => !externalPlayOf(play))
    .flatMap(({ hosts, play, views }) => [
      ...hosts.map(({ vars }) => vars),
      // The files of roles are the same for most hosts.
      ...hosts
        .slice(0, 1)
        .map(
          (host) =>
            views.scope(host, { ...play, roles: play.roles?.filter(({ source }) => source?.files) ?? [] })
              .vars,
        ),
    ]);
  const values = valueWarnings([...new Set(scopes)], {
    isReadByCode: (name) => files?.some((file) => isNamedIn(sourceOf(file), name)) ?? true,
    isTyped: (name) => declared.has(name),
  });
  // Ansible's roles and custom connections read variables that the project does not name.
  const isOpen =
    plays.some(externalPlayOf) ||
    uses.some(({ foreign: external }) => external) ||
    run.playbook.connections ||
    run.options.connections;
  const known = new Set([...declared, ...plays.map(playFiles).flatMap(namesInFiles)]);
  for (const text of values) warn(text, 'variable-value');
  if (files !== undefined && !isOpen)
    checkNames(run, files, known, unlessAllowed(warn, { allow: plays.flatMap(({ allow = [] }) => allow) }));
}

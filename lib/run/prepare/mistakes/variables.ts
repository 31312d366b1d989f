import { noExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { externalPlayOf } from '../../../model/external.ts';
import { playbookFiles } from '../../../model/mistakes/odd-texts.ts';
import type { ParametricPlaybook, Play, Playbook } from '../../../model/play.ts';
import { unlessAllowed } from '../../../model/results/strict.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import type { PlannedRun } from '../plan.ts';
import { playFiles } from '../vars/play-files.ts';
import { namesInFiles } from '../vars/role-files.ts';
import { acceptedNames } from '../vars/vars.ts';
import { falseTextDoubts } from './false-texts.ts';
import { sourceOf } from './odd-texts.ts';
import { allowedAnywhere } from './playbook-options.ts';
import { checkExtraNames, VariableUsage } from './variable-names.ts';
import { valueDoubts } from './variable-values.ts';

/** Reports the mistakes in the names and values of variables that no schema checks. */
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
  const { inventory, extraVars = noExtraVars } = run.options;
  const usage = new VariableUsage(inventory, () => codeOf(plays, files));
  const report = unlessAllowed(warn, allowedAnywhere(run.playbook));
  const typed = run.plays.filter(({ play }) => !externalPlayOf(play));
  const scopes = typed.flatMap(({ hosts, play, views }) => [
    ...hosts.map(({ vars }) => vars),
    // The files of roles are the same for most hosts.
    ...hosts
      .slice(0, 1)
      .map(
        (host) =>
          views.scope(host, { ...play, roles: play.roles?.filter(({ source }) => source?.files) ?? [] }).vars,
      ),
  ]);
  const hosts = [...new Set(typed.flatMap((play) => play.hosts))];
  const doubts = [
    ...(inventory.doubts ?? []).filter(({ variable }) => variable !== undefined),
    ...valueDoubts([...new Set(scopes)], {
      isReadByCode: (name) => usage.isReadByCode(name),
      isTyped: (name) => declared.has(name),
    }),
    ...falseTextDoubts(hosts, extraVars, new Set(schemas.flatMap(acceptedNames)), () => usage.syntax),
  ];
  for (const { text, code, variable } of doubts)
    if (variable === undefined || usage.isUsed(variable) || usage.isDynamic) report(text, code);
  // Ansible's roles and custom connections read variables that the project does not name.
  const isOpen =
    plays.some(externalPlayOf) ||
    uses.some(({ foreign: external }) => external) ||
    run.playbook.connections ||
    run.options.connections;
  const known = new Set([...declared, ...plays.map(playFiles).flatMap(namesInFiles)]);
  if (files !== undefined && !isOpen) checkExtraNames(run.options, usage, known, report);
}

/** The user's code: the files of the playbook and its roles. Of a program that calls `run`, only the functions are known. */
function codeOf(plays: readonly Play[], files: readonly string[] | undefined): string {
  const uses = plays.flatMap(({ roles = [] }) => roles).filter(({ selfContained }) => !selfContained);
  const ofRoles = uses.flatMap(({ source }) => source?.place.file ?? []);
  const functions = [
    ...plays.flatMap(({ preTasks, tasks, undo }) => [preTasks, tasks, undo]),
    ...[...plays, ...uses].flatMap(({ gates = [] }) => gates.flatMap(Object.values)),
  ].filter((each) => typeof each === 'function');
  const conditions = uses.flatMap(({ when }) => (when ? `when: ${when};` : []));
  return [
    ...[...new Set([...(files ?? []), ...ofRoles])].map(sourceOf),
    ...(files ? [] : [...functions, ...conditions]),
  ].join('\n');
}

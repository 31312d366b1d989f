import { dirname, resolve } from 'node:path';
import type { Doubt } from '../../inventory/inventory.ts';
import { type CodeRead, codeReads } from '../../inventory/vars/code-reads.ts';
import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import { externalPlayOf } from '../../model/external.ts';
import type { ParametricPlaybook, Play, Playbook } from '../../model/play.ts';
import type { PlannedRun } from '../../run/prepare/plan.ts';
import { allowedAnywhere } from '../../run/prepare/playbook-options.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { isLibrary } from '../../util/stack.ts';
import { playbookFiles } from '../../validation/mistakes/odd-texts.ts';
import { ruleMode } from '../../validation/rules/read-rules.ts';
import { strictError, unlessAllowed } from '../../validation/rules/strict.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { playFiles } from '../../variables/play-files.ts';
import { namesInFiles } from '../../variables/role-files.ts';
import { acceptedNames } from '../../variables/vars.ts';
import {
  comparedTrueTexts,
  describeFalseText,
  isCopy,
  namedFalseTexts,
  testedFalseTexts,
} from './false-texts.ts';
import { checkExtraNames, checkOmittedNames, VariableUsage } from './variable-names.ts';
import { valueDoubts } from './variable-values.ts';

/** Code that may render a file of the playbook's folder. */
const RENDERS = /template|render|varsFiles|\.(?:j2|jinja2?|tm?pl|ya?ml)\b/i;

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
  const accepted = new Set(schemas.flatMap(acceptedNames));
  const declared = new Set([...accepted, ...uses.flatMap(({ source }) => namesInFiles(source))]);
  const files = playbookFiles.get(requested);
  const { inventory, extraVars = noExtraVars } = run.options;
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
  const usageOf = (reads: readonly CodeRead[]) =>
    new VariableUsage(inventory, () => codeOf(plays, files, reads));
  const doubtsOf = (reads: readonly CodeRead[], usage: VariableUsage): readonly Doubt[] => {
    const isRead = (name: string) => reads.some((read) => read.name === name && !isCopy(read));
    const mayRender = () => !files || uses.length > 0 || RENDERS.test(usage.code);
    const values = [
      ...(inventory.doubts ?? []),
      ...valueDoubts([...new Set(scopes)], {
        isReadByCode: (name) => isRead(name) || usage.isReadByCode(name),
        isTyped: (name) => declared.has(name),
      }),
    ].filter(
      ({ variable }) => variable !== undefined && (isRead(variable) || usage.isUsed(variable, mayRender())),
    );
    const code = () => usage.syntax;
    const texts = [
      ...namedFalseTexts(hosts, code),
      ...comparedTrueTexts(hosts, code),
      ...reads.flatMap((read) => testedFalseTexts(read, code)),
    ]
      .filter(({ path: [name = ''] }) => !accepted.has(name))
      .map((text) => ({ text: describeFalseText(text, hosts, extraVars), code: 'variable-value' as const }));
    return [...values, ...texts];
  };
  const reads = [...codeReads().all.values()];
  const usage = usageOf(reads);
  for (const { text, code } of doubtsOf(reads, usage)) report(text, code);
  const verdicts = new Map<CodeRead, Doubt | undefined>(reads.map((read) => [read, undefined]));
  if (!ruleMode().isList)
    codeReads().check = (read) => {
      if (!verdicts.has(read)) {
        verdicts.set(read, undefined);
        verdicts.set(read, doubtsOf([read], usageOf([read]))[0]);
      }
      const doubt = verdicts.get(read);
      if (doubt) throw strictError(doubt.text, doubt.code).at({ file: read.file, line: read.line });
    };
  // Ansible's roles and custom connections read variables that the project does not name.
  const isOpen =
    plays.some(externalPlayOf) ||
    uses.some(({ foreign: external }) => external) ||
    run.playbook.connections ||
    run.options.connections;
  const known = new Set([...declared, ...plays.map(playFiles).flatMap(namesInFiles)]);
  if (files === undefined || isOpen) return;
  checkExtraNames(run.options, usage, known, report);
  checkOmittedNames(run.options, usage, known, report);
}

/** The user's code: the files of the playbook and its roles. Of a program that calls `run`: its functions, and the files that read variables. */
function codeOf(
  plays: readonly Play[],
  files: readonly string[] | undefined,
  reads: readonly CodeRead[],
): string {
  const uses = plays.flatMap(({ roles = [] }) => roles).filter(({ selfContained }) => !selfContained);
  const ofRoles = uses.flatMap(({ source }) => source?.place.file ?? []);
  const functions = [
    ...plays.flatMap(({ preTasks, tasks, undo }) => [preTasks, tasks, undo]),
    ...[...plays, ...uses].flatMap(({ gates = [] }) => gates.flatMap(Object.values)),
  ].filter((each) => typeof each === 'function');
  const conditions = uses.flatMap(({ when }) => (when ? `when: ${when};` : []));
  // It grows in the loop.
  const readers = new Set(files ? [] : reads.map(({ file }) => file));
  for (const file of readers)
    for (const [, path = ''] of sourceOf(file).matchAll(/\bfrom ['"](\.[^'"]+)/g))
      if (!isLibrary({ file: resolve(dirname(file), path) })) readers.add(resolve(dirname(file), path));
  return [
    ...[...new Set([...(files ?? readers), ...ofRoles])].map(sourceOf),
    ...(files ? [] : [...functions, ...conditions]),
  ].join('\n');
}

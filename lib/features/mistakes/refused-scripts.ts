// Finds the scripts that a host would refuse or misread, so that a run stops before its first change.
import { argumentsOf } from '../../model/arguments-of.ts';
import { notified } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { inputError, type PlayError } from '../../util/errors.ts';
import { Script } from '../../util/sh.ts';
import { hasUncheckablePipe, UNCHECKABLE_PIPE } from '../../util/shell/pipe-checks.ts';
import { hasBashRedirection } from '../../util/shell/pipelines.ts';
import { suspectTemplates } from '../../util/shell/warnings.ts';
import { nestedValues } from '../../validation/mistakes/nested-values.ts';

export function refusedScripts(tasks: readonly Task[]): readonly PlayError[] {
  if (!suspectTemplates.hasAny) return [];
  return tasks.flatMap((task) => {
    const isScripted = hasTrait(task, 'runsScript') || hasTrait(task, 'isCondition');
    const { run, probe, unless } = isScripted ? argumentsOf(task) : {};
    const handlers = notified(task).map(({ script }) => script);
    return [
      ...[run, probe, ...handlers].flatMap((script) => faultOf(script, true)),
      ...faultOf(unless, false),
    ];
  });
}

function faultOf(script: unknown, arePipesChecked: boolean): readonly PlayError[] {
  const [line] = nestedValues(script).flatMap(
    (value) =>
      (value instanceof Script && value.source && suspectTemplates.found.get(value.source.literals)) || [],
  );
  if (line === undefined || !(script instanceof Script)) return [];
  if (hasBashRedirection(String(script)))
    return [
      inputError(
        `${line}: a script has &>, which runs a command in the background in POSIX sh, and hides its exit code`,
        {
          next: 'write >FILE 2>&1',
        },
      ),
    ];
  if (!arePipesChecked || !hasUncheckablePipe(String(script))) return [];
  return [inputError(`${line}: ${UNCHECKABLE_PIPE.what}`, { next: UNCHECKABLE_PIPE.next })];
}

// Decides whether the reply of an `unless` guard is an answer, or shows that the guard is broken.

import { argumentsOf } from '../../model/arguments-of.ts';
import { cannotRun, failureText } from '../../model/fact-failure.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { failed } from '../../run/converge/failures.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import { declaredCodes } from '../../tasks/commands/guard-probe.ts';
import { canHideFailure, isSingleCommand } from '../../util/shell/pipelines.ts';
import type { Reply } from '../../util/shell/reply.ts';

/** @throws PlayError `failed` if the task's guard is broken */
export function checkGuard(entry: Entry): void {
  const { task } = entry;
  const reply = entry.assessed;
  const declared = reply !== undefined && hasTrait(task, 'hasGuard') && declaredCodes(reply);
  if (!declared) return;
  const [how, repair] = faultOf(String(argumentsOf(task)['unless']), reply, declared) ?? [];
  if (how !== undefined)
    throw failed(failureText(`the guard of ${task.title} ${how}`, reply, task.probe), {
      next: `correct the cause; ${repair}`,
    });
}

/** What is wrong with the reply of a guard, and what to add if it is intended. */
function faultOf(
  guard: string,
  { code, stderr }: Reply,
  declared: readonly number[],
): readonly [how: string, repair: string] | undefined {
  const isListed = declared.includes(code);
  const hasPrinted = stderr.trim() !== '';
  // Among several commands, the exit code may belong to another one than the error.
  const isUnclear = hasPrinted && (code === 0 ? canHideFailure(guard) : !isSingleCommand(guard));
  const isFailure =
    code !== 0 &&
    !isListed &&
    (declared.length > 0 || cannotRun(code) || (hasPrinted && code > 1 && !isUnclear));
  // Without a list, 1 runs the command too.
  const list = `unlessExitCodes: [${[...(declared.length > 0 ? declared : [1]), code].join(', ')}]`;
  const silence = 'add 2>/dev/null to the command that prints it';
  if (isFailure)
    return [
      `failed with exit code ${code}`,
      `if this code means that the command must run, set ${list}${isUnclear ? `; if the error is expected, also ${silence}` : ''}`,
    ];
  if (!isUnclear) return undefined;
  return [`printed an error, and ended with exit code ${code}`, `if the error is expected, ${silence}`];
}

/** The exit code of the task's guard, if it does not hold. */
export function failingGuardCode(entry: Entry): number | undefined {
  const reply = entry.assessed;
  return reply !== undefined && reply.code !== 0 && declaredCodes(reply) ? reply.code : undefined;
}

/** The last lines that the task's guard has written to standard error. */
export function guardErrors(entry: Entry): readonly string[] {
  const reply = entry.assessed;
  const isShown = reply !== undefined && !entry.task.probe.isPrivate && reply.stderr && declaredCodes(reply);
  return isShown ? reply.stderr.split('\n').filter(Boolean).slice(-10) : [];
}

// A guard fails if a part of it could not run, or ends with a code above 1 and prints an error. Everything else is an answer.
import type { Reply } from '../../model/fact.ts';
import { cannotRun, failureText } from '../../model/fact-failure.ts';
import { declaredCodes } from '../../model/guard.ts';
import { strictFailure } from '../../model/results/strict.ts';
import { isStrictCode, type WarningCode } from '../../model/results/warning-codes.ts';
import { type Part, type TracedReply, traced, withParts } from './guard-parts.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

type Warning = [text: string, code: WarningCode];

/** The warning about the task's `unless` guard, if there is one. @throws PlayError `failed` if strict mode turns it into an error */
export async function checkGuard(entry: Entry, step: HostStep): Promise<Warning | undefined> {
  const warning = await judge(entry, step);
  if (warning && isStrictCode(warning[1]) && step.isFatal?.(warning[1]))
    throw strictFailure(warning[0], warning[1]);
  return warning;
}

async function judge(entry: Entry, step: HostStep): Promise<Warning | undefined> {
  const reply = step.answers.known(entry);
  if (typeof reply !== 'object') return undefined;
  const { code, stderr, parts: known }: TracedReply = reply;
  const declared = (code !== 0 || stderr || known) && declaredCodes(reply);
  if (!declared) return undefined;
  const { title, probe, options } = entry.task;
  const isRepeated =
    !known && stderr && step.isFatal?.('failed-probe') && (!cannotRun(code) || declared.includes(code));
  const [again] = isRepeated ? await step.shell(options.on).ask([traced(probe)], { fresh: true }) : [];
  const repeat = typeof again === 'object' ? withParts(again) : undefined;
  const found = known ?? repeat?.parts ?? [];
  // A repeat with another result says nothing about the first.
  const isExplained = found.some((part) => part.code === code);
  const parts = [...found, ...(isExplained ? [] : [{ code, hasPrinted: stderr !== '' }])];
  const failed = parts.filter(
    (part) => !declared.includes(part.code) && (cannotRun(part.code) || (part.code > 1 && part.hasPrinted)),
  );
  const say = (how: string) => failureText(`the guard of ${title} ${how}`, reply, probe);
  if (failed.length > 0) {
    const codes = [...new Set(failed.map((part) => part.code))];
    const text = `${say(`failed with exit code ${codes.join(' and ')}`)}, and lacks unlessExitCodes: [${[...declared, ...codes].join(', ')}]`;
    return [text, failed.some((part) => isOverlooked(part, reply)) ? 'failed-probe' : 'failed-guard-part'];
  }
  if (repeat && (repeat.code === 0) !== (code === 0))
    return [
      `${say('printed an error')}, and gave the other answer when bash repeated it`,
      'failed-guard-part',
    ];
  if (code === 0 && stderr && !found.some((part) => part.hasPrinted && declared.includes(part.code)))
    return [
      `${say('holds, but printed an error')}; if that is expected, add 2>/dev/null to the guard`,
      'task',
    ];
  return undefined;
}

/** Level 3 was released with guards that handle a failure, such as `a || b`, or succeed with the output of a failed part. */
function isOverlooked({ code, lostIn, isMasked, isTakenForEmpty }: Part, guard: Reply): boolean {
  if (guard.code === 0) return lostIn !== undefined && !!(isTakenForEmpty || (cannotRun(code) && isMasked));
  return code === guard.code || cannotRun(code) || lostIn === 'substitution' || lostIn === 'pipeline';
}

/** The last lines that the task's guard has written to standard error. */
export function guardErrors(entry: Entry, { answers }: HostStep): readonly string[] {
  const reply = answers.known(entry);
  const isShown =
    typeof reply === 'object' && !entry.task.probe.isPrivate && reply.stderr && declaredCodes(reply);
  return isShown ? reply.stderr.split('\n').filter(Boolean).slice(-10) : [];
}

/** Shows the message of a guard beside the change that its answer has caused. */
export function guardNote(entry: Entry, step: HostStep): { readonly reason?: string } {
  const [first] = guardErrors(entry, step);
  return first ? { reason: `its guard printed: ${first}` } : {};
}

// A guard fails if a part of it could not run, or ends with a code above 1 and prints an error. Everything else is an answer,
// unless the task declares its answers.
import { argumentsOf } from '../../model/arguments/arguments-of.ts';
import type { Probe, Reply } from '../../model/fact.ts';
import { cannotRun, failureText } from '../../model/fact-failure.ts';
import { declaredCodes } from '../../model/guard.ts';
import { strictFailure } from '../../model/results/strict.ts';
import { isStrictCode, type WarningCode } from '../../model/results/warning-codes.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { failed } from './failures.ts';
import { type Part, type TracedReply, withTrace } from './guard-parts.ts';
import { traced } from './guard-tracer.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

type Warning = [text: string, code: WarningCode];

/** By the guard's exit code, the syntax in which level 3 was released to look for failed parts. */
export const SEARCHED_AT_LEVEL_3 = [/! [^-]|(?:-z|!=) /, /[|;`\n]|\$\(|sudo /];

/** Without this syntax, a guard is one command, whose exit code is known without bash. */
const COMPOUND = /[|&;$`!(<>\n]|^(?:\.|source|eval) /;

const guardOf = ({ task }: Entry) => String(argumentsOf(task)['unless']).trim();

/** The warning about the task's `unless` guard, if there is one. @throws PlayError `failed` if strict mode turns it into an error */
export async function checkGuard(entry: Entry, step: HostStep): Promise<Warning | undefined> {
  const warning = (await checkAnswers(entry, step)) ? undefined : await judge(entry, step);
  if (warning && isStrictCode(warning[1]) && step.isFatal?.(warning[1]))
    throw strictFailure(warning[0], warning[1]);
  return warning;
}

/** Whether the guard has given one of its `unlessAnswers`. @throws PlayError `failed` if it has them, and has not */
export async function checkAnswers(entry: Entry, step: HostStep): Promise<boolean> {
  const { task } = entry;
  const reply = step.answers.known(entry);
  const declared = typeof reply === 'object' && hasTrait(task, 'hasGuard') && declaredCodes(reply);
  if (!declared || !argumentsOf(task)['unlessAnswers']) return false;
  const { code, stderr, parts }: TracedReply = reply;
  const error = (how: string, next: string) =>
    failed(failureText(`the guard of ${task.title} ${how}`, reply, task.probe), { next });
  const isOther = (each: { readonly code: number }) => ![0, ...declared].includes(each.code);
  // Within the guard, 1 is a false condition, unless the shell discards it.
  const failedParts = parts?.filter((part) => part.code > 1) ?? [];
  // Bash ends with 1 after a failed `cd` or redirection, which dash distinguishes from a false condition.
  const inSh = parts && code === 1 && stderr ? await repeat(entry, task.probe, step) : undefined;
  const other = [reply, ...failedParts, inSh ?? reply].find(isOther);
  if (other)
    throw error(
      `${other === inSh || other.code === code ? '' : 'has a part that '}failed with exit code ${other.code}, which is not in unlessAnswers`,
      'correct the cause; list the code only if it always means that the command must run',
    );
  const lost = parts?.find(({ kind }) => kind === 'piped' || kind === 'untested');
  if (lost)
    throw error(
      `has a part that failed with exit code ${lost.code}, which the shell discards`,
      'correct the cause; if grep -q has closed its pipe, write grep … >/dev/null; if the part may fail, write { PART || true; }',
    );
  if (parts?.some(({ kind }) => kind === 'unknown'))
    throw error(
      'has a subshell in $(…) whose exit code unlessAnswers cannot check',
      'write $(COMMAND) instead of $( (COMMAND) )',
    );
  if (parts || !COMPOUND.test(guardOf(entry))) return true;
  throw error(
    'has parts that unlessAnswers cannot check without bash and a temporary directory',
    'install bash on the host, or make the guard a single command',
  );
}

async function repeat({ task }: Entry, probe: Probe, step: HostStep): Promise<TracedReply | undefined> {
  const [reply] = await step.shell(task.options.on).ask([probe], { fresh: true });
  return typeof reply === 'object' ? withTrace(reply) : undefined;
}

async function judge(entry: Entry, step: HostStep): Promise<Warning | undefined> {
  const reply = step.answers.known(entry);
  const declared = typeof reply === 'object' && hasTrait(entry.task, 'hasGuard') && declaredCodes(reply);
  if (!declared) return undefined;
  const { code, stderr, parts: known }: TracedReply = reply;
  const { title, probe } = entry.task;
  const isRepeated =
    !known && stderr && step.isFatal?.('failed-probe') && (!cannotRun(code) || declared.includes(code));
  const again = isRepeated ? await repeat(entry, traced(probe), step) : undefined;
  // A repeat with another result says nothing about the first.
  const parts = known ?? (again?.code === code ? again.parts : undefined) ?? [];
  // Bash logs nothing for a guard that is a single program.
  const isExplained = parts.some((part) => part.code === code);
  const faulty = [...parts, { code, hasPrinted: !isExplained && stderr !== '' }].filter(
    (part) => !declared.includes(part.code) && (cannotRun(part.code) || (part.code > 1 && part.hasPrinted)),
  );
  const say = (how: string) => failureText(`the guard of ${title} ${how}`, reply, probe);
  const lacking = (codes: readonly number[]) =>
    `${say(`failed with exit code ${codes.join(' and ')}`)}, and lacks unlessExitCodes: [${[...declared, ...codes].join(', ')}]`;
  const isUnlisted = code > 1 && !declared.includes(code) && argumentsOf(entry.task)['unlessExitCodes'];
  if (faulty.length > 0) {
    const rule = faulty.some((part) => isOverlooked(part, reply));
    return [
      lacking([...new Set(faulty.map((part) => part.code))]),
      rule ? 'failed-probe' : 'failed-guard-part',
    ];
  }
  if (isUnlisted) return [lacking([code]), 'task'];
  if (again && (again.code === 0) !== (code === 0))
    return [`${say('gave the other answer when bash repeated it')}; the answer of sh counts`, 'task'];
  return undefined;
}

/** Level 3 was released with guards that handle a failure, such as `a || b`, or succeed with the output of a failed part. */
function isOverlooked({ code, kind = '', isMasked, isTakenForEmpty }: Part, guard: Reply): boolean {
  const isLost = kind === 'piped' || kind === 'assigned';
  if (guard.code !== 0) return code === guard.code || cannotRun(code) || isLost;
  return (isLost || kind === 'negated') && !!(isTakenForEmpty || (cannotRun(code) && isMasked));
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

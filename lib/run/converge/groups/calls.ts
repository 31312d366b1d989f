// The script for a group of calls. `lib/model/call.ts` describes its output.
// It is private, because only the answers tell which arguments are confidential.
import { SEQUENCE_SECONDS } from '../../../host/payload.ts';
import type { Applied, ApplyOptions } from '../../../host/session-options.ts';
import { lines, type Script } from '../../../util/sh.ts';
import { TASK_SECONDS, unansweredCall } from '../failures.ts';
import type { HostStep } from '../step.ts';
import type { Entry } from '../task-list.ts';
import type { Calls } from './members.ts';
import type { TaskGroup } from './task-group.ts';

/** The names of the files that the host has asked for. */
type Needs = readonly string[];

/** Runs the calls. If the host lacks files, the script is sent again with them. */
export async function sendCalls(
  calls: Calls,
  group: TaskGroup,
  step: HostStep,
  needs: Needs = [],
): Promise<Applied> {
  const [first] = calls;
  const output = reader(calls, ({ index }, stdout) =>
    group.put('apply', index, { code: 0, stdout, stderr: '' }),
  );
  const marks = needs.length > 0 ? [] : calls.flatMap(({ task }) => step.markers.before(task) ?? []);
  const options: ApplyOptions = {
    title: first.task.title,
    apply: { script: scriptOf(calls, step, false, needs) },
    as: first.task.options.as,
    timeLimit: first.task.options.timeLimit,
    before: marks.length > 0 ? lines(...marks) : undefined,
    receipt: first.receipt?.(),
    isPrivate: true,
    onLine: first.progress.line,
    sequence: {
      parts: [],
      changeCount: calls.length,
      take: (id, stream, _, raw) => id === 'apply' && stream === 'stdout' && output.take(raw),
    },
  };
  const applied = await step.answers.send(first, options, (calls.at(-1) ?? first).index + 1);
  const more = output.end(applied.reply, needs);
  const isDone = more.length === 0 && applied.reply !== 'outdated';
  return isDone ? applied : sendCalls(calls, group, step, [...needs, ...more]);
}

/** Asks calls what they would change, without a lease, and sets their `checked`. @returns the first answer */
export async function checkCalls(calls: Calls, step: HostStep, needs: Needs = []): Promise<string> {
  const [first] = calls;
  const { on, as, timeLimit = TASK_SECONDS + SEQUENCE_SECONDS } = first.task.options;
  const probe = { script: scriptOf(calls, step, true, needs), as, isPrivate: true };
  const [reply] = await step.shell(on).ask([probe], { fresh: true, seconds: timeLimit });
  const more = reader(calls, (entry, checked) => Object.assign(entry, { checked })).end(reply, needs);
  if (more.length > 0) return checkCalls(calls, step, [...needs, ...more]);
  if (first.checked !== undefined) return first.checked;
  // A probe set that was cut short does not tell which call is to blame.
  if (typeof reply !== 'object' && calls.length > 1) return checkCalls([first], step, needs);
  throw unansweredCall(reply, first.task);
}

function scriptOf(calls: Calls, { callContext }: HostStep, isCheck: boolean, needs: Needs): Script {
  const [{ task, kind }] = calls;
  const items = calls.map((entry) => entry.kind.call.item);
  return kind.call.script(items, {
    isCheck,
    hasDiffs: false,
    seconds: SEQUENCE_SECONDS,
    needs,
    host: undefined,
    ...callContext?.(task),
  });
}

/** Parses the output. `take` returns false for a line that is no answer; `end` returns the further files that the host needs. */
function reader(calls: Calls, onAnswer: (entry: Entry, answer: string) => void) {
  const lacking: string[] = [];
  const pieces: string[] = [];
  let count = 0;
  const take = (line: string): boolean => {
    const [, sign, text = ''] = /^call([+=?]) (.*)/s.exec(line) ?? [];
    if (sign === '?') lacking.push(...text.split(' '));
    else if (sign !== undefined) pieces.push(text);
    const entry = sign === '=' && calls[count++];
    if (entry) onAnswer(entry, pieces.splice(0).join(''));
    return sign !== undefined;
  };
  const end = (reply: Applied['reply'] | undefined, sent: Needs): Needs => {
    // The output of a probe set arrives as a whole. So does the reply of another run, with `--follow`.
    if (typeof reply === 'object' && count + lacking.length === 0) reply.stdout.split('\n').forEach(take);
    return lacking.filter((name) => !sent.includes(name));
  };
  return { take, end };
}

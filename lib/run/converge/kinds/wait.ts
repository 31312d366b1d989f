import { listPending, parsePending } from '../../../model/handler-marker.ts';
import type { Change, Wait } from '../../../model/task.ts';
import { attempts } from '../../../util/attempts.ts';
import { assess, assessAnswer } from '../assess.ts';
import { failed } from '../failures.ts';
import { describeChange, OK, unknown } from '../outcome.ts';
import { handlersBefore, runDeferredHandlers } from '../pending-handlers.ts';
import type { HostStep, Runner } from '../step.ts';

const RUN_ROLE =
  'if the task waits for a pending handler, run its role too, or move the task after the tasks that notify the handler';

/** A task that changes nothing, and polls its probe until nothing differs. */
export const wait: Runner<'wait'> = {
  async predict(entry, step) {
    const found = await assess(entry, step);
    const { wouldNotify, mayNotify } = step.prediction;
    // A dry run lists these handlers at the end of the step.
    const due = handlersBefore(entry, step.list).flatMap(({ task: { title } }) =>
      wouldNotify.has(title) || mayNotify.has(title) ? title : [],
    );
    const order = due.length > 0 ? `; handlers that run before it: ${due.join(', ')}` : '';
    if (found.changes.length > 0)
      return unknown(`it would wait for: ${found.changes.map(describeChange).join('; ')}${order}`);
    return step.prediction.unchanged(entry.task, found);
  },

  async apply(entry, step) {
    let { changes } = await assess(entry, step);
    if (changes.length === 0) return OK;
    await runDeferredHandlers(entry, step);
    entry.progress.applying();
    const { within, every } = entry.kind.wait;
    const { probe, options } = entry.task;
    const signal = step.endsWaits;
    const signals = [step.signal, signal];
    const deadline = performance.now() + within * 1000;
    // The host polls. This loop starts it again if it has ended early.
    for await (const _ of attempts({ within, pause: every, pausesFirst: true, signals })) {
      const left = Math.max(0, deadline - performance.now()) / 1000;
      for await (const answer of step.shell(options.on).poll(probe, { every, within: left, signal })) {
        changes = assessAnswer(answer, entry, step).changes;
        if (changes.length > 0) continue;
        // While it waited, others may have changed anything.
        step.answers.outdate(entry);
        return OK;
      }
    }
    throw await timeout(entry.kind.wait, changes, step);
  },
};

/** The error lists the pending handlers of all roles on the host, because the wait may depend on them. A handler would list itself. */
async function timeout({ within, next }: Wait, changes: readonly Change[], step: HostStep): Promise<Error> {
  const probes = [{ script: listPending }];
  const [answer] =
    step.isNested || step.isLoginDeferred?.() ? [] : await step.shell(undefined).ask(probes, { fresh: true });
  const pending = typeof answer === 'object' ? parsePending(answer) : [];
  return failed(`timed out after ${within} s`, {
    code: 'task-timeout',
    why: [...changes.map(describeChange), ...pending.map((each) => `pending handler: ${each}`)].join('\n'),
    next: next ?? (pending.length > 0 ? RUN_ROLE : undefined),
  });
}

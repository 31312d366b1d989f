import { type Receipt, unknownOutcome } from '../../../host/lease/receipt.ts';
import { kindOf } from '../../../model/kinds/kind.ts';
import type { Task } from '../../../model/task.ts';
import { CONTROLLER } from '../../../run/prepare/hosts-of.ts';
import { attempts } from '../../../util/attempts.ts';
import { counted } from '../../../util/counted.ts';
import { failedError, PlayError } from '../../../util/errors.ts';
import { digest } from '../fingerprint.ts';
import type { Outcomes } from '../protocol.ts';
import { type Attempt, handedOver } from './attempt.ts';
import type { RunTask, StepPlace } from './step-checkpoint.ts';

/** An action has begun; the number of the attempt follows. */
const BEGUN = 'begun';
/** An action that was about to begin, and that the fence has kept from its host. */
const UNSENT = 'unsent';
/** A task with `once` and a state has gone to this host. */
const TAKEN = 'taken';
/** How often, a second apart, the workflow is asked for the outcome of an action of an attempt that was only cut off. */
const LATE_TRIES = 4;

/** What surrounds the tasks of a step. */
export interface Once {
  /** @param isFinished `work` only repeats the result of an earlier attempt */
  task(...given: [...Parameters<RunTask>, isFinished?: boolean]): ReturnType<RunTask>;
  /** Whether an earlier attempt has stored the outcome of a task of the host that is still to come. */
  isBehind(): boolean;
  /** With the receipt of an action that has begun in an earlier attempt, the engine reads its result instead of running it. */
  receiptOf(task: Task): Receipt | undefined;
}

/**
 * Keeps the attempts of an activity from repeating a task without a state, such as an action. The server knows that it begins
 * before the host does. A task that has failed is not repeated either: its failure may have been shown.
 * @param late the outcomes that an earlier attempt could not store any more
 * @param part tells the receipts of this activity from all others
 */
export function atMostOnce(
  attempt: Attempt,
  isCheck: boolean,
  late: (attempt: number) => Promise<Outcomes | undefined>,
  part = '',
): (of: StepPlace) => Once {
  const { outcomes } = attempt.checkpoint;
  const steps = new Map<string, number>();
  /** By host, the outcomes of earlier attempts whose tasks this one has not come to. */
  const ahead = new Map(Object.entries(outcomes).map(([host, own]) => [host, new Set(Object.keys(own))]));
  return ({ play, role, host, branch }) => {
    // A step may return other tasks to the next attempt. That must not shift those of later steps.
    const step = counted(steps, `${play}\n${role}\n${host}`);
    const titles = new Map<string, number>();
    const receipts = new Map<Task, Receipt>();
    const around: Once['task'] = async (task, work, isFinished) => {
      const count = counted(titles, task.title);
      const keyOf = (...name: readonly unknown[]) =>
        digest([play, role, step, ...name].join('\n')).slice(0, 10);
      // The title of a task with `once` may differ between hosts, so its call site points to its key.
      const site = task.callSite && branch === '' && keyOf(task.callSite, counted(titles, task.callSite));
      const known = site && Object.values(outcomes).find((each) => each[site])?.[site];
      const key = () => known || keyOf(task.title, count);
      // A task with `once` goes to the first host that has not failed. In an earlier attempt, that may have been another one.
      const isShared = task.options.once && branch === '' && !ahead.get(host)?.has(key());
      const holder = (isShared ? [...ahead].find(([, keys]) => keys.has(key()))?.[0] : undefined) ?? host;
      const own = () => (Object.hasOwn(outcomes, holder) ? outcomes[holder] : undefined);
      let stored = Promise.resolve(true);
      const note = (outcome: string) => {
        outcomes[holder] = { ...own(), ...(site && { [site]: key() }), [key()]: outcome };
        stored = attempt.save();
        return stored;
      };
      let earlier = own()?.[key()];
      if (earlier?.startsWith(BEGUN))
        for await (const _ of attempts({ limit: LATE_TRIES, pause: 1 })) {
          earlier = (await late(Number(earlier.slice(BEGUN.length))))?.[holder]?.[key()] ?? earlier;
          if (earlier.startsWith(BEGUN)) continue;
          void note(earlier);
          break;
        }
      for (const name of [key(), site || '']) ahead.get(holder)?.delete(name);
      if (earlier === TAKEN && holder !== host)
        return { status: 'skipped', changes: [], reason: `it has gone to ${holder}` };
      const hasScript = task.always && ['action', 'call'].includes(kindOf(task).name);
      const sent =
        earlier?.startsWith(BEGUN) && holder === host && hasScript && !isFinished ? earlier : undefined;
      if (earlier !== undefined && earlier !== UNSENT && earlier !== TAKEN && !sent)
        return repeated(earlier, task.title, holder === host ? 'run' : `has run on ${holder}`);
      if (isFinished) return work();
      const isAction = task.always && !isCheck;
      const begun = sent ?? `${BEGUN} ${attempt.number}`;
      if (isAction) {
        // Another checkout does not have what the action has built.
        const checkout = (task.options.on ?? host) === CONTROLLER.name && process.cwd();
        const id = digest([part, host, key(), begun, checkout].join('\n'));
        receipts.set(task, { id, isSent: sent !== undefined, isStored: () => stored });
        await attempt.fence();
        if (!sent && !(await note(begun))) {
          void note(UNSENT);
          throw handedOver();
        }
      } else if (task.options.once && !isCheck && earlier === undefined) await note(TAKEN);
      const outcome = await work().catch((thrown: unknown) => {
        // These can have a second change, after the one that has reached the host.
        const isSingle = !task.options.retry && !(task.judge && task.options.notify);
        const isUnsent = isSingle && thrown instanceof PlayError && thrown.what === handedOver().what;
        if (isAction && isUnsent && !sent) void note(UNSENT);
        throw thrown;
      });
      if (isAction || outcome.status === 'failed') void note(outcome.status);
      return outcome;
    };
    const receiptOf = (task: Task) => {
      const receipt = receipts.get(task);
      // A retry sends the script itself.
      if (receipt) receipts.set(task, { ...receipt, isSent: false });
      return receipt;
    };
    return { task: around, receiptOf, isBehind: () => Boolean(ahead.get(host)?.size) };
  };
}

function repeated(outcome: string, task: string, what: string): Awaited<ReturnType<RunTask>> {
  if (outcome === 'changed') return { status: outcome, changes: [{ what }] };
  if (outcome === 'ok' || outcome === 'skipped') return { status: outcome, changes: [] };
  const failure = 'it has failed on a worker that was lost afterwards';
  const error = outcome.startsWith(BEGUN)
    ? unknownOutcome(task)
    : failedError(failure, { where: { task }, next: 'run the playbook again' });
  return { status: 'failed', changes: [], error };
}

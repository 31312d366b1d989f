import type { Listener } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import type { Feature } from '../../../run/feature.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { onceRecords } from '../../../run/schedule/once-records.ts';
import { onAbort } from '../../../util/abort.ts';
import { Cause } from '../../../util/cause.ts';
import { failedError } from '../../../util/errors.ts';
import { revealValue } from '../../../util/secrets/secret.ts';
import type { Outcomes, PartResult } from '../protocol.ts';
import { isController } from '../zones.ts';
import { type Attempt, handedOver, type Identity } from './attempt.ts';
import { contactsOf } from './batches.ts';
import { BuildOutput } from './build-output.ts';
import { Finished } from './finished.ts';
import type { KeptFiles } from './kept/files.ts';
import { atMostOnce } from './once.ts';
import type { OwnClaims } from './own-claims.ts';
import { runPart } from './part.ts';
import type { Permits } from './permits.ts';
import type { Zone } from './routes.ts';
import { checkpointSteps, type StepCheckpoint, type StepPlace } from './step-checkpoint.ts';
import { authorOf, takeOver } from './take-over.ts';

/** A part that ends its worker would otherwise end all of them, again and again. */
const MOST_ATTEMPTS = 25;
/** How often a leaving worker looks whether its tasks have ended, in milliseconds. */
const LOOK_MS = 500;

/** Where an attempt runs a part. */
interface Place {
  readonly attempt: Attempt;
  readonly files: KeptFiles;
  readonly name: Identity['part'];
  readonly zone?: Zone;
  readonly permits?: Permits | undefined;
  readonly claims?: OwnClaims | undefined;
  readonly listener: Listener;
  /** The outcomes that an earlier attempt could not store any more. */
  late(attempt: number): Promise<Outcomes | undefined>;
}

/** Runs a part from where the earlier attempts have left it. @throws PlayError `aborted` if the rest is left to the next one */
export async function attemptPart(
  loaded: Parameters<typeof runPart>[0],
  part: Parameters<typeof runPart>[1],
  place: Place,
): Promise<PartResult> {
  const { attempt, zone, permits, listener } = place;
  if (attempt.number > MOST_ATTEMPTS)
    throw failedError(`${MOST_ATTEMPTS} workers were lost with the same hosts`, {
      cause: new Cause('worker'),
    });
  const tasks = { running: 0 };
  const idle = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  // Outside of tasks nothing is changed, so a gate, a lock or a step need not be waited for.
  const release = onAbort([attempt.handover], () => {
    timer = setInterval(() => tasks.running === 0 && idle.abort(handedOver()), LOOK_MS);
  });
  try {
    const signal = AbortSignal.any([attempt.signal, idle.signal]);
    const contacts = contactsOf(attempt.checkpoint);
    // Undo records are stored under this id. Temporal's run id changes whenever the workflow continues as new.
    const identity = { run: loaded.ticket.id ?? attempt.info.run, part: place.name, attempt: attempt.number };
    const feature = featureOf(loaded, place, identity, tasks);
    if (!loaded.prepared.options.check) attempt.checkpoint.once ??= { hosts: {}, results: {} };
    const setup = { once: onceRecords(attempt.checkpoint.once), author: authorOf(loaded.prepared, identity) };
    const result = await runPart(loaded, part, {
      zone,
      permits,
      owner: attempt.share > 1 ? identity : undefined,
      signal,
      listener,
      feature,
      setup,
      contacts,
    });
    if (signal.aborted) throw handedOver();
    return result;
  } finally {
    release();
    clearInterval(timer);
  }
}

/** What keeps the attempts of an activity apart. */
function featureOf(
  { prepared, ticket }: Parameters<typeof runPart>[0],
  { attempt, files, late, claims, permits }: Place,
  identity: Identity,
  tasks: { running: number },
): Feature {
  const isCheck = prepared.options.check ?? false;
  const once = atMostOnce(attempt, isCheck, late, `${identity.run} ${identity.part}`);
  const { hasCallbacks, sharedWrite } = ticket.code ?? {};
  const sharesResults = !hasCallbacks || sharedWrite !== undefined;
  // Check mode changes nothing, and needs what it predicts of each task.
  const finished = isCheck ? undefined : new Finished(attempt, sharesResults);
  const output = new BuildOutput(attempt.checkpoint);
  const open = (of: StepPlace, all: readonly Task[]): StepCheckpoint => {
    const inner = once(of);
    const step: StepCheckpoint = finished?.around(of, inner, all) ?? inner;
    const writes = new Map<Task, () => void>();
    const isHere = (task: Task) => writesHere(task, of.host, prepared);
    return {
      ...step,
      endsWaits: attempt.handover,
      receiptOf: inner.receiptOf,
      applying(task, apply) {
        step.applying?.(task);
        if (writes.has(task) || !isHere(task)) return;
        // Its change may be sent together with those of later tasks.
        const text = () => [apply?.script, ...all.filter(isHere).map(textOf)].join('\n');
        writes.set(task, files.writing(text));
      },
      task(task, work) {
        tasks.running += 1;
        const guarded = () => output.run(task, of.host, all, work);
        return step.task(task, guarded).finally(() => {
          tasks.running -= 1;
          writes.get(task)?.();
          writes.delete(task);
        });
      },
    };
  };
  return {
    ...checkpointSteps(open),
    async batch({ planned, running, hosts }, next) {
      const failures = finished?.batches.open(planned.name, running.branch);
      hosts.failures = failures;
      const result = await next();
      return failures?.ended(result) ?? result;
    },
    gate(gate, place, next) {
      const check = (waits: boolean) => next(waits ? gate : { ...gate, within: 0 }, place);
      return finished?.verdicts.of([...place, gate.name].join('\n'), check) ?? next();
    },
    session: (host) => ({
      opened: identity.attempt > 1 && !isCheck ? (session) => takeOver(session, host, identity) : undefined,
      beforeLease: permits?.awaitClaims ?? claims?.beforeLease,
      async beforeChange() {
        await claims?.beforeChange();
        await (finished?.beforeChange() ?? attempt.fence());
      },
    }),
  };
}

/** What has the paths that a task manages. */
function textOf({ probe, call }: Task): string {
  return call ? JSON.stringify(call.item) : String(probe.script);
}

/** Whether the change of a task can write files of the worker. */
function writesHere({ download, options }: Task, own: string, prepared: PreparedRun): boolean {
  // Only the controller can be missing in the inventory.
  const host = prepared.options.inventory.hosts.get(options.on ?? own);
  return (
    download !== undefined ||
    !host ||
    isController(host) ||
    revealValue(host.vars['ansible_connection']) === 'local'
  );
}

import type { RunEvent } from '../../model/results/events.ts';
import { exitCodeOf } from '../../model/results/exit-code.ts';
import { asRun } from '../../run/as-run.ts';
import { lastEvents, redacting } from '../../run/emit.ts';
import { type RunHooks, runEvent } from '../../run/open-running.ts';
import { type PreparedRun, prepareRun } from '../../run/prepare/prepare.ts';
import { asPlayError, inputError, PlayError } from '../../util/errors.ts';
import { runRedactor } from '../../util/secrets/redact.ts';
import type { VaultOptions } from '../../vault/identities.ts';
import { fingerprintOf, refuseOther } from '../fingerprint.ts';
import {
  type Activities,
  FAILURE,
  type Failure,
  LATE,
  type Outcomes,
  type Part,
  type PartResult,
  type Submission,
  type Ticket,
  VERSION,
} from '../protocol.ts';
import { CALL_MS, sdk } from '../sdk.ts';
import { pack, publicKeyOf, seal, unpack, userKey } from '../sealed.ts';
import { Attempt, handedOver } from './attempt.ts';
import { Finished } from './finished.ts';
import { atMostOnce } from './once.ts';
import { Outbox } from './outbox.ts';
import { outlineOf } from './outline.ts';
import { runPart } from './part.ts';
import { hostsPrint, type Loaded, LoadedRuns, openOwn, workerName } from './project.ts';
import { authorOf, type Identity, takeOver } from './take-over.ts';

/** The most characters of a plan. Temporal refuses payloads of 2 MB, and a new history also gets the results so far. */
const MOST_PLAN = 1_200_000;

/** The activities of the workflow. @param leaving aborts when the worker shuts down */
export function fleetActivities(vault: VaultOptions | undefined, leaving: AbortSignal): Activities {
  const runs = new LoadedRuns(vault);
  return {
    tsPlayPlan(submission, queue) {
      const key = submission.key ?? publicKeyOf(userKey());
      return attempted(key, leaving, () => asRun(() => plan({ ...submission, key }, queue, vault)));
    },
    tsPlayCheck: (ticket) =>
      attempted(unpack<Ticket>(ticket).key, leaving, (attempt) =>
        runs.use(runOf(attempt), ticket, async () => {}),
      ),
    tsPlayPart: (part) =>
      attempted(unpack<Ticket>(part.ticket).key, leaving, (attempt) => {
        if (part.version !== VERSION)
          throw inputError(`the worker ${workerName()} reads only parts of version ${VERSION}`);
        return runs.use(runOf(attempt), part.ticket, (loaded) =>
          reported(loaded, part, attempt).catch((thrown: unknown) => {
            // Only here are the secrets of the run known.
            throw failureOf(thrown, loaded.ticket.key);
          }),
        );
      }),
  };
}

/** Runs the current activity with heartbeats. Errors of ts-play end the run; only a lost or leaving worker is replaced. */
export async function attempted<T>(
  key: string,
  leaving: AbortSignal | undefined,
  work: (attempt: Attempt) => Promise<T>,
): Promise<T> {
  const attempt = new Attempt(sdk('activity').Context.current(), leaving);
  try {
    return await work(attempt);
  } catch (thrown) {
    throw failureOf(thrown, key);
  } finally {
    attempt.end();
  }
}

function failureOf(thrown: unknown, key: string): Error {
  const { ApplicationFailure, CancelledFailure } = sdk('activity');
  if (thrown instanceof ApplicationFailure || thrown instanceof CancelledFailure) return thrown;
  const cause = asPlayError(thrown, 'failed');
  const name = cause.what.includes('worker') ? '' : ` (on the worker ${workerName()})`;
  const error = new PlayError({ ...cause.toTrouble(), what: cause.what + name });
  if (error.kind === 'aborted') return ApplicationFailure.retryable(handedOver().what, 'HandedOver');
  const events = lastEvents(error).slice(0, -1);
  const [first] = events;
  const { kind, what, next } =
    first?.type === 'error' ? first.error : { ...error, what: 'the run has stopped' };
  const chunk = { part: 0, attempt: 0, sequence: 0, ...seal(events, key) };
  // The message of an unexpected error may quote anything.
  const shown =
    error.cause === undefined ? { kind, what, next } : { kind, what: 'an error has stopped the run' };
  const failure: Failure = { exitCode: exitCodeOf(error), error: shown, chunk };
  return ApplicationFailure.nonRetryable(shown.what, FAILURE, failure);
}

async function plan(
  { request, fingerprint: given, key, finished, isChecked = false }: Submission & { readonly key: string },
  queue: string,
  vault: VaultOptions | undefined,
): ReturnType<Activities['tsPlayPlan']> {
  if (given) await refuseOther(given, workerName());
  const job = await openOwn(request, vault);
  // The keys of other zones may be missing here.
  const prepared = await prepareRun(job.playbook, { ...job.options, designOnly: true }, isChecked);
  const outline = await outlineOf(prepared, queue);
  const fingerprint = (isChecked && given) || (await fingerprintOf(job.request));
  // The other workers must not use an inventory of their own settings.
  const { inventory = [], forks } = job.request;
  const settled = { ...request, inventory, ...(forks && { forks }) };
  const ticket: Ticket = { request: settled, fingerprint, key, queue, finished, hosts: hostsPrint(prepared) };
  const events: RunEvent[] = [];
  const emit = redacting((event) => events.push(event), runRedactor());
  for (const event of [
    runEvent(prepared),
    ...prepared.warnings.events,
    ...(isChecked ? routeWarnings(prepared) : []),
  ])
    emit(event);
  const result = {
    outline: { ...outline, ticket: pack(ticket) },
    chunk: { part: 0, attempt: 0, sequence: 0, ...seal(events, key) },
  };
  if (JSON.stringify(result).length <= MOST_PLAN) return result;
  throw inputError(`the list of the run's ${outline.hosts.length} hosts is too large for one workflow`, {
    next: 'make several runs, with --limit',
  });
}

function routeWarnings({ contacted, connections }: PreparedRun): readonly RunEvent[] {
  return [...contacted].flatMap((host) =>
    (connections.route(host).warnings ?? []).map(
      (text) => ({ type: 'warning', host: host.name, text }) as const,
    ),
  );
}

/** Runs a part, and sends its events. */
async function reported(loaded: Loaded, part: Part, attempt: Attempt): Promise<PartResult> {
  const { info, client } = attempt.context;
  const outbox = new Outbox(attempt, part, loaded.ticket.key);
  const workflow = client.workflow.getHandle(runOf(attempt, 'workflowId'));
  const call = <T>(work: () => Promise<T>) =>
    client.withDeadline(Date.now() + CALL_MS, work).catch(() => undefined);
  const late = (earlier: number) =>
    call(() => workflow.query<Outcomes | undefined, [string]>(LATE, `${part.number}.${earlier}`));
  const hooks = hooksOf(loaded.prepared, attempt, part.number, late);
  if (info.attempt > 1)
    outbox.add({
      type: 'warning',
      text: `a worker was lost or has left; ${workerName()} continues its hosts`,
    });
  try {
    const listener = (event: RunEvent) => outbox.add(event);
    const result = await runPart(loaded, part, {
      queue: info.taskQueue,
      signal: attempt.signal,
      listener,
      hooks,
    });
    const chunk = await outbox.close();
    // The result may not arrive.
    if (attempt.checkpoint.finished || Object.keys(attempt.checkpoint.outcomes).length > 0)
      await attempt.save();
    return { ...result, ...(chunk && { chunk }) };
  } catch (thrown) {
    const chunk = await outbox.close();
    await (chunk ? outbox.send(chunk) : attempt.save());
    throw thrown instanceof PlayError || !attempt.isReplaced ? thrown : handedOver();
  } finally {
    if (attempt.isReplaced)
      await call(() => workflow.signal(LATE, `${part.number}.${info.attempt}`, attempt.checkpoint.outcomes));
  }
}

/** What keeps the attempts of an activity apart. */
export function hooksOf(
  prepared: PreparedRun,
  attempt: Attempt,
  part: Identity['part'],
  late: Parameters<typeof atMostOnce>[2],
): RunHooks {
  const identity = { run: runOf(attempt), part, attempt: attempt.context.info.attempt };
  const isCheck = prepared.options.check ?? false;
  const once = atMostOnce(attempt, isCheck, late);
  // Check mode changes nothing, and needs what it predicts of each task.
  const finished = isCheck ? undefined : new Finished(attempt);
  return {
    author: authorOf(prepared, identity),
    around: (of) => ({ ...(finished?.around(of, once(of)) ?? once(of)), endsWaits: attempt.handover }),
    beforeChange: () => finished?.beforeChange() ?? attempt.fence(),
    onSession: identity.attempt > 1 && !isCheck ? (session) => takeOver(session, identity) : undefined,
  };
}

function runOf({ context }: Attempt, field: 'runId' | 'workflowId' = 'runId'): string {
  return context.info.workflowExecution?.[field] ?? context.info.activityId;
}

import { markRecorded } from '../../../journal/temporal-runs.ts';
import type { Listener, RunEvent } from '../../../model/results/events.ts';
import { EXIT } from '../../../model/results/exit-code.ts';
import { failedError, PlayError } from '../../../util/errors.ts';
import { Pages } from '../pages.ts';
import {
  type Chunk,
  EVENTS,
  FAILURE,
  type Failure,
  type Outline,
  PAGE,
  type Page,
  type PagedOutline,
  type Part,
  positionsOf,
} from '../protocol.ts';
import { expandHosts } from '../ranges.ts';
import { userKey } from '../sealed.ts';
import { decoded, type Execution, type HistoryEvent, historyOf } from './history.ts';
import { Merge } from './merge.ts';
import type { Reached } from './reach.ts';
import { UnsentRecords } from './unsent-records.ts';
import { Watch, type Watching } from './watch.ts';

/** How to follow a run. */
export interface Following extends Watching {
  readonly onEvent?: Listener | undefined;
  /** Whether to return as soon as the workers have accepted the run. */
  readonly isDetached?: boolean;
}

type Failed = NonNullable<HistoryEvent['workflowExecutionFailedEventAttributes']>['failure'];

/**
 * Passes on the events of a run, from `run` to `recap`. They are in the history of its workflow, so this needs no worker.
 * @throws PlayError if the run has ended before its first part
 */
export async function follow(reached: Reached, execution: Execution, how: Following): Promise<void> {
  const unsent = new UnsentRecords(reached, execution.workflowId);
  const merge = new Merge(userKey(), (event) => {
    unsent.noteReported(event);
    how.onEvent?.(event);
  });
  /** The events of the plan, until the run is certain to begin. */
  let held: RunEvent[] | undefined = [];
  const begin = () => {
    for (const event of held ?? []) merge.emit(event);
    held = undefined;
  };
  const warn = (text: string) =>
    held === undefined ? merge.emit({ type: 'warning', code: 'temporal-waiting', text }) : undefined;
  const watch = new Watch(reached, execution.workflowId, how, warn, () => unsent.preserve());
  const pages = new Pages();
  let outline: Outline | undefined;
  const emitAll = (events: readonly RunEvent[] = []) => {
    for (const event of expandHosts(events, outline?.hosts ?? [])) merge.emit(event);
  };
  let cancelled: string | undefined;
  const times = { first: 0, last: 0 };
  const end = (exitCode: number, events: readonly RunEvent[] = []) => {
    begin();
    for (const event of unsent.events()) merge.emit(event);
    emitAll(events);
    merge.recap(exitCode, Math.round(times.last - times.first), exitCode === EXIT.aborted);
  };
  try {
    const onAway = () =>
      warn(`Temporal at ${reached.server.address} does not answer; the run continues when it is back`);
    for await (const event of historyOf(reached, execution, watch.signal, onAway)) {
      watch.take(event);
      await unsent.take(event);
      times.last = Number(event.eventTime?.seconds) * 1000 + Number(event.eventTime?.nanos) / 1e6;
      times.first ||= times.last;
      const scheduled = event.activityTaskScheduledEventAttributes;
      const signalled = event.workflowExecutionSignaledEventAttributes;
      const { chunk, outline: stored } =
        decoded<{ chunk?: Chunk; outline?: Outline | PagedOutline }>(
          event.activityTaskCompletedEventAttributes?.result,
        ) ?? {};
      const page = !outline && signalled?.signalName === PAGE && decoded<Page>(signalled.input);
      if (page) pages.add(page);
      if (stored) outline = pages.outline(stored);
      const sent = signalled?.signalName === EVENTS ? decoded<Chunk>(signalled.input) : undefined;
      if (scheduled?.activityType?.name === 'tsPlayPart') {
        if (how.isDetached) return;
        begin();
        emitAll(decoded<Part>(scheduled.input)?.events);
      } else if (chunk?.part === 0) held = merge.read(chunk).map((each) => withHosts(each, outline));
      else if (chunk) merge.take(chunk, true);
      else if (sent) merge.take(sent, false);
      const cancel = event.workflowExecutionCancelRequestedEventAttributes;
      // Who has pressed Ctrl-C knows the reason.
      if (cancel && !how.signal?.aborted)
        cancelled = `the workflow was cancelled by ${cancel.identity || 'a workflow'}${cancel.cause ? `: ${cancel.cause}` : ''}`;
      const ending = endingOf(event, reached.server.address);
      if (ending === undefined) continue;
      markRecorded(execution.workflowId);
      const errors = errorsOf(ending, merge);
      if (held !== undefined && errors.length > 0) throw asThrown(errors);
      if (held?.length === 0)
        throw new PlayError({
          kind: 'aborted',
          what: 'the run was cancelled before it began',
          why: cancelled,
        });
      const what = ending.exitCode === EXIT.aborted ? cancelled : undefined;
      const reason = what ? [{ type: 'error', error: { kind: 'aborted', what } } as const] : [];
      return end(ending.exitCode, [...(ending.events ?? []), ...errors, ...reason]);
    }
    const error = watch.error;
    if (held !== undefined) throw error;
    end(EXIT.aborted, [
      {
        type: 'warning',
        code: 'temporal-detached',
        text: [error.what, error.next].filter(Boolean).join('; '),
      },
    ]);
  } finally {
    await watch.end();
  }
}

/** The first event of a large run leaves the hosts to the outline, which has each name once. */
function withHosts(event: RunEvent, outline: Outline | undefined): RunEvent {
  if (event.type !== 'run' || event.plays.length > 0 || outline === undefined) return event;
  const hostsOf = (play: Outline['plays'][number]) =>
    positionsOf(play).flatMap((at) => outline.hosts[at] ?? []);
  return { ...event, plays: outline.plays.map((play) => ({ play: play.name, hosts: hostsOf(play) })) };
}

/** How the workflow has ended, if this is its last event. */
function endingOf(event: HistoryEvent, address: string): Failure | undefined {
  const completed = event.workflowExecutionCompletedEventAttributes;
  const failed = event.workflowExecutionFailedEventAttributes;
  const terminated = event.workflowExecutionTerminatedEventAttributes;
  const unexpected = (what: string): Failure => ({
    exitCode: EXIT.unexpected,
    error: { kind: 'failed', what },
  });
  if (completed) return decoded<Failure>(completed.result);
  if (event.workflowExecutionCanceledEventAttributes) return { exitCode: EXIT.aborted };
  if (terminated)
    return unexpected(`the workflow was terminated: ${terminated.reason || 'no reason was given'}`);
  if (event.workflowExecutionTimedOutEventAttributes) return unexpected('the workflow has timed out');
  if (!failed) return undefined;
  const causes: NonNullable<Failed>[] = [];
  for (let cause = failed.failure; cause; cause = cause.cause) causes.push(cause);
  const own = causes.find((cause) => cause.applicationFailureInfo?.type === FAILURE);
  const failure = decoded<Failure>(own?.applicationFailureInfo?.details);
  if (failure === undefined)
    return unexpected(`the workflow has failed: ${causes.map(({ message }) => message).join(': ')}`);
  const { error } = failure;
  return { ...failure, ...(error && { error: { ...error, next: error.next?.replace('ADDRESS', address) } }) };
}

type ErrorEvent = Extract<RunEvent, { type: 'error' }>;

/** The whole errors, or what can be read of them without the key. */
function errorsOf({ error, chunk }: Failure, merge: Merge): readonly ErrorEvent[] {
  const whole =
    chunk && merge.canRead(chunk) ? merge.read(chunk).filter((event) => event.type === 'error') : undefined;
  return whole ?? (error ? [{ type: 'error', error }] : []);
}

function asThrown(events: readonly ErrorEvent[]): PlayError {
  const [first, ...others] = events.map(
    ({ host, error: { kind, code, what, where, why, next } }) =>
      new PlayError({
        kind,
        code,
        what,
        why,
        next,
        where: { host, file: where },
        ...(kind === 'failed' && { cause: null }),
      }),
  );
  return failedError('', {
    ...first?.toTrouble(),
    ...(others.length > 0 && { others }),
  });
}

import { isRestart, type RunEvent } from '../../model/results/events.ts';
import type { RecordedRun, RunStart } from '../../model/results/recorded-run.ts';
import { predictionNotes } from '../notes.ts';
import type { RecapEvent } from '../state.ts';
import type { PageData, PageError } from './page-data.ts';
import { cleanError, Results } from './results.ts';

/** Something that went wrong: on a host, in a gate, or with the run itself. */
export interface Problem {
  /** Where it happened, in words. */
  readonly place: string;
  readonly host?: string | undefined;
  readonly error: PageError;
  /** The position of its result, if it has one. */
  readonly result?: number | undefined;
  readonly output?: string | undefined;
}

/** A whole run, as the page shows it. */
export interface RunRecord {
  readonly start: RunStart;
  readonly hosts: number;
  /** Missing if the run was killed, or its events end too early. */
  readonly recap: RecapEvent | undefined;
  /** In the order in which they happened. */
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
  readonly reports: readonly { readonly title: string; readonly text: string }[];
  readonly data: PageData;
}

/** Collects what the events of a run say. */
export function recordOf({ start, events }: RecordedRun): RunRecord {
  const ended = events.at(-1)?.at ?? 0;
  const results = new Results();
  const problems: Problem[] = [];
  const warnings = new Map<string, readonly string[]>();
  const reports: { readonly title: string; readonly text: string }[] = [];
  let run: Extract<RunEvent, { type: 'run' }> | undefined;
  let recap: RecapEvent | undefined;
  const restart = events.findIndex(({ event }) => isRestart(event));
  for (const { at, event } of events.filter((each, i) => i >= restart || each.event.type === 'run')) {
    const result = results.take(event, at);
    const problem = problemOf(event);
    if (problem !== undefined) problems.push({ ...problem, result, output: results.detail(result)?.output });
    if (event.type === 'run') run = event;
    if (event.type === 'recap') recap = event;
    if (event.type === 'report') reports.push(event);
    if (event.type === 'warning')
      warnings.set(event.text, [...(warnings.get(event.text) ?? []), ...(event.host ? [event.host] : [])]);
  }
  results.end(ended);
  const notes = predictionNotes(events.map(({ event }) => event).filter((event) => event.type === 'task'));
  if (notes.length > 0) reports.push({ title: 'Not predicted', text: notes.join('\n') });
  return {
    start,
    hosts: new Set(run?.plays.flatMap(({ hosts }) => hosts)).size,
    recap,
    problems,
    warnings: [...warnings].map(([text, hosts]) =>
      hosts.length === 0 ? text : `${hosts.join(', ')}: ${text}`,
    ),
    reports,
    data: { durationMs: ended, ...results.tables },
  };
}

function problemOf(event: RunEvent): Problem | undefined {
  switch (event.type) {
    case 'task': {
      if (event.status !== 'failed') return undefined;
      const error = cleanError(event.error ?? { kind: 'failed', what: event.reason ?? 'failed' });
      return { place: `${event.role}: ${event.task}`, host: event.host, error };
    }
    case 'unreachable':
      return { place: 'connection', host: event.host, error: cleanError(event.error) };
    case 'host-failed':
      return { place: event.play, host: event.host, error: cleanError(event.error) };
    case 'gate': {
      if (event.reasons.length === 0) return undefined;
      const error = { kind: 'failed', what: event.gate, why: event.reasons.join('\n') } as const;
      return { place: `gate of play ${event.play}`, error: cleanError(error) };
    }
    case 'error':
      return { place: 'the run', error: cleanError(event.error) };
    default:
      return undefined;
  }
}

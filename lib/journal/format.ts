import type { RunEvent } from '../model/results/events.ts';
import type { RecordedEvent, RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import { refuseDeepData } from '../util/limits.ts';
import { flawOf } from './shape.ts';

/** The version of the format. A reader refuses newer ones. */
export const FORMAT = 1;

/** The first line of a journal. */
export interface JournalHead extends RunStart {
  readonly type: 'journal';
  readonly version: number;
}

/** The first line of a journal. */
export function headLine(start: RunStart): string {
  return JSON.stringify({ type: 'journal', version: FORMAT, ...start } satisfies JournalHead);
}

/** The line of an event: its own fields and `at`, so that tools such as jq can filter by `type` or `host`. */
export function eventLine({ at, event }: RecordedEvent): string {
  return JSON.stringify({ at, ...event });
}

/** A run that has ended as one JSON document: a list of the lines of its journal. */
export function runAsJson({ start, events }: RecordedRun): string {
  return `[${[headLine(start), ...events.map(eventLine)].join(',\n')}]\n`;
}

/** Reads a line that {@link eventLine} wrote. @throws Error with the reason if it is no event */
export function readEventLine(line: string): RecordedEvent {
  const parsed: unknown = JSON.parse(line);
  const flaw = flawOf(parsed);
  if (flaw !== undefined) throw new Error(flaw);
  refuseDeepData(parsed, 'it');
  const { at, ...event } = parsed as RunEvent & { readonly at: number };
  if (at === undefined) throw new Error('it begins another journal');
  return { at, event: event as RunEvent };
}

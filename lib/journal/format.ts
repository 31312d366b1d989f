import type { RunEvent } from '../model/events.ts';
import type { RecordedEvent, RecordedRun, RunStart } from '../model/recorded-run.ts';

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

/** The lines of a journal, also from {@link runAsJson}. @throws SyntaxError if such a document is not JSON */
export function linesOf(text: string): readonly string[] {
  if (text.startsWith('['))
    return (JSON.parse(text) as readonly unknown[]).map((each) => JSON.stringify(each));
  // A run that was killed may have written only a part of its last line.
  return text.split('\n').slice(0, -1);
}

/** Reads a line that {@link eventLine} wrote. @throws SyntaxError if it is not JSON */
export function readEventLine(line: string): RecordedEvent {
  const { at, ...event } = JSON.parse(line) as RunEvent & { readonly at: number };
  return { at, event: event as RunEvent };
}

// A dry run as a comment for a pull request. All text of users and hosts is in code blocks or `code` elements.
import type { EventError, RunEvent } from '../../model/results/events.ts';
import { reportTexts, warningLines } from '../messages.ts';
import type { Reporter, ReporterOptions } from '../options.ts';
import { interruptedLines } from '../recap.ts';
import { Sink } from '../stream/sink.ts';
import { describeError } from '../text/describe.ts';
import { painter } from '../text/paint.ts';
import { plural, shorten } from '../text/text.ts';
import { Tracker } from '../track.ts';
import type { Entry, Section } from './group.ts';
import { detailLines, entryLine, isAlarming, type Look, sectionLines } from './lines.ts';
import { hostSection, playSections } from './sections.ts';
import { dryRunTotals } from './totals.ts';

/** GitHub accepts 65,536 characters. The rest is for a job's own text. */
const MAX_BYTES = 60_000;
/** Reserved for the fences and the notes on what is left out. */
const RESERVE = 1000;
/** A code block does not wrap, so the end of a longer line would be out of sight. */
const COLUMNS = 100;
const MAX_SUMMARY = 200;
const SEE_ALL = 'To see everything, run `ts-play show` with `--diff` on the plan.';

const paint = painter(false);
const sizeOf = (text: string): number => Buffer.byteLength(text) + 2;

export function markdownReporter({ stdout, verbosity }: ReporterOptions): Reporter {
  const sink = new Sink(stdout);
  const tracker = new Tracker();
  const errors: EventError[] = [];
  return {
    onEvent(event: RunEvent) {
      tracker.take(event, 0);
      if (event.type === 'error') errors.push(event.error);
    },
    end() {
      sink.line(markdownOf(tracker, errors, { paint, verbosity, diff: false, columns: COLUMNS }));
      return sink.end();
    },
  };
}

function markdownOf(tracker: Tracker, errors: readonly EventError[], look: Look): string {
  const { recap } = tracker;
  const totals = recap ? dryRunTotals(tracker, recap, look.verbosity, paint) : 'check incomplete';
  const sections = [...playSections(tracker, look.verbosity), hostSection(tracker)];
  const messages = [
    ...errors.map((error) => [error.what, ...describeError(error, paint)].join('\n')),
    ...(recap ? interruptedLines(recap, paint) : []),
    ...warningLines(tracker, 'warning:'),
    ...tracker.predictionNotes,
    ...reportTexts(tracker, paint),
  ];
  const room = MAX_BYTES - RESERVE;
  const list = fittingList(sections, messages, look, room);
  const diffs = fittingDiffs(sections, look, room - sizeOf(list.text));
  const omitted = [
    list.omitted > 0 && `${plural(list.omitted, 'line')} of the list`,
    diffs.omitted > 0 && plural(diffs.omitted, 'diff'),
  ].filter(Boolean);
  return [
    `**${totals}**`,
    omitted.length > 0 && `**Too long for one comment. Left out: ${omitted.join(' and ')}.** ${SEE_ALL}`,
    list.text,
    ...diffs.texts,
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** If the list is too long, plain additions and changes go first, and removals last. */
function fittingList(sections: readonly Section[], messages: readonly string[], look: Look, room: number) {
  const linesWith = (isKept: (entry: Entry) => boolean) =>
    sections
      .map((section) => ({ ...section, entries: section.entries.filter(isKept) }))
      .flatMap((section) => (section.entries.length > 0 ? [...sectionLines(section, look), ''] : []));
  const all = [...linesWith(() => true), ...messages].join('\n').trimEnd();
  if (sizeOf(fenced(all)) <= room) return { text: all && fenced(all), omitted: 0 };
  const lines = [
    ...linesWith(({ kind }) => kind === 'remove'),
    ...linesWith((entry) => entry.kind !== 'remove' && isAlarming(entry)),
    ...messages,
    ...linesWith((entry) => !isAlarming(entry)),
  ].flatMap((text) => text.split('\n'));
  let used = 2 * fenceFor(all).length;
  const kept = lines.filter((line) => {
    used += sizeOf(visible(line));
    return used <= room;
  });
  return { text: fenced(kept.join('\n')), omitted: lines.slice(kept.length).filter(Boolean).length };
}

/** The folded diffs, in their order. Those of alarming entries get room first, then the shortest. */
function fittingDiffs(sections: readonly Section[], look: Look, room: number) {
  const all = sections.flatMap((section) =>
    section.entries.flatMap((entry) => {
      const lines = detailLines(entry, look);
      if (lines.length === 0) return [];
      const line = entryLine(entry, section, { ...look, columns: undefined }).replace(/: +/, ': ');
      const summary = `<summary><code>${escaped(shorten(line, MAX_SUMMARY))}</code></summary>`;
      const text = `<details>${summary}\n\n${fenced(lines.join('\n'))}\n\n</details>`;
      return { text, size: sizeOf(text), rank: isAlarming(entry) ? 0 : 1 };
    }),
  );
  let left = room;
  const kept = new Set(
    all
      .toSorted((a, b) => a.rank - b.rank || a.size - b.size)
      .filter(({ size }) => {
        if (size > left) return false;
        left -= size;
        return true;
      }),
  );
  return {
    texts: all.filter((each) => kept.has(each)).map(({ text }) => text),
    omitted: all.length - kept.size,
  };
}

function fenced(text: string): string {
  const fence = fenceFor(text);
  return `${fence}diff\n${visible(text)}\n${fence}`;
}

/** Longer than any run of backticks in the text, which therefore cannot end the block. */
function fenceFor(text: string): string {
  return '`'.repeat((text.match(/`+/g) ?? []).reduce((most, { length }) => Math.max(most, length + 1), 3));
}

/** Shows the characters that reorder or break a line. */
function visible(text: string): string {
  return text.replaceAll(
    /[\p{Bidi_Control}\u2028\u2029]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function escaped(text: string): string {
  return visible(text).replaceAll(/[&<>`@*_[\]\\$]/g, (character) => `&#${character.charCodeAt(0)};`);
}

// The text that a dry run or a plan ends with.
import { reportTexts, warningLines } from '../messages.ts';
import { interruptedLines } from '../recap.ts';
import { recapTable } from '../recap-table.ts';
import { fold } from '../text/fold.ts';
import type { Tracker } from '../track.ts';
import { type Look, sectionLines } from './lines.ts';
import { hostSection, playSections } from './sections.ts';
import { dryRunTotals } from './totals.ts';

/** @param isLog whether reports, gates and new warnings were printed when they came */
export function dryRunText(tracker: Tracker, look: Look, isLog = false): string {
  const { paint, verbosity, columns } = look;
  const isBrief = tracker.isReported && verbosity === 0;
  const recap = isBrief ? undefined : tracker.recap;
  const sections = [...(isBrief ? [] : playSections(tracker, verbosity)), hostSection(tracker)];
  const closing = [
    ...(isLog ? [] : reportTexts(tracker, paint)),
    [
      ...warningLines(tracker, paint('yellow', 'warning:'), isLog),
      ...(isBrief ? [] : tracker.predictionNotes),
    ].join('\n'),
    recap && verbosity > 0 && recapTable(recap.hosts, true, paint, columns, true),
    recap && [...interruptedLines(recap, paint), dryRunTotals(tracker, recap, verbosity, paint)].join('\n'),
  ];
  return [
    ...sections.map((section) => sectionLines(section, look).join('\n')),
    ...closing.map((text) => text && fold(text, columns)),
  ]
    .filter(Boolean)
    .join('\n\n');
}

import { createTwoFilesPatch, OMIT_HEADERS } from 'diff';
import type { WithUndefined } from '../with-undefined.ts';

/** Larger texts (in bytes) are not fetched or shown as a diff. */
export const DIFF_LIMIT = 64 * 1024;
/** Longer diffs are cut: nobody reads them on a terminal. */
export const MAX_LINES = 200;
/** Milliseconds. Without a limit, two large texts with reordered lines would take minutes. */
const TIME_LIMIT = 1000;

/** Whole texts before and after a change; `path` names them in the diff's head. */
export interface ChangedText {
  readonly before: string;
  readonly after: string;
  readonly path?: string;
  /** Show `***` for the lines that stay: the playbook does not know them, and they may be secret. */
  readonly hidesContext?: boolean;
  /** The old text is not world-readable, so the values in removed lines are masked. */
  readonly isPrivate?: boolean;
  /** @internal Both texts already have `***` for everything that may be secret. */
  readonly isMasked?: boolean;
}

/**
 * Returns a unified diff of two strings. The diff has three lines of context and no final newline, and is empty if the
 * strings are equal. A missing newline at the end of a text is marked. A diff is cut after 200 lines, with a note.
 */
export function unifiedDiff({ before, after, path = 'text' }: WithUndefined<ChangedText>): string {
  if (before === after) return '';
  const patch = createTwoFilesPatch(path, path, before, after, '', '', {
    context: 3,
    timeout: TIME_LIMIT,
    headerOptions: OMIT_HEADERS,
  });
  // The library's header would escape non-ASCII paths.
  const header = `--- ${path}\tnow\n+++ ${path}\twanted\n`;
  const lines = (header + (patch ?? tooDifferent(before, after))).replace(/\n$/, '').split('\n');
  if (lines.length <= MAX_LINES) return lines.join('\n');
  return [...lines.slice(0, MAX_LINES), `… ${lines.length - MAX_LINES} more lines not shown`].join('\n');
}

function tooDifferent(before: string, after: string): string {
  const [was, will] = [before, after].map((text) => text.split('\n').length);
  return `… too different to compare: ${was} lines become ${will}`;
}

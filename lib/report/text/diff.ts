import type { Paint } from './paint.ts';
import { clean } from './text.ts';

/** A diff for display, in colour. */
export function showDiff(diff: string, paint: Paint): string {
  return visibleDiff(diff)
    .map((line) => (/^(?:---|\+\+\+)/.test(line) ? paint('bold', line) : paintDiffLine(line, paint)))
    .join('\n');
}

/** The lines of a diff: carriage returns visible, terminal escape sequences removed. */
export function visibleDiff(diff: string): readonly string[] {
  return clean(diff.replaceAll('\r', '␍')).split('\n');
}

/** Paints a line of a hunk. */
export function paintDiffLine(line: string, paint: Paint): string {
  if (line.startsWith('+')) return paint('green', line);
  if (line.startsWith('-')) return paint('red', line);
  if (line.startsWith('@@')) return paint('cyan', line);
  return line.startsWith('\\') || line.startsWith('…') ? paint('dim', line) : line;
}

/** Shows each diff of a run once. */
export class ShownDiffs {
  readonly #firstHosts = new Map<string, string>();

  /** Like {@link showDiff}, or one line that names the first host with this diff. */
  show(host: string, diff: string, paint: Paint): string {
    // Different tasks can have the same short arguments.
    const first = /^--- /m.test(diff) || !diff.startsWith(' ') ? this.#firstHosts.get(diff) : undefined;
    if (first !== undefined) return paint('dim', `  the same diff as on ${first}`);
    this.#firstHosts.set(diff, host);
    return showDiff(diff, paint);
  }
}

// The warnings and reports of a run, for a view that shows them at its end.
import { hostList } from './text/host-list.ts';
import type { Paint } from './text/paint.ts';
import { clean, oneLine, warningText } from './text/text.ts';
import type { Tracker } from './track.ts';

/** Characters for the names of the hosts with one warning. */
const MAX_NAMES = 60;

/**
 * Each warning once, with its hosts.
 * @param isFirstPrinted the first warning with each text was printed when it came, so only those of several hosts are left
 */
export function warningLines(
  { warnings }: Tracker,
  label: string,
  isFirstPrinted = false,
): readonly string[] {
  return [...Map.groupBy(warnings, ({ text }) => text)].flatMap(([text, same]) => {
    const hosts = [...new Set(same.map(({ host }) => host))];
    if (isFirstPrinted && hosts.length === 1) return [];
    const host = hostList(
      hosts.filter((name) => name !== undefined),
      MAX_NAMES,
    );
    return `${label} ${warningText({ type: 'warning', ...same[0], text, host })}`;
  });
}

export function reportTexts({ reports }: Tracker, paint: Paint): readonly string[] {
  return reports.map(({ title, text }) => `${paint('bold', oneLine(title))}\n${clean(text)}`);
}

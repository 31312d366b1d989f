import type { RunEvent } from '../../../model/results/events.ts';
import { adHocReporter } from '../../../report/ad-hoc.ts';
import type { Reporter, ReporterOptions } from '../../../report/options.ts';
import { printable } from '../../../report/text/printable.ts';
import { plural } from '../../../report/text/text.ts';
import type { UndoneRun } from '../../../undo/restore/options.ts';
import { describeResults, type UndoResult } from '../../../undo/restore/result.ts';
import { describeRun } from '../../../undo/restore/run-order.ts';

/** The first line of the output. */
export function headingOf(run: UndoneRun, [newest, ...others]: readonly UndoneRun[]): string {
  const newer = newest && `; a newer run exists: ${describeRun(newest)}`;
  return `undo: ${describeRun(run)}${newer ?? ''}${others.length > 0 ? `, and ${others.length} more` : ''}`;
}

/**
 * Shows undo like an ad hoc command. The last line counts what was restored and what remains.
 * @param selection fires `selected` after the first line; the events wait for it
 */
export function undoReporter(options: ReporterOptions, selection: EventTarget): Reporter {
  const inner = adHocReporter(options, true);
  let held: RunEvent[] | undefined = [];
  const release = () => {
    for (const event of held ?? []) inner.onEvent(event);
    held = undefined;
  };
  selection.addEventListener('selected', release);
  const results: UndoResult[] = [];
  let failed: readonly string[] = [];
  let check = false;
  return {
    onEvent(event) {
      // A host whose records were only read so far must not appear as unchanged.
      if (event.type !== 'role-end' || event.role === 'undo') {
        if (held) held.push(event);
        else inner.onEvent(event);
      }
      if (event.type === 'run') check = event.check;
      if (event.type === 'report') results.push(event.data as UndoResult);
      if (event.type !== 'recap') return;
      const hosts = Object.entries(event.hosts);
      failed = hosts.flatMap(([name, host]) => (host.failed + host.unreachable > 0 ? name : []));
      failed = [...new Set([...failed, ...(event.interrupted ?? []).map(({ host }) => host)])];
    },
    async end() {
      release();
      await inner.end();
      if (results.length + failed.length === 0) return;
      const saved = results.flatMap(({ host, trash }) =>
        trash.map((path) => `${host}: the replaced files are in ${path}`),
      );
      const unknown = failed.filter((name) => !results.some(({ host }) => host === name)).length;
      const counts = [
        results.length > 0 && describeResults(results, check, failed.length > 0),
        unknown > 0 && `no result from ${plural(unknown, 'host')}`,
        failed.length > unknown && `${plural(failed.length - unknown, 'host')} failed`,
      ];
      const text = [...saved, `undo: ${counts.filter(Boolean).join('; ')}`].map(printable).join('\n');
      await new Promise((resolve) => options.stderr.write(`${text}\n`, resolve));
    },
  };
}

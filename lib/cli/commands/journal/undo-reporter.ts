import type { UndoneRun, UndoProposal } from '../../../features/undo/restore/options.ts';
import { describeResults, type UndoResult } from '../../../features/undo/restore/result.ts';
import { describeRun } from '../../../features/undo/restore/run-order.ts';
import { isRecordsUpdate, type RunEvent } from '../../../model/results/events.ts';
import { adHocReporter } from '../../../report/ad-hoc.ts';
import type { Reporter, ReporterOptions, Stream } from '../../../report/options.ts';
import { hasColour } from '../../../report/reporter.ts';
import { actionOf } from '../../../report/review/classify.ts';
import { findingsOf } from '../../../report/review/finding.ts';
import { type HostRollback, rollbackLines } from '../../../report/review/undo.ts';
import type { TaskEvent } from '../../../report/state.ts';
import { Sink } from '../../../report/stream/sink.ts';
import { labelOf } from '../../../report/text/describe.ts';
import { columnsOf } from '../../../report/text/fold.ts';
import { painter } from '../../../report/text/paint.ts';
import { printable } from '../../../report/text/printable.ts';
import { plural } from '../../../report/text/text.ts';
import { withoutSecrets } from '../../../util/secrets/redact.ts';

/** The warnings whose facts the list of the rollback has. */
const LISTED_WARNING = /^(.+?): undo (can't roll back|would keep) (.*)$/s;

/** The first line of the output. */
export function headingOf(run: UndoneRun, [newest, ...others]: readonly UndoneRun[]): string {
  const newer = newest && `; a newer run exists: ${describeRun(newest)}`;
  return `undo: ${describeRun(run)}${newer ?? ''}${others.length > 0 ? `, and ${others.length} more` : ''}`;
}

/** What the operator is asked to approve. */
export function proposalText(proposals: readonly UndoProposal[], stream: Stream, verbosity: number): string {
  // Secrets are masked first, because a shortened secret is not recognized.
  const mask = (text: string) => printable(withoutSecrets(text));
  const rollbacks = proposals.map(({ host, changes, handlers, refused, lost }) => ({
    host: printable(host),
    changes: changes.map(({ what, from, to }) => ({
      what: mask(what),
      from: from && mask(from),
      to: to && mask(to),
    })),
    handlers: handlers.map(mask),
    refused: refused.map(mask),
    lost: lost.map(mask),
  }));
  const look = { paint: painter(hasColour(stream)), columns: columnsOf(stream), verbosity, diff: false };
  const sum = (key: 'changes' | 'refused' | 'lost') =>
    rollbacks.reduce((all, each) => all + each[key].length, 0);
  const counts = [
    `${sum('changes')} to restore`,
    `${sum('refused')} remaining`,
    sum('lost') > 0 && `${sum('lost')} not covered by undo`,
  ];
  return [...rollbackLines(rollbacks, look), '', `undo: ${counts.filter(Boolean).join(', ')}`].join('\n');
}

/**
 * Shows output, warnings and errors when they come, and the rollback of all hosts at the end. The last line counts what was restored
 * and what remains.
 * @param selection fires `selected` after the first line; the events wait for it
 */
export function undoReporter(options: ReporterOptions, selection: EventTarget): Reporter {
  const inner = adHocReporter(options);
  let held: RunEvent[] | undefined = [];
  const release = () => {
    for (const event of held ?? []) inner.onEvent(event);
    held = undefined;
  };
  selection.addEventListener('selected', release);
  const results: UndoResult[] = [];
  const tasks: TaskEvent[] = [];
  /** The changes that undo does not cover. A host that fails has them in no result. */
  const lost = new Map<string, string[]>();
  let hosts: readonly string[] = [];
  let failed: readonly string[] = [];
  let check = false;

  /** @returns the event, if it is shown at once */
  function take(event: RunEvent): RunEvent | undefined {
    if (event.type === 'run') check = event.check;
    if (event.type === 'report') results.push(event.data as UndoResult);
    if (event.type === 'task' && event.status !== 'failed' && !isRecordsUpdate(event)) tasks.push(event);
    if (event.type === 'warning') {
      const [, host, verb, text = ''] = LISTED_WARNING.exec(event.text) ?? [];
      if (host === undefined) return event.code === 'role' ? { ...event, code: undefined } : event;
      if (verb === "can't roll back") lost.getOrInsert(host, []).push(text);
      return undefined;
    }
    if (event.type !== 'recap') return event;
    hosts = Object.keys(event.hosts);
    const troubled = Object.entries(event.hosts).filter(([, host]) => host.failed + host.unreachable > 0);
    failed = [
      ...new Set([...troubled.map(([name]) => name), ...(event.interrupted ?? []).map(({ host }) => host)]),
    ];
    // After a success, the last line says all that the recap would.
    return event.exitCode === 0 && results.length > 0 ? undefined : event;
  }

  function rollbacks(): readonly HostRollback[] {
    const byHost = Map.groupBy(tasks, ({ host }) => host);
    const remaining = new Map(results.map((result) => [result.host, result.remaining]));
    return hosts.map((host) => ({
      host,
      ...workOf(byHost.get(host) ?? [], options.verbosity),
      // After a real rollback, the host's error lists them.
      refused: (check && remaining.get(host)) || [],
      lost: [...new Set(lost.get(host))],
    }));
  }

  return {
    onEvent(given) {
      const event = take(given);
      if (event && held) held.push(event);
      else if (event) inner.onEvent(event);
    },
    async end() {
      release();
      await inner.end();
      const { stdout, stderr, colour } = options;
      const look = { ...options, paint: painter(colour), columns: columnsOf(stdout), isDone: !check };
      const lines = rollbackLines(rollbacks(), look);
      await print(stdout, lines.length > 0 ? [...lines, ''] : []);
      await print(stderr, closingLines(results, failed, check));
    },
  };
}

/** What the finished tasks of a host have done. */
function workOf(
  tasks: readonly TaskEvent[],
  verbosity: number,
): Pick<HostRollback, 'changes' | 'handlers' | 'others'> {
  const {
    restoring = [],
    handlers = [],
    others = [],
  } = Object.groupBy(tasks, (task) => {
    if (task.status !== 'changed' && task.status !== 'would change') return 'others';
    if (actionOf(task.changes) === 'handler') return 'handlers';
    return task.task.startsWith('undo ') ? 'restoring' : 'others';
  });
  return {
    changes: restoring.flatMap(({ changes }) => changes),
    handlers: handlers.map(labelOf),
    others: others.flatMap((task) => findingsOf(task, verbosity)).map(({ kind, text }) => ({ kind, text })),
  };
}

function closingLines(
  results: readonly UndoResult[],
  failed: readonly string[],
  check: boolean,
): readonly string[] {
  if (results.length + failed.length === 0) return [];
  const saved = results.flatMap(({ host, trash }) =>
    trash.map((path) => `${host}: the replaced files are in ${path}`),
  );
  const reported = new Set(results.map(({ host }) => host));
  const unknown = failed.filter((name) => !reported.has(name)).length;
  const counts = [
    results.length > 0 && describeResults(results, check, failed.length > 0),
    unknown > 0 && `no result from ${plural(unknown, 'host')}`,
    failed.length > unknown && `${plural(failed.length - unknown, 'host')} failed`,
  ];
  return [...saved, `undo: ${counts.filter(Boolean).join('; ')}`].map(printable);
}

async function print(stream: Stream, lines: readonly string[]): Promise<void> {
  const sink = new Sink(stream);
  for (const line of lines) sink.line(line);
  await sink.end();
}

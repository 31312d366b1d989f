import type { EventError, RunEvent } from '../model/results/events.ts';
import { AdHocSummary } from './ad-hoc-summary.ts';
import type { Reporter, ReporterOptions } from './options.ts';
import { type TaskEvent, taskError } from './state.ts';
import { LineQueue } from './stream/line-queue.ts';
import { WaitingLine } from './stream/waiting-line.ts';
import { AlikeErrors } from './text/alike.ts';
import { describeError, describeOwnChanges, describeScript } from './text/describe.ts';
import { ShownDiffs } from './text/diff.ts';
import { columnsOf, fold } from './text/fold.ts';
import { type Paint, painter, type Style } from './text/paint.ts';
import { clean, duration, oneLine, outputLine, warningText } from './text/text.ts';

/** The most characters of a line that a terminal shows. */
const MAX_LINE = 4000;

/**
 * Shows an ad hoc command: each line of output with the name of its host. The output of the hosts' stdout goes to stdout,
 * all else to stderr.
 * @param results also show the result of each host that succeeded: what changed, or that nothing did
 */
export function adHocReporter(options: ReporterOptions, results = false): Reporter {
  const { stdout, stderr } = options;
  const queues = { stdout: new LineQueue(stdout), stderr: new LineQueue(stderr) };
  const view = new AdHocView(options, results);
  const waiting = new WaitingLine(stderr, options.clock, () => {
    queues.stdout.flush();
    queues.stderr.flush();
  });
  return {
    onEvent(event) {
      waiting.take(event);
      const lines = view.of(event);
      if (lines.length > 0) waiting.clear();
      for (const { to, line } of lines) {
        // Both may be the same terminal, which shows the lines in the order in which they are written.
        queues[to === 'stdout' ? 'stderr' : 'stdout'].flush();
        queues[to].add(line, event.type === 'output');
      }
    },
    async end() {
      waiting.end();
      const dropped = queues.stdout.dropped + queues.stderr.dropped;
      if (dropped > 0) {
        const why = 'the hosts print faster than the output is read';
        queues.stderr.add(`warning: ${dropped} lines are missing: ${why}`, false);
      }
      await queues.stdout.end();
      await queues.stderr.end();
    },
  };
}

interface Line {
  readonly to: 'stdout' | 'stderr';
  readonly line: string;
}

class AdHocView {
  readonly #options: ReporterOptions;
  readonly #results: boolean;
  readonly #paint: Paint;
  readonly #summary = new AdHocSummary();
  readonly #diffs = new ShownDiffs();
  readonly #alike = new AlikeErrors();
  /** The hosts on which something changed. */
  readonly #changed = new Set<string>();
  #width = 0;

  constructor(options: ReporterOptions, results: boolean) {
    this.#options = options;
    this.#results = results;
    this.#paint = painter(options.colour);
  }

  of(event: RunEvent): readonly Line[] {
    this.#summary.take(event);
    if (event.type === 'output') {
      if (event.transfer) return [];
      const style = event.stream === 'stdout' ? 'cyan' : 'yellow';
      return [{ to: event.stream, line: this.#line(event.host, this.#shown(event.line), style) }];
    }
    const isResult = event.type === 'role-end' || (event.type === 'task' && event.status !== 'failed');
    const to = isResult ? 'stdout' : 'stderr';
    return this.#lines(event).map((line) => ({ to, line }));
  }

  #lines(event: RunEvent): readonly string[] {
    const paint = this.#paint;
    const { verbosity } = this.#options;
    switch (event.type) {
      case 'run':
        this.#width = Math.max(0, ...event.plays.flatMap(({ hosts }) => hosts.map(({ length }) => length)));
        return event.check ? ['CHECK MODE: no changes will be made'] : [];
      case 'connected':
        return verbosity < 2
          ? []
          : [this.#line(event.host, `connected (${duration(event.durationMs)})`, 'dim')];
      case 'script':
        return verbosity < 3 ? [] : describeScript(event).map((line) => paint('dim', line));
      case 'task':
        return this.#task(event);
      case 'role-end':
        if (!this.#results || !event.ok || this.#changed.has(event.host)) return [];
        return [this.#line(event.host, 'unchanged', 'green')];
      case 'unreachable':
        return this.#error(event.host, 'unreachable', event.error);
      case 'host-failed':
        return this.#error(event.host, 'failed', event.error);
      case 'warning':
        return [`${paint('yellow', 'warning:')} ${warningText(event, ' | ')}`];
      case 'recap':
        return this.#summary.lines(event, paint).map((line) => fold(line, columnsOf(this.#options.stderr)));
      default:
        return [];
    }
  }

  #task(event: TaskEvent): readonly string[] {
    const { host, status, diff } = event;
    if (status === 'failed') return this.#error(host, 'failed', taskError(event));
    // A host without any change has one line at its end.
    if (!this.#results || status === 'ok') return [];
    this.#changed.add(host);
    const changes = [describeOwnChanges(event, this.#options.verbosity), event.reason]
      .filter(Boolean)
      .join(', ');
    const shown = this.#options.diff && diff ? [this.#diffs.show(host, diff, this.#paint)] : [];
    return [
      this.#line(host, `${status}: ${oneLine(event.task)}${changes && ` (${changes})`}`, 'yellow'),
      ...shown,
    ];
  }

  #error(host: string, word: string, error: EventError): readonly string[] {
    const text = `${this.#paint('red', `${word}:`)} ${oneLine(error.what)}`;
    return [this.#line(host, text, 'red'), ...describeError(this.#alike.add(host, error).shown, this.#paint)];
  }

  /** The names of the hosts have the same width, so that the output is aligned. */
  #line(host: string, text: string, style: Style): string {
    return `${this.#paint(style, host.padEnd(this.#width))} | ${text}`.trimEnd();
  }

  /** A terminal gets a line as it would look there; a file or a pipe gets all of it. */
  #shown(line: string): string {
    if (this.#options.stdout.isTTY !== true) return clean(line);
    const shown = outputLine(line);
    return shown.length <= MAX_LINE
      ? shown
      : `${shown.slice(0, MAX_LINE)}… (${shown.length - MAX_LINE} more characters)`;
  }
}

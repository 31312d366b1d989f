import type { EventError, RunEvent, TaskRef } from '../model/results/events.ts';
import { eventClock } from '../util/event-clock.ts';
import { LONG_MS, longChanges, longQueries } from './long-changes.ts';
import type { Reporter, ReporterOptions } from './options.ts';
import { recapText } from './recap.ts';
import { dryRunText } from './review/dry-run.ts';
import { countTasks, isQuiet, shownDiff, type TaskEvent } from './state.ts';
import { Sink } from './stream/sink.ts';
import { AlikeErrors } from './text/alike.ts';
import {
  describeCounts,
  describeError,
  describeRef,
  describeScript,
  describeTask,
  STATUS_STYLE,
} from './text/describe.ts';
import { ShownDiffs, showDiff } from './text/diff.ts';
import { columnsOf } from './text/fold.ts';
import { type Paint, painter } from './text/paint.ts';
import {
  clean,
  duration,
  indent,
  oneLine,
  outputLine,
  plural,
  warningText,
  withoutBulk,
} from './text/text.ts';
import { Tracker } from './track.ts';

/** After this many with the same error, unreachable hosts are only in the recap. */
const MAX_UNREACHABLE = 10;

/** The events that a dry run prints when they come. Its review at the end has the others. */
const PRINTED_IN_CHECKS = new Set(['run', 'connected', 'script', 'output', 'gate', 'report', 'warning']);

/** Prints events as lines, in order, for logs and CI; nothing is redrawn. */
export function plainReporter(options: ReporterOptions): Reporter {
  const sink = new Sink(options.stdout, columnsOf(options.stdout));
  const clock = options.clock ?? eventClock;
  const lines = new PlainLines(options, painter(options.colour));
  let nextHeartbeat = 0;
  const timer = setInterval(() => {
    const now = clock();
    if (now < nextHeartbeat) return;
    const long = lines.long(now);
    for (const line of long) sink.line(line);
    if (long.length > 0) nextHeartbeat = now + LONG_MS;
  }, 1000).unref();
  return {
    onEvent(event) {
      for (const line of lines.of(event, clock())) sink.line(line);
    },
    end() {
      clearInterval(timer);
      for (const line of lines.review()) sink.line(line);
      return sink.end();
    },
  };
}

class PlainLines {
  readonly #tracker = new Tracker();
  readonly #options: ReporterOptions;
  readonly #paint: Paint;
  /** The running plays whose title is not printed yet, with their number of hosts. */
  readonly #untitled = new Map<string, number>();
  /** The play of the last title. */
  #titled: string | undefined;
  /** The last heading of a step below that title; empty if there is none. */
  #heading = '';
  readonly #diffs = new ShownDiffs();
  readonly #alike = new AlikeErrors();
  /** The errors of unreachable hosts that were printed. */
  readonly #printed = new Set<string>();

  constructor(options: ReporterOptions, paint: Paint) {
    this.#options = options;
    this.#paint = paint;
  }

  of(event: RunEvent, now: number): string[] {
    this.#tracker.take(event, now);
    if (this.#tracker.check) return PRINTED_IN_CHECKS.has(event.type) ? this.#linesOf(event, now) : [];
    const isVerbose = this.#options.verbosity > 0;
    if (!isVerbose && ['task', 'role-end', 'recap'].includes(event.type) && this.#tracker.isReported)
      return [];
    if (event.type === 'play') {
      this.#untitled.set(event.play, event.hosts.length);
      return isVerbose || event.hosts.length === 0 ? this.#below(event.play, () => [], true) : [];
    }
    if (event.type === 'play-end') this.#untitled.delete(event.play);
    const play = 'play' in event ? event.play : this.#tracker.running[0];
    // A change can take long, so its play gets its title at once.
    return this.#below(
      event.type === 'recap' ? undefined : play,
      () => this.#linesOf(event, now),
      event.type === 'applying',
    );
  }

  /** The last lines of a dry run. */
  review(): string[] {
    const look = { ...this.#options, paint: this.#paint, columns: columnsOf(this.#options.stdout) };
    const text = this.#tracker.check && dryRunText(this.#tracker, look, true);
    return text ? ['', text] : [];
  }

  /** Prints a play's title above its first lines, so a play without any has no title. */
  #below(play: string | undefined, linesOf: () => string[], isForced: boolean): string[] {
    const hosts = play === undefined ? undefined : this.#untitled.get(play);
    if (play === undefined || hosts === undefined) return linesOf();
    const before = [this.#titled, this.#heading] as const;
    const title = this.#playTitle(play, hosts);
    const lines = linesOf();
    if (lines.length === 0 && !isForced) {
      [this.#titled, this.#heading] = before;
      return [];
    }
    this.#untitled.delete(play);
    return ['', this.#paint('bold', title), ...lines];
  }

  #stop(gate: string, reasons: readonly string[]): string[] {
    if (reasons.length === 0) return [];
    return [
      `${this.#paint('red', 'stop:')} gate "${oneLine(gate)}" does not hold`,
      ...reasons.flatMap((why) => this.#reason(why)),
    ];
  }

  #linesOf(event: RunEvent, now: number): string[] {
    const paint = this.#paint;
    const { verbosity } = this.#options;
    switch (event.type) {
      case 'run':
        return event.check ? ['CHECK MODE: no changes will be made'] : [];
      case 'connected':
        return verbosity < 2 ? [] : [`connected: ${event.host} (${duration(event.durationMs)})`];
      case 'applying':
        return verbosity < 2
          ? []
          : [...this.#stepHeading(event), `applying: ${this.#playOf(event)}${describeRef(event)}`];
      case 'script':
        return verbosity < 3 ? [] : describeScript(event).map((line) => paint('dim', line));
      case 'output':
        return verbosity < 1 || event.line === ''
          ? []
          : [paint('dim', `${event.host} | ${withoutBulk(outputLine(event.line))}`)];
      case 'task':
        return this.#task(event);
      case 'role-end':
        return this.#roleEnd(event, now);
      case 'unreachable':
        return this.#unreachable(event.host, event.error);
      case 'host-failed':
        return [
          `${paint('red', 'failed:')} ${event.host} — ${oneLine(event.error.what)}`,
          ...this.#details(event.host, event.error),
        ];
      case 'warning':
        // The review names the other hosts with this warning.
        if (this.#tracker.check && this.#tracker.warningCounts.get(event.text) !== 1) return [];
        return [`${paint('yellow', 'warning:')} ${warningText(event, ' | ')}`];
      case 'gate': {
        const { gate, moment, reasons } = event;
        if (reasons.length === 0)
          return verbosity < 1 ? [] : [`${paint('green', 'holds:')} ${oneLine(gate)} (${moment})`];
        return this.#stop(gate, this.#tracker.newReasons(event));
      }
      case 'report':
        return ['', paint('bold', oneLine(event.title)), clean(event.text)];
      case 'recap': {
        const { firstErrors, stops } = this.#tracker;
        const context = {
          firstErrors,
          stops,
          columns: columnsOf(this.#options.stdout),
          verbosity,
          paint,
        };
        return [...this.#tracker.notes(verbosity), '', paint('bold', 'RECAP'), recapText(event, context)];
      }
      default:
        return [];
    }
  }

  /** See {@link longChanges} and {@link longQueries}. */
  long(now: number): readonly string[] {
    return [...longChanges(this.#tracker.plays, now), ...longQueries(this.#tracker.slowQueries, now)];
  }

  /** The name of the play, for a line that is not below its own title: the lines of plays that run side by side are mixed. */
  #playOf({ play }: Pick<TaskRef, 'play'>): string {
    return this.#titled === undefined || play === this.#titled ? '' : `${oneLine(play)} | `;
  }

  #playTitle(play: string, hosts: number): string {
    this.#titled = play;
    this.#heading = '';
    const others = this.#tracker.running
      .filter((name) => name !== play && !this.#untitled.has(name))
      .map(oneLine);
    const beside = others.length > 0 ? `, side by side with ${others.join(', ')}` : '';
    return `PLAY ${oneLine(play)} (${plural(hosts, 'host')})${beside}`;
  }

  /** A sentence, and below it a diff if there is one. */
  #reason(why: string): string[] {
    const [sentence = '', ...diff] = why.split('\n');
    const lines = [`  why: ${oneLine(sentence)}`];
    return diff.length === 0 ? lines : [...lines, indent(showDiff(diff.join('\n'), this.#paint), 4)];
  }

  #task(event: TaskEvent): string[] {
    const { status, error, durationMs } = event;
    const { verbosity, diff: showsDiff } = this.#options;
    if (isQuiet(event) && verbosity < 1) return [];
    const paint = this.#paint;
    const word = paint(STATUS_STYLE[status], `${status}:`);
    const diff = shownDiff(event);
    const time = status === 'changed' && durationMs >= 1000 ? ` (${duration(durationMs)})` : '';
    return [
      ...this.#stepHeading(event),
      `${word} ${this.#playOf(event)}${event.host} | ${event.role} | ${describeTask(event, verbosity)}${time}`,
      ...(error ? this.#details(event.host, error) : []),
      ...(showsDiff && diff ? [this.#diffs.show(event.host, diff, paint)] : []),
    ];
  }

  /**
   * Names a step above the first of its tasks that is printed, so a step without changes has no line. A step without a name has
   * one only below another heading, to which its tasks would seem to belong.
   */
  #stepHeading({ play, role, step }: TaskRef): string[] {
    const before = this.#heading;
    if (step === undefined && before === '') return [];
    this.#heading = `STEP ${this.#playOf({ play })}${role}${step === undefined ? '' : `: ${oneLine(step)}`}`;
    return this.#heading === before ? [] : [this.#paint('bold', this.#heading)];
  }

  /** Each play that needs the host reports it, but the error is the same. */
  #unreachable(host: string, error: EventError): string[] {
    const key = `${host}\n${error.what}`;
    if (this.#printed.has(key)) return [];
    this.#printed.add(key);
    const { count, shown } = this.#alike.add(host, error);
    if (count === MAX_UNREACHABLE + 1)
      return ['unreachable: more hosts, for the same reason; the recap counts them'];
    if (count > MAX_UNREACHABLE) return [];
    const line = `${this.#paint('red', 'unreachable:')} ${host} — ${oneLine(error.what)}`;
    return [line, ...describeError(shown, this.#paint)];
  }

  /** The reason and the advice, unless several hosts had the same error. */
  #details(host: string, error: EventError): string[] {
    return describeError(this.#alike.add(host, error).shown, this.#paint);
  }

  #roleEnd({ play, host, role: name }: Omit<TaskRef, 'id' | 'task'>, now: number): string[] {
    const states = this.#tracker.plays.filter((each) => each.play === play && each.since !== undefined);
    const roles = states.at(-1)?.hosts.get(host)?.roles ?? [];
    const role = roles.findLast((each) => each.role === name);
    if (role === undefined) return [];
    // A role that had nothing to do on this host.
    if (role.tasks.length === 0 && role.ended?.ok === true && this.#options.verbosity < 1) return [];
    const counts = describeCounts(countTasks(role.tasks), false, this.#paint);
    const unfinished = role.ended?.ok === false ? ', not finished' : '';
    return [
      `${this.#playOf({ play })}${host} | ${role.role}: ${counts}${unfinished} (${duration(now - role.since)})`,
    ];
  }
}

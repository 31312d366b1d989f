import type { EventError, RunEvent, TaskRef } from '../../model/results/events.ts';
import { LIMITS } from '../../util/limits.ts';
import { errorPlace } from '../state.ts';
import { describeChanges } from '../text/changes.ts';
import { clean, oneLine, outputLine } from '../text/text.ts';
import type { Detail, PageData, PageError, PageStatus, ResultRow, Section } from './page-data.ts';
import { Table } from './table.ts';

type Place = Omit<TaskRef, 'id'>;

/** Collects the results of tasks and connections. Times are milliseconds since the run began. */
export class Results {
  readonly #hosts = new Table<string>();
  readonly #sections = new Table<Section>();
  readonly #titles = new Table<string>();
  readonly #details = new Table<Detail>();
  readonly #rows: ResultRow[] = [];
  /** By task, when its change began. */
  readonly #running = new Map<string, { readonly ref: TaskRef; readonly since: number }>();
  readonly #output = new Map<string, string[]>();

  /** @returns the position of the result that the event adds, if it adds one */
  take(event: RunEvent, now: number): number | undefined {
    switch (event.type) {
      case 'run':
        for (const { hosts } of event.plays) for (const host of hosts) this.#hosts.add(host);
        return undefined;
      case 'applying':
        this.#running.set(event.id, { ref: event, since: now });
        return undefined;
      case 'applied':
        this.#running.delete(event.id);
        return undefined;
      case 'output':
        if (!event.transfer)
          this.#output.getOrInsertComputed(event.id, () => []).push(outputLine(event.line));
        return undefined;
      case 'task': {
        const { status, changes, reason, error, diff, preview, durationMs } = event;
        this.#running.delete(event.id);
        return this.#add(event, status, now, durationMs, {
          ...(changes.length === 0 || event.selfExplanatory
            ? {}
            : { changes: changes.map((change) => describeChanges([change])) }),
          ...(reason === undefined ? {} : { reason: clean(reason) }),
          ...(error === undefined ? {} : { error: cleanError(error) }),
          ...(preview && { preview: clean(preview.replaceAll('\r', '␍')) }),
          ...(diff === undefined ? {} : { diff: clean(diff.replaceAll('\r', '␍')) }),
          ...this.#outputOf(event.id),
        });
      }
      case 'unreachable': {
        const place = { play: '', role: 'connection', task: 'connect', host: event.host };
        return this.#add(place, 'unreachable', now, 0, { error: cleanError(event.error) });
      }
      case 'host-failed':
        return this.#add({ ...event, role: 'play', task: 'prepare the tasks' }, 'failed', now, 0, {
          error: cleanError(event.error),
        });
      default:
        return undefined;
    }
  }

  /** Adds the tasks that are still running. */
  end(now: number): void {
    for (const { ref, since } of this.#running.values()) {
      const reason = 'the run ended during this task; its change may be incomplete';
      this.#add(ref, 'interrupted', now, now - since, { reason, ...this.#outputOf(ref.id) });
    }
    this.#running.clear();
  }

  detail(result: number | undefined): Detail | undefined {
    const row = result === undefined ? undefined : this.#rows[result];
    return row && this.#details.values[row[6]];
  }

  get tables(): Omit<PageData, 'durationMs'> {
    return {
      hosts: this.#hosts.values,
      sections: this.#sections.values,
      titles: this.#titles.values,
      details: this.#details.values,
      results: this.#rows,
    };
  }

  #add(
    { host, play, role, step, task }: Place,
    status: PageStatus,
    now: number,
    duration: number,
    detail: Detail,
  ): number {
    const row: ResultRow = [
      this.#hosts.add(host),
      this.#sections.add({ play: oneLine(play), role }),
      this.#titles.add(oneLine(task)),
      status,
      Math.max(0, now - duration),
      duration,
      this.#details.add(step === undefined ? detail : { step: oneLine(step), ...detail }),
    ];
    return this.#rows.push(row) - 1;
  }

  #outputOf(id: string): Pick<Detail, 'output'> {
    const lines = this.#output.get(id);
    if (lines === undefined) return {};
    this.#output.delete(id);
    // Journals of earlier versions have all lines; newer ones have one line in place of the middle.
    const left = lines.length - 2 * LIMITS.outputLines;
    if (left > 1) lines.splice(LIMITS.outputLines, left, `(${left} lines are left out)`);
    return { output: lines.join('\n') };
  }
}

export function cleanError(error: EventError): PageError {
  const [where, { what, why, next }] = [errorPlace(error), error];
  return {
    what: clean(what),
    ...(where ? { where: clean(where) } : {}),
    ...(why ? { why: clean(why).trimEnd() } : {}),
    ...(next ? { next: clean(next) } : {}),
  };
}

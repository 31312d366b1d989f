import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { ForeignJob, ForeignTask } from '../../../model/foreign.ts';
import type { RecordPlace } from '../../../model/resources/undo.ts';
import type { Task } from '../../../model/task.ts';
import { sh } from '../../../util/sh.ts';
import type { PendingChanges } from '../../predict/pending-changes.ts';
import type { Stage } from '../../prepare/steps/stage.ts';
import type { Shells } from '../hosts/shells.ts';
import type { PlayHosts } from '../play-hosts.ts';
import type { Running } from '../running.ts';
import { taskEvents } from '../task-events.ts';

/** Where roles of another program run. */
export interface ForeignPlace {
  readonly play: string;
  readonly stages: readonly Stage[];
  /** Any of their stand-ins. */
  readonly standIn: Task;
  readonly hosts: PlayHosts;
  readonly shells: Shells;
  readonly running: Running;
  pendingChanges(host: string): PendingChanges;
}

/** What a host has done so far. */
interface Trace {
  readonly begun: Set<string>;
  readonly changed: Set<string>;
  /** The index of the role of its last task, and of the one that has failed. */
  last: number;
  failed?: number;
}

/** Turns what another program tells of its tasks into events, predictions and records. */
export class ForeignTasks {
  readonly #place: ForeignPlace;
  readonly #traces = new Map<string, Trace>();

  constructor(place: ForeignPlace) {
    this.#place = place;
  }

  begin(host: InventoryHost, { role: at, title, tags }: Parameters<ForeignJob['begin']>[0]): ForeignTask {
    const { play, stages, standIn, shells, running } = this.#place;
    const role = stages[at]?.role ?? '';
    const trace = this.#enter(host.name, role);
    trace.last = at;
    running.tags.add(tags);
    const task = { ...standIn, title };
    // The program says itself what would change: a task may opt out of check mode.
    const events = { ...running, options: { ...running.options, check: false } };
    const progress = taskEvents(task, { play, role, host: host.name }, events, () => shells.canBecome(host));
    const started = performance.now();
    if (!running.options.check) progress.applying();
    return {
      show: (text) => progress.show?.(text),
      end: async (outcome) => {
        const { status } = outcome;
        const durationMs = Math.round(performance.now() - started);
        if (status === 'failed') trace.failed ??= at;
        if (status === 'would change' || status === 'unknown')
          this.#place.pendingChanges(host.name).unknown({ ...task, isSelfContained: false });
        if (status === 'changed' && !running.options.check && !trace.changed.has(role)) {
          trace.changed.add(role);
          // A record must not fail a run. The next command reports a lost host.
          const record = await this.#record(host, role).catch(() => undefined);
          if (record) progress.applying(record);
        }
        progress.done({ ...outcome, durationMs });
      },
    };
  }

  /** Ends the roles on a host. Until then each may still get a handler. */
  finish(host: string): void {
    const { play, stages, hosts, running } = this.#place;
    const { begun, last, failed = hosts.has(host) ? stages.length : last } = this.#traceOf(host);
    for (const role of new Set(stages.map((stage) => stage.role))) {
      const ok = stages.findLastIndex((stage) => stage.role === role) < failed;
      if (ok) this.#enter(host, role);
      if (begun.has(role)) running.emit({ type: 'role-end', play, role, host, ok });
    }
    if (failed < stages.length) hosts.leave(host);
  }

  #enter(host: string, role: string): Trace {
    const { play, running } = this.#place;
    const trace = this.#traceOf(host);
    if (!trace.begun.has(role)) running.emit({ type: 'role', play, role, host, tasks: [] });
    trace.begun.add(role);
    return trace;
  }

  #traceOf(host: string): Trace {
    const trace = this.#traces.get(host) ?? { begun: new Set(), changed: new Set(), last: 0 };
    this.#traces.set(host, trace);
    return trace;
  }

  /** Lets `ts-play undo` name the role among the things that it can't take back. */
  async #record(host: InventoryHost, role: string): Promise<RecordPlace | undefined> {
    const { standIn, shells } = this.#place;
    const task = { ...standIn, title: `role ${role}` };
    const shell = await shells.of(host.name);
    const records = await shells.records(host.name, [], () => shell);
    const place = records.placeOf(task);
    if (place === undefined) return undefined;
    const apply = { script: sh`:` };
    const assessment = { state: undefined, changes: [], apply: () => apply };
    const options = { title: task.title, apply, onLine() {} };
    await shell.apply(records.around([{ task, assessment, apply }], options), []);
    return place;
  }
}

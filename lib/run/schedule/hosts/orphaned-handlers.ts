// A pending handler runs only if the playbook still has a handler with its name and role.

import type { Notices } from '../../../host/payloads.ts';
import { isRescue } from '../../../model/flow/block.ts';
import { isHandlerTask, notifierIds } from '../../../model/handler.ts';
import { handlersCommand, type Marker, namesOf, readMarkers } from '../../../model/handler-marker.ts';
import { type MarkingPlaybook, originNote, playbookNote } from '../../../model/handler-notes.ts';
import { inMarkerFolders } from '../../../model/host-state.ts';
import type { Listener, RunEvent } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import { sh } from '../../../util/sh.ts';
import { sha256Of } from '../../../util/sha256.ts';
import type { HasNote, Note } from './leftover-notes.ts';
import { type Named, originOf } from './playbook-origin.ts';

const reportMarkers = sh`(${inMarkerFolders(sh`for marker in "$folder"/*@2.*; do
    [ ! -f "$marker" ] || mark notice marker "$marker $(tr '\n' , <"$marker")"
  done`)}) 2>/dev/null`;

/** The markers that a notice of a session reports. */
export function markersIn(notice: string): readonly Marker[] {
  return notice.startsWith('marker ') ? readMarkers(notice.slice('marker '.length)) : [];
}

interface Pending extends Marker {
  /** The title of the task of this run that notified the handler in an earlier run; empty if another part has it. */
  notifier?: string | undefined;
  /** Whether the run has selected that task. */
  isSelected?: boolean;
  hasHandler?: boolean;
}

type StepOfHost = Readonly<Record<'host' | 'play' | 'role', string>>;

/** What a run has covered. */
export interface Coverage {
  readonly playbook: MarkingPlaybook;
  /** Whether it has seen all steps of the playbook. */
  readonly hasSeenAll: boolean;
  /** Whether it has left out hosts, whose delegated tasks may notify a handler. */
  readonly isLimited: boolean;
  readonly isDrift: boolean;
}

/** How markers identify the playbook of a run. */
export function markingPlaybook(name: string, run: Named): MarkingPlaybook {
  const origin = () => {
    const { project, location, file } = originOf(run);
    return sha256Of(JSON.stringify([project, location, file]), 16);
  };
  return { name, origin };
}

/** Finds the pending handlers that a task of this playbook has notified, and that were renamed or removed since. */
export class OrphanedHandlers {
  /** By host and path. */
  readonly #pending = new Map<string, Map<string, Pending>>();
  /** The roles that each host has run. The run may only have queried the other hosts. */
  readonly #roles = new Map<string, Set<string>>();
  /** The hosts that did not reach their later steps. */
  readonly #failed = new Set<string>();
  /** By host, the marker prefixes of the handlers that this run may leave pending without a failure. */
  readonly #tolerated = new Map<string, Set<string>>();

  /** The search for the markers of a host. */
  notices(host: string): Notices {
    return {
      script: reportMarkers,
      onNotice: (text) => {
        for (const marker of markersIn(text))
          this.#pending
            .getOrInsertComputed(host, () => new Map<string, Pending>())
            .getOrInsert(marker.path, marker);
      },
    };
  }

  /** Compares the markers of a host with the tasks and handlers of a step that has run. */
  addStep(step: StepOfHost, tasks: readonly Task[], selected: readonly Task[], isOk: boolean): void {
    this.#roles.getOrInsertComputed(step.host, () => new Set<string>()).add(step.role);
    if (!isOk) this.#failed.add(step.host);
    if (tasks.some((task) => isRescue(task) || task.options.ignoreFailure))
      for (const { options, markerPrefix } of tasks.filter(isHandlerTask))
        this.#tolerated
          .getOrInsertComputed(options.on ?? step.host, () => new Set<string>())
          .add(markerPrefix);
    if (this.#pending.size === 0) return;
    for (const [host, own] of Map.groupBy(tasks, ({ options }) => options.on ?? step.host))
      this.#compare({ ...step, host }, own, selected);
  }

  #compare(step: StepOfHost, tasks: readonly Task[], selected: readonly Task[]): void {
    for (const marker of this.#pending.get(step.host)?.values() ?? []) {
      const { role, name } = namesOf(marker);
      const hasNotified = (task: Task) =>
        ['', step.play].some((play) =>
          notifierIds(role, name, play, task).some((id) => marker.notifiers.includes(id)),
        );
      marker.notifier ??= tasks.find(hasNotified)?.title;
      marker.isSelected ||= tasks.some((task) => hasNotified(task) && selected.includes(task));
      marker.hasHandler ||= tasks
        .filter(isHandlerTask)
        .some((task) => marker.path.includes(`/${task.markerPrefix.split('@')[0]}@`) && task.owns(marker));
    }
  }

  /** What a part of a run knows, by host. */
  *notes(): Generator<readonly [string, ...Note]> {
    for (const [host, roles] of this.#roles) {
      yield [host, 'seen', 'roles'];
      for (const role of roles) yield [host, 'seen', `role ${role}`];
    }
    for (const host of this.#failed) yield [host, 'seen', 'failed'];
    for (const [host, prefixes] of this.#tolerated)
      for (const prefix of prefixes) yield [host, 'seen', `handler ${prefix}`];
    for (const [host, markers] of this.#pending)
      for (const { path, hasHandler, notifier, isSelected } of markers.values()) {
        yield [host, hasHandler ? 'closedEverywhere' : 'open', path];
        if (!hasHandler && notifier !== undefined) yield [host, 'seen', `notifier ${path}`];
        if (!hasHandler && isSelected) yield [host, 'seen', `selected ${path}`];
      }
  }

  /** Replaces the steps of a host with the notes of the parts that have run them. */
  restore(host: string, has: HasNote): void {
    const markers = [...(this.#pending.get(host)?.values() ?? [])];
    const roles = markers.map((marker) => namesOf(marker).role).filter((role) => has('seen', `role ${role}`));
    if (has('seen', 'roles')) this.#roles.set(host, new Set(roles));
    if (has('seen', 'failed')) this.#failed.add(host);
    for (const marker of markers) {
      const { path, step } = marker;
      if (!has('open', path) || has('seen', `handler ${path.slice(path.lastIndexOf('/') + 1, -step.length)}`))
        this.#pending.get(host)?.delete(path);
      if (has('seen', `notifier ${path}`)) marker.notifier = '';
      marker.isSelected = has('seen', `selected ${path}`);
    }
  }

  /**
   * Fails the hosts whose pending handler this run should have run, and warns if that is not certain. Call it at the end of the
   * run, because a later step may still have the handler.
   */
  report(emit: Listener, run: Coverage): void {
    // Hosts on one machine see the markers of each other.
    const all = this.#pending.values().flatMap((markers) => markers.values());
    const handled = new Set(all.filter(({ hasHandler }) => hasHandler).map(({ path }) => path));
    for (const [host, markers] of this.#pending)
      for (const marker of markers.values().filter(({ path }) => !handled.has(path))) {
        const roles = this.#roles.get(host);
        const isOther = (own: string, prefix: string) =>
          !marker.notifiers.includes(own) && marker.notifiers.some((note) => note.startsWith(prefix));
        const [name, origin] = [playbookNote(run.playbook.name), originNote(run.playbook.origin())];
        const isOwn = marker.notifiers.includes(name);
        const isLost = isOwn && run.hasSeenAll && roles !== undefined;
        if (marker.notifier === undefined && !isLost) continue;
        const isForeign = isOther(name, playbookNote('')) || isOther(origin, originNote(''));
        const isDue = marker.isSelected || (isLost && !run.isLimited && roles.has(namesOf(marker).role));
        const isCertain = isDue && !isForeign && !this.#failed.has(host);
        for (const event of eventsOf(marker, host, isCertain, run.isDrift)) emit(event);
      }
  }
}

function eventsOf(marker: Pending, host: string, isCertain: boolean, isDrift: boolean): readonly RunEvent[] {
  const { notifier, path } = marker;
  const { role, name } = namesOf(marker);
  const subject = notifier ? `"${notifier}"` : 'its task';
  const cause = notifier === undefined ? 'no task notifies it' : `${subject} no longer notifies it`;
  const what = `the handler "${name}" (role ${role}) is pending from an earlier run, but did not run because ${cause}`;
  const next = `run it with ${handlersCommand(host, 'run', marker)}, or use --drop instead of --run`;
  const warning = { type: 'warning', host, text: `${what}; ${next}` } as const;
  if (!isCertain) return [{ ...warning, code: 'pending-handler' }];
  const ref = { id: `${host}:${path}`, play: 'pending handlers', role, host, task: name };
  const task = { type: 'task', ...ref, durationMs: 0 } as const;
  if (isDrift)
    return [
      { ...warning, code: 'orphaned-handler' },
      { ...task, status: 'would change', changes: [{ what: 'pending', to: 'run' }] },
    ];
  return [
    {
      ...task,
      status: 'failed',
      changes: [],
      error: { kind: 'failed', code: 'orphaned-handler', what, next },
    },
  ];
}

// A pending handler runs only if the playbook still has a handler with its name and role.

import type { Notices } from '../../../host/payloads.ts';
import { isHandlerTask, notifierId } from '../../../model/handler.ts';
import { handlersCommand, type Marker, namesOf, readMarkers } from '../../../model/handler-marker.ts';
import { playbookNote } from '../../../model/handler-notes.ts';
import type { FailedTurns } from '../../../model/handler-turns.ts';
import { inMarkerFolders } from '../../../model/host-state.ts';
import type { Listener } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import { getOrInsert } from '../../../util/get-or-insert.ts';
import { groupBy } from '../../../util/group-by.ts';
import { lines, sh } from '../../../util/sh.ts';

const reportMarkers = sh`(${inMarkerFolders(sh`for marker in "$folder"/*@2.*; do
    [ ! -f "$marker" ] || mark notice marker "$marker $(tr '\n' , <"$marker")"
  done`)}) 2>/dev/null`;

interface Pending extends Marker {
  /** The title of the task of this run that notified the handler in an earlier run. */
  notifier?: string | undefined;
  hasHandler?: boolean;
}

/** Finds the pending handlers that a task of this playbook has notified, and that were renamed or removed since. */
export class OrphanedHandlers {
  /** By host and path. */
  readonly #pending = new Map<string, Map<string, Pending>>();
  /** The hosts that have run a step. The run may only have queried the others. */
  readonly #played = new Set<string>();

  /** Adds the search for markers to the notices of a session, so that it costs no round trip. */
  withMarkers(host: string, turns: FailedTurns, others: Notices): Notices {
    return {
      script: lines(reportMarkers, others.script),
      onNotice: (text) => {
        if (!text.startsWith('marker ')) return others.onNotice(text);
        const known = getOrInsert(this.#pending, host, () => new Map<string, Pending>());
        for (const marker of readMarkers(text.slice('marker '.length))) {
          getOrInsert(known, marker.path, () => marker);
          turns.add(host, marker);
        }
      },
    };
  }

  /** Compares the markers of a host with the tasks and handlers of a step that has run. */
  addStep(step: Readonly<Record<'host' | 'play' | 'role', string>>, tasks: readonly Task[]): void {
    this.#played.add(step.host);
    if (this.#pending.size === 0) return;
    for (const [host, own] of groupBy(tasks, ({ options }) => options.on ?? step.host))
      this.#compare({ ...step, host }, own);
  }

  #compare(step: Readonly<Record<'host' | 'play' | 'role', string>>, tasks: readonly Task[]): void {
    for (const marker of this.#pending.get(step.host)?.values() ?? []) {
      const { role, name } = namesOf(marker);
      const hasNotified = (task: Task) =>
        ['', step.play].some((play) => marker.notifiers.includes(notifierId(role, name, play, task)));
      marker.notifier ??= tasks.find(hasNotified)?.title;
      marker.hasHandler ||= tasks
        .filter(isHandlerTask)
        .some((task) => marker.path.includes(`/${task.markerPrefix.split('@')[0]}@`) && task.owns(marker));
    }
  }

  /**
   * Call it at the end of the run, because a later step may still have the handler.
   * @param playbook its name, if the run has seen all of its steps
   */
  warn(emit: Listener, isDrift = false, playbook?: string): void {
    for (const [host, markers] of this.#pending)
      for (const marker of markers.values())
        if (!marker.hasHandler)
          report(marker, host, emit, isDrift, this.#played.has(host) ? playbook : undefined);
  }
}

function report(marker: Pending, host: string, emit: Listener, isDrift: boolean, playbook?: string): void {
  const { notifier, notifiers, path } = marker;
  if (notifier === undefined && !(playbook && notifiers.includes(playbookNote(playbook)))) return;
  const { role, name } = namesOf(marker);
  const cause = notifier === undefined ? 'no task notifies it' : `"${notifier}" no longer notifies it`;
  const text = `the handler "${name}" (role ${role}) is pending from an earlier run, but did not run because ${cause}. Run it with ${handlersCommand(host, 'run', marker)}, or use --drop instead of --run`;
  emit({ type: 'warning', code: 'orphaned-handler', host, text });
  if (!isDrift) return;
  const ref = { id: `${host}:${path}`, play: 'pending handlers', role, host, task: name };
  emit({
    type: 'task',
    ...ref,
    status: 'would change',
    changes: [{ what: 'pending', to: 'run' }],
    durationMs: 0,
  });
}

// A pending handler runs only if the playbook still has a handler with its name and role.
import type { Notices } from '../../../host/batches.ts';
import { isHandlerTask, notifierId } from '../../../model/handler.ts';
import { type Marker, Markers, namesOf, readMarkers } from '../../../model/handler-marker.ts';
import type { FailedTurns } from '../../../model/handler-turns.ts';
import { inMarkerFolders } from '../../../model/host-state.ts';
import type { Listener } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import { getOrInsert } from '../../../util/get-or-insert.ts';
import { lines, quote, sh } from '../../../util/sh.ts';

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
    for (const marker of this.#pending.get(step.host)?.values() ?? []) {
      const { role, name } = namesOf(marker);
      const hasNotified = (task: Task) =>
        ['', step.play].some((play) => marker.notifiers.includes(notifierId(role, name, play, task)));
      marker.notifier ??= tasks.find(hasNotified)?.title;
      marker.hasHandler ||= tasks
        .filter(isHandlerTask)
        .some(({ title }) => marker.path.includes(`/${new Markers(step.role, title).prefix}`));
    }
  }

  /** Call it at the end of the run, because a later step may still have the handler. */
  warn(emit: Listener): void {
    for (const [host, markers] of this.#pending)
      for (const marker of markers.values()) {
        if (marker.notifier === undefined || marker.hasHandler) continue;
        const { role, name } = namesOf(marker);
        const text = `the handler "${name}" (role ${role}) is pending from an earlier run, but did not run because "${marker.notifier}" no longer notifies it: restore the handler for one run, or perform it by hand and discard it on the host: rm ${quote(marker.path)}`;
        emit({ type: 'warning', code: 'orphaned-handler', host, text });
      }
  }
}

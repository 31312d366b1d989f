// A command with `changedWhen: false` may reload a service, or only test the new state. Its failure therefore does not stop the
// rollback. It leaves a marker in the records, so that the result counts it and the next undo tries again.
import { type Script, sh } from '../../../util/sh.ts';
import { keyOf } from '../record/footprint.ts';
import type { StoredHandler } from '../store/format.ts';
import { handlerId } from '../store/handler-order.ts';
import type { History } from './history.ts';

function failureMarker(command: StoredHandler, { store, id }: History): string {
  return `${store}/${id}/failed-${keyOf(handlerId(command))}`;
}

/** Runs the command. The script fails only if it can't update the marker. */
export function commandScript(command: StoredHandler, history: History): Script {
  const marker = failureMarker(command, history);
  return sh`set +e
( set -e; eval ${command.script ?? ':'} )
code=$?; set -e
if [ "$code" = 0 ]; then rm -f ${marker}; else
  printf '%s\n' ${`warning: "${command.name}" failed after the rollback`} >&2
  true >${marker}
fi`;
}

/**
 * The commands whose last repetition failed. A command is `obsolete` if it names a path that the run created and that is absent
 * again: it can't be expected to succeed. Every other command is `pending`.
 */
export function failedCommands(
  history: History,
  current: { readonly failureMarkers: ReadonlySet<string>; readonly nodes: ReadonlyMap<string, unknown> },
): Record<'pending' | 'obsolete', readonly StoredHandler[]> {
  const failed = history.handlers.filter((each) => current.failureMarkers.has(failureMarker(each, history)));
  const removed = history.paths.filter(({ path, original }) => !original && !current.nodes.has(path));
  const obsolete = failed.filter(({ script = '' }) => {
    const words = new Set(script.replace(/['"\\]/g, '').split(/[\s;&|<>()=]+/));
    return removed.some(({ path }) => words.has(path));
  });
  return { obsolete, pending: failed.filter((each) => !obsolete.includes(each)) };
}

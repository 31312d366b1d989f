import { defineFact } from '../model/fact.ts';
import { type Marker, namesOf, readMarkers } from '../model/handler-marker.ts';
import { storedScript } from '../model/handler-notes.ts';
import { inMarkerFolders } from '../model/host-state.ts';
import { definePlay, type Playbook } from '../model/play.ts';
import type { Task } from '../model/task.ts';
import { action } from '../tasks/commands/action.ts';
import { failedError } from '../util/errors.ts';
import { lines, sh } from '../util/sh.ts';
import { listWork, workPlaybook } from './play.ts';

/** The markers of each handler, oldest first. Root must not run a script that another user has stored. */
const pending = defineFact({
  name: 'pending handlers',
  script: inMarkerFolders(sh`# shellcheck disable=SC2012
  ls -dtr "$folder"/*@2.* 2>/dev/null | while read -r marker; do
    printf '%s ' "$marker"; if own "$folder"; then tr '\n' , <"$marker"; fi; echo
  done`),
  parse: ({ stdout }) =>
    [...Map.groupBy(readMarkers(stdout), ({ script }) => script).values()] as [Marker, ...Marker[]][],
});

/** Lists the pending handlers of each host, with their ids. */
export function listHandlers(pattern: string): Playbook {
  const work = listWork('list the pending handlers', pending, (all) =>
    all.map(([marker]) => `${marker.script} ${titleOf(marker)}`),
  );
  return workPlaybook('pending-handlers', pattern, work);
}

/** Runs or drops the pending handlers with this name or id. A failure stops the later hosts. */
export function resolveHandlers(hosts: string, verb: 'run' | 'drop', name: string): Playbook {
  const play = definePlay({
    name: 'pending-handlers',
    hosts,
    ...(verb === 'run' && { serial: 1, maxFailed: 0 }),
    tasks: async ({ query }) =>
      (await query(pending))
        .filter(([marker]) => name === marker.script || name === namesOf(marker).name)
        .map((markers) => taskOf(markers, verb)),
  });
  return { name: 'pending-handlers', plays: [play] };
}

function taskOf(markers: readonly [Marker, ...Marker[]], verb: 'run' | 'drop'): Task {
  const title = `${verb} ${titleOf(markers[0])}`;
  const remove = sh`rm -f -- ${markers.map(({ path }) => path)}`;
  if (verb === 'drop') return action({ title, run: remove });
  const stored = markers.map(storedScript).find(Boolean);
  if (stored)
    return action({ title, run: lines(sh`(eval ${stored.text})`, remove) }, { timeLimit: stored.timeLimit });
  throw failedError(`can't ${title}: its script is not available`, {
    why: 'the script has a secret, or was notified by another user, an unnamed playbook, undo or an earlier release',
    next: 'perform it with ts-play exec, and then use --drop',
  });
}

function titleOf(marker: Marker): string {
  const { name, role } = namesOf(marker);
  return `${name} (role ${role})`;
}

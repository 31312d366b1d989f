// A rollback restores a task's values before the files of earlier tasks, but containers may mount these files. So `restore` only
// leaves a request on the host, and `repeat` carries it out after the files are restored.

import type { Restorable, Undo } from '../../../model/resources/undo.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { abort } from '../../support/programs.ts';
import { defineCompose, defineContainers, down, readRow } from '../docker.ts';
import { defineHealth } from '../health.ts';
import { isOnlyStarting, planOf } from '../plan.ts';
import { wavesOf } from '../rolling/rollout.ts';
import type { Project } from '../state.ts';
import { type ComposeWant, DEFAULT_WITHIN, locationOf, mayFetch } from '../want.ts';
import { restoreDeployment } from './restore.ts';
import { defineStore } from './store.ts';

export function undo(want: ComposeWant, project: Project): Undo {
  const { name, services, containers } = project;
  const { within = DEFAULT_WITHIN } = want;
  const prepare = lines(sh`project=${name}`, defineContainers(), defineStore());
  const deployment: Restorable = {
    name: `containers of ${name}`,
    read: lines(prepare, sh`current_deployment`),
    restore: sh`${prepare}
read -r previous
[ -f "$home/$previous/containers" ] || ${abort(`the previous containers of ${name} were not saved, or have expired`)}
if [ -s "$home/$previous/containers" ]; then note request "$previous "${within}
else ${down()}; seal "$previous"; forget request; forget fallback; fi`,
  };
  const all = services.flatMap((each) => (each.isJob ? [] : each.name));
  const running = all.filter((each) =>
    containers.some(({ service, status }) => service === each && status === 'running'),
  );
  const { rolling = [], traits, handovers } = project;
  const renamed = rolling.flatMap((each) => each.formerNames.map((former) => [former, each.name] as const));
  const waves = wavesOf(want.rolling ?? [], services, traits).map((wave) => [
    ...wave.rolling,
    ...renamed.flatMap(([former, current]) => (wave.rolling.includes(current) ? former : [])),
  ]);
  const independent = all.filter((each) => !handovers.some(([, taker]) => taker === each));
  const isKept = mayFetch(want) || !isOnlyStarting(planOf(project, want));
  return {
    values: [isKept ? deployment : runningContainers(name, prepare)],
    repeat: {
      name: `start the previous containers of ${name}`,
      script: lines(prepare, restoreDeployment(all, running, want, { waves, renamed, independent })),
      completesValues: true,
    },
  };
}

function printRows(print: Script): Script {
  return sh`rows=$(containers) || exit
[ -z "$rows" ] || printf '%s\n' "$rows" | while ${readRow}; do ${print}; done | sort`;
}

/** For a change that only starts containers. */
function runningContainers(name: string, prepare: Script): Restorable {
  return {
    name: `running containers of ${name}`,
    read: lines(prepare, printRows(sh`case $status in running | restarting | paused) echo "$name" ;; esac`)),
    restore: lines(
      prepare,
      sh`previous=$(cat)`,
      printRows(
        sh`if printf '%s\n' "$previous" | grep -qFx "$name"; then verb=start; else verb=stop; fi; docker "$verb" "$name"`,
      ),
    ),
  };
}

// The handlers that a rollback repeats may restart services, even if the task has changed nothing or was never reached.

/**
 * Waits for the services that are running, or that the rollback has started. If the restored files are missing or invalid, the
 * labels identify the project. An unhealthy service gets time to recover, because a reload does not reset its status.
 */
export function awaitRestoredProject(want: ComposeWant): Script {
  const location = locationOf(want);
  const filter = `label=com.docker.compose.project.working_dir=${location.path}`;
  return lines(
    sh`command -v docker >/dev/null || exit 0`,
    defineCompose(location, want),
    defineContainers(),
    defineHealth(sh`echo "service $service $1: see docker logs $name"`, sh`suspect 5`),
    sh`give_up() { exit 1; }
within=${want.within ?? DEFAULT_WITHIN} project=${want.project ?? ''} jobs=${(want.jobs ?? []).join(' ')} enabled=
if config=$(dc config --format json 2>/dev/null); then
  project=$(printf '%s\n' "$config" | sed -n 's/^  "name": "\(.*\)",*$/\1/p')
  jobs="$jobs $(printf '%s\n' "$config" | sed -n '/"condition": "service_completed_successfully"/{x;p;};h' | cut -d '"' -f 2 | tr '\n' ' ')"
  enabled=$(dc config --services 2>/dev/null | tr '\n' ' ')
fi
[ -n "$project" ] || project=$(docker ps --all --filter ${filter} --format '{{.Label "com.docker.compose.project"}}' | head -n 1)
[ -n "$project" ] || exit 0
rows=$(containers)
services=$(printf '%s\n' "$rows" | while ${readRow}; do
  [ -n "$name" ] && [ "$status" != created ] && has "\${enabled:-$service}" "$service" || continue
  since=$(date -u -d "$(printf %.19s "$started" | tr T ' ')" +%s)
  if has 'running restarting' "$status" || [ "$since" -ge "\${undo_began:-0}" ]; then printf '%s ' "$service"; fi
done)
await`,
  );
}

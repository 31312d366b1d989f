// A rollback restores a task's values before the files of earlier tasks, but containers may mount these files. So `restore` only
// leaves a request on the host, and `repeat` carries it out after the files are restored.
import type { Restorable, Undo } from '../../../model/resources/undo.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { abort } from '../../support/programs.ts';
import { defineContainers, down, readRow } from '../docker.ts';
import { isOnlyStarting, planOf } from '../plan.ts';
import { wavesOf } from '../rolling/rollout.ts';
import type { Project } from '../state.ts';
import { type ComposeWant, DEFAULT_WITHIN, mayFetch } from '../want.ts';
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
  const { rolling = [], traits, rollout } = project.details;
  const renamed = rolling.flatMap((each) => each.formerNames.map((former) => [former, each.name] as const));
  const waves = wavesOf(want.rolling ?? [], services, traits).map((wave) => [
    ...wave.rolling,
    ...renamed.flatMap(([former, current]) => (wave.rolling.includes(current) ? former : [])),
  ]);
  const independent = all.filter((each) => !rollout?.handovers.some(([, taker]) => taker === each));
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

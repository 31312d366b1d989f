// A rollback restores a task's values before the files of earlier tasks, but containers must be created from these files. So `restore`
// only leaves a request on the host, and `repeat` carries it out after the files are restored.
import type { Restorable, Undo } from '../../model/resources/undo.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { findRecords, writeRecord } from '../support/records.ts';
import { defineCompose, defineContainers, down, printHashes, RECORDS, readRow } from './docker.ts';
import { planOf } from './plan.ts';
import { defineFingerprint, printRevision, recordRevision } from './revision.ts';
import { defineStart } from './start.ts';
import type { Project } from './state.ts';
import { type ComposeWant, DEFAULT_WITHIN, locationOf, mayFetch } from './want.ts';

const REQUEST = sh`"$records/$project.undo"`;

/** A request of an interrupted rollback is outdated after a new change. */
export function discardRequest(): Script {
  return sh`${findRecords(RECORDS)}
[ -z "$records" ] || rm -f ${REQUEST}`;
}

export function undo(want: ComposeWant, project: Project): Undo {
  const { name, origin = locationOf(want), containers } = project;
  const prepare = lines(sh`project=${name}`, defineContainers());
  const onlyStarts = planOf(project, want).every(({ action }) => /started|awaited/.test(action));
  const servicesWith = (test: (service: string) => boolean) =>
    [...new Set(containers.map(({ service }) => service))].filter(test).join(' ');
  const enabled = (service: string) => project.services.find((each) => each.name === service);
  const isStopped = (service: string) =>
    containers.every(
      (each) => each.service !== service || ['created', 'exited', 'dead'].includes(each.status),
    );
  const request = lines(
    defineCompose(origin, { project: name }),
    sh`jobs=${servicesWith((each) => enabled(each)?.isJob === true)} stopped=${servicesWith(isStopped)}
disabled=${servicesWith((each) => !enabled(each))} attached=${servicesWith((each) => Boolean(enabled(each)?.attachedTo.length))}
within=${want.within ?? DEFAULT_WITHIN}`,
  );
  // The value has no status: a container that crashes would otherwise count as changed since the run.
  const value: Restorable = {
    name: `containers of ${name}`,
    read: lines(prepare, printValue()),
    restore: sh`project=${name} previous=$(cat)
if [ -z "$previous" ]; then ${down()}; else
${writeRecord(RECORDS, '/', REQUEST, sh`printf "%s\nprevious='%s'\n" ${request.quoted()} "$previous"`)}
fi`,
  };
  return {
    values: [onlyStarts && !mayFetch(want) ? runningContainers(name, prepare) : value],
    repeat: {
      name: `restore the containers of ${name}`,
      script: lines(prepare, recreate()),
      completesValues: true,
    },
  };
}

function printRows(print: Script): Script {
  return sh`rows=$(containers) || exit
[ -z "$rows" ] || printf '%s\n' "$rows" | while ${readRow}; do ${print}; done | sort`;
}

function printValue(): Script {
  return printRows(
    sh`revision=$( ${printRevision()} ); printf '%s\n' "$service $hash $image $reference $revision"`,
  );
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

/**
 * It changes nothing unless the files and the images give exactly the containers in `$previous`. It starts no service that was
 * stopped before the run, such as a finished job. It does not know the secrets in a log.
 */
function recreate(): Script {
  return sh`${findRecords(RECORDS)}
[ -n "$records" ] && [ -f ${REQUEST} ] || exit 0
request=$(sed 1d ${REQUEST}); rm -f ${REQUEST}
eval "$request"
${defineStart(sh`echo "service $service $1: see docker logs $name"`)}
${defineFingerprint()}
revision_now() { ${printRevision()}; }
refuse() { printf 'the containers of %s stay as they are, because %s\n' "$project" "$1" >&2; exit 1; }
defined=$(dc --profile '*' config --services) || refuse 'Compose cannot read the previous files'
current=$(${printValue()}) || exit
rows_in() { printf '%s\n' "$1" | while read -r each rest; do [ "$each" != "$service" ] || printf '%s\n' "$rest"; done; }
is_unchanged() { [ "$(rows_in "$previous")" = "$(rows_in "$current")" ]; }
services= undefined= untouched=
for service in $(printf '%s\n' "$previous" | cut -d ' ' -f 1 | sort -u); do
  if has "$stopped $disabled" "$service" && is_unchanged; then untouched="$untouched $service"
  elif printf '%s\n' "$defined" | grep -qFx "$service"; then services="$services $service"; else undefined="$undefined $service"; fi
done
[ -n "$services" ] || [ -z "$undefined" ] || refuse 'the files define none of the previous services'
# shellcheck disable=SC2086
config=$(dc config --format json $services) && hashes=$(${printHashes}) || refuse 'Compose cannot read the previous files'
printf '%s\n' "$previous" | while read -r service hash image reference revision; do
  has "$services" "$service" || continue
  now=$(revision_now)
  printf '%s\n' "$hashes" | grep -qFx "$service $hash" && { [ "$now" = "$revision" ] || [ "\${now%.*}" != "$(fingerprint)" ]; } ||
    refuse "the files do not give the previous configuration of $service: a file was not restored, an earlier run changed it, or a variable came from the option env; deploy the previous release instead"
  docker image inspect "$image" >/dev/null 2>&1 || refuse "the previous image of $service, $reference, was deleted"
done
printf '%s\n' "$previous" | while read -r service hash image reference revision; do
  ! has "$services" "$service" || [ "$(docker image inspect --format '{{.Id}}' "$reference" 2>/dev/null)" = "$image" ] || docker tag "$image" "$reference"
done
containers | while ${readRow}; do
  has "$services $undefined $untouched" "$service" || { docker stop "$name"; docker rm "$name"; } >/dev/null
done
restored=$services services= replaced=
for service in $restored; do
  is_unchanged && ! has "$attached" "$service" || replaced="$replaced $service"
  has "$stopped" "$service" || services="$services $service"
done
# shellcheck disable=SC2086
[ -z "$replaced" ] || { renew $replaced; record_hashes; }
printf '%s\n' "$previous" | while read -r service hash image reference revision; do
  has "$restored" "$service" && [ "$(revision_now)" != "$revision" ] || continue
  ${recordRevision()}
done
# shellcheck disable=SC2086
[ -z "$services" ] || start $services
[ -z "$undefined" ] || { echo "these services were not restored, because the previous files do not define them:$undefined" >&2; exit 1; }`;
}

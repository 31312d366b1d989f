// The shell functions that the probe, the change and the rollback share.
import { sweep } from '../../model/host-state.ts';
import { type Script, sh } from '../../util/sh.ts';
import { findRecords, writeRecord } from '../support/records.ts';
import { FINISHED } from './undo/blueprint.ts';
import { UNSET } from './variables.ts';
import type { ComposeWant, Location } from './want.ts';

const RECORDS = 'compose.1';

/**
 * Defines `dc`, which is `docker compose` for a project, and `interpolate`, which resolves the Compose file on its stdin with the
 * project's variables. `limited SECONDS` is `dc` with a timeout. In a preview, `$root` is the prefix of all paths.
 */
export function defineCompose(
  { path, files, envFiles }: Location,
  { project, profiles = [] }: Pick<ComposeWant, 'project' | 'profiles'>,
): Script {
  const common = envFiles.reduce(
    (all, file) => sh`${all} --env-file "\${root-}"${file}`,
    sh`--ansi never --project-directory "$PWD"`,
  );
  const options = [
    ...files.map((file) => sh`--file "\${root-}"${file}`),
    ...profiles.map((profile) => sh`--profile ${profile}`),
    ...(project === undefined ? [] : [sh`--project-name ${project}`]),
  ].reduce((all, option) => sh`${all} ${option}`, common);
  return sh`dc() ( cd "\${root-}"${path} && exec docker compose ${options} "$@" </dev/null )
limited() (
  cd ${path} || exit; seconds=$1; shift
  timeout -k 3 "$seconds" docker compose ${options} "$@" </dev/null &
  trap 'kill "$!"' HUP INT TERM; wait "$!"
)
interpolate() ( cd "\${root-}"${path} && exec docker compose ${common} --file - config --format json )`;
}

/** Defines `show COMMAND…`, which prints the command's output without the warnings that may quote a part of a secret. */
export const defineShow = sh`show() {
  { if "$@" 2>&1; then printf '\nts-play: success\n'; fi; } | (
    result=1
    while IFS= read -r line || [ -n "$line" ]; do
      case $line in 'ts-play: success') result=0 ;; '' | *${UNSET}*) ;; *) printf '%s\n' "$line" ;; esac
    done
    exit "$result"
  )
}`;

/**
 * Prints `SERVICE HASH` for the resolved configuration in `$config`. On the project's own files, `config --hash` ignores the
 * content of `env_file` in many versions of Compose. It fails if Compose rejects its own output, as for `ulimits: { core: 0 }`.
 */
export const printHashes = sh`printf '%s\n' "$config" | (cd / && docker compose --file - --env-file /dev/null --profile '*' config --hash '*')`;

const label = (name: string) => `index .Config.Labels "com.docker.compose.${name}"`;
const ORIGIN = ['working_dir', 'config_files', 'environment_file'].map(
  (name) => `{{json (${label(`project.${name}`)})}}`,
);
const ROW = [
  `{{.Name}} {{${label('service')}}} {{${label('config-hash')}}} {{.Image}} {{.Config.Image}} {{.State.Status}}`,
  '{{with index .State "Health"}}{{.Status}}{{else}}none{{end}} {{.State.ExitCode}} {{.State.StartedAt}}',
  `{{.RestartCount}} {{with index .Config.Labels "${FINISHED}"}}finished{{else}}-{{end}}`,
  `[${ORIGIN.join(',')}]`,
].join(' ');

/** Reads one line of `containers`. */
export const readRow = sh`read -r name service hash image reference status health code started restarts mark origin`;

/**
 * Defines `labelled`, which prints a line for each container of `$project`, newest first, and `containers`, which also
 * translates the hashes that {@link recordHashes} has recorded.
 */
export function defineContainers(): Script {
  return sh`labelled() {
  ids=$(docker ps --all --quiet --filter "label=com.docker.compose.project=$project" --filter label=com.docker.compose.oneoff=False) || return
  # shellcheck disable=SC2086
  [ -z "$ids" ] || docker container inspect --format ${ROW} $ids
}
containers() (
  rows=$(labelled) || exit
  ${findRecords(RECORDS)}
  [ -z "$rows" ] || printf '%s\n' "$rows" | while ${readRow}; do
    known=$([ -z "$records" ] || sed -n "s/^$hash //p" "$records/$project.hashes" 2>/dev/null | tail -n 1)
    [ "$status $mark" != 'created finished' ] || status=exited
    printf '%s\n' "\${name#/} $service \${known:-$hash} $image $reference $status $health $code $started $restarts $mark $origin"
  done
)`;
}

/**
 * For use after `up`, with the output of {@link printHashes} in `$hashes`. Compose modifies some services before it labels their
 * containers: it replaces `network_mode: service:vpn` with a container's ID, and drops the dependencies that `--no-deps` skips.
 * So the host records `LABEL HASH` for each container.
 */
export function recordHashes(): Script {
  return sh`entries=$(labelled | while ${readRow}; do
  printf '%s\n' "$hashes" | while read -r each wanted; do
    if [ "$each" = "$service" ]; then printf '%s\n' "$hash $wanted"; fi
  done
done)
${appendRecord('hashes')}`;
}

/** Their lines are `LABEL HASH`, `SERVICE IMAGE HASH` for the build settings, and `SERVICE PATH` for copied configs and secrets. */
type RecordKind = 'hashes' | 'builds' | 'copies';

/** Appends the lines in `$entries` to a record of `$project`. */
export function appendRecord(kind: RecordKind): Script {
  const all = sh`{ sed 1d "$record" 2>/dev/null | grep -vxF "$entries" | tail -n 200; printf '%s\n' "$entries"; }`;
  return sh`if [ -n "$entries" ]; then ${writeRecord(RECORDS, '/', sh`"$records/$project".${kind}`, all)}
fi`;
}

export function printRecord(kind: RecordKind): Script {
  return sh` ( ${findRecords(RECORDS)}
[ -z "$records" ] || sed 1d "$records/$project".${kind} 2>/dev/null || : )`;
}

const TEMPORARY = '/dev/shm/ts-play-compose-';

/** Sets `$temporary` to a private directory in memory that ends with the script, and removes those of killed scripts. */
export function makeTemporary(): Script {
  return sh`${sweep(TEMPORARY, sh`! kill -0 "\${name%%-*}"`)}
temporary=$(mktemp -d ${TEMPORARY}$$-XXXXXXXXXX) || exit
trap 'rm -rf "$temporary"' EXIT
trap 'exit 1' HUP INT TERM`;
}

/** Removes the containers and networks of `$project`. It needs no files. */
export function down(options: readonly string[] = []): Script {
  return sh`(cd / && docker compose --ansi never --project-name "$project" down --remove-orphans ${options} </dev/null 2>&1)`;
}

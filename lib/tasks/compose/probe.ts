// Reads a project's configuration and containers, and changes neither.

import { posix } from 'node:path';
import { lines, type Script, sh } from '../../util/sh.ts';
import { abort } from '../support/programs.ts';
import { defineCompose, defineContainers, printHashes } from './docker.ts';
import { defineSection, inspectDefinitions } from './inspect.ts';
import { hasHealthCheck } from './rolling/obstacles.ts';
import { UNSET } from './variables.ts';
import { type ComposeWant, locationOf, STANDARD_FILES } from './want.ts';

/** Replaces `$root` in the paths of `env_file`. A path without it was absolute, so Compose has read the original. */
export const COPY = 'copy:';

const ADVICE =
  'add packages({ names }) with Docker and its Compose plugin (on Debian 13: docker.io, docker-cli, docker-compose) before it';

/** Defines `require_compose`. Compose starts slowly, so that is called only if no other call shows that it works. */
function requireDocker(): Script {
  return sh`command -v docker >/dev/null || ${abort(`the host has no docker command: ${ADVICE}`)}
require_compose() {
  ! docker compose version >/dev/null 2>&1 || return 0
  command -v docker-compose >/dev/null || ${abort(`the host has no "docker compose" command: ${ADVICE}`)}
  ${abort(`the host has no "docker compose" command, and the standalone docker-compose, such as Compose v1, is not supported: ${ADVICE}`)}
}`;
}

/** Sets `$config` and `$project`, and `$has_unset` if Compose has warned about an unset variable. */
const load = sh`config=$(
  { said=$(dc config --format json 2>&1 >&3); code=$?; } 3>&1
  [ "$code" = 0 ] || require_compose
  [ -z "$said" ] || printf '%s\n' "$said" >&2
  case $said in *${UNSET}*) printf + ;; esac
  exit "$code"
) || exit
has_unset=; case $config in *+) config=\${config%+} has_unset=1 ;; esac
[ -z "\${root-}" ] || config=$(printf '%s\n' "$config" | sed "s|$root||g")
project=$(printf '%s\n' "$config" | sed -n 's/^  "name": "\(.*\)",*$/\1/p')`;

/** Prints the image of each service. Without that setting, it is built as `PROJECT-SERVICE`. */
const printImages = sh`section services | sed -n '/^    "\(.*\)": {$/{s//'"$project"'-\1/;h;}; /^      "image": "\(.*\)",*$/{s//\1/;h;}; /^    }/{x;p;}'`;

/** Prints lines that begin with a word for their kind. Compose would search the parent directories for a missing file. */
export function probe(want: ComposeWant): Script {
  const location = locationOf(want);
  const { path, files, envFiles } = location;
  const expected =
    files.length > 0 ? files.slice(0, 1) : STANDARD_FILES.map((name) => posix.join(path, name));
  return lines(
    requireDocker(),
    defineCompose(location, want),
    defineContainers(),
    defineSection,
    sh`tagged() { [ -z "$2" ] || printf '%s\n' "$2" | sed "s/^/$1 /"; }
settings=$({ env; for file in ${envFiles.length > 0 ? envFiles : posix.join(path, '.env')}; do cat "\${root-}$file"; done; } 2>/dev/null |
  grep -v '^ *#' | grep -owE 'COMPOSE_(FILE|IGNORE_ORPHANS)')
has_files() {
  for file in ${expected}; do [ ! -f "\${root-}$file" ] || return 0; done
  case $settings in *COMPOSE_FILE*) ;; *) return 1 ;; esac
}`,
    want.state === 'absent'
      ? sh`require_compose
project=${want.project ?? ''}
[ -n "$project" ] || project=$(docker ps --all --filter ${`label=com.docker.compose.project.working_dir=${path}`} --format '{{.Label "com.docker.compose.project"}}' | sort -u)
if [ -z "$project" ] && has_files; then ${load}; fi
! has_files || tagged last-config "$(dc --profile '*' config --format json 2>/dev/null)"`
      : sh`has_files || { require_compose; ${abort(`the host has no ${expected[0]}: add a task that writes it before it`)}; }
${load}
hashes=$(${printHashes} 2>/dev/null)
defined=$(dc --profile '*' config --services) || exit
images=$(${printImages} | sort -u)
tagged config "$config"; tagged hash "$hashes"; tagged defined "$defined"
[ -z "$has_unset\${root-}" ] || tagged raw "$(dc config --no-interpolate --format json 2>/dev/null | if [ -n "\${root-}" ]; then sed "s|$root|${COPY}|g"; else cat; fi)"
for image in $images; do tagged "image" "$image $(docker image inspect --format '{{.Id}}' "$image" 2>/dev/null)"; done`,
    sh`rows=$(containers) || exit
tagged project "$project"; tagged container "$rows"; tagged clock "$(date +%s)"
# shellcheck disable=SC2046
[ -z "$rows" ] || inspected=$(docker container inspect --format '{{json .}}' $(printf '%s\n' "$rows" | cut -d ' ' -f 1)) || exit
tagged inspected "\${inspected-}"`,
    want.state !== 'absent' && inspectDefinitions(),
    want.state !== 'absent' &&
      want.rolling &&
      sh`for image in $images; do if ${hasHealthCheck(sh`"$image"`)}; then tagged checked "$image"; fi; done`,
    want.removeVolumes &&
      sh`volumes=$(docker volume ls --quiet --filter "label=com.docker.compose.project=$project") && tagged volume "$volumes"`,
  );
}

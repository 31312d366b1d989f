// Reads a project's configuration and containers, and changes neither.
import { posix } from 'node:path';
import { defineFact, type Fact, type Reply } from '../../model/fact.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { abort, printedLines } from '../support/programs.ts';
import { type Conflict, conflictsOf } from './conflicts.ts';
import { defineCompose, defineContainers, printHashes } from './docker.ts';
import { inspectDefinitions } from './inspect.ts';
import { changedDefinitions } from './outdated.ts';
import { parseServices, type Service } from './services.ts';
import { type ComposeWant, type Location, locationOf } from './want.ts';

export interface Container {
  readonly name: string;
  readonly service: string;
  readonly hash: string;
  readonly imageId: string;
  readonly image: string;
  /** Docker's word, such as `running` or `exited`. */
  readonly status: string;
  /** `none` without a health check. */
  readonly health: string;
  readonly exitCode: number;
  /** A top-level definition that has changed since the container was created, such as `config nginx`. */
  readonly changedDefinition?: string | undefined;
}

/** It has no value of an environment variable. */
export interface Project {
  /** Empty if an absent project has left nothing that tells its name. */
  readonly name: string;
  /** The services of the enabled profiles. */
  readonly services: readonly Service[];
  /** The names of the services of all profiles. */
  readonly defined: readonly string[];
  readonly containers: readonly Container[];
  readonly conflicts: readonly Conflict[];
  /** From where the newest container was created. */
  readonly origin: Location | undefined;
  /** Only with `removeVolumes`. */
  readonly volumes: readonly string[];
}

export const STANDARD_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

function requireCompose(): Script {
  const advice =
    'add packages({ names }) with Docker and its Compose plugin (on Debian 13: docker.io, docker-cli, docker-compose) before it';
  return sh`command -v docker >/dev/null || ${abort(`the host has no docker command: ${advice}`)}
if ! docker compose version >/dev/null 2>&1; then
  command -v docker-compose >/dev/null || ${abort(`the host has no "docker compose" command: ${advice}`)}
  ${abort(`the host has no "docker compose" command, and the standalone docker-compose, such as Compose v1, is not supported: ${advice}`)}
fi`;
}

/** Prints lines that begin with a word for their kind. Compose would search the parent directories for a missing file. */
export function probe(want: ComposeWant): Script {
  const location = locationOf(want);
  const { path, files } = location;
  const expected =
    files.length > 0 ? files.slice(0, 1) : STANDARD_FILES.map((name) => posix.join(path, name));
  const load = sh`config=$(dc config --format json) || exit
[ -z "\${root-}" ] || config=$(printf '%s\n' "$config" | sed "s|$root||g")
project=$(printf '%s\n' "$config" | sed -n 's/^  "name": "\(.*\)",*$/\1/p')`;
  return lines(
    requireCompose(),
    defineCompose(location, want),
    defineContainers(),
    sh`tagged() { [ -z "$2" ] || printf '%s\n' "$2" | sed "s/^/$1 /"; }
has_files() { for file in ${expected}; do [ ! -f "\${root-}$file" ] || return 0; done; return 1; }`,
    want.state === 'absent'
      ? sh`project=${want.project ?? ''}
[ -n "$project" ] || project=$(docker ps --all --filter ${`label=com.docker.compose.project.working_dir=${path}`} --format '{{.Label "com.docker.compose.project"}}' | sort -u)
if [ -z "$project" ] && has_files; then ${load}; fi`
      : sh`has_files || ${abort(`the host has no ${expected[0]}: add a task that writes it before it`)}
${load}
hashes=$(${printHashes}) && defined=$(dc --profile '*' config --services) && images=$(dc config --images) || exit
tagged config "$config"; tagged hash "$hashes"; tagged defined "$defined"
for image in $images; do tagged "image" "$image $(docker image inspect --format '{{.Id}}' "$image" 2>/dev/null)"; done`,
    sh`rows=$(containers) || exit
tagged project "$project"; tagged container "$rows"`,
    want.state !== 'absent' && inspectDefinitions(),
    want.removeVolumes &&
      sh`volumes=$(docker volume ls --quiet --filter "label=com.docker.compose.project=$project") && tagged volume "$volumes"`,
  );
}

/** The lines of one kind, without their first word. */
export function rowsOf(reply: Reply, kind: string): readonly string[] {
  return printedLines(reply).flatMap((row) => (row.startsWith(`${kind} `) ? row.slice(kind.length + 1) : []));
}

export function parse(reply: Reply, want: ComposeWant): Project {
  const [name = '', ...others] = rowsOf(reply, 'project');
  if (others.length > 0)
    throw new Error(
      `${want.path} has the projects ${[name, ...others].join(', ')}: set project to one of them`,
    );
  const pairs = (kind: string) =>
    new Map(rowsOf(reply, kind).map((row) => row.split(' ') as [string, string]));
  const rows = rowsOf(reply, 'container');
  const config = rowsOf(reply, 'config').join('\n');
  const changedIn = changedDefinitions((kind) => rowsOf(reply, kind));
  return {
    name,
    services: config ? parseServices(config, pairs('hash'), pairs('image'), want.jobs ?? []) : [],
    defined: rowsOf(reply, 'defined').toSorted(),
    containers: rows
      .toSorted()
      .map(parseContainer)
      .map((each) => ({ ...each, changedDefinition: changedIn(each.name, each.service) })),
    conflicts: conflictsOf((kind) => rowsOf(reply, kind)),
    origin: rows[0] === undefined ? undefined : parseOrigin(rows[0]),
    volumes: rowsOf(reply, 'volume').toSorted(),
  };
}

function parseContainer(row: string): Container {
  const [name = '', service = '', hash = '', imageId = '', image = '', status = '', health = '', code] =
    row.split(' ');
  return { name, service, hash, imageId, image, status, health, exitCode: Number(code) };
}

function parseOrigin(row: string): Location {
  const [path, files, envFiles] = JSON.parse(row.slice(row.indexOf(' ['))) as readonly (string | null)[];
  const list = (text: string | null | undefined) => (text ? text.split(',') : []);
  return { path: path ?? '/', files: list(files), envFiles: list(envFiles) };
}

/** The resolved configuration has the values of all variables, so the output is private. */
export function projectFact(want: ComposeWant): Fact<Project> {
  return defineFact({
    name: `Compose project in ${want.path}`,
    isPrivate: true,
    script: probe(want),
    parse: (reply) => parse(reply, want),
  });
}

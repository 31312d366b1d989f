// In check mode, earlier tasks have not written the project's files. Compose then reads a temporary copy of the directory tree, in which
// these files have their new text and everything else is a link to the original.
import { posix } from 'node:path';
import type { Fact } from '../../model/fact.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Pending } from '../../model/task.ts';
import { Cause } from '../../util/cause.ts';
import { failedError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { lines, sh } from '../../util/sh.ts';
import { pathAfter, requireUnchanged } from '../support/path-resource.ts';
import { removedAt } from '../support/pending.ts';
import { makeTemporary } from './docker.ts';
import { providedFiles } from './outdated.ts';
import { COPY, probe } from './probe.ts';
import { NO_HEALTH_CHECK } from './rolling/obstacles.ts';
import { rowsOf, variablesOf } from './rows.ts';
import { type Project, parse } from './state.ts';
import { type ComposeWant, DEFAULT_FILES, locationOf } from './want.ts';

/** How many files of a `tree` are copied. Compose's files are usually near the top. */
const MAX_SOURCES = 100;

/** @throws Error if the new text of a file that Compose reads is not known */
export function preview(want: ComposeWant, pending: readonly Pending[]): Fact<Project> | undefined {
  const changed = new Set(pendingStates(pending, 'file').map(({ id }) => id));
  if (want.state === 'absent' || changed.size === 0) return undefined;
  const { path, files, envFiles } = locationOf(want);
  const inputs = [
    ...(files.length > 0 ? files : DEFAULT_FILES.map((name) => posix.join(path, name))),
    ...(envFiles.length > 0 ? envFiles : [posix.join(path, '.env')]),
  ];
  const texts = new Map<string, string>();
  const removed: string[] = [];
  for (const id of new Set([...changed, ...inputs])) {
    if (!id.startsWith(`${path}/`) && !inputs.includes(id)) continue;
    const after = orUndefined(() => pathAfter(pending, id, { entry: { kind: 'absent' } }));
    if (after?.text !== undefined && !after.text.includes('\0')) texts.set(id, after.text);
    else if (
      after &&
      after.entry.kind !== 'file' &&
      after.entry.kind !== 'directory' &&
      removedAt(pending, id) >= 0
    )
      removed.push(id);
  }
  const last = new Map(
    pending.flatMap(({ resources = [] }) => resources.map((each) => [each.id, each] as const)),
  );
  const depth = (id: string) => (inputs.includes(id) ? 0 : id.split('/').length);
  const sources = [...last.values()].filter(
    ({ id, readText }) => readText && (id.startsWith(`${path}/`) || inputs.includes(id)),
  );
  for (const { id, readText } of sources.sort((a, b) => depth(a.id) - depth(b.id)).slice(0, MAX_SOURCES)) {
    const text = removed.includes(id) ? undefined : readText?.();
    if (text !== undefined) texts.set(id, text);
  }
  const isKnown = (id: string) => texts.has(id) || removed.includes(id) || last.get(id)?.isUnchanged;
  const requireKnown = (id: string) => (isKnown(id) ? undefined : requireUnchanged(pending, id));
  const isRewritten = (id: string) =>
    !isKnown(id) &&
    pendingStates(pending, 'file', id).some(({ state }) => state.type === 'file' && state.content);
  inputs.forEach(requireKnown);
  const directories = [...new Set([path, ...[path, ...texts.keys(), ...removed].flatMap(parentsOf)])];
  return {
    name: `future Compose project in ${path}`,
    isPrivate: true,
    script: lines(
      sh`(
${makeTemporary()}
root=$temporary
for directory in ${directories}; do mkdir -p "$root$directory" || exit; done`,
      ...[...texts].map(([id, text]) => sh`printf %s ${text} >"$root"${id} || exit`),
      sh`for directory in '' ${directories}; do ln -s "$directory"/* "$directory"/.[!.]* "$root$directory/" 2>/dev/null; done`,
      ...removed.map((id) => sh`rm -f "$root"${id}`),
      probe(want),
      sh`)`,
    ),
    parse(reply) {
      const rows = rowsOf(reply);
      // Interpolation replaces `env_file` with its variables.
      for (const file of envFilesOf(rows('raw').join('\n')))
        if (file.startsWith(COPY)) requireKnown(file.slice(COPY.length));
        else if (file.startsWith('/')) requireUnchanged(pending, file);
      for (const { file } of providedFiles(rows('config'))) if (file) requireKnown(file);
      for (const file of variablesOf(rows)['COMPOSE_FILE']?.split(':') ?? [])
        requireKnown(posix.resolve(path, file));
      const project = parse(reply, want, isRewritten);
      // An earlier task may still bring an image with a health check.
      const rejected = project.rolling?.find(({ obstacle }) => obstacle && obstacle !== NO_HEALTH_CHECK);
      if (rejected && inputs.some((id) => texts.has(id)))
        throw failedError(`service ${rejected.name} cannot run twice, because ${rejected.obstacle}`, {
          impact: 'none',
          cause: new Cause('written-text'),
        });
      return project;
    },
  };
}

function envFilesOf(config: string): readonly string[] {
  type Definition = { readonly env_file?: readonly (string | { readonly path: string })[] };
  const { services = {} } = JSON.parse(config || '{}') as { services?: Record<string, Definition> };
  return Object.values(services)
    .flatMap((each) => each.env_file ?? [])
    .map((file) => (typeof file === 'string' ? file : file.path));
}

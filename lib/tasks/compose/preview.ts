// In check mode, earlier tasks have not written the project's files. Compose then reads a temporary copy of the directory tree, in which
// these files have their new text and everything else is a link to the original.
import { posix } from 'node:path';
import { defineFact, type Fact } from '../../model/fact.ts';
import { pendingWishes } from '../../model/resources/predicted.ts';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Pending } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { lines, sh } from '../../util/sh.ts';
import { pathAfter, requireUnchanged } from '../support/path-resource.ts';
import { removedAt } from '../support/pending.ts';
import { makeTemporary } from './docker.ts';
import { type Project, parse, probe, rowsOf, STANDARD_FILES } from './state.ts';
import { type ComposeWant, locationOf } from './want.ts';

/** Replaces `$root` in the paths of `env_file`. A path without it was absolute, so Compose has read the original. */
const COPY = 'copy:';

/** @throws Error if the new text of a file that Compose reads is not known */
export function preview(want: ComposeWant, pending: readonly Pending[]): Fact<Project> | undefined {
  const changed = new Set(pendingWishes(pending, 'file').map(({ id }) => id));
  if (want.state === 'absent' || changed.size === 0) return undefined;
  const { path, files, envFiles } = locationOf(want);
  const standard = [...STANDARD_FILES, ...STANDARD_FILES.map((name) => name.replace('.y', '.override.y'))];
  const inputs = [
    ...(files.length > 0 ? files : standard.map((name) => posix.join(path, name))),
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
  const requireKnown = (id: string) =>
    texts.has(id) || removed.includes(id) ? undefined : requireUnchanged(pending, id);
  inputs.forEach(requireKnown);
  const directories = [...new Set([path, ...[path, ...texts.keys(), ...removed].flatMap(parentsOf)])];
  return defineFact({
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
      // Interpolation would replace `env_file` with its variables.
      sh`tagged raw "$(dc config --no-interpolate --format json 2>/dev/null | sed "s|$root|${COPY}|g")"
)`,
    ),
    parse(reply) {
      for (const file of envFilesOf(rowsOf(reply, 'raw').join('\n')))
        if (file.startsWith(COPY)) requireKnown(file.slice(COPY.length));
        else if (file.startsWith('/')) requireUnchanged(pending, file);
      rowsOf(reply, 'source').forEach(requireKnown);
      return parse(reply, want);
    },
  });
}

function envFilesOf(config: string): readonly string[] {
  type Definition = { readonly env_file?: readonly (string | { readonly path: string })[] };
  const { services = {} } = JSON.parse(config || '{}') as { services?: Record<string, Definition> };
  return Object.values(services)
    .flatMap((each) => each.env_file ?? [])
    .map((file) => (typeof file === 'string' ? file : file.path));
}

// Several sets of Compose files may share a project name. A task leaves the containers of the other sets alone.
import { posix } from 'node:path';
import type { ByName } from './rows.ts';
import { type ComposeWant, DEFAULT_FILES, type Location, locationOf } from './want.ts';

interface Created {
  readonly service: string;
  readonly origin: Location;
}

/** The containers that the task must not remove, although its files do not define their services. */
export function unmanagedContainers<T extends Created>(
  all: readonly T[],
  defined: readonly string[],
  want: ComposeWant,
  variables: ByName<string | null>,
): readonly T[] {
  if (want.state === 'absent' && !want.files) return [];
  const { path } = locationOf(want);
  const named = want.files ?? variables['COMPOSE_FILE']?.split(':') ?? DEFAULT_FILES;
  // With a directory for each release, the previous release has the same files in another directory.
  const directories = [
    path,
    ...all.flatMap(({ service, origin }) => (defined.includes(service) ? origin.path : [])),
  ];
  const own = directories.flatMap((directory) => named.map((file) => posix.resolve(directory, file)));
  const isUnmanaged = ({ origin }: T) =>
    isIgnoringOrphans(variables) ||
    origin.files.some((file) => !own.includes(posix.resolve(origin.path, file)));
  return all.filter((each) => !defined.includes(each.service) && isUnmanaged(each));
}

export function isIgnoringOrphans(variables: ByName<string | null>): boolean {
  return /^(?:1|t|true|y)$/i.test(variables['COMPOSE_IGNORE_ORPHANS'] ?? '');
}

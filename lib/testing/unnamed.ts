// What a run has removed, overwritten or granted without saying so.
import { posix } from 'node:path';
import type { Change, Task } from '../index.ts';
import { desiredStatesOf } from '../model/resources/desired-state.ts';
import { parentsOf } from '../model/resources/resource.ts';
import type { Snapshot } from './host-snapshot.ts';

/** The tasks of a case, and the titles and changes of those that have changed something. */
interface Told {
  readonly tasks: readonly Task[];
  readonly titles: readonly string[];
  readonly changes: readonly Change[];
}

/** What ts-play can't look into: a script, a package, an account. Its files go with it. */
function hasOwnFiles(task: Task): boolean {
  return (
    task.sideEffects !== undefined ||
    desiredStatesOf(task).some(({ kind }) => kind !== 'file' && kind !== 'line')
  );
}

/** The paths and lines that are gone or have other content, although neither a title nor a change names them. */
export function unnamedLosses(before: Snapshot, after: Snapshot, told: Told): readonly string[] {
  const said = told.changes.map(({ what, from = '' }) => `${what} ${from}`).join('\n');
  const all = `${told.titles.join('\n')}\n${said}`;
  const files = told.tasks.flatMap(desiredStatesOf).filter(({ kind }) => kind === 'file');
  const edited = new Set(
    told.tasks
      .filter((task) => !hasOwnFiles(task))
      .flatMap(desiredStatesOf)
      .flatMap(({ id, state }) => (state['content'] === 'lines' ? id : [])),
  );
  return [...before.keys()].flatMap((name) => {
    const path = /^content (.*)/s.exec(name)?.[1];
    if (path === undefined || before.get(name) === after.get(name)) return [];
    if (edited.has(path))
      return unnamedLines(before.get(`text ${path}`), after.get(`text ${path}`), said).map(
        (line) => `${line} (in ${path})`,
      );
    const isNamed =
      all.includes(posix.basename(path)) ||
      parentsOf(path).some((folder) => files.some(({ id }) => id === folder)) ||
      // The same file by another name.
      files.some(
        ({ id }) =>
          after.get(`content ${id}`)?.startsWith('2 ') || after.get(`content ${id}`) === after.get(name),
      );
    return isNamed || told.tasks.some(hasOwnFiles) ? [] : [path];
  });
}

/** A line is named by its first word or its number. Comments need no name. */
function unnamedLines(before = '', after = '', said: string): readonly string[] {
  if (/\band \d+ more$/m.test(said)) return [];
  const kept = new Set(after.split(/\r?\n/));
  return before.split(/\r?\n/).filter((line, at) => {
    const word = /^\s*([\w./@*-]+)/.exec(line)?.[1];
    return (
      word !== undefined && !kept.has(line) && !said.includes(word) && !said.includes(`number ${at + 1}`)
    );
  });
}

/** The files that have become set-user-id or set-group-id, or so for another account, although no task gives them a mode. */
export function unnamedRights(before: Snapshot, after: Snapshot, tasks: readonly Task[]): readonly string[] {
  if (tasks.some(({ sideEffects }) => sideEffects)) return [];
  const withMode = tasks.flatMap(desiredStatesOf).filter(({ state }) => state['mode'] !== undefined);
  const rights = (snapshot: Snapshot, path: string) => {
    const mode = Number.parseInt(snapshot.get(`mode ${path}`) ?? '0', 8);
    const [user, group] = snapshot.get(`owner ${path}`)?.split(':') ?? [];
    return [...(mode & 0o4000 ? [`user ${user}`] : []), ...(mode & 0o2000 ? [`group ${group}`] : [])];
  };
  return (
    [...after.keys()]
      .flatMap((name) => /^text (.*)/s.exec(name)?.[1] ?? [])
      // A backup has the rights of its original.
      .filter((path) =>
        rights(after, path).some((each) => !rights(before, path.replace(/\.[\d-]+~$/, '')).includes(each)),
      )
      .filter(
        (path) =>
          !withMode.some(({ id, state }) => id === path || (state['recurse'] && path.startsWith(`${id}/`))),
      )
      .map((path) => `set-id ${path}`)
  );
}

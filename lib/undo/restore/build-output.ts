// Undo does not cover commands, so a new directory with their output, such as node_modules, stays without failing the rollback.
import { posix } from 'node:path';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Current } from './current.ts';
import type { History } from './history.ts';

/** The paths that stay, and a description of each directory. Without `force`, a release or a clone stays complete, for the next run. */
export function buildOutputOf({ paths, entries }: History, { children }: Current, force: boolean) {
  const created = new Map(paths.flatMap(({ path, original, at }) => (original ? [] : [[path, at] as const])));
  const lastCommand = entries.findLastIndex(
    ({ about }) => about.lost.length + about.handlers.length + about.repeats.length > 0,
  );
  const output = [...created].flatMap(([path, at]) =>
    at > lastCommand ? [] : (children.get(path)?.find((child) => !created.has(child)) ?? []),
  );
  const directories = new Set(output.flatMap(parentsOf).filter((path) => created.has(path)));
  const linked = paths.map(({ path, final }) => final?.target && posix.resolve(path, '..', final.target));
  const whole = [...directories].filter(
    (path) => !force && (linked.includes(path) || created.has(`${path}/.git`)),
  );
  const contents = paths.filter(({ path }) => whole.some((each) => path.startsWith(`${each}/`)));
  return {
    paths: new Set([...directories, ...contents.map(({ path }) => path)]),
    descriptions: output.map(
      (path) =>
        `the new directory ${posix.dirname(path)}: it stays, because a command or another program created ${posix.basename(path)} in it`,
    ),
  };
}

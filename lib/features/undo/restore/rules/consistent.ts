// Prevents states that are neither the old nor the new one. `force` skips these rules.

import { posix } from 'node:path';
import { isPruningRecord } from '../../../pruning/location.ts';
import type { StoredHandler } from '../../store/format.ts';
import { handlerId } from '../../store/handler-order.ts';
import { type Node, sizeOf, typeOf } from '../../store/parse-snapshot.ts';
import type { Difference } from '../differences.ts';
import { type History, isRemovedWithoutCopy } from '../history.ts';
import { pathRule, pathsIn, type Rule } from './rule.ts';

function notifiedBy({ tasks }: Difference): readonly StoredHandler[] {
  return tasks.flatMap(({ handlers }) => handlers);
}

/** The restarts by later tasks, which may have loaded a change. */
export function repeatsAfter({ kind, tasks }: Difference, { entries }: History): readonly StoredHandler[] {
  return entries
    .slice(tasks[0]?.at ?? 0)
    .flatMap(({ about }, i) =>
      about.repeats.filter((each) => i > 0 || kind === 'path' || each.completesValues),
    );
}

/** Everything that must run after a difference is restored. */
export function handlersAfter(difference: Difference, history: History): readonly StoredHandler[] {
  if (isPruningRecord(difference.name)) return [];
  const due = [...notifiedBy(difference), ...repeatsAfter(difference, history)];
  // A task that completes its values checks its own result.
  return due.every((each) => each.completesValues) ? due : [...due, ...history.checks];
}

/** Maps each key to the name of the first kept difference that has it. */
function namesBy<Key>(
  kept: readonly Difference[],
  keysOf: (each: Difference) => readonly Key[],
): ReadonlyMap<Key, string> {
  return new Map(kept.toReversed().flatMap((each) => keysOf(each).map((key) => [key, each.name] as const)));
}

export const wholeTasks: Rule = ({ kept }) => {
  const names = namesBy(kept, ({ tasks }) => tasks);
  return ({ tasks }) => {
    const partner = tasks.map((task) => names.get(task)).find(Boolean);
    return partner && `its task also changed ${partner}, which can't be restored`;
  };
};

/** The changes that notify one handler belong together, like a certificate and its key. */
export const wholeHandlers: Rule = ({ kept }) => {
  const names = namesBy(kept, (each) => notifiedBy(each).map(handlerId));
  return (difference) => {
    const handler = notifiedBy(difference).find((each) => names.has(handlerId(each)));
    return (
      handler &&
      `"${handler.name}" needs it together with ${names.get(handlerId(handler))}, which can't be restored`
    );
  };
};

/** A restart task does not declare which files it loads. The files of one directory that precede the same restart belong together. */
export const wholeDirectories = pathRule(({ kept, history }) => {
  const keyOf = (each: Difference) => `${posix.dirname(each.name)}\n${repeatsAfter(each, history)[0]?.name}`;
  const files = pathsIn(kept).filter(({ now }) => typeOf(now) !== 'directory');
  const names = namesBy(files, (each) => [keyOf(each)]);
  return (difference) => {
    const [restart] = repeatsAfter(difference, history);
    const partner = restart && names.get(keyOf(difference));
    return partner && `"${restart?.name}" may need it together with ${partner}, which can't be restored`;
  };
});

/** A task without a record may have removed a file, or may share a handler. */
export const recordsAreComplete: Rule =
  ({ history }) =>
  (difference) => {
    const isCreated = difference.kind === 'path' && !difference.original;
    const [task] = history.unrecorded;
    if (isCreated && task) return `${task} has no record, and may need it`;
    if (history.isComplete || !(isCreated || handlersAfter(difference, history).length > 0)) return undefined;
    return 'the records are incomplete, so it may belong to a change that stays';
  };

/** The run may have moved or converted a file that can't be restored. */
export const replacementsStay = pathRule(({ kept, removedElsewhere }) => {
  const missing = pathsIn(kept).filter(({ obstacle }) => obstacle);
  const isGone = (each: (typeof missing)[number]) =>
    isRemovedWithoutCopy(each) || (each.original && !each.final && !each.now);
  const removed = missing.find(isGone)?.path ?? removedElsewhere[0];
  const contents = new Map(
    missing.flatMap(({ lacksCopy, original, path }) =>
      lacksCopy ? [[contentKey(original), path] as const] : [],
    ),
  );
  return ({ original, now }) => {
    if (!original && removed) return `it may replace ${removed}, which the run removed and which has no copy`;
    const source = contentKey(now) && contents.get(contentKey(now));
    return source && `it may be the last copy of the old ${source}`;
  };
});

/** Equal for files that may have the same content. Large and secret files have no checksum, so their size is compared. */
function contentKey(node: Node | undefined): string | undefined {
  return node?.hasContent && typeOf(node) === 'file' ? (node.sha256 ?? String(sizeOf(node))) : undefined;
}

/** Only names are compared, because a target may lead through further links. */
export const linksHaveTargets = pathRule(({ kept }) => {
  const absent = new Set(pathsIn(kept).flatMap(({ path, now }) => (now ? [] : posix.basename(path))));
  return ({ original }) => {
    const target = original?.target;
    return target && absent.has(posix.basename(target))
      ? `its old target ${target} can't be restored`
      : undefined;
  };
});

/** A command or a later run may have deleted the old target, as when old releases are pruned. */
export const workingLinksStay = pathRule(({ current, restored }) => {
  const returning = [...restored.values()].filter(({ original, isReplaced }) => original && isReplaced);
  return ({ path, original, isReplaced }) => {
    if (!isReplaced || !original?.target || !current.withoutOldTarget.has(path)) return undefined;
    const names = original.target.split('/');
    const mayReturn = returning.some(
      (each) => each.path !== path && names.includes(posix.basename(each.path)),
    );
    return mayReturn ? undefined : `its old target ${original.target} is missing`;
  };
});

/** A link that stays needs the release to which it points. */
export const linkTargetsStay = pathRule(({ kept, history }) => {
  const links = pathsIn(kept).flatMap(({ path, now }) =>
    now?.target ? { path, target: posix.resolve(posix.dirname(path), now.target) } : [],
  );
  const isCreated = (target: string) =>
    history.paths.some(({ path, original }) => path === target && !original);
  const needed = links.filter(({ target }) => isCreated(target));
  return ({ path }) => {
    const link = needed.find(({ target }) => `${path}/`.startsWith(`${target}/`));
    return link && `the link ${link.path} needs it, and can't be restored`;
  };
});

// Decides before the first change what is restored on a host, and what stays.

import { posix } from 'node:path';
import { parentsOf } from '../../../model/resources/resource.ts';
import { isPruningRecord } from '../../pruning/location.ts';
import type { Current } from './current.ts';
import { type Difference, differencesOf } from './differences.ts';
import type { History } from './history.ts';
import { referencedObjectsStay } from './rules/clones.ts';
import {
  linksHaveTargets,
  linkTargetsStay,
  recordsAreComplete,
  replacementsStay,
  wholeDirectories,
  wholeHandlers,
  wholeTasks,
  workingLinksStay,
} from './rules/consistent.ts';
import { directoryIsEmpty, diskHasSpace, parentExists, userHasPermission } from './rules/feasible.ts';
import { type Draft, pathsIn } from './rules/rule.ts';
import { backupsStayWithTheirFile, secretsStayPrivate } from './rules/secrets.ts';

export interface Plan {
  readonly history: History;
  readonly current: Current;
  readonly restored: readonly Difference[];
  /** What stays, with the reason. */
  readonly kept: ReadonlyMap<Difference, string>;
  readonly buildOutput: ReturnType<typeof buildOutputOf>;
}

/** What a plan depends on, apart from the records and the host's state. */
export interface PlanOptions extends Pick<Draft, 'removedElsewhere'> {
  readonly force: boolean;
  /** The names of further changes that must stay, each with the reason. */
  readonly excluded?: ReadonlyMap<string, string>;
}

/** `force` skips these rules. */
const CONSISTENCY = [
  replacementsStay,
  recordsAreComplete,
  wholeTasks,
  wholeHandlers,
  wholeDirectories,
  linksHaveTargets,
  workingLinksStay,
  linkTargetsStay,
];
const SAFETY = [
  secretsStayPrivate,
  backupsStayWithTheirFile,
  referencedObjectsStay,
  directoryIsEmpty,
  parentExists,
  userHasPermission,
  diskHasSpace,
];

export function planOf(
  history: History,
  current: Current,
  { force, removedElsewhere, excluded }: PlanOptions,
): Plan {
  const buildOutput = buildOutputOf(history, current, force);
  const all = differencesOf(history, current).filter(({ name }) => !buildOutput.paths.has(name));
  const kept = new Map(
    all.flatMap((each) => {
      const reason = each.obstacle ?? excluded?.get(each.name);
      return reason ? [[each, reason] as const] : [];
    }),
  );
  const open = () => all.filter((each) => !kept.has(each));
  // A record of `pruned` stays with its resource, but keeps nothing else.
  const binding = () => new Map([...kept].filter(([{ name }]) => !isPruningRecord(name)));
  // Keeping one difference can require keeping others. Each pass but the last one keeps at least one more.
  for (let size = -1; size !== kept.size;) {
    size = kept.size;
    for (const rule of force ? SAFETY : [...SAFETY, ...CONSISTENCY]) {
      const restored = new Map(pathsIn(open()).map((each) => [each.path, each]));
      const check = rule({ history, current, restored, kept: [...binding().keys()], removedElsewhere });
      for (const difference of open()) {
        const reason = check(difference);
        if (reason)
          kept.set(difference, SAFETY.includes(rule) ? reason : `${reason}; --force rolls it back anyway`);
      }
    }
  }
  return { history, current, restored: open(), kept: binding(), buildOutput };
}

// Undo does not cover commands, so a new directory with their output, such as node_modules, stays without failing the rollback.

/** The paths that stay, and a description of each directory. Without `force`, a release or a clone stays complete, for the next run. */
function buildOutputOf({ paths, entries }: History, { children }: Current, force: boolean) {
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
    // A directory with the records of `pruned` stays without any effect.
    descriptions: output
      .filter((path) => !isPruningRecord(path))
      .map(
        (path) =>
          `the new directory ${posix.dirname(path)}: it stays, because a command or another program created ${posix.basename(path)} in it`,
      ),
  };
}

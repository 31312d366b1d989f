import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import type { GivenTaskOptions, Task, TaskType } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { definePatient } from './managers/apt-get.ts';
import type { ManagerName } from './managers/manager.ts';
import { managerIn, withManager } from './managers/managers.ts';

/**
 * Regardless of `maxAge`, the task refreshes the package lists after a repository definition has changed or apt's lists
 * were deleted.
 */
export interface PackageListsWant {
  /** The maximum age of the package lists, in seconds. Use 0 to refresh on every run. Default 3600. */
  readonly maxAge?: number | undefined;
}

interface ListsState {
  readonly manager: ManagerName;
  readonly isFresh: boolean;
}

/** Empty files with the time of the last complete refresh. Ubuntu and Ansible use that of apt, too. */
const STAMPS: Readonly<Record<ManagerName, string>> = {
  apt: '/var/lib/apt/periodic/update-success-stamp',
  dnf: '/var/cache/dnf/update-success-stamp',
  yum: '/var/cache/yum/update-success-stamp',
};
const SOURCES = ['/etc/apt/sources.list', '/etc/yum.repos.d/'];

/** The output of {@link oldListsProbe}. */
export const OLD_LISTS = 'old package lists';

/** Detects apt lists that are missing or older than a week. Every `apt-get update` modifies the directory `partial`. */
export const oldListsProbe = sh`if ! ls /var/lib/apt/lists/*_* >/dev/null 2>&1 ||
  [ -z "$(find /var/lib/apt/lists/* ${STAMPS.apt} -prune -mtime -7 2>/dev/null)" ]; then echo ${OLD_LISTS}; fi`;

const listsType: TaskType<PackageListsWant, ListsState> = {
  name: 'package-lists',
  argumentShape: SHAPES.PackageListsWant,
  title: () => 'package lists',
  validate({ maxAge = 3600 }) {
    if (maxAge !== 0 && !(maxAge >= 60)) throw new Error('maxAge must be 0, or at least 60 seconds');
  },
  fact: ({ maxAge = 3600 }) => ({
    name: 'age of the package lists',
    script: withManager(probe),
    parse: ({ stdout }) => ({
      manager: managerIn(stdout),
      isFresh: Number(/^age (\d+)$/m.exec(stdout)?.[1]) < maxAge,
    }),
  }),
  diff({ isFresh }, { maxAge }, pending) {
    const last = pending.findLastIndex(({ type }) => type === 'package-lists');
    const files = pendingStates(pending, 'file').filter(({ id }) =>
      SOURCES.some((path) => id.startsWith(path)),
    );
    const hasNewSource = [...files, ...pendingStates(pending, 'package repository')].some(
      ({ at }) => at > last,
    );
    return (isFresh || last >= 0) && maxAge !== 0 && !hasNewSource
      ? []
      : [{ what: 'package lists', from: 'old', to: 'fresh' }];
  },
  apply: (_want, _changes, { manager }) =>
    lines(
      manager === 'apt'
        ? lines(definePatient, sh`patient apt-get -q -y update -o APT::Update::Error-Mode=any`)
        : sh`${manager} -q clean expire-cache </dev/null; ${manager} -q -y makecache </dev/null`,
      sh`mkdir -p ${posix.dirname(STAMPS[manager])}; touch ${STAMPS[manager]}`,
    ),
};

const whenOld = defineTask(listsType);
const everyTime = defineTask<PackageListsWant, ListsState>({ ...listsType, always: true });

/**
 * Refreshes the package lists if they are older than `maxAge`.
 * @example
 * packageLists({ maxAge: 86_400 })
 */
export function packageLists(want: PackageListsWant = {}, options?: GivenTaskOptions): Task {
  const { value } = checkTaskArguments(want, listsType);
  return (value.maxAge === 0 ? everyTime : whenOld)(want, options);
}

function probe(manager: ManagerName): Script {
  return lines(
    sh`stamp=${STAMPS[manager]}
for f in /etc/apt/sources.list* /etc/apt/sources.list.d/* /etc/yum.repos.d /etc/yum.repos.d/*; do
  if [ "$f" -nt "$stamp" ]; then exit; fi
done`,
    manager === 'apt' && sh`set -- /var/lib/apt/lists/*_*; [ -e "$1" ] || exit 0`,
    sh`if [ -e "$stamp" ]; then echo age $(($(date +%s) - $(stat -c %Y "$stamp"))); fi`,
  );
}

import { defineFact, type Reply } from '../../model/fact.ts';
import { keysOf } from '../../model/keys.ts';
import { type Change, defineTask, type Task, type TaskOptions, type TaskType } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { defineInterrupted, prepareApt, setReading } from './managers/apt-get.ts';
import { parseDnfPlan } from './managers/dnf-table.ts';
import { type ManagerName, removedNames } from './managers/manager.ts';
import { managerIn, managerOf, withManager } from './managers/managers.ts';

/** It uses the host's package lists, so put `packageLists` before it. Held packages stay. Its `timeLimit` is an hour. */
export interface PackageUpgradeWant {
  /** apt: also remove packages if an upgrade needs that, like `apt full-upgrade`. */
  readonly full?: boolean | undefined;
}

interface UpgradeState {
  readonly manager: ManagerName;
  /** What the manager's simulation does. */
  readonly planned: readonly Change[];
}

const upgradeType: TaskType<PackageUpgradeWant, UpgradeState> = {
  name: 'package-upgrade',
  keys: keysOf<PackageUpgradeWant>({ full: true }),
  title: () => 'upgrade of all packages',
  fact: (want) =>
    defineFact({
      name: 'upgrades of packages',
      script: withManager((name) =>
        name === 'apt'
          ? lines(
              defineInterrupted,
              setReading,
              sh`if interrupted; then echo interrupted; fi; apt-get -s -q -y $reading ${verbOf(want)} </dev/null`,
            )
          : sh`${name} --assumeno upgrade </dev/null`,
      ),
      parse,
    }),
  diff({ planned }, _want, pending) {
    if (pending.some(({ type }) => type?.startsWith('package')))
      throw new Error('the upgrades are not known yet');
    return planned;
  },
  apply: (want, changes, { manager }) =>
    manager === 'apt'
      ? lines(prepareApt(removedNames(changes)), sh`get ${verbOf(want)}`)
      : sh`${manager} -y upgrade </dev/null`,
};

const upgrade = defineTask(upgradeType);

/**
 * The newest version of all installed packages; each one is reported.
 * @example
 * packageUpgrade({ full: true })
 */
export function packageUpgrade(want: PackageUpgradeWant = {}, options?: TaskOptions): Task {
  return upgrade(want, { timeLimit: 3600, ...options });
}

function verbOf({ full }: PackageUpgradeWant): readonly string[] {
  return full ? ['dist-upgrade'] : ['upgrade', '--with-new-pkgs'];
}

function parse({ code, stdout, stderr }: Reply): UpgradeState {
  const manager = managerIn(stdout);
  // dnf and yum end with an error when their question is answered with no.
  if (code !== 0 && !stdout.includes('Transaction Summary'))
    throw new Error(`${manager} can't upgrade the packages: ${stderr}`);
  const added =
    manager === 'apt'
      ? [...stdout.matchAll(/^Inst (\S+) (?:\[(\S+)\] )?\((\S+)/gm)].map(([, name, from = 'absent', to]) => ({
          what: `package ${name}`,
          from,
          to,
        }))
      : [...parseDnfPlan(stdout)].map(([name, to]) => ({ what: `package ${name}`, to }));
  const removed = [...managerOf(manager).removals(stdout)].map(([name, from]) => ({
    what: `package ${name}`,
    from,
    to: 'absent',
  }));
  const unfinished = /^interrupted$/m.test(stdout)
    ? [{ what: 'installation', from: 'interrupted', to: 'finished' }]
    : [];
  return { manager, planned: [...unfinished, ...added, ...removed] };
}

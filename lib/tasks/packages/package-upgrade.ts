import { defineTask, type Task, type TaskOptions } from '../../model/task.ts';
import { argumentKeys } from '../support/argument-keys.ts';
import type { ManagerName } from './managers/manager.ts';
import { plannedType } from './planned-change.ts';

/** It uses the host's package lists, so put `packageLists` before it. Held packages stay. Its `timeLimit` is an hour. */
export interface PackageUpgradeWant {
  /** apt: also remove packages if an upgrade needs that, like `apt full-upgrade`. */
  readonly full?: boolean | undefined;
}

const upgradeType = plannedType<PackageUpgradeWant>(
  {
    name: 'package-upgrade',
    keys: argumentKeys('PackageUpgradeWant'),
    title: () => 'upgrade of all packages',
  },
  'upgrades',
  verbOf,
);

const upgrade = defineTask(upgradeType);

/**
 * The newest version of all installed packages; each one is reported.
 * @example
 * packageUpgrade({ full: true })
 */
export function packageUpgrade(want: PackageUpgradeWant = {}, options?: TaskOptions): Task {
  return upgrade(want, { timeLimit: 3600, ...options });
}

function verbOf({ full }: PackageUpgradeWant, manager: ManagerName): readonly string[] {
  if (manager !== 'apt') return ['upgrade'];
  return full ? ['dist-upgrade'] : ['upgrade', '--with-new-pkgs'];
}

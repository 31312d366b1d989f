import { defineTask } from '../../model/define-task.ts';
import type { GivenTaskOptions, Task } from '../../model/task.ts';
import { type Script, sh } from '../../util/sh.ts';
import { unmarked } from '../../validation/rules/warning.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import type { ManagerName } from './managers/manager.ts';
import { plannedType } from './planned-change.ts';

/** Run `packageLists` first. Packages on hold are not upgraded. The default timeout (`timeLimit`) is one hour. */
export interface PackageUpgradeWant {
  /** apt: allow the upgrade to remove packages, like `apt full-upgrade`. */
  readonly full?: boolean | undefined;
  /** Packages to skip without putting them on hold, such as `linux-image-*`. */
  readonly except?: readonly string[] | undefined;
}

const upgradeType = plannedType<PackageUpgradeWant>(
  {
    name: 'package-upgrade',
    argumentShape: SHAPES.PackageUpgradeWant,
    title: ({ except = [] }) =>
      `upgrade of all packages${except.length > 0 ? ` except ${except.join(', ')}` : ''}`,
    warnings: ({ hasOldLists }, _, rule = unmarked) =>
      rule(
        'old-package-lists',
        hasOldLists
          ? ['the package lists are missing or older than a week, so upgrades would be missed']
          : [],
      ),
    validate({ except = [] }) {
      const wrong = except.find((name) => !/^[\w*][\w*.+-]*$/.test(name));
      if (wrong !== undefined)
        throw new Error(`${JSON.stringify(wrong)} in except is not the name of a package`);
    },
  },
  'upgrades',
  verbOf,
  pinAway,
);

const upgrade = defineTask(upgradeType);

/**
 * Upgrades all installed packages.
 * @example
 * packageUpgrade({ full: true })
 */
export function packageUpgrade(want: PackageUpgradeWant = {}, options?: GivenTaskOptions): Task {
  return upgrade(want, { ...options, timeLimit: options?.timeLimit ?? 3600 });
}

/** Preferences only for this script. apt reads the main file first, and the first rule for a package counts. */
function pinAway({ except = [] }: PackageUpgradeWant): Script | false {
  if (except.length === 0) return false;
  return sh`pins=$(mktemp -d) || exit
trap 'rm -rf -- "$pins"' EXIT
printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' ${except.join(' ')} >"$pins/preferences"
[ ! -e /etc/apt/preferences ] || cat /etc/apt/preferences >>"$pins/preferences"
{ [ -z "\${APT_CONFIG-}" ] || cat "$APT_CONFIG"; echo "Dir::Etc::Preferences \"$pins/preferences\";"; } >"$pins/apt.conf"
export APT_CONFIG="$pins/apt.conf"`;
}

function verbOf({ full, except = [] }: PackageUpgradeWant, manager: ManagerName): readonly string[] {
  if (manager !== 'apt') return ['upgrade', ...except.map((name) => `--exclude=${name}`)];
  return full ? ['dist-upgrade'] : ['upgrade', '--with-new-pkgs'];
}

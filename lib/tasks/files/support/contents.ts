// Names the contents of a directory that a recursive change reaches.
import type { Fact } from '../../../model/fact.ts';
import type { Change } from '../../../model/task.ts';
import { type Script, sh } from '../../../util/sh.ts';
import { losses, MOST_NAMED } from '../../support/losses.ts';
import type { Attributes } from './attributes.ts';
import type { Existing } from './entry.ts';
import { findWithinMount } from './mounts.ts';
import { treeChanges } from './tree.ts';

/** @param list prints the paths, as in `./name` @param coming stands for those that don't exist yet */
function named(
  path: string,
  list: Script,
  to: string,
  coming: readonly string[] = [],
): Fact<readonly Change[]> {
  return {
    name: `contents of ${path}`,
    script: sh`{ ${list}; } | sort | sed -n ${`1,${MOST_NAMED}s|^\\./|name |p; $=`}`,
    parse({ stdout }) {
      const names = [...stdout.matchAll(/^name (.*)/gm)].map(([, name = '']) => name);
      const count = Number(stdout.split('\n').at(-1));
      return [...losses('contents', names, count), ...losses('contents', coming)].map((each) => ({
        ...each,
        to,
      }));
    },
  };
}

/** All that is in a directory. @param willGrow whether earlier tasks would add to it */
export function removedContents(path: string, willGrow: boolean): Fact<readonly Change[]> {
  const list = sh`if [ -d ${path} ]; then ${findWithinMount(sh`${path}`, sh`! -path . -print`)}; fi`;
  return named(path, list, 'removed', willGrow ? ['what earlier tasks put there'] : []);
}

/** The paths that get other attributes. @param contents the combinations of type, mode and owner that occur */
export function changedContents(
  path: string,
  contents: readonly Existing[],
  want: Attributes,
): Fact<readonly Change[]> | undefined {
  const types = { file: '8', directory: '4', other: '[^48]' };
  const patterns = contents
    .filter((each) => treeChanges([each], want).length > 0)
    .map(
      ({ kind, mode, uid, gid }) =>
        `s/^${types[kind]}${mode.toString(16).padStart(3, '0')}:${uid}:${gid} //p`,
    );
  if (patterns.length === 0) return undefined;
  const all = findWithinMount(sh`${path}`, sh`! -path . -exec stat -c '%f:%u:%g %n' {} +`);
  const to = (['owner', 'group', 'mode'] as const).flatMap((key) => (want[key] ? `${key} ${want[key]}` : []));
  return named(path, sh`${all} | sed -n ${patterns.join('\n')}`, to.join(', '));
}

// The names that only dnf knows: what a package provides, groups and module streams.
import type { Change } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';

/** A path, or a name as in `perl(File::Temp)`. dnf would take a path that ends with `.rpm` for a package file. */
const PROVIDED = /^(?!.*\.rpm$)(?:\/[\w+.@/-]*[\w+]|\w[\w+.-]*(?:\([\w+.:/@-]*\))+)$/;
/** The id or the name of a group or an environment. */
const GROUP = /^@\w[\w+.&()' -]*(?<! )$/;
const STREAM = /^@(\w[\w+.-]*):(\w[\w+.-]*)(?:\/(\w[\w+.-]*))?$/;

/** The state of a stream that is enabled, but has no installed profile. */
const ONLY_ENABLED = 'enabled';

export function isProvided(name: string): boolean {
  return PROVIDED.test(name);
}

export function isCollection(name: string): boolean {
  return GROUP.test(name) || STREAM.test(name);
}

export function isDnfName(name: string): boolean {
  return isProvided(name) || isCollection(name);
}

/** Prints the rows for {@link installedCollections}. Only groups need dnf and its package lists. */
export function collectionProbe(names: readonly string[], options: readonly string[]): Script | false {
  if (names.length === 0) return false;
  const groups = names.filter((name) => GROUP.test(name));
  // dnf 4 refuses the option --hidden beside --installed, but takes the word.
  return lines(
    sh`lists=group hidden=hidden
case $(readlink -f "$(command -v dnf)") in *dnf5) lists='group environment' hidden=; echo 'dnf5|' ;; esac
grep -sHE '^(stream|profiles|state) *=' /etc/dnf/modules.d/*.module | sed 's,^.*/modules.d/,module|,; s,\.module:,|,'`,
    groups.length > 0 &&
      sh`for name in ${groups}; do
  for list in $lists; do
    found=$(dnf ${['-q', ...options]} "$list" list \${hidden:+"$hidden"} "\${name#@}" --installed </dev/null 2>&1) ||
      case $found in *'No group data'*) ;; *) printf 'unlisted|%s\n' "$(printf '%s\n' "$found" | tail -n 1)" ;; esac
    if printf '%s\n' "$found" | grep -qE '^Installed .*Groups:$| yes$'; then printf 'group|%s\n' "$name"; fi
  done
done`,
  );
}

/**
 * The groups and streams among the names that the host has, with their state in a word.
 * @param isRemoval an enabled stream counts even without a profile
 * @throws Error if that can't be known
 */
export function installedCollections(
  rows: readonly string[],
  names: readonly string[],
  isRemoval: boolean,
): readonly (readonly [name: string, state: string])[] {
  const after = (start: string) => rows.find((row) => row.startsWith(start))?.slice(start.length);
  const failure = after('unlisted|');
  if (failure !== undefined) throw new Error(`dnf can't list the installed groups: ${failure}`);
  return names.filter(isCollection).flatMap((name): [string, string][] => {
    // `@nodejs` is a group, or the default stream of a module.
    const [, module = name.slice(1), stream, profile] = STREAM.exec(name) ?? [];
    if (stream !== undefined && rows.includes('dnf5|'))
      throw new Error(`dnf 5 can't install modules, such as ${name}: name their packages`);
    if (name.includes(' ') && rows.includes('dnf5|'))
      throw new Error(`dnf 5 knows a group only by its id, not as ${name}: see dnf group list --hidden`);
    const field = (key: string) => after(`module|${module}|${key}`)?.replace(/^ *= */, '') ?? '';
    const isEnabled =
      /^(enabled|1|true)$/i.test(field('state')) && (stream ?? field('stream')) === field('stream');
    const profiles = isEnabled
      ? field('profiles')
          .split(/[\s,]+/)
          .filter(Boolean)
      : [];
    if (rows.includes(`group|${name}`) || profiles.some((each) => each === (profile ?? each)))
      return [[name, 'installed']];
    return isEnabled && isRemoval && stream && !profile ? [[name, ONLY_ENABLED]] : [];
  });
}

/** The names that `dnf remove` knows. */
export function removable(names: readonly string[], changes: readonly Change[]): readonly string[] {
  return names.filter(
    (name) => !changes.some(({ what, from }) => what === `package ${name}` && from === ONLY_ENABLED),
  );
}

/** After the removal of whole streams: lets dnf enable others. */
export function resetStreams(names: readonly string[], options: readonly string[]): Script | false {
  const modules = names.flatMap((name) => (name.includes('/') ? [] : (STREAM.exec(name)?.[1] ?? [])));
  return modules.length > 0 && sh`dnf ${['-y', ...options]} module reset ${modules} </dev/null`;
}

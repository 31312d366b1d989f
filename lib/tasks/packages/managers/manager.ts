import type { SideEffects } from '../../../model/resources/resource.ts';
import type { Change } from '../../../model/task.ts';
import type { Script } from '../../../util/sh.ts';

export type ManagerName = 'apt' | 'dnf' | 'yum';

/** The wanted packages, with valid names. */
export interface Packages {
  readonly names: readonly string[];
  readonly state: 'present' | 'absent' | 'latest';
  readonly updateCache?: boolean | undefined;
  readonly recommends?: boolean | undefined;
  readonly version?: string | undefined;
  readonly hold?: boolean | undefined;
  readonly enableRepositories?: readonly string[] | undefined;
  readonly disableRepositories?: readonly string[] | undefined;
  readonly removeConflicts?: boolean | undefined;
  readonly insecure?: boolean | undefined;
  readonly purge?: boolean | undefined;
  readonly targetRelease?: string | undefined;
}

export interface PackageState {
  readonly manager: ManagerName;
  /** Versions of the installed packages by wanted name; empty for a name that another package provides. */
  readonly installed: ReadonlyMap<string, string>;
  /** Wanted names whose installation was interrupted. */
  readonly broken: ReadonlySet<string>;
  /** The newest versions by wanted name, if not installed; only for `latest`. */
  readonly newer: ReadonlyMap<string, string>;
  /** Wanted names that an upgrade of the host leaves as they are. */
  readonly held: ReadonlySet<string>;
  /** The package lists are older than an hour. */
  readonly stale: boolean;
  /** Wanted names that apt installed only as dependencies, so that `apt autoremove` may remove them. */
  readonly automatic?: ReadonlySet<string>;
  /** Only for `purge`: the wanted names that dpkg has not forgotten, with their configuration files. */
  readonly configured?: ReadonlyMap<string, readonly string[]>;
  /** Only for `latest`: apt can't tell the newest versions, as for a release that it does not know. */
  readonly lacksCandidates?: true;
}

/** The exit code of a simulation that the manager refuses. */
export const IMPOSSIBLE = 65;

/** A package manager. The lines of its output begin with their kind and `|`. */
export interface Manager {
  probe(want: Packages): Script;
  parse(rows: readonly string[], want: Packages): PackageState;
  apply(want: Packages, changes: readonly Change[], state: PackageState): Script;
  /** Installs packages from files. @param files quoted shell words */
  installFiles(files: Script): Script;
  /** Lets the manager print what `apply` would do. */
  simulate(want: Packages, changes: readonly Change[], state: PackageState): Script;
  /** The versions of the packages that a simulation removes, by name. */
  removals(output: string): ReadonlyMap<string, string>;
}

/** The packages that these changes remove. */
export function removedNames(changes: readonly Change[]): readonly string[] {
  return changes.flatMap(({ what, to }) => (to === 'absent' ? [what.replace(/^package /, '')] : []));
}

/** A new package adds things. An upgrade or a removal also replaces and removes them. */
export function packageEffects(changes: readonly Change[]): SideEffects | undefined {
  const own = changes.filter(({ what }) => /^(?:package|configuration of) /.test(what));
  if (own.length === 0) return undefined;
  return own.every(({ from }) => from === 'absent') ? 'additions' : 'anything';
}

/** The wanted names that have a change. */
export function changedNames({ names }: Packages, changes: readonly Change[]): readonly string[] {
  const changed = new Set(changes.map(({ what }) => what));
  // Fresh lists may contain newer versions than the changes name: then install all.
  return changed.has('package lists') ? names : names.filter((name) => changed.has(`package ${name}`));
}

/** The wanted names whose hold has a change. */
export function changedHolds({ names }: Packages, changes: readonly Change[]): readonly string[] {
  return names.filter((name) => changes.some(({ what }) => what === `hold of ${name}`));
}

/**
 * Whether a package's version is the wanted one: exactly, or without its epoch and revision. `1:4.1.2-1` is `4.1.2`;
 * `4.1.2~rc.1-1` is not.
 */
export function isVersion(packaged: string, wanted: string): boolean {
  return packaged === wanted || packaged.replace(/^\d+:/, '').replace(/[-+].*$/, '') === wanted;
}

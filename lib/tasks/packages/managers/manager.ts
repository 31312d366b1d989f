import type { SideEffects } from '../../../model/resources/resource.ts';
import type { Change, Expectation } from '../../../model/task.ts';
import { type Script, sh } from '../../../util/sh.ts';

export type ManagerName = 'apt' | 'dnf' | 'yum';

/** The task uses apt, dnf or yum. */
export interface PackageWant {
  /**
   * The package names. A virtual package counts as installed if an installed package provides it. dnf also accepts
   * files, capabilities, groups (`@development`) and module streams (`@postgresql:16/server`). Remove a stream before
   * you switch to another.
   */
  readonly names: string | readonly string[];
  /** `latest` installs the newest version in the host's package lists. Default `present`. */
  readonly state?: 'present' | 'absent' | 'latest' | undefined;
  /**
   * The version to install, either in full (`1:4.1.2-1`) or without epoch and revision (`4.1.2`). It replaces any other
   * installed version. Default: any installed version is kept.
   */
  readonly version?: string | undefined;
  /**
   * Exclude these packages from later upgrades, with an apt hold or the exclude list in dnf.conf or yum.conf. Default:
   * unchanged.
   */
  readonly hold?: boolean | undefined;
  /**
   * apt: with `state: 'absent'`, also delete the configuration files, even if the package was removed earlier. The
   * package's removal script may also delete other files, such as application data.
   */
  readonly purge?: boolean | undefined;
  /**
   * apt: the preferred release for the packages and their dependencies, such as `bookworm-backports`. A package that is
   * already installed is upgraded only if `state` is `latest`.
   */
  readonly targetRelease?: string | undefined;
  /** The package manager to use. Default: detected. */
  readonly manager?: ManagerName | undefined;
  /**
   * Refresh the package lists before installing. With `state: 'latest'`, lists older than an hour are refreshed even if
   * there is nothing to install.
   */
  readonly updateCache?: boolean | undefined;
  /** Also install recommended packages. Default: the manager's configuration. */
  readonly recommends?: boolean | undefined;
  /**
   * apt: if a package is already installed as a dependency, mark it as manually installed, so that `apt autoremove`
   * keeps it. Default `true`.
   */
  readonly markManual?: boolean | undefined;
  /** dnf and yum: also use these repositories for this task. Give IDs or patterns such as `'epel*'`. */
  readonly enableRepositories?: readonly string[] | undefined;
  /**
   * dnf and yum: don't use these repositories, unless they are in `enableRepositories`. `'*'` matches all repositories.
   */
  readonly disableRepositories?: readonly string[] | undefined;
  /** dnf: remove installed packages that conflict with the packages in `names`, as apt does. */
  readonly removeConflicts?: boolean | undefined;
  /** Install packages without checking their signatures. */
  readonly insecure?: boolean | undefined;
}

/** The wanted packages, with valid names. */
export interface Packages extends PackageWant {
  readonly names: readonly string[];
  readonly state: 'present' | 'absent' | 'latest';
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
  /** Gets the rows of a probe for many present packages, and returns what the probe for some of them prints. */
  split(rows: readonly string[]): (names: readonly string[]) => readonly string[];
  parse(rows: readonly string[], want: Packages): PackageState;
  /** The condition on the probe's output in the wanted state. The names have no architecture. */
  expects(want: Packages): Expectation | undefined;
  apply(want: Packages, changes: readonly Change[], state: PackageState): Script;
  /** Installs packages from files. @param files quoted shell words */
  installFiles(files: Script): Script;
  /** Lets the manager print what `apply` would do. */
  simulate(want: Packages, changes: readonly Change[], state: PackageState): Script;
  /** The versions of the packages that a simulation removes, by name. */
  removals(output: string): ReadonlyMap<string, string>;
  /** The condition on a simulation's output that it removes no other packages than these. */
  removesOnly(names: readonly string[]): Expectation;
}

/** Sets `$nl` to a line break. */
export const setNewline = sh`nl='
'`;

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

/** Succeeds only if `$version` is the wanted one, like {@link isVersion}. */
export function hasVersion(wanted: string): Script {
  return sh`{ plain=\${version#*:}; [ "$version" = ${wanted} ] || [ "\${plain%%[-+]*}" = ${wanted} ]; }`;
}

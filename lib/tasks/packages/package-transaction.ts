import type { Fact } from '../../model/fact.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import {
  ANY_VERSION,
  areKnown,
  defineInterrupted,
  definePatient,
  prepareApt,
  setReading,
  updateLists,
} from './managers/apt-get.ts';
import { stageAptLists } from './managers/apt-repository.ts';
import { ignoreHold } from './managers/dnf-hold.ts';
import { stageDnf } from './managers/dnf-repository.ts';
import { parseDnfPlan } from './managers/dnf-table.ts';
import { managerOf } from './managers/managers.ts';
import { type Repository, repositoryOf } from './managers/repository.ts';
import { withVersion } from './managers/rpm.ts';
import type { PackageRepositoryWant } from './package-repository.ts';

/**
 * Shell code for each phase of an apt or dnf upgrade. Use the phases to stop a service between download and
 * installation. Like `packages`, they wait for the package manager's lock, keep configuration files and suspend
 * needrestart. Held packages are upgraded and stay held. A package is `NAME` for its newest version, `NAME=VERSION`, or
 * the absolute path of a file on the host; don't mix files and names in one call.
 */
export const packageTransaction = {
  /** Refreshes the package lists. */
  refresh: (): Script =>
    byManager(lines(definePatient, updateLists), sh`dnf -q --refresh makecache </dev/null`),
  /**
   * The versions that `install` would add or replace, by name, according to the host's current lists. The fact fails if the
   * installation is impossible, or if apt would remove a package.
   * @param repositories repositories that the host does not have yet
   */
  plan(
    packages: readonly string[],
    repositories: readonly PackageRepositoryWant[] = [],
  ): Fact<ReadonlyMap<string, string>> {
    const staged = repositories.map(repositoryOf);
    return {
      name: `upgrade of ${packages.join(', ')}`,
      timeLimit: 600,
      script: lines(sh`set -e`, byManager(aptPlan(packages, staged), dnfPlan(packages, staged))),
      parse({ code, stdout, stderr }) {
        if (code !== 0)
          throw new Error(
            [...(stdout.match(/^ .*(?:Depends|Breaks|Conflicts): .*/gm) ?? []), stderr || stdout]
              .join('\n')
              .trim(),
          );
        return plannedVersions(stdout);
      },
    };
  },
  /** Downloads the packages and installs nothing. After an interrupted installation, it leaves all work to `install`. */
  download: (packages: readonly string[]): Script =>
    byManager(
      sh`${defineInterrupted}
if ! interrupted; then
${prepareApt([])}
get install ${ANY_VERSION} --download-only ${aptArguments(packages)}
fi`,
      sh`dnf -y ${dnfArguments(packages, '--downloadonly')} </dev/null`,
    ),
  /** Installs the packages. With apt, it first completes an interrupted installation. */
  install: (packages: readonly string[]): Script =>
    byManager(
      lines(prepareApt([]), sh`get_held ${aptArguments(packages)}`),
      sh`dnf -y ${dnfArguments(packages)} </dev/null`,
    ),
};

function byManager(apt: Script, dnf: Script): Script {
  return sh`if command -v apt-get >/dev/null; then
${apt}
elif command -v dnf >/dev/null; then
${dnf}
else
  echo 'this host has neither apt-get nor dnf' >&2
  exit 1
fi`;
}

function aptArguments(packages: readonly string[]): readonly string[] {
  return ['--no-install-recommends', '--', ...packages];
}

/** `install` does not upgrade a package that is named without a version. dnf 5 accepts a command's options only after the command. */
function dnfArguments(packages: readonly string[], ...options: readonly string[]): readonly string[] {
  const specs = packages.map((each) => {
    const [name = '', version] = each.split('=');
    return isFile(each) || version === undefined ? each : withVersion(name, version);
  });
  const verb = packages.some(isFile) ? 'install' : 'upgrade';
  return [ignoreHold('dnf'), '--setopt=install_weak_deps=False', verb, ...options, ...specs];
}

function isFile(spec: string): boolean {
  return spec.startsWith('/');
}

function aptPlan(packages: readonly string[], repositories: readonly Repository[]): Script {
  return lines(
    repositories.length > 0 && stageAptLists(repositories),
    setReading,
    areKnown(packages.filter((each) => !isFile(each)).map((each) => each.replace(/=.*/, ''))),
    sh`apt-get -s -q -y $reading install ${ANY_VERSION} ${aptArguments(packages)} </dev/null`,
  );
}

/** With `--assumeno`, dnf also fails for a possible transaction, so its output decides. */
function dnfPlan(packages: readonly string[], repositories: readonly Repository[]): Script {
  return sh`${stageDnf(repositories)}
dnf --setopt=reposdir="$stage" --assumeno ${dnfArguments(packages)} </dev/null >"$stage/plan" || :
cat "$stage/plan"
grep -qE '^(Transaction Summary|Nothing to do)' "$stage/plan"`;
}

/** apt prints only `Conf` for a package that an interrupted installation has unpacked. */
function plannedVersions(output: string): ReadonlyMap<string, string> {
  const removed = [...managerOf('apt').removals(output).keys()];
  if (removed.length > 0) throw new Error(`the upgrade would remove ${removed.join(', ')}`);
  const rows = [...output.matchAll(/^(?:Inst|Conf) (\S+) (?:\[\S+\] )?\((\S+)/gm)];
  return rows.length > 0
    ? new Map(rows.map(([, name = '', version = '']) => [name, version]))
    : parseDnfPlan(output);
}

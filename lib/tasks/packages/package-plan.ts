import type { Fact } from '../../model/fact.ts';
import { type Script, sh } from '../../util/sh.ts';
import { areKnown, chooseVersion } from './managers/apt-get.ts';
import { stageAptLists } from './managers/apt-repository.ts';
import { ignoreHold } from './managers/dnf-hold.ts';
import { stageDnf } from './managers/dnf-repository.ts';
import { parseDnfPlan } from './managers/dnf-table.ts';
import { type Repository, repositoryOf } from './managers/repository.ts';
import { withVersion } from './managers/rpm.ts';
import type { PackageRepositoryWant } from './package-repository.ts';

/**
 * A fact with the version of each package that an installation would add or replace, including dependencies. Nothing
 * changes on the host. `repositories` are those that the host does not have yet. Throws if the packages can't be
 * installed. Takes seconds if the host has to download package lists.
 */
export function packagePlan(want: {
  readonly names: readonly string[];
  readonly version?: string | undefined;
  readonly repositories?: readonly PackageRepositoryWant[] | undefined;
}): Fact<ReadonlyMap<string, string>> {
  const { names, version, repositories = [] } = want;
  return {
    name: `installation of ${names.join(', ')}`,
    // The lists of a new host may take minutes.
    timeLimit: 600,
    script: sh`set -e
if command -v apt-get >/dev/null; then
${aptPlan(names, version, repositories.map(repositoryOf))}
elif command -v dnf >/dev/null; then
${dnfPlan(names, version, repositories.map(repositoryOf))}
else
  echo 'the plan of an installation needs apt-get or dnf' >&2
  exit 1
fi`,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(stderr || stdout);
      const rows = [...stdout.matchAll(/^Inst (\S+) (?:\[\S+\] )?\((\S+)/gm)];
      return rows.length > 0
        ? new Map(rows.map(([, name = '', found = '']) => [name, found]))
        : parseDnfPlan(stdout);
    },
  };
}

/** Prints a row for each package, which begins with `Inst`. */
function aptPlan(
  names: readonly string[],
  version: string | undefined,
  repositories: readonly Repository[],
): Script {
  return sh`${stageAptLists(repositories)}
${chooseVersion}
plan() {
  if [ -n ${version ?? ''} ]; then set -- $(choose ${version ?? ''} ${names}); else set -- ${names}; fi
  [ $# -gt 0 ] && ${areKnown(names)} && apt-get -s -q --ignore-hold --allow-change-held-packages install -- "$@" </dev/null
}
plan || { apt-get -q update </dev/null >&2; plan; }`;
}

/** Prints the table of what an installation would change, and changes nothing. */
function dnfPlan(
  names: readonly string[],
  version: string | undefined,
  repositories: readonly Repository[],
): Script {
  const specs = version === undefined ? names : names.map((name) => withVersion(name, version));
  // Some systems skip a repository that does not answer.
  const required = repositories.map(({ name }) => `--setopt=${name}.skip_if_unavailable=False`);
  return sh`${stageDnf(repositories)}
dnf --setopt=reposdir="$stage" ${[...required, ignoreHold('dnf')]} --assumeno install ${specs} </dev/null >"$stage/plan" || :
cat "$stage/plan"
# Without a table there is an error, or nothing to do.
grep -qE '^(Transaction Summary|Nothing to do)' "$stage/plan"`;
}

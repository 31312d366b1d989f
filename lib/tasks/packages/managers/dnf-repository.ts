import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Repository, RepositoryFiles } from './repository.ts';
import { keyComment, keyFile, stageKey } from './repository-key.ts';

/** Before and after repositories without a priority, which have 99. */
const PREFERRED = 10;
const LAST = 199;

/** A key, and a file with the repository. Packages need a signature of that key. */
export function dnfRepository(manager: 'dnf' | 'yum', want: Repository): RepositoryFiles {
  if (want.suite !== undefined || want.components !== undefined)
    throw new Error(`a repository of ${manager} has neither suite nor components: leave them out`);
  if (want.architectures !== undefined)
    throw new Error(`a repository of ${manager} has no architectures: put the architecture into its url`);
  const keyring = `/etc/pki/rpm-gpg/${want.name}.asc`;
  const content = keyComment(want) + sections(want, keyring);
  const ids = [...content.matchAll(/^\[(.*)\]$/gm)].map(([, id]) => id);
  return {
    files: [keyFile(keyring, want), { path: `/etc/yum.repos.d/${want.name}.repo`, content }],
    check: sh`(
${stageDnf([want])}
${manager} -q --setopt=reposdir="$stage" --disablerepo='*' ${`--enablerepo=${ids.join()}`} --setopt=skip_if_unavailable=False makecache </dev/null
)`,
  };
}

/**
 * For a subshell: writes the host's own repositories and these to the folder `$stage`, which is deleted at the end of the
 * subshell. dnf uses it with `--setopt=reposdir="$stage"`.
 */
export function stageDnf(repositories: readonly Repository[]): Script {
  return lines(
    sh`stage=$(mktemp -d)
trap 'rm -rf -- "$stage"' EXIT
cp -R /etc/yum.repos.d/. "$stage/" 2>/dev/null || :`,
    ...repositories.map(
      (each) => sh`${stageKey(each)}
printf %s ${sections(each, '@KEY@')} | sed "s|@KEY@|$stage/"${each.name}.asc'|' >"$stage/"${each.name}.repo`,
    ),
  );
}

function sections({ name, url, packages = ['*'], series }: Repository, keyring: string): string {
  const section = (id: string, ...rest: readonly string[]) =>
    [
      `[${id}]`,
      `name=${id}`,
      `baseurl=${url}`,
      'enabled=1',
      'gpgcheck=1',
      `gpgkey=file://${keyring}`,
      ...rest,
      '',
    ].join('\n');
  if (packages.includes('*')) return section(name);
  const names = packages
    .flatMap((each) => (series === undefined ? each : [`${each}-${series}`, `${each}-${series}.*`]))
    .join(' ');
  return [
    section(name, `includepkgs=${names}`, `priority=${PREFERRED}`),
    section(`${name}-others`, `excludepkgs=${names}`, `priority=${LAST}`),
  ].join('\n');
}

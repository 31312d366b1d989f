import { lines, type Script, sh } from '../../../util/sh.ts';
import { definePatient } from './apt-get.ts';
import { type PinState, preferencesPath, rightPreferences, writePreferences } from './apt-pin.ts';
import type { Repository, RepositoryFiles } from './repository.ts';
import { keyComment, keyFile, stageKey } from './repository-key.ts';

/** A key, a deb822 source that is signed by it, and a preferences file. */
export function aptRepository(want: Repository, pin: PinState = { isShared: false }): RepositoryFiles {
  const { name } = want;
  const keyring = `/etc/apt/keyrings/${name}.asc`;
  return {
    files: [
      keyFile(keyring, want),
      {
        path: preferencesPath(name),
        content: {
          right: rightPreferences(want, pin),
          write: sh`printf '%s\n' "$preferences" >"$candidate"`,
        },
      },
      {
        path: `/etc/apt/sources.list.d/${name}.sources`,
        content: `${keyComment(want)}${source(want)}Signed-By: ${keyring}\n`,
      },
    ],
    // apt names downloaded lists after the URL, so it finds them when the source is in its place.
    check: sh`preferences=$(
set -e
${stageApt([want])}
cat "$stage/preferences/"${name}
)`,
  };
}

/**
 * For a subshell: makes apt use these repositories in addition to the host's own, without a change of its configuration.
 * Downloads and verifies their lists. The folder `$stage` is deleted at the end of the subshell.
 * @param settings more lines of apt's configuration
 */
function stageApt(repositories: readonly Repository[], settings = sh`:`): Script {
  return lines(
    definePatient,
    sh`stage=$(mktemp -d)
trap 'rm -rf -- "$stage"' EXIT
chmod 0755 "$stage"
mkdir -p "$stage/sources" "$stage/preferences"
cp -R /etc/apt/sources.list.d/. "$stage/sources/" 2>/dev/null || :
parts=/etc/apt/preferences.d
[ -z "\${APT_CONFIG-}" ] || eval "$(apt-config shell parts Dir::Etc::preferencesparts/d)"
cp -R "$parts/." "$stage/preferences/" 2>/dev/null || :
export APT_CONFIG="$stage/apt.conf"
{
  printf 'Dir::Etc::sourceparts "%s/sources";\n' "$stage"
  printf 'Dir::Etc::preferencesparts "%s/preferences";\n' "$stage"
  ${settings}
} >"$APT_CONFIG"`,
    ...repositories.map(
      (each) => sh`${stageKey(each)}
source=$stage/sources/${each.name}.sources
printf '%sSigned-By: %s\n' ${source(each)} "$stage/"${each.name}.asc >"$source"
# Fails if another file has the same repository with another key: apt would refuse all its work.
# It only reads the sources. Other commands would build the cache of all packages.
apt-get update --print-uris >/dev/null </dev/null
patient apt-get -q update -o Dir::Etc::sourcelist="$source" -o Dir::Etc::sourceparts=/dev/null \
  -o APT::Get::List-Cleanup=0 -o APT::Update::Error-Mode=any >&2
rules=$(${writePreferences(each)})
printf '%s\n' "$rules" >"$stage/preferences/"${each.name}`,
    ),
  );
}

/** Without the key. */
function source({ url, suite = '/', components = ['main'], architectures = [] }: Repository): string {
  return [
    'Types: deb',
    `URIs: ${url}`,
    `Suites: ${suite}`,
    // A path instead of a suite has no components.
    ...(suite.endsWith('/') ? [] : [`Components: ${components.join(' ')}`]),
    ...(architectures.length > 0 ? [`Architectures: ${architectures.join(' ')}`] : []),
    '',
  ].join('\n');
}

/** Like {@link stageApt}, but `apt-get update` does not change the host's own lists either. */
export function stageAptLists(repositories: readonly Repository[]): Script {
  return stageApt(
    repositories,
    sh`printf 'Dir::State::lists "%s/lists";\nDir::Cache::pkgcache "";\nDir::Cache::srcpkgcache "";\n' "$stage"
  mkdir -p "$stage/lists/partial"
  for each in /var/lib/apt/lists/*_*; do if [ -f "$each" ]; then ln -s "$each" "$stage/lists/"; fi; done`,
  );
}

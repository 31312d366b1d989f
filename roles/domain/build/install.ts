import { type Apply, defineFact, defineTask, newPath, sh, uploadedPath } from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import { written } from '../resources.ts';
import type { Artifact } from './cache.ts';
import { folderName, homeOf, type Recipe, STAMP } from './recipe.ts';

/** One build to install on this host. */
export interface InstallWant {
  readonly recipe: Recipe;
  readonly print: string;
  /** The archive, or the reason why there is none. Only used if the build is not installed yet. */
  readonly artifact: Artifact | string;
}

/** Installs a build in its versioned folder, completely or not at all. */
export const install = defineTask<InstallWant, string>({
  name: 'install',
  title: ({ recipe }) => `install ${recipe.name} ${recipe.version}`,
  resources: (want) => [written('directory', folderOf(want), want.print)],
  fact: (want) =>
    defineFact({
      name: `build of ${want.recipe.name}`,
      script: sh`print=
if [ -f ${folderOf(want)}/${STAMP} ] && [ -x ${folderOf(want)}/${want.recipe.program} ]; then
  IFS= read -r print <${folderOf(want)}/${STAMP}
fi
printf '%s\n' "$print"`,
      parse: ({ stdout }) => stdout,
    }),
  diff: (stamp, { print }) =>
    stamp === print ? [] : [{ what: 'build', from: stamp || 'absent', to: print }],
  apply,
});

function folderOf({ recipe, print }: InstallWant): string {
  return `${homeOf(recipe)}/${folderName(recipe, print)}`;
}

function apply(want: InstallWant): Apply {
  const { recipe, print, artifact } = want;
  if (typeof artifact === 'string') {
    throw failedError(`there is no build of ${recipe.name} ${recipe.version} to install`, {
      why: artifact,
    });
  }
  const folder = folderOf(want);
  const home = homeOf(recipe);
  const old = `${home}/.${folderName(recipe, print)}.ts-play.old`;
  const script = sh`(
umask 022
${newPath(home)}
rm -rf -- ${old} ${home}/.ts-play-new-??????
new=
trap 'code=$?; rm -rf -- \${new:+"$new"}; exit "$code"' EXIT
trap 'exit 143' HUP INT TERM
new=$(mktemp -d ${`${home}/.ts-play-new-XXXXXX`})
tar -x -z -o -f ${uploadedPath(artifact)} -C "$new" --strip-components=1 </dev/null
print=
if [ -f "$new"/${STAMP} ]; then IFS= read -r print <"$new"/${STAMP}; fi
if [ "$print" != ${print} ]; then echo 'the archive contains another build' >&2; exit 1; fi
# A missing library is found here, not when the service starts.
"$new"/${recipe.program} -v >/dev/null 2>"$new"/.tried </dev/null || { cat "$new"/.tried >&2; exit 1; }
rm -f -- "$new"/.tried
chmod 0755 "$new"
sync -f "$new" 2>/dev/null || :
if [ -e ${folder} ]; then mv -T -- ${folder} ${old}; fi
${newPath(folder, sh`mv -T -- "$new" ${folder}`)}
new=
rm -rf -- ${old}
)`;
  return { script, uploads: [{ from: artifact.path, sha256: artifact.sha256 }] };
}

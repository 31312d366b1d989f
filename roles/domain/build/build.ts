import {
  type Apply,
  defineTask,
  downloadTo,
  newPath,
  type Script,
  sh,
  uploadedPath,
} from '../../../lib/index.ts';
import { written } from '../resources.ts';
import { artifactFact } from './build-state.ts';
import { artifactPath, folderName, homeOf, type Recipe, STAMP } from './recipe.ts';

/** One build, made on this host and kept there as an archive. */
export interface BuildWant {
  readonly recipe: Recipe;
  readonly print: string;
  /** `pack` archives the folder of a build that is already installed. */
  readonly how: 'compile' | 'pack';
}

/** Compiles a source in a hidden folder next to the installed builds, and archives what it installs. */
export const build = defineTask<BuildWant, string | undefined>({
  name: 'build',
  title: ({ recipe, how }) => `${how === 'pack' ? 'pack' : 'build'} ${recipe.name} ${recipe.version}`,
  logStyle: { isSelfExplanatory: true },
  resources: ({ print }) => [written('file', artifactPath(print), 'build')],
  fact: ({ print }) => artifactFact(print),
  diff: (sha256, { print }) => (sha256 === undefined ? [{ what: 'build', from: 'absent', to: print }] : []),
  apply,
});

function apply({ recipe, print, how }: BuildWant): Script | Apply {
  const name = folderName(recipe, print);
  const home = homeOf(recipe);
  const artifact = artifactPath(print);
  const { source, sha256 } = recipe;
  const upload = 'path' in source ? { from: source.path, sha256 } : undefined;
  const obtain =
    'path' in source
      ? sh`archive=${uploadedPath({ sha256 })}`
      : sh`archive=$work/source.tar
${downloadTo(source.url, sha256, sh`"$archive"`, 'set the source to a path on the controller')}`;
  const make = sh`${workFolder(recipe)}
${obtain}
${compile(recipe, `${home}/${name}`, print)}
from=$work/root${home}`;
  const script = sh`(
umask 022
mkdir -p /var/cache/ts-play/builds
work= next=
trap 'code=$?; cd /; rm -rf -- \${work:+"$work"} \${next:+"$next"}; exit "$code"' EXIT
trap 'exit 143' HUP INT TERM
${how === 'compile' ? make : sh`from=${home}`}
next=$(mktemp ${`${artifact}.XXXXXX`})
tar -c -z -f "$next" --numeric-owner -C "$from" ${name}
sum=$(sha256sum <"$next")
rm -f -- ${`${artifact}.sha256`}
sync "$next" 2>/dev/null || :
mv -f -- "$next" ${artifact}
next=
printf '%s\n' "\${sum%% *}" >${`${artifact}.sha256`}
)`;
  return how === 'compile' && upload ? { script, uploads: [upload] } : script;
}

/** Makes `$work` below the root, where programs must run anyway: hardened hosts mount all temporary folders with `noexec`. */
function workFolder(recipe: Recipe): Script {
  const home = homeOf(recipe);
  const advice = `programs can't run in ${home}: mount it without noexec, or set ${recipe.name}_root to another directory`;
  return sh`${newPath(home)}
rm -rf -- ${home}/.ts-play-work-??????
work=$(mktemp -d ${`${home}/.ts-play-work-XXXXXX`})
export TMPDIR="$work"
printf '#!/bin/sh\n' >"$work/trial"; chmod 700 "$work/trial"
"$work/trial" || { printf '%s\n' ${advice} >&2; exit 1; }`;
}

function compile(recipe: Recipe, folder: string, print: string): Script {
  const program = `${folder}/${recipe.program}`;
  return sh`mkdir "$work/source" "$work/root"
packed=; ! gzip -t <"$archive" 2>/dev/null || packed=-z
tar -x -o \${packed:+"$packed"} -f "$archive" -C "$work/source" --strip-components=1 </dev/null
cd "$work/source"
DESTDIR=$work/root
jobs=$(nproc 2>/dev/null) || jobs=1
(
${recipe.script(folder)}
) </dev/null
cd /
strip "$DESTDIR"${program} || :
printf '%s\n' ${print} >"$DESTDIR"${folder}/${STAMP}`;
}

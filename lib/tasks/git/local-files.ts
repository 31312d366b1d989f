// The files of a working tree that `git status` leaves out: those that another commit would overwrite, and those that undo ignores.

import type { Fact } from '../../model/fact.ts';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Change } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { losses } from '../support/losses.ts';
import { type GitSource, gitEnvironment, type Target } from './checkout.ts';

/**
 * The commit is fetched to a temporary repository, and only if there are such files. If that fails, nothing is named, and git itself
 * refuses without `force`.
 */
export function localFilesFact(
  want: GitSource & { readonly force?: boolean | undefined },
  { commit, name }: Target,
): Fact<readonly Change[]> & { readonly none: Script | 'always' } {
  const { path, repo, force } = want;
  return {
    name: `local files in ${path}`,
    script: lines(
      gitEnvironment(want, true),
      sh`cd ${path} || exit
work=$(mktemp -d) || exit
trap 'rm -rf -- "$work"' EXIT
git -c core.quotePath=false ls-files -o >"$work/local"
git -c core.quotePath=false ls-files -v | grep '^[a-zS] ' | while IFS= read -r row; do
  f=\${row#? }
  if [ ! -f "$f" ] || [ "$(git hash-object -- "$f")" = "$(git rev-parse ":$f")" ]; then continue; fi
  printf '%s\n' "$f" >>"$work/local"
  case $row in h*) printf 'assumed %s\n' "$f" ;; esac
done
[ -s "$work/local" ] || exit 0
head=$(git rev-parse HEAD) objects=$(cd "$(git rev-parse --git-path objects)" && pwd)
git init -q --bare "$work/git" && cd "$work/git" || exit
printf '%s\n' "$objects" >objects/info/alternates
git cat-file -e ${commit} 2>/dev/null || git fetch -q --depth 1 -- ${repo} ${name ?? commit} </dev/null || exit
git -c core.quotePath=false diff-tree -r --name-only --diff-filter=d "$head" ${commit} >"$work/new" || exit
sed 's/^/new /' "$work/new"
sed 's|/.*||' "$work/new" | sort -u >"$work/top"
grep -F -f "$work/top" "$work/local" | sed 's/^/local /'`,
    ),
    none: force ? sh`${''}` : 'always',
    parse({ stdout }) {
      const rows = stdout.split('\n');
      const all = (word: string) =>
        rows.flatMap((row) => (row.startsWith(word) ? `/${row.slice(word.length).replace(/\/$/, '')}` : []));
      const files = new Set(all('new '));
      const folders = new Set([...files].flatMap(parentsOf));
      const lost = all('local ')
        .filter((each) => folders.has(each) || [each, ...parentsOf(each)].some((part) => files.has(part)))
        .map((each) => each.slice(1));
      // A forced checkout resets files with assume-unchanged, also those that are equal in both commits.
      const reset = force ? all('assumed ').map((each) => each.slice(1)) : [];
      if (force || lost.length === 0) return losses('local file', [...new Set([...lost, ...reset])]);
      throw new Error(
        `${path} has local files that the commit would overwrite: ${lost.slice(0, 10).join(', ')}: save them, or set force: true to discard them`,
      );
    },
  };
}

/** Prints the untracked and ignored paths of the current working tree, with the contents of directories. */
const LIST = sh`cd -P . && git ls-files -z --others --directory | tr '\0' '\n' | while IFS= read -r name; do
  case $name in */) find "$PWD/\${name%/}" -xdev || : ;; *) printf '%s\n' "$PWD/$name" ;; esac
done`;

const WITH_SUBMODULES = sh`${LIST}
[ ! -f .gitmodules ] || git submodule -q foreach --recursive ${LIST.quoted()}`;

/**
 * The `unmanaged` script of a clone. Git runs as the clone's owner, because its configuration can name programs.
 * @param force whether the task may overwrite untracked files, which then need a copy
 */
export function untrackedPaths(path: string, force: boolean): Script {
  return sh`if [ "$2" -ef ${path} ]; then (
${force ? sh`[ "$1" = after ]` : sh`:`} && cd ${path} 2>/dev/null && [ -e .git ] || exit 0
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
set -- sh -c ${WITH_SUBMODULES.quoted()}
if [ -O . ] || [ "$(id -u)" != 0 ]; then "$@"
elif command -v runuser >/dev/null; then runuser -u "$(stat -c %U .)" -- "$@"
elif command -v su >/dev/null; then su -s /bin/sh -c "$3" "$(stat -c %U .)"
else HOME=/ chroot --userspec="$(stat -c %U .)" --skip-chdir / "$@"; fi
) || exit; fi`;
}

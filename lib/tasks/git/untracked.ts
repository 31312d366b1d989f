import { type Script, sh } from '../../util/sh.ts';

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
  return sh`${force ? sh`[ "$1" = after ]` : sh`:`} && cd ${path} 2>/dev/null && [ -e .git ] || exit 0
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
set -- sh -c ${WITH_SUBMODULES.quoted()}
if [ -O . ] || [ "$(id -u)" != 0 ]; then "$@"
elif command -v runuser >/dev/null; then runuser -u "$(stat -c %U .)" -- "$@"
elif command -v su >/dev/null; then su -s /bin/sh -c "$3" "$(stat -c %U .)"
else HOME=/ chroot --userspec="$(stat -c %U .)" --skip-chdir / "$@"; fi`;
}

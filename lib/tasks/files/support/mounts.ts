import { type Script, sh } from '../../../util/sh.ts';

/**
 * Prints the mount points at or below a path, a quoted shell word: `.` for the path itself, `./data` for one below it.
 * It reads the kernel's table, because a bind mount may have the same device number as its parent.
 */
export function listMounts(path: Script): Script {
  return sh`if [ -r /proc/self/mountinfo ] && real=$(readlink -f -- ${path}); then
  while read -r _ _ _ _ point _; do
    case $point in *\\*) point=$(printf %b "$(printf %s "$point" | sed 's/\\/\\0/g')") ;; esac
    case $point/ in "$real"/*) printf '.%s\n' "\${point#"$real"}" ;; esac
  done </proc/self/mountinfo
fi`;
}

const ADVICE = 'is a mount point, and its files would be deleted: unmount it first';

/** Throws if there is a mount point. @param mounts lines of {@link listMounts} for `path` */
export function refuseMounts(path: string, [first]: readonly string[] = []): void {
  if (first !== undefined) throw new Error(`${path}${first.slice(1)} ${ADVICE}`);
}

/**
 * Runs `find` in a directory, a quoted shell word. It leaves out the mount points below it, and follows no link.
 * @param expression with an action
 */
export function findWithinMount(path: Script, expression: Script): Script {
  return sh`${listMounts(path)} | sed '/^\.$/d; s/[][*?\\]/\\&/g' | (
set --
while IFS= read -r point; do set -- "$@" -path "$point" -prune -o; done
cd ${path} && find . "$@" ${expression}
)`;
}

/** Ends the script if something is mounted at or below a path, a quoted shell word. */
export function requireNoMounts(path: Script, where: 'at or below' | 'below' = 'at or below'): Script {
  return sh`mounted=$(${listMounts(path)} | sed ${where === 'below' ? '/^\\.$/d;q' : 'q'})
if [ -n "$mounted" ]; then printf '%s%s %s\n' ${path} "\${mounted#.}" ${ADVICE} >&2; exit 1; fi`;
}

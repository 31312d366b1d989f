// A new path inherits the SELinux label of its directory, which is often not the one that the policy has for it.

import { lines, type Script, sh } from '../../util/sh.ts';

/** Runs code only on a host that has SELinux and `restorecon`. */
export function withSelinux(code: Script): Script {
  return sh`if command -v selinuxenabled >/dev/null && selinuxenabled && command -v restorecon >/dev/null; then
  ${code}
fi`;
}

/** Sets the policy's label of a path that the script has just put there. */
export function relabel(path: Script): Script {
  return withSelinux(sh`restorecon ${path}`);
}

/**
 * Returns shell code that creates a path and applies SELinux labels to everything new, including parents. What existed
 * keeps its label.
 * @param path a text, or a quoted shell word
 * @param make the code that makes it, without a further `newPath`. Default: it becomes a directory, with its parents.
 */
export function newPath(path: string | Script, make: Script = sh`mkdir -p -- ${path}`): Script {
  const findTop = sh`new_top= new_at=${path}
while [ ! -e "$new_at" ] && [ ! -L "$new_at" ] && [ "$new_at" != "$new_top" ]; do
  new_top=$new_at; new_at=\${new_at%/*}; new_at=\${new_at:-/}
done`;
  return lines(findTop, make, sh`[ -z "$new_top" ] || ${relabel(sh`-R "$new_top"`)}`);
}

/** Like {@link newPath}, for code that puts a new link in the place of whatever is there. */
export function newLink(path: string, make: Script): Script {
  return lines(make, relabel(sh`${path}`));
}

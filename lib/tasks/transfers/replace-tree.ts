import { lines, type Script, sh } from '../../util/sh.ts';
import { type Attributes, setAttributes } from '../files/support/attributes.ts';
import { newParents } from '../files/support/home-parents.ts';
import { directoryMode } from '../files/support/mode.ts';
import { requireNoMounts } from '../files/support/mounts.ts';
import { setTreeAttributes } from '../files/support/tree.ts';
import { relabel } from '../support/new-path.ts';
import { besideName } from '../support/paths.ts';

/** A file in an unpacked directory that identifies its archive. */
export const STAMP = '.ts-play-archive';

/** Defines `remove PATH…`. */
export const defineRemove = sh`# Only root can empty a read-only directory.
remove() { rm -rf -- "$@" 2>/dev/null || { find "$@" -type d -exec chmod u+rwx {} + 2>/dev/null || :; rm -rf -- "$@"; }; }`;

interface TreeReplacement {
  readonly path: string;
  /** Fills the directory `"$new"`, with a {@link STAMP}. It may use the empty file `"$file"`, and `remove PATH…`. */
  readonly fill: Script;
  /** Owner and group are those of all entries. The directory itself keeps what is not given. */
  readonly attributes: Attributes;
  readonly isMountPoint: boolean;
}

/** Replaces a directory with all its contents, once the new ones are complete. First removes what an interrupted run left. */
export function replaceTree({ path, fill, attributes, isMountPoint }: TreeReplacement): Script {
  const beside = besideName(path);
  const whole = sh`"$path"`;
  return lines(
    sh`(
umask 022
${defineRemove}
path=${path}
${newParents(path)}
if [ -L "$path" ]; then path=$(readlink -f -- "$path"); fi
dir=${isMountPoint ? sh`$path` : sh`\${path%/*}`}/
old=$dir${`${beside}old`}
if [ -e "$old" ] && [ ! -e "$path" ]; then mv -T -- "$old" "$path"; fi
${requireNoMounts(sh`"$old"`)}
remove "$old" "$dir"${beside}??????
new= file=
trap 'code=$?; remove \${new:+"$new"} \${file:+"$file"}; exit "$code"' EXIT
trap 'exit 143' HUP INT TERM
new=$(mktemp -d "$dir"${`${beside}XXXXXX`})
file=$(mktemp "$dir"${`${beside}XXXXXX`})`,
    fill,
    inherit,
    setTreeAttributes(sh`"$new"`, { ...attributes, mode: undefined }),
    setAttributes(sh`"$new"`, { mode: directoryMode(attributes.mode) }),
    sh`sync -f "$new" 2>/dev/null || :`,
    requireNoMounts(whole, isMountPoint ? 'below' : 'at or below'),
    isMountPoint ? lines(setAttributes(whole, attributes), swapEntries) : swapDirectory,
    relabel(sh`-R "$path"`),
    sh`)`,
  );
}

/** Unlike cp, GNU tar can copy the ACLs and extended attributes of a directory without its contents. */
const inherit = sh`if [ -d "$path" ]; then
  { (cd "$path" && tar -c --xattrs --no-recursion -f - .) | (cd "$new" && tar -xpm --xattrs --xattrs-include='*' -f -); } 2>/dev/null || :
  chown "$(stat -c %u:%g -- "$path")" "$new" 2>/dev/null || [ "$(id -u)" != 0 ]
  chmod "00$(stat -c %a -- "$path")" "$new"
else chmod 0755 "$new"; fi`;

const swapDirectory = sh`if [ -e "$path" ]; then
  mv -T -- "$path" "$old"
  mv -T -- "$new" "$path" || { mv -T -- "$old" "$path"; exit 1; }
  remove "$old"
else mv -T -- "$new" "$path"; fi
new=`;

/** A mount point can't be renamed. The stamp comes last, so that the next run finishes an interrupted one. */
const swapEntries = sh`echo incomplete >"$path"/${STAMP}
mkdir -m 0700 -- "$old"
move() {
  for f in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    case $f in "$new" | "$old" | "$1"/lost+found | "$1"/${STAMP}) continue ;; esac
    if [ -e "$f" ] || [ -L "$f" ]; then mv -- "$f" "$2"/; fi
  done
}
move "$path" "$old"
move "$new" "$path"
mv -f -- "$new"/${STAMP} "$path"/
remove "$old"`;

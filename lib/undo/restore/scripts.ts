// Puts single paths back. It works inside of their directory, and only if no link leads there: its owner may have swapped it.
import { newPath, withSelinux } from '../../model/new-path.ts';
import { sh } from '../../util/sh.ts';

/**
 * Defines `drop PATH`, which removes a file or an empty directory, and `put PATH MODE UID GID [COPY [SHA256]]`. The mode is in
 * hex, with the type. Without a copy, `put` makes a directory, or sets only the attributes. Each sets `$units` if systemd must
 * read its files again. Copies that are hard links of each other come back as such. With `$apart`, the file that is there now is
 * not the old one, so its other names stay as they are.
 */
export const definePutBack = sh`enter() {
  name=./\${1##*/}
  case $1 in */systemd/system/*) units=1 ;; esac
  cd -P "\${1%/*}/" 2>/dev/null && [ "\${PWD%/}" = "\${1%/*}" ] ||
    { printf 'the directory of %s is missing, or is a link now\n' "$1" >&2; return 1; }
}
is_directory() { [ -d "$name" ] && [ ! -L "$name" ]; }
drop() { enter "$1" && if is_directory; then rmdir "$name"; else rm -f "$name"; fi; }
copy_back() {
  twin=$(stat -c twin_%h_%i "$1") first= inode=
  case $twin in twin_1_*) cp -a "$1" "$new/old"; return ;; esac
  eval 'first=\${'"$twin"'-} inode=\${inode_'"$twin"'-}'
  [ -z "$first" ] || ! ln "$first" "$new/old" 2>/dev/null || [ "$(stat -c %i "$new/old")" != "$inode" ] || return 0
  rm -f "$new/old" && cp -a "$1" "$new/old" || return
  first=\${PWD%/}\${name#.} inode=$(stat -c %i "$new/old")
  eval "$twin=\$first inode_$twin=\$inode"
}
# A copy has the label of its original, unless the host was relabelled since: then it has that of the store.
label_back() {
  ${withSelinux(sh`[ -n "$(restorecon -nv "$1" 2>&1)" ] || restorecon "$name" || :`)}
}
replace() {
  ! is_directory || rmdir "$name" || return
  if [ -f "$1" ] && [ ! -L "$1" ] && [ -f "$name" ] && [ ! -L "$name" ]; then
    [ -n "\${apart-}" ] || ! cmp -s "$1" "$name" 2>/dev/null || return 0
    # Other names of the file, a mount point and a read-only directory need the same inode.
    if [ ! -w . ] || { [ -z "\${apart-}" ] && [ "$(stat -c %h "$name")" != 1 ]; } || grep -qF " \${PWD%/}\${name#.} " /proc/self/mountinfo; then
      cat "$1" >"$name"; return
    fi
  fi
  new=$(mktemp -d ./.ts-play.XXXXXX) || return
  copy_back "$1" && { [ ! -f "$1" ] || [ -L "$1" ] || sync "$new/old" 2>/dev/null || :; } && mv -fT "$new/old" "$name" &&
    label_back "$1"
  set -- $?; rm -rf "$new"; sync . 2>/dev/null || :; return "$1"
}
put() {
  enter "$1" || return
  if [ $# = 6 ] && [ "$(sha256sum <"$5")" != "$6  -" ]; then printf 'the copy of %s is damaged\n' "$1" >&2; return 1; fi
  if [ $# -gt 4 ]; then replace "$5" || return
  elif [ $((0x$2 / 4096)) = 4 ] && ! is_directory; then
    rm -f "$name" || return
    ${newPath(sh`"$name"`, sh`mkdir -m 700 "$name" || return`)}
  fi
  [ "$(stat -c %u:%g "$name")" = "$3:$4" ] || chown -h "$3:$4" "$name" || return
  [ -L "$name" ] || [ "$(stat -c %f "$name")" = "$2" ] || chmod "$(printf %05o $((0x$2 % 4096)))" "$name"
}`;

/** Ends a list of calls of `drop` and `put`. */
export const reloadUnits = sh`cd /; [ -z "\${units-}" ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload || :`;

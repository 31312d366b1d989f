// Reads the state of many paths with a few programs. All paths are physical: no directory above them is a link.
import { sh } from '../../util/sh.ts';
import { BOUNDS } from './store.ts';

/**
 * How a path is recorded: `a` only type, owner and mode; `c` with a copy; `s` a secret, of which there is neither a copy nor a
 * checksum. A capital letter includes all below it.
 */
export type Care = 'a' | 'c' | 's' | 'A' | 'C' | 'S';

/** Lists have one item a line, and are split without patterns. */
export const LISTS = sh`nl='
'
IFS=$nl; set -f`;

/**
 * Defines `look LIST`, which prints these lines, and fails if they are not complete:
 * `CARE:MODE:UID:GID:SIZE:TIME [#LINKS#INODE] PATH` for what exists, `link PATH` and then `to TARGET`, `SHA256  PATH`, and `! PATH` for a
 * directory that can't be listed. It sets `$items` to all that exists, and `$files` to the files with a checksum.
 * `$secrets` has the paths that get none.
 */
export const defineLook = sh`expand() {
  last=//
  for item in $1; do
    p=\${item#?}; dir=\${p%/*}
    [ "$dir" = "$last" ] || { last=$dir isHere=; ! cd -P "$dir/" 2>/dev/null || [ "\${PWD%/}" != "$dir" ] || isHere=1; }
    [ -n "$isHere" ] && { [ -e "$p" ] || [ -L "$p" ]; } || continue
    case $item in A*) care=a ;; C*) care=c ;; S*) care=s ;; *) printf '%s\n' "$item"; continue ;; esac
    [ -d "$p" ] && [ ! -L "$p" ] || { printf '%s\n' "$care$p"; continue; }
    all=$({ find "$p" -xdev -name "*$nl*" -prune -exec echo '?' ';' -o -print 2>/dev/null || echo '?'; } | head -n ${BOUNDS.paths + 1})
    set -- $all
    case $nl$all$nl in *"$nl?$nl"*) set -- ;; esac
    if [ $# = 0 ] || [ $# -gt ${BOUNDS.paths} ]; then printf '!%s\n' "$p"; else printf "$care%s\n" "$@"; fi
  done
}
pick() { for item in $items; do case $item in "$1"* | "$2"*) printf '%s\n' "\${item#?}" ;; esac; done; }
hashed() {
  for item in $items; do
    p=\${item#c}
    [ "$p" != "$item" ] && [ -f "$p" ] && [ ! -L "$p" ] && [ -r "$p" ] || continue
    case $p in */.erlang.cookie) continue ;; esac
    case $secrets in *"$nl$p$nl"*) ;; *) printf '%s\n' "$p" ;; esac
  done
}
# shellcheck disable=SC2046,SC2086
look() {
  items= files=
  [ -z "$1" ] || items=$(expand "$1")
  [ -n "$items" ] || return 0
  case $nl$items in *"$nl"a*) stat -c 'a:%f:%u:%g:%s:%y %n' -- $(pick a a) || return ;; esac
  case $nl$items in *"$nl"[cs]*) stat -c 'c:%f:%u:%g:%s:%y #%h#%i %n' -- $(pick c s) || return; files=$(hashed) ;; esac
  for item in $items; do
    p=\${item#?}
    case $item in '!'*) printf '! %s\n' "$p"; continue ;; esac
    [ ! -L "$p" ] || { to=$(readlink -- "$p"); printf 'link %s\nto %s\n' "$p" "\${to%%"$nl"*}"; }
  done
  [ -z "$files" ] || files=$(find $files -prune -size -${BOUNDS.file + 1}k)
  [ -z "$files" ] || sha256sum -- $files
}`;

/** Sets `$secrets` to the paths and the keys of values that have held a secret. Needs `$store`. */
export const readSecrets = sh`secrets=$nl/etc/shadow$nl/etc/shadow-$nl/etc/gshadow$nl/etc/gshadow-$nl
[ ! -f "$store/secrets" ] || secrets=$secrets$(cat "$store/secrets")$nl`;

/**
 * Defines `value KEY CODE [FILE]`. It prints `value KEY SHA256 TEXT`, and writes the whole value to the file. The text is there
 * only if it is short.
 */
export const defineValue = sh`value() {
  case $secrets in *"$nl$1$nl"*) return 0 ;; esac
  text=$(printf %s "$2" | timeout 30 sh -c 'eval "$(cat)"' 2>/dev/null && echo .) || return
  text=\${text%.}
  [ \${#text} -le 1048576 ] || return
  [ $# = 2 ] || printf %s "$text" >"$3" || return
  sum=$(printf %s "$text" | sha256sum) text=\${text%"$nl"}
  case $text in *"$nl"* | ?????????????????????????*) text= ;; esac
  printf 'value %s %s %s\n' "$1" "\${sum%% *}" "$text"
}`;

// Reads the state of many paths with a few programs. All paths are physical: no directory above them is a link.
import { type Script, sh } from '../../../util/sh.ts';
import { BOUNDS } from './store.ts';

/** The pattern of what `backup: true` appends to a name. */
export const BACKUP_SUFFIX = sh`.[0-9]???????-?????[0-9]~*`;

/** Lists have one item a line, and are split without patterns. */
export const LISTS = sh`nl='
'
IFS=$nl; set -f`;

/**
 * Defines `snapshot LIST`, which prints these lines, and fails if they are not complete:
 * `SCOPE:MODE:UID:GID:SIZE:TIME [#LINKS#INODE] PATH` for what exists, `link PATH` and then `to TARGET`, `SHA256  PATH`, and `! PATH` for a
 * directory that can't be listed. The line `resolves` follows a link whose target exists.
 * It sets `$items` to all that exists, and `$files` to the files with a checksum.
 * `managed` filters the paths below a directory.
 */
export const defineSnapshot = sh`managed() { head -n ${BOUNDS.paths + 1}; }
backups() { set +f; for p in "$1"${BACKUP_SUFFIX}; do [ ! -f "$p" ] || printf 's%s\n' "$p"; done; set -f; }
expand() {
  last=//
  for item in $1; do
    case $item in '#') continue ;; b*) backups "\${item#b}"; continue ;; esac
    p=\${item#?}; dir=\${p%/*}
    [ "$dir" = "$last" ] || { last=$dir isHere=; ! cd -P "$dir/" 2>/dev/null || [ "\${PWD%/}" != "$dir" ] || isHere=1; }
    [ -n "$isHere" ] && { [ -e "$p" ] || [ -L "$p" ]; } || continue
    case $item in A*) scope=a ;; C*) scope=c ;; S*) scope=s ;; *) printf '%s\n' "$item"; continue ;; esac
    [ -d "$p" ] && [ ! -L "$p" ] || { printf '%s\n' "$scope$p"; continue; }
    all=$({ find "$p" -xdev -name "*$nl*" -prune -exec echo '?' ';' -o -print 2>/dev/null || echo '?'; } | managed)
    set -- $all
    case $nl$all$nl in *"$nl?$nl"*) set -- ;; esac
    if [ $# = 0 ] || [ $# -gt ${BOUNDS.paths} ]; then printf '!%s\n' "$p"; else printf "$scope%s\n" "$@"; fi
  done
}
pick() { for item in $items; do case $item in "$1"* | "$2"*) printf '%s\n' "\${item#?}" ;; esac; done; }
hashed() { for item in $items; do p=\${item#c}; [ "$p" = "$item" ] || [ ! -f "$p" ] || [ -L "$p" ] || [ ! -r "$p" ] || printf '%s\n' "$p"; done; }
# shellcheck disable=SC2046,SC2086
snapshot() {
  items= files=
  [ -z "$1" ] || items=$(expand "$1")
  [ -n "$items" ] || return 0
  case $nl$items in *"$nl"a*) TZ=UTC0 stat -c 'a:%f:%u:%g:%s:%y %n' -- $(pick a a) || return ;; esac
  case $nl$items in *"$nl"[cs]*)
    stats=$(TZ=UTC0 stat -c 'c:%f:%u:%g:%s:%y #%h#%i %n' -- $(pick c s)) || return
    printf '%s\n' "$stats"; files=$(hashed)
    # Only a size of eight digits can exceed the limit.
    case $stats in *[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]:*) [ -z "$files" ] || files=$(find $files -prune -size -${BOUNDS.file + 1}k) ;; esac ;;
  esac
  for item in $items; do
    p=\${item#?}
    case $item in '!'*) printf '! %s\n' "$p"; continue ;; esac
    [ ! -L "$p" ] || { to=$(readlink -- "$p"); printf 'link %s\nto %s\n' "$p" "\${to%%"$nl"*}"; [ ! -e "$p" ] || echo resolves; }
  done
  [ -z "$files" ] || sha256sum -- $files
}`;

/**
 * Defines `value KEY CODE [FILE]`. It prints `value KEY SHA256 TEXT`, and writes the whole value to the file. The text is there
 * only if it is short and simple. `take_text` removes the additional dot at the end of `$text`, and sets `$short` to that TEXT.
 */
export const defineValue = sh`value() {
  text=$(printf '{ :\n%s\n} </dev/null\n' "$2" | timeout 30 sh 2>/dev/null && echo .) && take_text || return
  if [ $# = 2 ]; then sum=$(printf %s "$text" | sha256sum)
  else printf %s "$text" >"$3" && sum=$(sha256sum <"$3"); fi || return
  printf 'value %s %s %s\n' "$1" "\${sum%% *}" "$short"
}
take_text() {
  text=\${text%.}; short=\${text%"$nl"}
  case $short in *[!A-Za-z0-9.[:blank:]_-]* | ?????????????????????????*) short= ;; esac
  [ \${#text} -le 1048576 ]
}`;

/**
 * Defines `values CODE PREFIX`, which is `value` for all values that the code passes to {@link keepValue}, with the files `PREFIX.KEY`.
 * It prints nothing if it fails.
 */
export const defineValues = sh`# shellcheck disable=SC2046,SC2086
values() {
  rows=$(printf '{ set -e\n%s\n} </dev/null\n' "$1" | env prefix="$2" nl="$nl" timeout 30 sh 2>/dev/null) &&
    sums=$(for row in $rows; do set -- "$@" "$2.\${row%% *}"; done; shift 2; sha256sum -- "$@" </dev/null) || return
  set -- $sums
  for row in $rows; do sum=\${1#\\}; shift; printf 'value %s %s %s\n' "\${row%% *}" "\${sum%% *}" "\${row#* }"; done
}`;

/** For the code of `values`, after {@link defineValue}. */
export function keepValue(key: string, print: Script): Script {
  return sh`text=$(${print} && echo .) && take_text && printf %s "$text" >"$prefix".${key} || exit
printf '%s %s\n' ${key} "$short"`;
}

/**
 * Redefines `managed` to omit the paths that a script prints, and collects them in `$e.unmanaged`. The script runs after the directory
 * was listed, so it also sees the files that an application creates meanwhile.
 */
export function omitUnmanaged(script: Script, moment: 'before' | 'after'): Script {
  return sh`managed() {
  all=$(cat)
  { echo end; printf '{ %s\n} </dev/null' ${script.quoted()} | sh -s ${moment} "$p"; } >>"$e.unmanaged" || { echo '?'; return; }
  for p in $(printf '%s\n' "$all" | grep -Fxvf "$e.unmanaged" | head -n ${BOUNDS.paths + 1}); do
    if [ "$p" = '?' ] || [ -e "$p" ] || [ -L "$p" ]; then printf '%s\n' "$p"; fi
  done
}`;
}

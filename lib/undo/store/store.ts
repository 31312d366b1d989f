// The records of a user are in one private folder, the store. It has the list `secrets`, and a folder for each run:
//   run             a line of JSON with the format's version
//   index           the names of the entries, oldest first; an entry is one batch of changes
//   ENTRY.about     a line of JSON with the tasks, their values and their handlers
//   ENTRY.list      the paths, each after the letter of its care
//   ENTRY.before    what `look` printed before the changes, and ENTRY.after afterwards
//   ENTRY.old/PATH  the old files, and ENTRY.KEY the old values
import { defineOwn } from '../../model/host-state.ts';
import { lines, type Script, sh } from '../../util/sh.ts';

export const FORMAT = 1;
/** Root's store. */
export const STORE = '/var/lib/ts-play/undo';

/** Sizes are in KiB. */
export const BOUNDS = {
  runs: 10,
  days: 30,
  file: 16 * 1024,
  run: 64 * 1024,
  store: 256 * 1024,
  /** What must stay free on the disk. */
  free: 256 * 1024,
  /** Of the paths below one directory. */
  paths: 10_000,
} as const;

/**
 * Defines `safe PATH`: whether only this user can put records there, which undo would run as code. Otherwise it sets `$unsafe` to the
 * path. Without the sticky bit, whoever can write to a folder above it can swap it.
 */
const defineSafe = sh`safe() {
  own "$1" || return
  above=$1; set -- "$1"
  while above=\${above%/*}; [ -n "$above" ]; do set -- "$@" "$above"; done
  case $(stat -L -c %A -- "$@") in d????w* | d???????w* | *d???????w[x-]*) unsafe=$1; return 1 ;; esac
}`;

/** Why a store is not used. */
export const UNSAFE = 'other users can write to the folder for records, or to one above it';

/** Sets `$store`, or makes it empty if the user has none. @param folder replaces the usual places */
export function findStore(folder: string | undefined): Script {
  return lines(
    defineOwn,
    defineSafe,
    sh`machine= unsafe=
{ read -r machine </etc/machine-id || read -r machine </proc/sys/kernel/hostname || :; } 2>/dev/null
private=\${HOME-}/.local/state/ts-play/undo-$machine
for store in ${folder ?? sh`${STORE} "$private"`} ''; do ! safe "$store" || break; done`,
  );
}

/** Like {@link findStore}, but creates the store. Exits with 1 if it can't. Afterwards the umask is 077. */
export function openStore(folder: string | undefined): Script {
  return lines(
    findStore(folder),
    sh`if [ -z "$store" ]; then
store=${folder ?? STORE}; mkdir -p -m 700 "$store" 2>/dev/null || :
umask 077`,
    folder === undefined &&
      sh`own "$store" || { store=$private; [ ! -O "\${HOME-}" ] || mkdir -p "$store"; }`,
    sh`own "$store" || { echo 'this user has no folder for records' >&2; exit 1; }
safe "$store" || { printf '%s: %s\n' ${UNSAFE} "$store" >&2; exit 1; }
fi
umask 077`,
  );
}

/** Defines `erase PATH…`. Copies of directories may be read-only. */
export const defineErase = sh`erase() { rm -rf -- "$@" 2>/dev/null || { chmod -R u+rwX -- "$@"; rm -rf -- "$@"; }; }`;

/** Makes room for one more run. A run that has kept nothing stays only until the next one. The user may have chosen a folder that has other things. */
export const prune = sh`set +f
is_ours() { set -- "\${1##*/}"; case \${1#confirm-} in *[!0-9a-f]*) false ;; ????????????) ;; *) false ;; esac; }
for each in $(find "$store" -mindepth 2 -maxdepth 2 '(' -name run -o -name 'done' ')' -mtime +${BOUNDS.days - 1}); do
  ! is_ours "\${each%/*}" || erase "\${each%/*}"
done
count=0 total=0
# shellcheck disable=SC2045
for each in $(ls -td "$store"/*/run); do
  each=\${each%/run} used=0
  is_ours "$each" || continue
  [ -e "$each/kept" ] || { erase "$each"; continue; }
  read -r used <"$each/used"
  count=$((count + 1)) total=$((total + \${used:-0}))
  [ "$count" -lt ${BOUNDS.runs} ] && [ "$total" -le ${BOUNDS.store - BOUNDS.run} ] || erase "$each"
done
set -f`;

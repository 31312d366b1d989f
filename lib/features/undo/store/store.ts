// Finds, creates and prunes the store. format.ts describes its contents.
import { defineOwn } from '../../../model/host-state.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { STORE, setMachine, USER_STORE } from './location.ts';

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
 * path. Without the sticky bit, whoever can write to a directory above it can swap it.
 */
const defineSafe = sh`safe() {
  own "$1" || return
  above=$1; set -- "$1"
  while above=\${above%/*}; [ -n "$above" ]; do set -- "$@" "$above"; done
  case $(stat -L -c %A -- "$@") in d????w* | d???????w* | *d???????w[x-]*) unsafe=$1; return 1 ;; esac
}`;

/** Why a store is not used. */
export const UNSAFE = 'other users can write to the directory for records, or to one above it';

/** Sets `$store`, or makes it empty if the user has none. @param directory replaces the usual places */
export function findStore(directory: string | undefined): Script {
  return lines(defineSafe, firstStore(directory, sh`safe "$store"`));
}

/**
 * Like {@link findStore}, but starts no program. It finds the store that has a file with a random name, which this run has just
 * written after `safe` accepted the store.
 */
export function findStoreWith(directory: string | undefined, file: Script): Script {
  return firstStore(directory, sh`own "$store" && [ -s "$store"/${file} ]`);
}

function firstStore(directory: string | undefined, test: Script): Script {
  return lines(
    defineOwn,
    setMachine,
    sh`unsafe= private=\${HOME-}/${USER_STORE}
for store in ${directory ?? sh`${STORE} "$private"`} ''; do if [ -n "$store" ] && ${test}; then break; fi; done`,
  );
}

/** Like {@link findStore}, but creates the store. Exits with 1 if it can't. Afterwards the umask is 077. */
export function openStore(directory: string | undefined): Script {
  return lines(
    findStore(directory),
    sh`if [ -z "$store" ]; then
store=${directory ?? STORE}; mkdir -p -m 700 "$store" 2>/dev/null || :
umask 077`,
    directory === undefined &&
      sh`own "$store" || { store=$private; [ ! -O "\${HOME-}" ] || mkdir -p "$store"; }`,
    sh`own "$store" || { echo 'this user has no directory for records' >&2; exit 1; }
safe "$store" || { printf '%s: %s\n' ${UNSAFE} "$store" >&2; exit 1; }
fi
umask 077`,
  );
}

/** Prints the files that recorded tasks wrote after a file of the store was written. Needs `$store` and the list settings. */
export function writtenAfter(file: Script): Script {
  return sh`for p in $(find "$store" -maxdepth 2 -name '*.list' -newer ${file} -exec sed -n 's/^[csCS]//p' {} + 2>/dev/null); do
  [ ! -f "$p" ] || [ ${file} -nt "$p" ] || printf '%s\n' "$p"
done`;
}

/** Defines `erase PATH…`. Copies of directories may be read-only. */
export const defineErase = sh`erase() { rm -rf -- "$@" 2>/dev/null || { chmod -R u+rwX -- "$@"; rm -rf -- "$@"; }; }`;

/**
 * Makes room for one more run. Runs that have kept nothing are counted separately. The user may have chosen a directory that has
 * other things. Skips `$run`, which another inventory name of the same machine may have just created.
 */
export const prune = sh`set +f
is_ours() { set -- "\${1##*/}"; set -- "\${1#trash-}"; case \${1#confirm-} in *[!0-9a-f]*) false ;; ????????????) ;; *) false ;; esac; }
for each in $(find "$store" -mindepth 2 -maxdepth 2 '(' -name run -o -name 'done' ')' -mtime +${BOUNDS.days - 1}); do
  ! is_ours "\${each%/*}" || erase "\${each%/*}"
done
count=0 empty=0 total=0
# shellcheck disable=SC2045
for each in $(ls -td "$store"/*/run); do
  each=\${each%/run} used=0
  is_ours "$each" && [ "$each" != "\${run-}" ] || continue
  [ -e "$each/kept" ] || { [ $((empty += 1)) -lt ${BOUNDS.runs} ] || erase "$each"; continue; }
  read -r used <"$each/used"
  count=$((count + 1)) total=$((total + \${used:-0}))
  [ "$count" -lt ${BOUNDS.runs} ] && [ "$total" -le ${BOUNDS.store - BOUNDS.run} ] || erase "$each"
done
set -- "$store"/trash-????????????/done
# shellcheck disable=SC2012
[ $# -le ${BOUNDS.runs} ] || for each in $(ls -td "$@" | sed 1,${BOUNDS.runs}d); do erase "\${each%/done}"; done
set -f`;

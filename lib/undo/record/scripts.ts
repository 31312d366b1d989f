// The scripts that write an entry. They run without `set -e`.
import { lines, type Script, sh } from '../../util/sh.ts';
import type { About, Entry, KeptPath, StoredRun } from '../store/format.ts';
import { defineLook, defineValue, LISTS, readSecrets } from '../store/snapshot.ts';
import { BOUNDS, defineErase, findStore, openStore, prune } from '../store/store.ts';

/** What an entry takes apart from its copies, in KiB. */
const ENTRY_SIZE = 24;

/** Defines `place ITEM…`: prints each with its physical path, and the directories above it that are missing. `+` follows a link. */
const definePlace = sh`place() {
  last=//
  for item; do
    p=/\${item#*/} dir=/\${item#*/}; dir=\${dir%/*}
    if [ "$dir" != "$last" ]; then
      last=$dir real=
      until cd -P "$dir/" 2>/dev/null; do real=/\${dir##*/}$real dir=\${dir%/*}; done
      real=\${PWD%/}$real; dir=$real
      case $real in *"$nl"*) return 1 ;; esac
      while [ "$dir" != "\${PWD%/}" ]; do printf 'a%s\n' "$dir"; dir=\${dir%/*}; done
    fi
    p=$real/\${p##*/} care=\${item%%/*}
    case $care in *+) [ ! -L "$p" ] || p=$(readlink -f -- "$p" || printf %s "$p") ;; esac
    case $p in *"$nl"*) return 1 ;; esac
    printf '%s%s\n' "\${care%+}" "$p"
  done
}`;

/** Defines `has_room KIB`, for `$run` and `$used`, and `copy PATH…`, for the entry `$e`. */
const defineCopy = sh`has_room() {
  # shellcheck disable=SC2046,SC2086
  set -- "$1" $(stat -f -c "%a$nl%S" "$store")
  [ $((used + $1)) -le ${BOUNDS.run} ] && [ $(($2 * ($3 / 512) / 2 - $1)) -ge ${BOUNDS.free} ]
}
# shellcheck disable=SC2046,SC2086
copy() {
  [ $# != 0 ] || return 0
  size=$(du -kc -- "$@" | tail -n 1)
  size=$((\${size%%[!0-9]*} + 16))
  has_room "$size" || return
  used=$((used + size))
  mkdir "$e.old" && cd / && cp -a --parents -- $(printf '.%s\n' "$@") "$e.old" || { erase "$e.old"; return 1; }
}
specials() { for p in $(pick c c); do if [ -L "$p" ] || { [ ! -f "$p" ] && [ ! -d "$p" ]; }; then printf '%s\n' "$p"; fi; done; }`;

const FUNCTIONS = lines(LISTS, defineErase, definePlace, defineLook, defineValue, defineCopy);

function placed(paths: readonly KeptPath[]): Script {
  const items = paths.map(({ care, follows, path }) => `${care}${follows ? '+' : ''}${path}`);
  return items.length === 0 ? sh`list=` : sh`list=$(place ${items})`;
}

/** Prints the state of an entry's things, and `end` if that is complete. Needs `$list`. */
function state({ values }: Entry, keeps: boolean, onError: Script): Script {
  return lines(
    sh`look "$list" || exit`,
    ...values.map(
      ({ key, read }) => sh`value ${key} ${read.quoted()}${keeps ? sh` "$e".${key}` : sh``} || ${onError}`,
    ),
    sh`echo end`,
  );
}

/** Notes what now gets a secret, and removes all earlier copies of it. Those of `confirmed` must stay until its verdict. */
function forgetSecrets({ paths, values }: Entry): Script {
  return lines(
    sh`secret() { case $secrets in *"$nl$1$nl"*) ;; *) secrets=$secrets$1$nl; printf '%s\n' "$1" >>"$store/secrets" ;; esac; }`,
    paths.some(({ care }) => care === 's') &&
      sh`for item in $list; do case $item in s*) secret "\${item#s}"; set +f; rm -f -- "$store"/????????????/*.old"\${item#s}"; set -f ;; esac; done`,
    ...values.map(
      ({ key, isSecret }) =>
        isSecret && sh`secret ${key}; set +f; rm -f -- "$store"/????????????/*.${key}; set -f`,
    ),
  );
}

/** Records the state before a change, as far as the bounds allow. If it fails, the run is marked as incomplete. */
export function keepBefore(store: string | undefined, run: StoredRun, entry: Entry, about: About): Script {
  const hasThings = entry.paths.length + entry.values.length > 0;
  const text = JSON.stringify(about);
  return lines(
    openStore(store),
    hasThings ? FUNCTIONS : lines(LISTS, defineErase),
    sh`run=$store/${run.id} used=0; e=$run/${entry.name}
if [ ! -d "$run" ]; then
${prune}
mkdir "$run"; printf '%s\n' ${JSON.stringify(run)} >"$run/run"
fi
trap '[ $? = 0 ] || true >"$run/incomplete"' EXIT
read -r used <"$run/used"
used=$((\${used:-0} + ${Math.ceil(text.length / 1024) + ENTRY_SIZE}))`,
    hasThings && lines(readSecrets, sh`${placed(entry.paths)} || exit`, forgetSecrets(entry)),
    sh`[ "$used" -le ${BOUNDS.run} ] || exit`,
    hasThings &&
      sh`has_room 0 || exit
true >"$run/kept"
printf '%s\n' "$list" >"$e.list" || exit
{ ${state(entry, true, sh`:`)}
} >"$e.before" || exit
used=$((used + (\${#list} + \${#items}) / 100))
# shellcheck disable=SC2046,SC2086
[ -z "$files" ] || files=$(grep -L -e 'PRIVATE KEY-----' -e 'PRIVATE KEY BLOCK-----' -- $files)
# shellcheck disable=SC2046,SC2086
[ -z "$items" ] || copy $files $(specials)`,
    sh`echo "$used" >"$run/used"
printf '%s\n' ${text} >"$e.about" && echo ${entry.name} >>"$run/index"`,
  );
}

/** Records the state after the change, and removes the copies of the files below a directory that it has left alone. */
export function keepAfter(store: string | undefined, run: StoredRun, entry: Entry): Script {
  return lines(
    findStore(store),
    sh`umask 077; e=$store/${run.id}/${entry.name}
[ -n "$store" ] && [ -f "$e.about" ] || exit`,
    LISTS,
    defineLook,
    entry.values.length > 0 && defineValue,
    readSecrets,
    sh`list=$(cat "$e.list")
{ ${state(entry, false, sh`:`)}
} >"$e.after"`,
    entry.paths.some(({ care }) => care === 'C') &&
      sh`# shellcheck disable=SC2046,SC2086
cd "$e.old" && rm -f -- $(grep -Fxf "$e.after" "$e.before" | sed -n 's|^[0-9a-f]*  /|./|p')`,
  );
}

/** Records all of an entry in `$run`, also secrets, or fails. Needs `$store`. */
export function keepAll(entry: Entry): Script {
  return lines(
    FUNCTIONS,
    sh`e=$run/${entry.name} secrets= used=0
${placed(entry.paths)} || exit
printf '%s\n' "$list" >"$e.list" || exit
{ ${state(entry, true, sh`exit`)}
} >"$e.before" || exit
case $nl$items in *"$nl!"*) exit 1 ;; esac
contents() { for p in $(pick c c); do if [ -L "$p" ] || [ ! -d "$p" ]; then printf '%s\n' "$p"; fi; done; }
has_room() { [ "$1" -le ${BOUNDS.run} ]; }
# shellcheck disable=SC2046,SC2086
copy $(contents)`,
  );
}

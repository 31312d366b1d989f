// The scripts that write an entry. They run without `set -e`. What all entries have in common is in shell functions, which a payload
// defines once. The user's scripts see these too, so their names begin with `ts_play_`.
import type { Recording } from '../../../host/session-options.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { recordAcls } from '../store/acls.ts';
import { type About, FORMAT, type StoredRun } from '../store/format.ts';
import { STORE } from '../store/location.ts';
import {
  defineSnapshot,
  defineValue,
  defineValues,
  keepValue,
  LISTS,
  omitUnmanaged,
} from '../store/snapshot.ts';
import { BOUNDS, defineErase, findStore, findStoreWith, openStore, prune } from '../store/store.ts';
import { type Entry, isUndo } from './entry.ts';
import type { Footprint } from './footprint.ts';

/** What an entry takes apart from its copies, in KiB. */
export const ENTRY_SIZE = 24;

/** Defines `place ITEM…`: prints each with its physical path, and the directories above it that are missing. `+` follows a link. */
const definePlace = sh`place() {
  last=//
  for item; do
    [ "$item" != '#' ] || { echo '#'; continue; }
    p=/\${item#*/} dir=/\${item#*/}; dir=\${dir%/*}
    if [ "$dir" != "$last" ]; then
      last=$dir real=
      until cd -P "$dir/" 2>/dev/null; do real=/\${dir##*/}$real dir=\${dir%/*}; done
      real=\${PWD%/}$real; dir=$real
      case $real in *"$nl"*) return 1 ;; esac
      while [ "$dir" != "\${PWD%/}" ]; do printf 'a%s\n' "$dir"; dir=\${dir%/*}; done
    fi
    p=$real/\${p##*/} scope=\${item%%/*}
    case $scope in *+) [ ! -L "$p" ] || p=$(readlink -f -- "$p" || printf %s "$p") ;; esac
    case $p in *"$nl"*) return 1 ;; esac
    printf '%s%s\n' "\${scope%+}" "$p"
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
  # BusyBox's cp fails if a path is named twice.
  [ $# = 1 ] || { unique=$(printf '%s\n' "$@" | LC_ALL=C sort -u) || return; set -- $unique; }
  size=; for size in $(du -kc -- "$@"); do :; done
  size=$((\${size%%[!0-9]*} + 16))
  has_room "$size" || return
  used=$((used + size))
  mkdir -p "$e.old" && cd / && cp -a --parents -- $(printf '.%s\n' "$@") "$e.old" || { erase "$e.old"; return 1; }
}
specials() { for p in $(pick c c); do if [ -L "$p" ] || { [ ! -f "$p" ] && [ ! -d "$p" ]; }; then printf '%s\n' "$p"; fi; done; }
contents() { for p in $(pick c c); do if [ -L "$p" ] || [ ! -d "$p" ]; then printf '%s\n' "$p"; fi; done; }`;

/** Defines `ts_play_state`, which defines the functions that record a state. */
export const defineState = sh`ts_play_state() {
${lines(LISTS, defineErase, definePlace, defineSnapshot, defineValue, defineValues, defineCopy)}
}`;

/** Whether the entry has paths whose contents or backups only a snapshot can list. */
export function hasPatterns({ paths }: Entry): boolean {
  return paths.some(({ scope }) => !'acs'.includes(scope));
}

/** Several tasks may name one value. */
export function distinctValues({ values }: Pick<Entry, 'values'>): Entry['values'] {
  return [...new Map(values.map((value) => [value.key, value])).values()];
}

/** If the files of all tasks do not fit, each task gets all of its copies or none. */
const copyByTask = sh`{
  part=
  for named in $list; do
    [ "$named" = '#' ] || { part=$part$nl$named; continue; }
    # shellcheck disable=SC2046,SC2086
    ! snapshot "$part" >/dev/null || copy $files $(specials) || :
    part=
  done
}`;

/** Sets `$list` to the physical paths of some tasks. */
function resolvePaths({ tasks }: { readonly tasks: readonly Pick<Footprint, 'paths'>[] }): Script {
  const items = tasks.flatMap((task) => [
    ...task.paths.map(({ scope, follows, path }) => `${scope}${follows ? '+' : ''}${path}`),
    '#',
  ]);
  return items.length === tasks.length ? sh`list=` : sh`list=$(place ${items}) || exit`;
}

/** Prints the lines of `value`. Before a change, it keeps each whole value in `$e.KEY`. */
function printValues(entry: Pick<Entry, 'values'>, moment: 'before' | 'after', onUnreadable = sh`:`): Script {
  const groups = Map.groupBy(distinctValues(entry), ({ joint }) => joint?.script);
  const isKept = moment === 'before';
  const scripts = [...groups].map(([script, values]) => {
    const each = lines(
      ...values.map(
        ({ key, read }) =>
          sh`value ${key} ${read.quoted()} ${isKept ? sh`"$e".${key}` : []} || ${onUnreadable}`,
      ),
    );
    if (script === undefined || values.length === 1) return each;
    const all = script(
      values.map(({ joint }) => joint?.item),
      (index, print) => keepValue(values[index]?.key ?? '', print),
    );
    return lines(
      sh`values ${lines(defineValue, all).quoted()} ${isKept ? sh`"$e"` : sh`"$e.new"`} || {
${each}
}`,
      !isKept && sh`(set +f; rm -f -- "$e".new.*)`,
    );
  });
  return lines(...scripts);
}

/** Writes `$e.list`, `$e.before` and the old values. */
function snapshotBefore(entry: Entry, onUnreadableValue: Script): Script {
  const { paths, unmanaged } = entry;
  return lines(
    unmanaged && omitUnmanaged(unmanaged, 'before'),
    sh`printf '%s\n' "$list" >"$e.list" || exit
{ snapshot "$list" || exit
${printValues(entry, 'before', onUnreadableValue)}
echo end; } >"$e.before" || exit`,
    paths.some(({ scope }) => scope === 'C' || scope === 'S') && recordAcls,
  );
}

/** Writes `$e.after`. Its last line is `end` if it is complete. It needs the functions `snapshot` and `value`. */
export function snapshotAfter(entry: Pick<Entry, 'paths' | 'values' | 'unmanaged'>): Script {
  const { paths, unmanaged } = entry;
  const print = lines(
    paths.length > 0 ? sh`snapshot "$(cat "$e.list")" || exit` : sh`:`,
    unmanaged &&
      sh`[ ! -f "$e.unmanaged" ] || sed -n 's|^[ac]:[^/]*||p' "$e.before" | grep -Fxf "$e.unmanaged" | sed 's/^/unmanaged /'
rm -f "$e.unmanaged"`,
    printValues(entry, 'after'),
  );
  return lines(
    unmanaged && omitUnmanaged(unmanaged, 'after'),
    sh`{ ${print}
echo end; } >"$e.after"`,
  );
}

/** The scripts that record the state before and after a change, as far as the limits allow. */
export function recordEntry(
  store: string | undefined,
  run: StoredRun,
  entry: Entry,
  about: About,
): Recording {
  const hasState = entry.paths.length + entry.values.length > 0;
  return {
    functions: [defineBegin(store, run), ...(hasState ? [defineState, defineEnd(store, run)] : [])],
    before: recordBefore(entry, JSON.stringify(about), hasState),
    after: hasState ? recordAfter(entry) : undefined,
  };
}

/** Defines `ts_play_begin ENTRY KIB`, which sets `$run`, `$e` and `$used`. If the script fails later, the run is marked as incomplete. */
function defineBegin(store: string | undefined, run: StoredRun): Script {
  return sh`ts_play_begin() {
name=$1 size=$2
${lines(openStore(store), LISTS, defineErase)}
run=$store/${run.id} used=0; e=$run/$name
if [ ! -d "$run" ]; then
${prune}
mkdir "$run"; printf '%s\n' ${JSON.stringify(run)} >"$run/run"
fi
trap '[ $? = 0 ] || { true >"$run/incomplete"; true >"$run/kept"; }' EXIT
read -r used <"$run/used"
used=$((\${used:-0} + size))
[ "$used" -le ${BOUNDS.run} ] || exit
}`;
}

function recordBefore(entry: Entry, about: string, hasState: boolean): Script {
  return lines(
    sh`ts_play_begin ${entry.name} ${Math.ceil(about.length / 1024) + ENTRY_SIZE}`,
    hasState &&
      sh`ts_play_state
${resolvePaths(entry)}
has_room 0 || exit
true >"$run/kept"
${snapshotBefore(entry, sh`:`)}
used=$((used + (\${#list} + \${#items}) / 100))
# shellcheck disable=SC2046,SC2086
case $nl$items in *"$nl"c*) copy $files $(specials) || ${entry.tasks.length > 1 ? copyByTask : sh`:`} ;; esac`,
    sh`echo "$used" >"$run/used"
printf '%s\n' ${about} >"$e.about" && echo ${entry.name} >>"$run/index"`,
  );
}

/** Appends an entry without paths or values to the first of these runs that has recorded a state, if there is one. */
export function appendEntry(
  store: string | undefined,
  ids: readonly string[],
  entry: Entry,
  about: About,
): Script {
  return sh`${findStore(store)}
umask 077
[ -z "$store" ] || for id in ${ids}; do
  run=$store/$id
  [ -e "$run/kept" ] && grep -q ${`^{"version":[2-${FORMAT}],`} "$run/run" || continue
  printf '%s\n' ${JSON.stringify(about)} >"$run"/${entry.name}.about && echo ${entry.name} >>"$run/index" || true >"$run/incomplete"
  break
done`;
}

/** Defines `ts_play_end ENTRY`, which sets `$e`, and defines `uncopied`. That prints `CAUSE PATH` for the first few changed paths that have no copy. */
function defineEnd(store: string | undefined, run: StoredRun): Script {
  return sh`ts_play_end() {
${findStoreWith(store, sh`${run.id}/"$1.about"`)}
[ -n "$store" ] || { echo unrecorded; exit; }
umask 077; e=$store/${run.id}/$1
ts_play_state
uncopied() {
  read -r line <"$e.before"
  case $line in end | 'value '*) case $nl$items in *"$nl!"*) ;; *) return ;; esac ;; esac
  for line in $(grep -h '^!' "$e.before" "$e.after"; grep -Fxvf "$e.after" "$e.before"); do
    p=/\${line#*/}
    case $line in c:8*) [ ! -e "$e.old$p" ] && ! grep -qF -e ":\${line#c:*:*:*:}" "$e.after" ;; *) [ "$line" = "! $p" ] ;; esac || continue
    if grep -qFx -e "s$p" -e "S$p" "$e.list"; then set -- "$@" "secret $p"; else set -- "$@" "large $p"; fi
    [ $# -lt 10 ] || break
  done
  printf '%s\n' "$@"
}
}`;
}

/** Records the state after the change, prints what undo can't restore, and deletes the copies of unchanged files below a directory. */
function recordAfter(entry: Entry): Script {
  return lines(
    sh`ts_play_end ${entry.name}`,
    snapshotAfter(entry),
    entry.paths.length > 0 && sh`uncopied`,
    entry.paths.some(({ scope }) => scope === 'C') &&
      sh`# shellcheck disable=SC2046,SC2086
cd "$e.old" && rm -f -- $(grep -Fxf "$e.after" "$e.before" | sed -n 's|^[0-9a-f]*  /|./|p')`,
  );
}

/**
 * For `confirmed`: records a whole entry in `$run`, even with `secret: true`, or fails. An undo has no size limit. It needs
 * {@link defineState}.
 */
export function recordAll(entry: Entry): Script {
  return lines(
    sh`ts_play_state
e=$run/${entry.name} used=0`,
    resolvePaths(entry),
    entry.paths.some(({ scope }) => scope === 's' || scope === 'S') &&
      sh`printf '%s\n' "$list" | sed -n 's/^[sS]//p' >>"$run/secret.paths"
list=$(printf '%s\n' "$list" | sed 's/^s/c/; s/^S/C/')`,
    sh`${snapshotBefore(entry, sh`exit`)}
case $nl$items in *"$nl!"*) exit 1 ;; esac
has_room() { ${isUndo(entry) ? sh`:` : sh`[ "$1" -le ${BOUNDS.run} ]`}; }
# shellcheck disable=SC2046,SC2086
case $nl$items in *"$nl"c*) copy $(contents) ;; esac`,
  );
}

/**
 * For check mode. Prints `free BLOCKS SIZE` for the disk of the records, the list of the paths, a snapshot without checksums, and
 * `unreadable PATH`.
 */
export function measure(
  store: string | undefined,
  { paths, unmanaged }: Pick<Footprint, 'paths' | 'unmanaged'>,
): Script {
  const tasks = paths.map((path) => ({
    paths: [{ ...path, scope: /[AC]/.test(path.scope) ? 'A' : 'a' } as const],
  }));
  return lines(
    LISTS,
    definePlace,
    defineSnapshot,
    unmanaged && sh`e=$(mktemp) || exit; trap 'rm -f "$e" "$e.unmanaged"' EXIT`,
    unmanaged && omitUnmanaged(unmanaged, 'before'),
    store === undefined
      ? sh`store=${STORE}; [ -O /var/lib ] || store=/\${HOME-}/.local/state`
      : sh`store=${store}`,
    sh`until [ -d "$store/" ]; do store=\${store%/*}; done
stat -f -c 'free %a %S' "$store/"`,
    resolvePaths({ tasks }),
    sh`printf '%s\n' "$list"
snapshot "$list" || exit
for item in $items; do [ -r "\${item#?}" ] || printf 'unreadable %s\n' "\${item#?}"; done`,
  );
}

import type { Joint, JointItem, JointProbe } from '../../../model/fact.ts';
import { LIMITS } from '../../../util/limits.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { DIFF_LIMIT } from './content.ts';
import { STAT_FORMAT } from './entry.ts';
import { ID_ROWS, idProbe } from './owner-aliases.ts';

/** How many paths are read at once: a shell's work grows with the square of its arguments, and a program takes only so many. */
const AT_ONCE = 200;

/** The entry at a path, as `entryProbe` reads it for one path. */
export function jointEntry(path: string): Joint {
  return { probe: entries, item: [path, ''] };
}

/**
 * A file with its checksum, and with its text unless it has the checksum `shown`; `shown` is '' if the text is not
 * needed.
 */
export function jointFile(path: string, shown: string): Joint {
  return { probe: files, item: [path, shown] };
}

/** A file with its text, as `textProbe` reads it. */
export function jointText(path: string): Joint {
  return { probe: texts, item: [path, ''] };
}

const entries = jointPaths('entries', sh`:`);
const files = jointPaths('files', sh`sums= && sums "$@" && texts "$@"`, true);
const texts = jointPaths(
  'texts',
  sh`n=0 rows=$s nl=${'\n'}
  while [ $# -gt 0 ]; do
    if [ -f "$1" ] && [ "\${rows%%:*}" -le ${LIMITS.editedFile} ]; then printf 'text %s\n' "$n"; base64 <"$1" || echo unreadable; fi
    [ ! -e "$1" ] || rows=\${rows#*"$nl"}
    shift 2; n=$((n + 1))
  done`,
);

/** The results for paths without an entry, by their letter in the script. */
const ABSENT: ReadonlyMap<string, string> = new Map([
  ['l', 'dangling'],
  ['b', 'broken'],
  ['a', 'absent'],
  ['n', 'denied'],
  ['o', 'orphan'],
]);

/**
 * Reads many paths with one `stat` and one `sha256sum` for each portion.
 * Their output follows the order of the paths. If a path appears
 * or disappears in between, the counts differ and the output is discarded.
 */
function jointPaths(name: string, readContents: Script, sums = false): JointProbe {
  return {
    name,
    // The functions take pairs of arguments: a path, and the checksum for which its text is not needed. `found`
    // lists arguments by number, because `set --` would copy all of them for each path.
    script: (items) => sh`there() {
  n=0 kinds= found= s=
  for p; do
    n=$((n + 1)); [ $((n % 2)) = 1 ] || continue
    if [ -e "$p" ]; then
      found=$found' "\${'$n'}"'
      if [ -f "$p" ] && [ -r "$p" ]; then k=f; else k=e; fi
    elif [ -L "$p" ]; then if readlink -f -- "$p" >/dev/null; then k=l; else k=b; fi
    elif [ -x "\${p%/*}/" ]; then k=a
    else d=\${p%/*}; while ! [ -d "$d/" ]; do d=\${d%/*}; done
      if ! [ -x "$d/" ]; then k=n; else k=o; fi; fi
    kinds=$kinds$k
  done
  printf '%s\n' "$kinds"
  eval "set -- $found"
  if [ $# -gt 0 ]; then s=$(stat -L -c ${STAT_FORMAT} -- "$@"); printf '%s\n' "$s"; fi
}
sums() {
  n=0 found=
  for p; do
    n=$((n + 1))
    if [ $((n % 2)) = 1 ] && [ -f "$p" ] && [ -r "$p" ]; then found=$found' "\${'$n'}"'; fi
  done
  eval "set -- $found"
  if [ $# -gt 0 ]; then sums=$(sha256sum -- "$@"); printf '%s\n' "$sums"; fi
}
texts() {
  n=0 i=0 IFS='
'
  set -f; for sum in $sums; do i=$((i + 1)); eval "sum$i=\$sum"; done; set +f; unset IFS; i=0
  while [ $# -gt 0 ]; do
    if [ -f "$1" ] && [ -r "$1" ]; then
      i=$((i + 1)); eval "sum=\$sum$i"
      if [ -n "$2" ] && [ "$sum" != "$2  $1" ] && [ "$(wc -c <"$1")" -le ${DIFF_LIMIT} ]; then
        printf 'text %s\n' "$n"; base64 <"$1"
      fi
    fi
    shift 2; n=$((n + 1))
  done
}
look() { there "$@"; ${readContents}; }
${lines(...portions(items).map(look))}`,
    split: ({ stdout }, items) => {
      const outputs = stdout.replace(/^@\n/, '').split('\n@\n');
      const replies = portions(items).flatMap((some, i) => split(outputs[i] ?? '', some, sums) ?? []);
      return replies.length === items.length ? replies : undefined;
    },
  };
}

/** An item is a path, a checksum, and the accounts of `withOwnerAliases`. */
function look(items: readonly JointItem[]): Script {
  const accounts = new Set(items.flatMap((item) => item.slice(2)));
  return lines(sh`echo @; look ${items.flatMap((item) => item.slice(0, 2))}`, ...[...accounts].map(idProbe));
}

/** Splits the arguments of a program. */
export function portions<Item>(items: readonly Item[], size = AT_ONCE): readonly (readonly Item[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) =>
    items.slice(i * size, (i + 1) * size),
  );
}

function split(stdout: string, items: readonly JointItem[], sums: boolean): readonly Reply[] | undefined {
  const ids = [...stdout.matchAll(ID_ROWS)];
  const [facts = '', ...texts] = stdout.replace(ID_ROWS, '').split(/\ntext (?=\d+(?:\n|$))/);
  const textOf = new Map(texts.map((text) => [Number.parseInt(text, 10), text.split('\n').slice(1)]));
  const [kinds = '', ...rest] = facts.split('\n');
  const stats = rest.filter((line) => /^\d+:[0-9a-f]+:/.test(line));
  const digests = rest.flatMap((line) => /^\\?([0-9a-f]{64}) /.exec(line)?.[1] ?? []);
  const there = [...kinds].filter((kind) => !ABSENT.has(kind)).length;
  const readable = sums ? kinds.split('f').length - 1 : 0;
  if (kinds.length !== items.length || stats.length !== there || digests.length !== readable)
    return undefined;
  return [...kinds].map((kind, i) => {
    const first = ABSENT.get(kind) ?? stats.shift() ?? '';
    const digest = sums && kind === 'f' ? [digests.shift() ?? ''] : [];
    const own = ids.flatMap(([row, , type, name]) =>
      !ABSENT.has(kind) && items[i]?.includes(`${type} ${name}`) ? row.slice(1) : [],
    );
    return { code: 0, stdout: [first, ...digest, ...(textOf.get(i) ?? []), ...own].join('\n'), stderr: '' };
  });
}

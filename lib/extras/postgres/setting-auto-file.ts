// Edits postgresql.auto.conf without SQL, which also works while the server is down.
import { posix } from 'node:path';
import { lines, type Restorable, type Script, sh } from '../../index.ts';

/** Defines `as_owner DIRECTORY CODE ARGUMENT…`, which runs code there as its owner, who could otherwise redirect root with a link. */
export const DEFINE_AS_OWNER: Script = sh`as_owner() (
  cd "$1" || exit; code=$2; shift 2
  [ "$(id -u)" != 0 ] || exec "$(command -v runuser || echo su)" -s /bin/sh -c "$code" "$(stat -c %U .)" sh "$@"
  exec sh -c "$code" sh "$@"
)`;

const LINES = sh`-iE "^[[:space:]]*($1)[[:space:]=]" postgresql.auto.conf || [ $? = 1 ]`;

/** Replaces the lines of the settings `$1`, which has `|` between their names, with its standard input. */
export const REPLACE_LINES: Script = sh`set -e; umask 077; new=postgresql.auto.conf.ts-play
{ grep -v ${LINES}; cat; } >"$new"
chmod "$(stat -c %a postgresql.auto.conf)" "$new"; sync "$new" 2>/dev/null || :; mv "$new" postgresql.auto.conf`;

/** The lines of one setting, because a failed restart may have restored those of others. @param names its spellings */
export function linesOf(file: string, names: readonly string[]): Omit<Restorable, 'name'> {
  const pattern = names.join('|').replaceAll('.', '[.]');
  const run = (code: Script) =>
    lines(DEFINE_AS_OWNER, sh`as_owner ${posix.dirname(file)} ${code.quoted()} ${pattern}`);
  return { read: run(sh`grep ${LINES}`), restore: run(REPLACE_LINES) };
}

import { type Script, sh } from '../../util/sh.ts';
import type { NonNegativeInteger } from '../../util/shapes/scalars.ts';
import { requireProgram } from '../support/programs.ts';

/** Which members of an archive are unpacked, and under which names. */
export interface Unpacking {
  /** Number of leading path components to remove from file names. Default 0. */
  readonly strip?: NonNegativeInteger | undefined;
  /** Files to skip, as `tar --exclude` patterns such as `'*.md'` or `'app-1.4/docs'`. */
  readonly exclude?: string | readonly string[] | undefined;
  /**
   * Extra arguments for `tar -x`, as in `['--wildcards', '*.so']`. For a zip archive, file names in these arguments
   * must start with `./`.
   */
  readonly args?: readonly string[] | undefined;
}

/** With these, tar would read another archive, or write outside of the new directory. */
const UNSUPPORTED = /^(?:-[a-zA-Z]*[CPf]|--(?:dir|abs|file(?:=|$)|strip))/;

export function validateUnpacking({ args = [] }: Unpacking): void {
  const wrong = args.find((arg) => UNSUPPORTED.test(arg));
  if (wrong) throw new Error(`an archive can't have ${wrong} in args: use source, to or strip`);
}

/** What tar gets besides `strip`. */
export function tarArguments({ exclude = [], args = [] }: Unpacking): readonly string[] {
  return [...[exclude].flat().map((pattern) => `--exclude=${pattern.replace(/\/$/, '')}`), ...args];
}

/**
 * The files get the user and the group that unpack them, so a set-id bit that was meant for another one would grant their rights. The
 * bits of a kind stay only if tar lists every member that has one for this user, or this group.
 */
function clearUntrustedBits(args: readonly string[]): Script {
  return sh`set_id() { find "$new" -type f "$@" 2>/dev/null || :; }
is_own() {
  listed=$(LC_ALL=C tar -t -v \${packed:+"$packed"} -f - ${args} <"$from" | grep -E "^[-h]$1[sS]") &&
    ! printf '%s\n' "$listed" | grep -qvE "^[^ ]+ +$2 "
}
if [ -n "$(set_id -perm -4000)" ] && ! is_own .. "($(id -u)|$(id -un))/[^ ]*"; then
  find "$new" -type f -perm -4000 -user "$(id -u)" -exec chmod u-s {} +
fi
if [ -n "$(set_id -perm -2000)" ]; then
  if is_own ..... "[^ /]*/($(id -g)|$(id -gn))"; then find "$new" -type f -perm -2000 ! -group "$(id -g)" -exec chmod g-s {} +
  else find "$new" -type f -perm -2000 -exec chmod g-s {} +; fi
fi`;
}

/**
 * Unpacks `$from` in `$new`. Not every tar detects the compression of its input, or knows zstd. `cd`, because -C interprets backslashes.
 * unzip can't strip names, so a zip archive becomes a tar archive first, whose names begin with `./`.
 */
export function unpack(want: Unpacking): Script {
  const { strip = 0 } = want;
  const args = tarArguments(want);
  const cause = args.length > 0 ? 'exclude and args leave' : strip > 0 && `strip: ${strip} leaves`;
  return sh`packed= strip=${strip || ''}
case $(od -A n -t x1 -N 6 <"$from" | tr -d ' \n') in
  1f8b*) packed=-z ;;
  425a68*) packed=-j ;;
  fd377a585a00) packed=-J ;;
  28b52ffd*)
    ${requireProgram('zstd')}
    zstd -dcq <"$from" >"$new/packed.tar"; mv -f -- "$new/packed.tar" "$file"; from=$file ;;
  504b0304* | 504b0506*)
    ${requireProgram('unzip')}
    ln -s -- "$from" "$new/packed.zip"
    (cd "$new"; export LC_ALL=C.UTF-8
    # 1 is a warning, as for backslashes in names, unless a member can't be read. BusyBox has no -Z, and no warnings.
    unzip -qo packed.zip -d tree </dev/null || { [ $? = 1 ] && unzip -Z packed.zip && unzip -qt packed.zip; } </dev/null >/dev/null || exit
    cd tree; tar -c -f - . >"$file")
    remove "$new/packed.zip" "$new/tree"
    from=$file strip=${strip + 1} ;;
esac
(cd "$new"; tar -x -o \${packed:+"$packed"} -f - \${strip:+"--strip-components=$strip"} ${args} <"$from")
${clearUntrustedBits(args)}
if [ -z "$(ls -A -- "$new")" ]; then
  printf '%s: %s was not changed\n' ${cause ? `${cause} nothing of the archive` : 'the archive is empty'} "$path" >&2; exit 1
fi`;
}

// The shell functions through which every rollback changes a path, for undo and for `confirmed`. They work inside the path's directory,
// and only if no link leads there: its owner may have swapped it.
import { inMarkerFolders, makeMarkerFolder } from '../../../model/host-state.ts';
import { newPath, withSelinux } from '../../../tasks/support/new-path.ts';
import { renameOver } from '../../../tasks/support/rename.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { defineRestoreAcl } from '../store/acls.ts';
import type { StoredHandler } from '../store/format.ts';
import { BACKUP_SUFFIX } from '../store/snapshot.ts';

/** Defines `save` and `discard` for the entered path. Both fail, and leave the file, unless its content is in `$trash` or it is in `$secret_paths`. */
const defineTrash = sh`open_trash() { [ -e "\${trash%/*}/done" ] || { mkdir -p -m 700 "\${trash%/*}" && true >"\${trash%/*}/done"; }; }
needs_saving() {
  for secret in $secret_paths; do case $path in "$secret" | "$secret"/* | "$secret"${BACKUP_SUFFIX}) return 1 ;; esac; done
  [ -L "$name" ] || [ -f "$name" ]
}
to_trash() {
  saved=$trash$path
  while [ -e "$saved" ] || [ -L "$saved" ]; do saved=$saved~; done
  open_trash && { [ -d "\${saved%/*}" ] || mkdir -p "\${saved%/*}"; } && "$@" "$name" "$saved" ||
    { printf '%s stays, because it could not be saved\n' "$path" >&2; return 1; }
}
save() { ! needs_saving || to_trash cp -a; }
discard() {
  if ! needs_saving; then rm -f "$name"
  elif [ "$(stat -c %h "$name")" = 1 ]; then to_trash mv
  else to_trash cp -a && rm -f "$name"; fi
}`;

/** Defines `replace COPY UID GID`. Copies that are hard links of each other are restored as hard links. */
const defineReplace = sh`stage_copy() {
  twin=$(stat -c twin_%h_%i "$1") first= inode=
  case $twin in twin_1_*) cp -a "$1" "$staging/old"; return ;; esac
  eval 'first=\${'"$twin"'-} inode=\${inode_'"$twin"'-}'
  [ -z "$first" ] || ! ln "$first" "$staging/old" 2>/dev/null || [ "$(stat -c %i "$staging/old")" != "$inode" ] || return 0
  rm -f "$staging/old" && cp -a "$1" "$staging/old" || return
  first=$path inode=$(stat -c %i "$staging/old")
  eval "$twin=\$first inode_$twin=\$inode"
}
# A copy has the label of its original, unless the host was relabelled since: then it has the label of the store.
restore_label() {
  ${withSelinux(sh`[ -n "$(restorecon -nv "$1" 2>&1)" ] || restorecon "$name" || :`)}
}
# For a read-only directory, an owner that this user could not give to the copy, hard links, and a mount point.
needs_same_inode() {
  [ ! -w . ] || { [ ! -O /etc ] && [ -w "$name" ] && [ "$(stat -c %u:%g "$1")" != "$2:$3" ]; } ||
    { [ -z "\${apart-}" ] && [ "$(stat -c %h "$name")" != 1 ]; } || grep -qF " $path " /proc/self/mountinfo
}
replace() {
  ! is_directory || rmdir "$name" || return
  if [ -f "$1" ] && [ ! -L "$1" ] && [ -f "$name" ] && [ ! -L "$name" ]; then
    [ -n "\${apart-}" ] || ! { sum=$(sha256sum <"$1") && [ "$sum" = "$(sha256sum <"$name")" ]; } 2>/dev/null || return 0
    if needs_same_inode "$@"; then
      save || return
      # The old content may be more private than the current content.
      [ "$(stat -c %a:%g "$1")" = "$(stat -c %a:%g "$name")" ] || chmod go= "$name" 2>/dev/null || :
      cat "$1" >"$name" || return
      # A file without a checksum is compared by size and time. Only its owner can set the time.
      touch -r "$1" "$name" 2>/dev/null || :
      return 0
    fi
  fi
  save && { [ ! -e "$staging" ] || rm -rf "$staging"; } && mkdir -m 700 "$staging" || return
  stage_copy "$1" && { [ -z "\${regrouped-}" ] || [ -L "$1" ] || chmod g=o,g-s "$staging/old"; } &&
    { [ ! -f "$1" ] || [ -L "$1" ] || sync "$staging/old" 2>/dev/null || :; } &&
    { ${renameOver(sh`"$staging/old"`, sh`"$name"`)}; } && restore_label "$1"
  set -- $?; rm -rf "$staging"; sync . 2>/dev/null || :; return "$1"
}`;

/**
 * Defines `remove PATH`, for a file or an empty directory, and `restore PATH MODE UID GID [COPY]`. The mode is in hex, with the type.
 * Without a copy, `restore` creates a directory or sets only the attributes. Both append the path to the file `$progress` first, and set
 * `$units` if systemd must reload. With `$apart`, the current file is not the old inode, so its other hard links stay unchanged.
 * With `$regrouped`, the copy's group permissions were meant for another group.
 * @param id names the staging directories, so that a second attempt finds them
 */
export function defineRestore(id: string): Script {
  return lines(
    sh`staging=./.ts-play.${id}
enter() {
  path=$1 name=./\${1##*/}
  case $1 in */systemd/system/*) units=1 ;; esac
  cd -P "\${1%/*}/" 2>/dev/null && [ "\${PWD%/}" = "\${1%/*}" ] ||
    { printf 'the directory of %s is missing, or is a link now\n' "$1" >&2; return 1; }
  printf '%s\n' "$1" 2>/dev/null >>"$progress" || :
}
is_directory() { [ -d "$name" ] && [ ! -L "$name" ]; }`,
    defineTrash,
    defineReplace,
    defineRestoreAcl,
    sh`remove() { [ -e "$1" ] || [ -L "$1" ] || return 0; enter "$1" && if is_directory; then rmdir "$name"; else discard; fi; }
restore() {
  enter "$1" || return
  if [ $# -gt 4 ]; then replace "$5" "$3" "$4" || return
  elif [ $((0x$2 / 4096)) = 4 ] && ! is_directory; then
    discard || return
    ${newPath(sh`"$name"`, sh`mkdir -m 700 "$name" || return`)}
    restore_acl || return
    if [ -s "\${acls-}" ] && grep -qFx "$path" "$acls"; then
      printf 'warning: %s is restored without its ACL and group permissions, because getfacl was missing\n' "$path" >&2
      failed=1; set -- "$1" "$(printf %x $((0x$2 & ~070)))" "$3" "$4"
    fi
  fi
  [ -e "$name" ] || [ -L "$name" ] || return 0
  found=$(stat -c %f:%u:%g "$name")
  [ "$found" != "$2:$3:$4" ] || return 0
  [ "\${found#*:}" = "$3:$4" ] || chown -h "$3:$4" "$name" || {
    # The group permissions of a copy were meant for the old group.
    [ $# = 4 ] || [ -L "$name" ] || [ "\${found##*:}" = "$4" ] || chmod g=o "$name"
    return 1
  }
  [ -L "$name" ] || chmod "$(printf %05o $((0x$2 % 4096)))" "$name"
}`,
  );
}

/** Ends a list of calls of `remove` and `restore`. */
export const reloadUnits = sh`cd /; [ -z "\${units-}" ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload || :`;

/** Marks a handler as pending for its playbook, which finds the restored files unchanged and would not notify it. */
export function markPending({ script, marker }: StoredHandler): Script | undefined {
  if (script === undefined || marker === undefined) return undefined;
  return lines(sh`(`, makeMarkerFolder, sh`echo undo >"$folder"/${`${marker}undo`} )`);
}

/** Runs a stored handler. If it failed in the run, it is no longer pending afterwards. */
export function handlerScript(script: Script, { marker }: Pick<StoredHandler, 'marker'>): Script {
  if (marker === undefined) return script;
  return lines(sh`( :`, script, sh`)`, inMarkerFolders(sh`rm -f -- "$folder"/${marker}*`));
}

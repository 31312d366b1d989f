// The copy of a file has its ACL, but a directory has no copy. Its mode alone would give the group all permissions of the ACL's mask.
import { sh } from '../../../util/sh.ts';

/** Writes `$e.acls` for the directories in the last snapshot. */
export const recordAcls = sh`directories=$(for p in $(pick c s); do [ ! -d "$p" ] || [ -L "$p" ] || printf '%s\n' "$p"; done)
# shellcheck disable=SC2012,SC2086
[ -z "$directories" ] || if command -v getfacl >/dev/null; then getfacl -pnsE $directories || :
else ls -ldn $directories | sed -n 's|^d.........+[^/]*||p'; fi >"$e.acls"`;

/** Defines `restore_acl`, which replaces the inherited ACL of the entered, newly created directory with its ACL in the file `$acls`. */
export const defineRestoreAcl = sh`restore_acl() {
  [ -f "\${acls-}" ] && command -v setfacl >/dev/null || return 0
  setfacl -b "$name" 2>/dev/null || :
  [ -s "$acls" ] && header=$(grep -Fxn -m 1 "$(getfacl -pn "$path" | sed 1q)" "$acls") || return 0
  sed -n "\${header%%:*}"',/^$/p' "$acls" | setfacl --set-file=- "$name"
}`;

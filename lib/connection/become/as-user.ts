import type { Secret } from '../../util/secrets/secret.ts';
import { type Script, sh } from '../../util/sh.ts';

/** Calls the function of {@link defineAs}. @param code one word @param password what sudo may ask for */
export function callAs(user: string, code: Script, password: Secret | undefined): Script {
  return sh`as ${user} ${code}${password === undefined ? sh`` : sh` ${password}`}`;
}

/**
 * Defines the shell function `as USER CODE [PASSWORD]`; it needs the functions `mark` and `here` of a payload. The other user's
 * shell marks where its output begins and ends, because sudo and PAM print on the same streams.
 *
 * sudo gets the password only if it refuses without one. It is checked first, because sudo would read the code as further
 * passwords if it were wrong. With `-k`, sudo asks each time. The other shell ignores its stdin up to the mark.
 * @param prefersSudo root also uses sudo if it may, so that `secure_path` and `umask` of sudoers apply
 */
export function defineAs(mark: string, prefersSudo = false): Script {
  const sudoCheck = prefersSudo
    ? sh`[ "$uid" != 0 ] || ! sudo -n -u "$1" -- /bin/sh -c : >/dev/null 2>&1 || uid=`
    : sh``;
  return sh`ts_play_user=$(id -un 2>/dev/null) ts_play_uid=$(id -u)
as() {
  if [ "$ts_play_user" = "$1" ]; then here "$2"; return; fi
  mark switch
  inner='unset TMOUT; while read -r line && [ "$line" != ${mark} ]; do :; done; unset line
mark() { printf "\n%s %s\n" ${mark} "$*"; printf "\n%s %s\n" ${mark} "$*" >&2; }
mark inside; (eval "$(cat)"); set -- $?; mark outside; exit $1'
  uid=$ts_play_uid
  ${sudoCheck}
  if [ "$uid" = 0 ] && command -v runuser >/dev/null; then
    row=$(getent passwd "$1"); row=\${row%:*}
    printf '%s\n%s' ${mark} "$2" | HOME=\${row##*:} runuser -u "$1" -- /bin/sh -c "$inner"
  elif [ "$uid" = 0 ] && ! command -v sudo >/dev/null; then
    printf '%s\n%s' ${mark} "$2" | su -s /bin/sh -c "$inner" -- "$1"
  elif [ $# = 3 ] && ! sudo -n -k -u "$1" -- /bin/sh -c : >/dev/null 2>&1; then
    printf '%s\n' "$3" | sudo -S -k -u "$1" -- /bin/sh -c : || return
    printf '%s\n%s\n%s' "$3" ${mark} "$2" | sudo -S -k -H -u "$1" -- /bin/sh -c "$inner"
  else
    printf '%s\n%s' ${mark} "$2" | sudo -n -H -u "$1" -- /bin/sh -c "$inner"
  fi
}`;
}

/** Makes the function `as` give sudo a controlling terminal, for `requiretty`. The streams of the command stay the same. */
export const defineSudoOnTerminal: Script = sh`sudo() (
  line='exec sudo'; at=0
  for word; do at=$((at + 1)); export "ts_play_$at=$word"; line="$line \"\$ts_play_$at\""; done
  SHELL=/bin/sh script -qec "$line <&3 >&4 2>&5 3<&- 4>&- 5>&-" /dev/null 3<&0 4>&1 5>&2 </dev/null >/dev/null
)`;

// Removes an account so that its ids stay reserved, and `undo` can restore it. Only the private undo record has the password's hash.

import { defineTask } from '../../model/define-task.ts';
import type { Restorable } from '../../model/resources/undo.ts';
import { type Script, sh } from '../../util/sh.ts';
import { rowsOf, withGidReserved, withIdsReserved } from '../accounts/former-users.ts';
import { groupType } from '../accounts/group.ts';
import { userType } from '../accounts/user.ts';
import { BUSY } from '../accounts/user-removal.ts';

export const removeUser = (block: string) =>
  defineTask({
    ...userType,
    undo: ({ name }) => ({ values: [account(name)] }),
    judge: ({ name, force }) => ({
      failure({ code }) {
        if (code === BUSY && !force)
          return `${name} still has processes: stop them, or write pruned({ name: '${block}', force: true, … })`;
        return code === 0 ? undefined : `the change failed with exit code ${code}`;
      },
    }),
    apply: (want, ...rest) => withIdsReserved(want.name, userType.apply(want, ...rest) as Script),
  });

/** The members are not part of the value, because undo may add removed users to the group afterwards. */
export const removeGroup = defineTask({
  ...groupType,
  undo: ({ name }, { members }) => ({
    values: [
      {
        name: `group ${name}`,
        read: sh`${rowsOf(name, 'group')} | cut -d: -f3`,
        restore: sh`read -r gid
[ "$(getent group "$gid" | cut -d: -f1)" = ${name} ] || groupadd -g "$gid" ${name}
${members ? sh`gpasswd -M ${members} ${name}` : sh``}`,
      },
    ],
  }),
  apply: (want, ...rest) => withGidReserved(want.name, groupType.apply(want, ...rest) as Script),
});

/** The restore fails if another account has taken the uid or gid. A hash must not be an argument, and chpasswd rejects other values. */
function account(name: string): Restorable {
  return {
    name: `user ${name}`,
    read: sh`row=$(${rowsOf(name, 'passwd')})
[ -n "$row" ] || exit 0
groups=$(name=${name} awk -F: 'index("," $4 ",", "," ENVIRON["name"] ",") { print $1 }' /etc/group | sort | tr '\n' ' ')
linger=; [ ! -e /var/lib/systemd/linger/${name} ] || linger=yes
printf '%s\n' "$row" "$(${rowsOf(name, 'shadow')})" "$(id -gn ${name})" "$groups" "$linger"`,
    restore: sh`IFS=: read -r name _ uid gid comment home shell
IFS=: read -r shadow hash changed min max warn inactive expires _
read -r primary; read -r groups; read -r linger
[ "$(getent group "$gid" | cut -d: -f1)" = "$primary" ] || groupadd -g "$gid" "$primary"
[ "$(id -u "$name" 2>/dev/null)" = "$uid" ] ||
  useradd -M -N -K SUB_UID_COUNT=0 -K SUB_GID_COUNT=0 -u "$uid" -g "$gid" -c "$comment" -d "$home" -s "$shell" "$name"
if [ -n "$shadow" ]; then
  case $hash in *[!!*]*) printf '%s:%s\n' "$name" "$hash" | chpasswd -e ;; *) usermod -p "$hash" "$name" ;; esac
  chage -d "\${changed:--1}" -m "\${min:--1}" -M "\${max:--1}" -W "\${warn:--1}" -I "\${inactive:--1}" -E "\${expires:--1}" "$name"
fi
[ -z "$linger" ] || loginctl enable-linger "$name"
result=0
for group in $(printf %s "$groups" | tr ' ' '\n'); do usermod -a -G "$group" "$name" || result=1; done
exit "$result"`,
  };
}

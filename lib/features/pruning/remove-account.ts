// Removes an account so that its ids stay reserved, and `undo` can restore it. Only the private undo record has the password's hash.

import { defineTask } from '../../model/define-task.ts';
import type { Restorable } from '../../model/resources/undo.ts';
import { restorePassword } from '../../tasks/accounts/account.ts';
import {
  rowsOf,
  withGidReserved,
  withIdsReserved,
  withoutNewSubids,
} from '../../tasks/accounts/former-users.ts';
import { groupType } from '../../tasks/accounts/group.ts';
import { userType } from '../../tasks/accounts/user.ts';
import { BUSY } from '../../tasks/accounts/user-removal.ts';
import { type Script, sh } from '../../util/sh.ts';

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

/** The restore fails if another account has taken the uid or gid. The account is expired until it is complete, because its home may have keys. */
function account(name: string): Restorable {
  const add = sh`useradd -M -N \${shadow:+-e 1} -u "$uid" -g "$gid" -c "$comment" -d "$home" -s "$shell" "$user"`;
  return {
    name: `user ${name}`,
    read: sh`row=$(${rowsOf(name, 'passwd')}) shadow=$(${rowsOf(name, 'shadow')})
[ -n "$row" ] || exit 0
chage -m 0 --help >/dev/null 2>&1 || shadow=$(printf %s "$shadow" | sed 's/:[^:]*/:/3')
groups=$(while IFS=: read -r group _ _ members; do case ,$members, in *,${name},*) printf '%s\n' "$group" ;; esac; done </etc/group | sort | tr '\n' ' ')
linger=; [ ! -e /var/lib/systemd/linger/${name} ] || linger=yes
printf '%s\n' "$row" "$shadow" "$(id -gn ${name})" "$groups" "$linger"`,
    restore: sh`IFS=: read -r user _ uid gid comment home shell
IFS=: read -r shadow hash changed min max warn inactive expires _
read -r primary; read -r groups; read -r linger
[ "$(getent group "$gid" | cut -d: -f1)" = "$primary" ] || groupadd -g "$gid" "$primary"
if [ "$(id -u "$user" 2>/dev/null)" != "$uid" ]; then ${withoutNewSubids(name, add)}
elif [ -n "$shadow" ]; then chage -E 1 "$user"; fi
result=0
if [ -n "$shadow" ]; then
  ${restorePassword}
  [ "$(getent shadow "$user" | cut -d: -f4)" = "$min" ] || chage -m "\${min:--1}" "$user" || result=1
fi
[ -z "$linger" ] || loginctl enable-linger "$user"
for group in $(printf %s "$groups" | tr ' ' '\n'); do usermod -a -G "$group" "$user" || result=1; done
exit "$result"`,
  };
}

// What a rollback after a lockout restores in addition to the records of the tasks.
import { sh } from '../../util/sh.ts';
import type { EntryHandler } from '../record/entry.ts';
import type { RecordedValue } from '../record/footprint.ts';

/** The shell, password, expiry and groups of a local account. Other accounts keep their changes. */
export function accountValue(user: string): RecordedValue {
  return {
    key: 'account',
    name: `account ${user}`,
    read: sh`grep -h ${`^${user.replaceAll('.', '[.]')}:`} /etc/passwd /etc/shadow || exit 0
while IFS=: read -r name _ id members; do case ,$members, in *,${user},*) echo "$name $id" ;; esac; done </etc/group`,
    restore: sh`IFS=: read -r user _ _ gid _ _ shell
IFS=: read -r _ hash changed _ max _ inactive expires _
groups=
while read -r name id; do
  getent group "$name" >/dev/null || groupadd -g "$id" "$name"
  groups=$groups,$name
done
usermod -g "$gid" -G "\${groups#,}" -s "$shell" "$user"
printf '%s:%s\n' "$user" "$hash" | chpasswd -e
chage -d "\${changed:--1}" -M "\${max:--1}" -I "\${inactive:--1}" -E "\${expires:--1}" "$user"`,
  };
}

/** A rollback repeats no command, but a command may have made sshd load the files that are restored. */
export const reloadSshd: EntryHandler = {
  name: 'reload sshd after a lockout',
  script: sh`for unit in ssh sshd; do case $(systemctl is-active "$unit") in
  active | activating | failed) systemctl reset-failed "$unit"; exec systemctl reload-or-restart "$unit" ;;
esac; done`,
};

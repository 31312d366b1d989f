// What a rollback after a lockout restores in addition to the records of the tasks.
import { type Script, sh } from '../../util/sh.ts';
import type { EntryHandler } from '../record/entry.ts';
import type { RecordedValue } from '../record/footprint.ts';
import { printingRestoredKeys } from './restored-keys.ts';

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

/** Enters the private directory of the copies, format 1. Nothing in it survives a boot. */
const enterCopies = sh`umask 077
[ "$(id -u)" != 0 ] || XDG_RUNTIME_DIR=/run
copies=\${XDG_RUNTIME_DIR:?}/ts-play-login.1
mkdir -p "$copies" && cd / || exit`;

const SSHD_FILES = ['etc/ssh/sshd_config', 'etc/ssh/sshd_config.d'];

/**
 * Copies the files of a login, for changes that no record of the step has: those of a script, and a configuration that an earlier
 * step or run wrote and this step activates. sshd rewrites its PID file whenever it loads its configuration.
 */
export function copyLoginFiles(user: string): Script {
  return sh`${enterCopies}
home=$(getent passwd ${user} | cut -d : -f 6)
rm -f "$copies/keys"
tar -cf "$copies/keys" "\${home#/}/.ssh/authorized_keys" etc/sudoers etc/sudoers.d || :
[ -n "$(find "$copies/sshd" -newer /run/sshd.pid)" ] || rm -f "$copies/sshd"
[ ! -e /run/sshd.pid ] || [ -n "$(find ${SSHD_FILES} -cnewer /run/sshd.pid)" ] || tar -cf "$copies/sshd" ${SSHD_FILES}`;
}

/** Restores these copies, and prints the archive that keeps the replaced files, and then the restored keys. */
export const restoreLoginFiles = sh`set +e
${enterCopies}
replaced=$(mktemp /var/tmp/ts-play-replaced.XXXXXX) || exit
{ tar -tf "$copies/keys"; printf '%s\n' ${SSHD_FILES}; } | tar -cf "$replaced" -T -
echo "$replaced"
${printingRestoredKeys(sh`tar -tf "$copies/keys" | sed 's|^|/|'`, sh`tar -xpf "$copies/keys"`)}
tar -xpf "$copies/sshd" || exit
for file in etc/ssh/sshd_config.d/*; do tar -tf "$copies/sshd" "$file" >/dev/null || rm -f "$file"; done
${reloadSshd.script}`;

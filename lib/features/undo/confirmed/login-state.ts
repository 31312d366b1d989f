// What a rollback after a lockout restores in addition to the records of the tasks.
import { restorePassword } from '../../../tasks/accounts/account.ts';
import { type Script, sh } from '../../../util/sh.ts';
import type { EntryHandler } from '../record/entry.ts';
import type { RecordedValue } from '../record/footprint.ts';
import { printingRestoredKeys } from './restored-keys.ts';

/** The pattern of an account's row in /etc/passwd and /etc/shadow. */
const rowOf = (user: string): string => `^${user.replaceAll('.', '[.]')}:`;

/** The shell, password, expiry and groups of a local account. Other accounts keep their changes. */
export function accountValue(user: string): RecordedValue {
  return {
    key: 'account',
    name: `account ${user}`,
    read: sh`grep -h ${rowOf(user)} /etc/passwd /etc/shadow || exit 0
while IFS=: read -r name _ id members; do case ,$members, in *,${user},*) echo "$name $id" ;; esac; done </etc/group`,
    restore: sh`IFS=: read -r user _ _ gid _ _ shell
IFS=: read -r _ hash changed _ max warn inactive expires _
groups=
while read -r name id; do
  cut -d : -f 1 /etc/group | grep -qxF -e "$name" || groupadd -g "$id" "$name"
  groups=$groups,$name
done
usermod -g "$gid" -G "\${groups#,}" -s "$shell" "$user"
${restorePassword}`,
  };
}

/** A rollback repeats no command, but a command may have made sshd load the files that are restored. */
export const reloadSshd: EntryHandler = {
  name: 'reload sshd after a lockout',
  script: sh`for unit in ssh sshd; do case $(systemctl is-active "$unit") in
  active | activating | failed) systemctl reset-failed "$unit"; exec systemctl reload-or-restart "$unit" ;;
esac; done`,
};

/**
 * Enters the private directory of the copies, format 2, and sets `$keys`. Nothing in it survives a boot. Defines `copy FROM TO PATH...`,
 * which skips missing paths. Only root can restore the files in /etc.
 */
function enterCopies(user: string): Script {
  return sh`[ "$(id -u)" != 0 ] || XDG_RUNTIME_DIR=/run
copies=\${XDG_RUNTIME_DIR:?the login has no directory for copies}/ts-play-login.2
umask 022; mkdir -p -m 700 "$copies" && cd / || exit
keys=$({ command -v getent >/dev/null && getent passwd ${user} || grep ${rowOf(user)} /etc/passwd; } | cut -d : -f 6)/.ssh/authorized_keys
copy() (
  from=$1 to=$2 code=0; shift 2
  for p; do
    case $p in /etc/s*) [ "$(id -u)" = 0 ] || continue ;; esac
    [ -e "$from$p" ] || [ -L "$from$p" ] || continue
    mkdir -p "$to\${p%/*}" && cp -a --remove-destination "$from$p" "$to\${p%/*}/" || code=1
  done
  exit "$code"
)`;
}

const SSHD_FILES = ['/etc/ssh/sshd_config', '/etc/ssh/sshd_config.d'];
const LOGIN_FILES = sh`"$keys" /etc/sudoers /etc/sudoers.d`;

/**
 * Copies the files of a login, for changes that no record of the step has: those of a script, and a configuration that an earlier
 * step or run wrote and this step activates. sshd rewrites its PID file whenever it loads its configuration. Format 1 was a tar archive.
 */
export function copyLoginFiles(user: string): Script {
  return sh`${enterCopies(user)}
keep() { name=$copies/$1; shift; rm -rf "$name" "$name.new"; copy '' "$name.new" "$@" && mv "$name.new" "$name"; }
is_loaded() { [ -n "$(find "$1" -prune -newer /run/sshd.pid)" ]; }
keep keys ${LOGIN_FILES}
if [ -e /run/sshd.pid ] && [ -z "$(find ${SSHD_FILES} -cnewer /run/sshd.pid)" ]; then keep sshd ${SSHD_FILES}
elif ! is_loaded "$copies/sshd"; then
  rm -rf "$copies/sshd"
  ! is_loaded "\${copies%2}1/sshd" || { mkdir "$copies/sshd" && tar -xpf "\${copies%2}1/sshd" -C "$copies/sshd" || rm -rf "$copies/sshd"; }
fi`;
}

/** Restores these copies, and prints the directory that keeps the replaced files, and then the restored keys. Problems go to stderr. */
export function restoreLoginFiles(user: string): Script {
  return sh`set +e
${enterCopies(user)}
replaced=$(mktemp -d /var/tmp/ts-play-replaced.XXXXXX) || exit
echo "$replaced"; copy '' "$replaced" ${LOGIN_FILES} ${SSHD_FILES}
[ -d "$copies/keys" ] || echo "the host has no copy of $keys and the sudo rules" >&2
${printingRestoredKeys(sh`printf '%s\n' "$keys"`, sh`copy "$copies/keys" '' ${LOGIN_FILES}`)}
[ -d "$copies/sshd" ] || { echo 'the host has no copy of the configuration that sshd had loaded' >&2; exit; }
copy "$copies/sshd" '' ${SSHD_FILES} || exit
[ -L /etc/ssh/sshd_config.d ] || for file in /etc/ssh/sshd_config.d/*; do
  [ -e "$copies/sshd$file" ] || [ -L "$copies/sshd$file" ] || rm -f "$file"
done
${reloadSshd.script}`;
}

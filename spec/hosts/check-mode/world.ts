/** The few things that all cases are about. There are few of them, so that tasks and starting states often meet. */
export const ROOT = '/run/case';
export const USERS = ['case1', 'case2'];
export const GROUPS = ['caseg1', 'caseg2'];
export const UNITS = ['case1', 'case2'];
export const SETTINGS = ['net.ipv4.tcp_fin_timeout', 'net.ipv4.ip_default_ttl'];
export const PACKAGES = ['hello', 'tree'];
/** Files of the controller that tasks send are in a folder whose path replaces this word. */
export const LOCAL = 'LOCAL';

const units = UNITS.map((name) => `${name}.service`).join(' ');

/** Removes the units that an earlier case left. */
export const REMOVE_UNITS = `systemctl stop ${units}
systemctl unmask ${units}; systemctl disable ${units}
rm -rf /etc/systemd/system/case?.* /run/systemd/system/case?.*
systemctl daemon-reload; systemctl reset-failed ${units}`;

/** Removes the accounts that an earlier case left. */
export const REMOVE_ACCOUNTS = `rm -rf /home/case? /var/mail/case? /nonexistent
for file in passwd shadow group gshadow; do
  sed -i -e '/^case/d' -e 's/,caseg*[12]//g;s/:caseg*[12],/:/;s/:caseg*[12]$/:/' /etc/$file
done`;

/** Removes everything else. */
export const CLEAN = `rm -rf ${ROOT} /var/lib/ts-play/owed /var/lib/ts-play/files; rm -f /etc/sysctl.d/60-ts-play-*
mkdir -m 0755 ${ROOT}; cd ${ROOT}; echo linked >${ROOT}-text; rm -f ${ROOT}-none
echo 60 >/proc/sys/net/ipv4/tcp_fin_timeout; echo 64 >/proc/sys/net/ipv4/ip_default_ttl`;

/** Prints everything that tasks can change. A file that was written again differs too, because of its inode and times. */
export const PHOTO = `find ${ROOT} /var/lib/ts-play/owed /etc/sysctl.d /etc/systemd/system /run/systemd/system \\
  -printf '%p %y %m %U:%G %s %T@ %C@ %i %l\\n' 2>/dev/null | sort
cat /proc/sys/net/ipv4/tcp_fin_timeout /proc/sys/net/ipv4/ip_default_ttl
grep -h ^case /etc/passwd /etc/group; grep -h ':.*case' /etc/group`;
export const UNIT_PHOTO = `systemctl show -p ActiveState,UnitFileState,NeedDaemonReload,MainPID -- ${units}`;

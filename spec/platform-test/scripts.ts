// Shell code that prepares a server for the tests, and removes what they leave. No script touches the user's own login.
import { sh } from '../../lib/index.ts';

export const [OPS, PLAIN] = ['tsplay-ops', 'tsplay-plain'];
/** Also those of the server template's tests. */
export const TEST_ACCOUNTS = [OPS, PLAIN, 'sysadmin', 'dev.one', 'dev.two'];

const SSH_CONFIG = '/etc/ssh/ssh_config.d/tsplay.conf';
const SAVED = '/var/lib/tsplay-apt';
export const APT_GET = sh`DEBIAN_FRONTEND=noninteractive apt-get -qy -o DPkg::Lock::Timeout=600`;

/** A new server is still booting or updating itself, and its timers would change packages during a test. */
export const SETTLE = sh`timeout 300 systemctl is-system-running --wait || :
for timer in apt-daily apt-daily-upgrade dnf-makecache dnf-automatic; do systemctl stop $timer.timer || :; done`;

/** The Python 3.6 of Red Hat 8 is too old for the cases' servers. */
export const INSTALL = sh`if command -v apt-get; then
  ${APT_GET} update
  ${APT_GET} install --no-install-recommends acl attr cron curl git iproute2 openssh-client openssl procps python3 python3-venv sudo tzdata unzip
  systemctl enable --now cron
else
  dnf -qy install acl attr cronie diffutils findutils git-core gzip hostname iproute openssh-clients openssl procps-ng python3 sudo tar \
    tzdata unzip util-linux /usr/bin/curl /usr/lib/systemd/systemd-sysctl
  python3 -c 'import sys; sys.exit(sys.version_info < (3, 8))' || { dnf -qy install python39; ln -s /usr/bin/python3.9 /usr/local/bin/python3; }
  systemctl enable --now crond
fi`;

export const INSTALL_FOR_CLUSTER = sh`if command -v apt-get; then ${APT_GET} update; ${APT_GET} install curl iproute2 procps sudo
else dnf -qy install /usr/bin/curl iproute procps-ng sudo; fi`;

/** Tests lock these accounts out instead of the user's. */
export const addAccounts = (publicKey: string) => sh`for name in ${[OPS, PLAIN]}; do
  useradd -mU -d /home/$name -s /bin/bash -p '*' $name
  echo ${publicKey} | su $name -c 'umask 077; mkdir -p ~/.ssh; cat >~/.ssh/authorized_keys'
  ! command -v restorecon || restorecon -R /home/$name
done
echo ${`${OPS} ALL=(ALL) NOPASSWD: ALL`} >/etc/sudoers.d/${OPS}; chmod 440 /etc/sudoers.d/${OPS}`;

/** Some cases log in to `localhost`. */
export const useLocalPort = (port: number) =>
  sh`mkdir -p /etc/ssh/ssh_config.d; printf 'Host localhost\n  Port %s\n' ${port} >${SSH_CONFIG}`;

/** Leaves apt only the cases' repositories. Otherwise `packageUpgrade` and `packageAutoremove` would change the whole system. */
export const HIDE_APT_SOURCES = sh`mkdir ${SAVED}
for path in /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/apt/extended_states; do
  [ ! -e "$path" ] || { cp -a --parents "$path" ${SAVED}; rm "$path"; }
done
${APT_GET} update`;

export const RESTORE_APT_SOURCES = sh`if [ -d ${SAVED} ]; then
  rm -f /etc/apt/*/zz*; cp -a ${SAVED}/*/ /; rm -r ${SAVED}; ${APT_GET} update
fi`;

export const OUTSIDE_URL = 'http://198.51.100.1:8080/';
export const FROM_OUTSIDE = 'nsenter --net=/run/netns/zzoutside';

/**
 * Serves a port to a network namespace, whose packets pass the firewall like those of another machine.
 * The template overwrites /etc/sudoers.d/admin, which the user's own login may need.
 */
export const PREPARE_TEMPLATE = sh`[ ! -e /etc/sudoers.d/admin ] || mv /etc/sudoers.d/admin "$(mktemp /etc/sudoers.d/admin-XXXXXX)"
! command -v ufw || { ufw disable; ${APT_GET} purge ufw; }
ip netns add zzoutside; ip link add zzin type veth peer name zzout netns zzoutside
ip address add 198.51.100.1/30 dev zzin; ip link set zzin up
nsenter --net=/run/netns/zzoutside sh -ec 'ip address add 198.51.100.2/30 dev zzout; ip link set zzout up'
mkdir -p /srv/zz; systemd-run -q --collect -u zzweb python3 -m http.server -b 198.51.100.1 -d /srv/zz 8080`;

export const REMOVE_TEMPLATE = sh`if grep -qs '^sysadmin ' /etc/sudoers.d/admin; then
  ! command -v ufw || { ufw disable; ${APT_GET} purge ufw; }
  rm -f /etc/ssh/sshd_config.d/10-baseline.conf /etc/apt/apt.conf.d/20auto-upgrades /etc/sudoers.d/admin /etc/sudoers.d/team-dev+*
  systemctl try-reload-or-restart ssh
fi
systemctl stop zzweb || :; ip link del zzin || :; ip netns del zzoutside || :; groupdel shifts-the-gids || :`;

/** A new project has other secrets, and would not take over the cluster of an earlier run. */
export const REMOVE_CLUSTER = sh`for unit in keepalived haproxy rabbitmq-server epmd.socket epmd; do systemctl stop $unit || :; done
for name in keepalived haproxy rabbitmq-server; do
  if command -v apt-get; then DEBIAN_FRONTEND=noninteractive dpkg -P --force-hold $name; elif rpm -q $name; then rpm -e $name; fi
  rm -rf /etc/systemd/system/$name.service.d
done
rm -rf /etc/keepalived /etc/haproxy /etc/rabbitmq /var/lib/rabbitmq /etc/systemd/system/epmd.*.d \
  /etc/apt/apt.conf.d/*ts-play* /etc/apt/preferences.d/*ts-play* /etc/needrestart/conf.d/*ts-play*`;

export const REMOVE_THE_REST = sh`systemctl stop case-files 'zz*' 'ts-play-revert*' || :
for name in ${TEST_ACCOUNTS}; do
  ! id $name || { pkill -KILL -u $name || :; crontab -r -u $name || :; userdel -f $name; }
  groupdel $name || :; rm -rf /home/$name /var/mail/$name
done
rm -rf /etc/sudoers.d/${OPS} ${SSH_CONFIG} /etc/zzapp /etc/systemd/system/zz* /srv/zz /opt/zz* /var/lib/ts-play /var/lib/ts-play-pruned
systemctl daemon-reload`;

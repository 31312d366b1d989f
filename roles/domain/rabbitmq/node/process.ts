import { type Script, sh } from '../../../../lib/index.ts';

/** The broker's system user, and its home folder, which contains the cookie. */
export const BROKER_USER = 'rabbitmq';
export const BROKER_HOME = '/var/lib/rabbitmq';
export const BROKER_SERVICE = 'rabbitmq-server';
const TOOLS = '/usr/lib/rabbitmq/bin';

/** A condition: `$proc` is the folder of a broker's process, and not of one in a container. */
const isBroker: Script = sh`read -r comm <"$proc/comm" && [ "$comm" = beam.smp ] && [ "$proc/root" -ef / ] &&
      readlink "$proc/exe" | grep -q /beam.smp && tr '\0' ' ' <"$proc/cmdline" | grep -q ' -s rabbit boot '`;

/**
 * Sets `$broker_user`, `$broker_home`, `$broker_tools`, and `$broker_prefix`, which precedes its /etc and /var. They are those of a
 * package, unless an unpackaged broker runs: one with another user, home or folder. Only then `$broker_pid` and `$broker_env` are set.
 * Brokers in containers don't count. While the package's unit runs, it starts no process.
 *
 * Defines `as_broker PROGRAM…`, whose locale makes tools read names and passwords as UTF-8. Any user can start a process
 * that looks like a broker, so root must never run its files.
 */
export const findBroker: Script = sh`if [ -z "\${broker_user-}" ]; then
  broker_user=${BROKER_USER} broker_home=${BROKER_HOME} broker_tools=${TOOLS} broker_prefix= broker_pid=
  as_broker() { HOME=$broker_home LC_ALL=C.UTF-8 runuser -u "$broker_user" -- \${broker_pid:+env "HOME=$broker_home" "PATH=$broker_erts:$PATH"} "$@"; }
  [ -L /run/systemd/units/invocation:${BROKER_SERVICE}.service ] && [ -d ${TOOLS} ] || for proc in /proc/[0-9]*; do
    ${isBroker} && broker_env=$(tr '\0' '\n' <"$proc/environ") || continue
    env_of() { printf '%s\n' "$broker_env" | sed -n "s/^$1=//p"; }
    broker_user=$(stat -c %U "$proc") broker_home=$(env_of HOME) broker_prefix=$(env_of SYS_PREFIX) broker_erts=$(env_of BINDIR)
    if [ "$broker_user:$broker_home:$broker_prefix" != ${BROKER_USER}:${BROKER_HOME}: ] || [ ! -d ${TOOLS} ]; then
      broker_pid=\${proc##*/} broker_tools=$(env_of ERL_LIBS | sed 's/:.*//; s,/plugins$,/sbin,')
    fi
    break
  done 2>/dev/null
fi`;

/** The path of the Erlang cookie. Must follow {@link findBroker}. */
export const cookieFile: Script = sh`"$broker_home/.erlang.cookie"`;

/** A condition: the broker's unit is active, or an unpackaged broker runs. Must follow {@link findBroker}. */
export const isUp: Script = sh`{ [ -n "$broker_pid" ] || systemctl is-active -q ${BROKER_SERVICE}; }`;

/**
 * A condition: {@link isUp}, or a broker's process runs that is starting, stopping, or was started by hand. One without a cookie
 * doesn't count yet: RabbitMQ's tools would make that file while the broker does.
 */
export const mayAnswer: Script = sh`{ ${isUp} || { [ -s ${cookieFile} ] && (
      for proc in /proc/[0-9]*; do ${isBroker} && exit; done; exit 1
    ) 2>/dev/null; }; }`;

/** A condition that starts no process: a signal has suspended the broker of the unit, so each call would wait for its timeout. */
export const isFrozen: Script = sh`{ is_frozen() {
  while read -r member_pid; do
    read -r _ comm run_state _ <"/proc/$member_pid/stat" && [ "$comm$run_state" = '(beam.smp)T' ] && return
  done <${`/sys/fs/cgroup/system.slice/${BROKER_SERVICE}.service/cgroup.procs`}
  return 1
}; is_frozen; } 2>/dev/null`;

/** It exists on each host whose ports ts-play has made private, also without that unit. */
export const EPMD_DROP_IN = '/etc/systemd/system/epmd.socket.d/50-ts-play.conf';

/**
 * A condition: the ports are private, and this host has none of the addresses of the host name in `$node`. It sets `$own_address` to
 * one of them. Installers add a loopback address for that name, on which no private port listens.
 */
export const hasLostAddress: Script = sh`{ has_lost_address() {
  own_address=
  for own_address in $(getent ahostsv4 "\${node#*@}" | sed '/^127[.]/d; / STREAM/!d; s/ .*//'); do
    own_route=$(ip route show table local type local match "$own_address") && [ -z "$own_route" ] || return
  done
  [ -n "$own_address" ]
}; [ -e ${EPMD_DROP_IN} ] && has_lost_address; } 2>/dev/null`;

/** Belongs before each stop: the unit would start another broker, without the data of this one. */
export const refuseUnpackaged: Script = sh`${findBroker}
if [ -n "$broker_pid" ] && ! systemctl is-active -q ${BROKER_SERVICE}; then
  echo "this needs a restart of the broker, which was started by hand: restart it as $broker_user with the tools in $broker_tools, and run this again" >&2
  exit 1
fi`;

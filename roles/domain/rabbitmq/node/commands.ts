import { type Script, sh } from '../../../../lib/index.ts';
import { BROKER_SERVICE, findBroker } from './process.ts';

export { BROKER_HOME, BROKER_SERVICE, BROKER_USER } from './process.ts';

/** The settings of the broker's start script that roles need. */
const SETTINGS = [
  ...['NODENAME', 'USE_LONGNAME', 'MNESIA_BASE', 'MNESIA_DIR', 'LOG_BASE'],
  ...['CONFIG_FILE', 'ADVANCED_CONFIG_FILE', 'CONFIG_FILES'],
];

/**
 * Sets `$unit_env` to the environment of the broker's unit, and exports the name of its node: RabbitMQ's tools don't read the unit.
 * For an unpackaged broker, it is the environment of its process and its rabbitmq-env.conf. Includes {@link findBroker}.
 * Starts no process if the unit has no such settings. Only the first call in a script does something.
 */
const readUnit: Script = sh`if [ -z "\${unit_read-}" ]; then
  unit_env= unit_read=yes unit_has=
  ${findBroker}
  for unit_file in /etc/systemd/system/${BROKER_SERVICE}.service /etc/systemd/system/${BROKER_SERVICE}.service.d/*.conf; do
    if [ -r "$unit_file" ]; then
      while read -r unit_line || [ -n "$unit_line" ]; do
        case $unit_line in Environment*) unit_has=yes ;; esac
      done <"$unit_file"
    fi
  done
  if [ -n "$broker_pid" ]; then
    unit_file=$(env_of RABBITMQ_CONF_ENV_FILE)
    unit_env=$({ printf '%s\n' "$broker_env"
      as_broker sh -ac '. "$0" >&2; env' "\${unit_file:-$broker_prefix/etc/rabbitmq/rabbitmq-env.conf}" </dev/null 2>/dev/null
    } | grep -E ${`^(RABBITMQ_[A-Z_]+|${SETTINGS.join('|')})=[^[:space:]]*$`}) || :
  elif [ -n "$unit_has" ]; then
    unit_env=$(systemctl show -p Environment --value ${BROKER_SERVICE} 2>/dev/null
      systemctl show -p EnvironmentFiles --value ${BROKER_SERVICE} 2>/dev/null | sed 's/ (ignore_errors=[a-z]*)$//' | while read -r f; do
        sed -n "s/^[[:space:]]*\\([A-Z_]*=\\)[\"']\\{0,1\\}\\([^\"' ]*\\).*/\\1\\2/p" "$f" 2>/dev/null || :
      done)
  fi
  for unit_line in $unit_env; do
    case $unit_line in RABBITMQ_NODENAME=* | RABBITMQ_USE_LONGNAME=* | RABBITMQ_CONF_ENV_FILE=*) export "$unit_line" ;; esac
  done
fi`;

/**
 * Runs a RabbitMQ tool as the broker's user. It doesn't use the scripts in /usr/sbin: Debian's pass their arguments
 * through a second shell, which expands special characters in passwords and patterns.
 * The result is a group of commands, so no further arguments can follow it.
 */
export function tool(name: string, ...args: readonly string[]): Script {
  return sh`{ ${readUnit}
${knownTool(name, ...args)}; }`;
}

/** {@link tool} for a script that has run {@link setNode}. */
export function knownTool(name: string, ...args: readonly string[]): Script {
  return sh`as_broker "$broker_tools"/${name} ${args} 9>&-`;
}

/**
 * The start of a script that changes a broker's membership. A run that was killed may leave its last script running on
 * the host. The new script waits until that one has finished, and then does nothing, because the state that it was made
 * for has changed. The lock is on descriptor 9, which {@link tool} closes, so that no daemon started by a tool keeps
 * it.
 */
export const underLock: Script = sh`if command -v flock >/dev/null; then
  exec 9>/run/ts-play-rabbitmq.lock
  if ! flock -n 9; then
    echo 'an earlier run is still changing this broker: waiting for it' >&2
    flock -w 300 9 || exit 1
    exit 0
  fi
fi`;

/**
 * Sets `$set_NAME` for each of the {@link SETTINGS}, in the same way as the broker's start script; empty if it is not set. The
 * values come from rabbitmq-env.conf, where the prefix `RABBITMQ_` may be missing, or from the environment of the unit, whose
 * files override its lines. Only the first call in a script does something: each subshell costs milliseconds.
 */
export const readSettings: Script = sh`if [ -z "\${set_read-}" ]; then
  ${readUnit}
  eval "$(
    # The file may use variables that are not set.
    set +eu
    for v in $unit_env; do
      case $v in [A-Z]*=*) export "$v" ;; esac
    done
    if [ -z "$broker_pid" ] && [ -r /etc/rabbitmq/rabbitmq-env.conf ]; then . /etc/rabbitmq/rabbitmq-env.conf >/dev/null 2>&1; fi
    for s in ${SETTINGS}; do
      eval 'v="\${RABBITMQ_'"$s"':-\${'"$s"':-}}"'
      case $v in *\'*) v= ;; esac
      echo "set_$s='$v'"
    done
  )"
  set_read=yes
fi`;

/**
 * Sets `$node` to this host's node name, in the same way as the broker's start script, and `$name` to the option of Erlang's tools
 * for such names.
 */
export const setNode: Script = sh`${readSettings}
if [ -z "\${own_node-}" ]; then
  case $set_USE_LONGNAME in
    1 | [yY][eE][sS] | [tT][rR][uU][eE]) own_name=-name; full=$(hostname -f) ;;
    *)
      own_name=-sname
      # Reading the file starts no process.
      { read -r full </proc/sys/kernel/hostname; } 2>/dev/null || full=$(hostname -s)
      full=\${full%%.*} ;;
  esac
  own_node=\${set_NODENAME:-rabbit}
  case $own_node in *@*) ;; *) own_node=$own_node@$full ;; esac
fi
node=$own_node name=$own_name`;

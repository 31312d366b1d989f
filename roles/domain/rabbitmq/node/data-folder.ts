import { type Script, sh } from '../../../../lib/index.ts';
import { callOf } from '../erlang/program.ts';
import { BROKER_HOME, BROKER_SERVICE, setNode } from './commands.ts';
import { refuseUnpackaged } from './process.ts';

/**
 * Sets `$d` to the data folder of `$node`, and `$flags` to the file with its enabled feature flags. Must follow {@link setNode}.
 */
export const setFolders: Script = sh`base=\${set_MNESIA_BASE:-$broker_prefix${BROKER_HOME}/mnesia}
d=\${set_MNESIA_DIR:-$base/$node} flags=$base/$node-feature_flags`;

/** Makes systemd start the broker only while its data disk is mounted. */
export const DROP_IN = `/etc/systemd/system/${BROKER_SERVICE}.service.d/ts-play-data.conf`;

/** Defines `find_log`: sets `$log` to the log of `$node`. Must follow {@link setNode}. */
export const defineFindLog: Script = sh`find_log() {
  log=$set_LOG_BASE conf=\${set_CONFIG_FILE:-$broker_prefix/etc/rabbitmq/rabbitmq}
  if [ -z "$log" ]; then
    log=$(sed -n 's/^[[:space:]]*log\.dir[[:space:]]*=[[:space:]]*//p' "\${conf%.conf}.conf" "$broker_prefix"/etc/rabbitmq/conf.d/*.conf 2>/dev/null | tail -n 1) || :
  fi
  log=\${log:-$broker_prefix/var/log/rabbitmq}
  log=\${log%/}/$node.log
}`;

/** Defines `flat`: prints a file of Erlang terms as one line, without starting a process. */
const defineFlat: Script = sh`flat() { while read -r row || [ -n "$row" ]; do printf %s "$row"; done <"$1"; }`;

/**
 * Defines `on_khepri`: true if the node keeps its metadata in Khepri. Defines `flat`: see {@link defineFlat}. Defines `disk_members`: prints the members of the
 * cluster, and the disc nodes among them, as the disk lists them: `{[rabbit@a,rabbit@b],[rabbit@a]}.` Prints nothing if
 * the node was never started. With Khepri it starts an Erlang VM for a moment, so call it only while the broker doesn't
 * answer. Must follow {@link setFolders}.
 */
export const defineDiskMembers: Script = sh`${defineFlat}
on_khepri() {
  if [ -n "\${khepri-}" ]; then return; fi
  if [ ! -r "$flags" ]; then return 1; fi
  # Without starting a process, because it is called often.
  while read -r flag || [ -n "$flag" ]; do
    case ",$flag," in *[!a-z_]khepri_db[!a-z_]*) khepri=yes; return ;; esac
  done <"$flags"
  return 1
}
disk_members() {
  if on_khepri; then
    ( cd / && export RA="$d/coordination/$node" ERL_CRASH_DUMP_SECONDS=0 && as_broker \
      erl -noinput -boot start_clean +S 1 -eval ${callOf('khepri_members:print')} 2>/dev/null 9>&- ) || :
  elif [ -r "$d/cluster_nodes.config" ]; then flat "$d/cluster_nodes.config"; fi
}`;

/** The folder for a node's data that is moved away at this time. */
export function asideAt(time: Date): string {
  return `${BROKER_HOME}/put-aside-${time.toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-')}`;
}

/**
 * Moves the cluster state and data of `$node`, which must be stopped, into the folder `$aside`. Must follow
 * {@link setFolders}.
 */
export const moveAside: Script = sh`mkdir -p "$aside"
for f in "$d" "$flags"; do
  if [ -e "$f" ]; then mv "$f" "$aside"/; fi
done`;

/**
 * Stops the node and moves its cluster state and data into another folder, named after the time. It is on the same file system, also
 * if the data is not in the usual place. This may interrupt a boot, but then nothing is lost: the next boot starts without data.
 */
export const putAside: Script = sh`${setNode}
${setFolders}
${refuseUnpackaged}
systemctl stop ${BROKER_SERVICE}
aside=\${set_MNESIA_BASE:-$broker_prefix${BROKER_HOME}}/put-aside-$(date +%Y%m%d-%H%M%S)
${moveAside}`;

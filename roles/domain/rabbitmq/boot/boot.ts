import { lines, type Script, sh } from '../../../../lib/index.ts';
import { writer } from '../erlang/writer.ts';
import { BROKER_HOME, BROKER_SERVICE, setNode } from '../node/commands.ts';
import { defineDiskMembers, defineFindLog, setFolders } from '../node/data-folder.ts';
import { refuseUnpackaged } from '../node/process.ts';

/** Seconds. A node that doesn't wait for others boots within this time, even on a busy machine. */
export const BOOT_SECONDS = 240;

/**
 * Sets the variables of {@link setFolders}, such as `$d`, and defines the functions of {@link defineDiskMembers} and
 * `lone`: true unless the node's disk lists other members of its cluster.
 */
export const defineLone: Script = sh`${setFolders}
${defineDiskMembers}
lone() {
  # Once is enough for Khepri, whose files take longer to read.
  if [ -z "\${known+set}" ] || ! on_khepri; then known=$(disk_members); fi
  ! printf '%s\n' "$known" | grep -o '[A-Za-z0-9_.-]*@[A-Za-z0-9_.-]*[A-Za-z0-9_-]' | grep -qvxF "$node"
}`;

/**
 * Defines `never_booted`: true if `$d` proves that no boot has got far enough to store data. A node counts its boots in
 * rabbit_serial. It writes that file after it has opened its store, and before it accepts data. Every file that is not
 * known to exist before that moment counts as data.
 */
export const defineNeverBooted: Script = sh`never_booted() {
  if [ -e "$d/rabbit_serial" ] || [ ! -d "$d" ]; then return 1; fi
  for f in "$d"/* "$d"/.[!.]* "$d"/quorum/*/*/; do
    if [ ! -e "$f" ]; then continue; fi
    case \${f#"$d"/} in
      cluster_nodes.config | nodes_running_at_shutdown | node-type.txt | coordination | quorum) ;;
      schema.DAT | schema.TMP | LATEST.LOG | PREVIOUS.LOG | DECISION_TAB.LOG | DECISION_TAB.TMP) ;;
      # An empty table.
      rabbit_*.DCD) if [ "$(wc -c <"$f")" -gt 8 ]; then return 1; fi ;;
      *) return 1 ;;
    esac
  done
}`;

/**
 * Sets `$node`. Defines the functions of {@link defineLone} and {@link defineNeverBooted}, and four more.
 * `find_boot_log` sets `$log` to the log of the last boot attempt.
 * `last_words` prints why `$node` doesn't boot, in at most 8 lines of its log. `cannot_boot`
 * prints an error with these lines and what to do. `stuck` is true when an incomplete store waits for itself, which
 * Mnesia does for five minutes.
 */
export const defineBootChecks: Script = sh`${setNode}
${defineLone}
${defineNeverBooted}
${defineFindLog}
find_boot_log() {
  find_log
  # A boot that fails early writes only to standard output, which Debian's unit appends to this file.
  early=/var/log/rabbitmq/rabbitmq-server.log
  if [ -e "$early" ] && { [ ! -e "$log" ] || [ -n "$(find "$early" -newer "$log")" ]; } &&
    tail -n 100 "$early" | grep -E 'BOOT FAILED|Starting broker' | tail -n 1 | grep -q BOOT; then log=$early; fi
}
last_words() {
  find_boot_log
  words=$(tail -n 400 "$log" 2>/dev/null | sed 's/^[0-9][-0-9]* [0-9:.+ Z]*\[\([a-z]*\)\] <[0-9.]*> */\1: /; s/   */ /g') || :
  case $words in
    *'BOOT FAILED'*) {
      # This cause precedes the heading.
      printf '%s\n' "\${words%BOOT FAILED*}" | tail -n 8 | grep 'Feature flags: ' || :
      printf '%s\n' "\${words##*BOOT FAILED}" | sed '/^error: *crasher:/,$d'
    } | sed -n 's/^error: *//p' | grep -v '^=*$' | head -n 8 ;;
    *'Error while waiting'*) printf '%s\n' "Error while waiting\${words##*Error while waiting}" | sed 's/^[a-z]*: *//' | head -n 3 ;;
    *) printf '%s\n' "$words" | sed '/^ *$/d' | tail -n 8 ;;
  esac
}
cannot_boot() {
  find_boot_log
  echo "$node can't boot. Its log, $log, says:" >&2
  last_words >&2
  if [ -d "$d" ] && ! never_booted; then
    echo "It may contain data, so nothing was changed. Fix the error from the log and run this again. Or, if its data may be lost: systemctl stop ${sh`${BROKER_SERVICE}`}; mv $d ${sh`${BROKER_HOME}`}/put-aside-by-hand; then run this again" >&2
  fi
}
stuck() {
  never_booted && lone && find_log && tail -n 400 "$log" 2>/dev/null |
    sed -n '/log handlers are now ACTIVE/{h; d;}; H; \${x; p;}' | grep -q timeout_waiting_for_tables
}`;

/**
 * Waits until a boot in progress has finished. A broker that is stopped in its first boot may never boot again, because
 * its store is incomplete. Waits only for a node without other members, which boots on its own. Doesn't wait for a node
 * that may wait for others, or for one that can't boot.
 */
export const bootOver: Script = sh`( booting() {
  s=$(systemctl show -p ActiveState,SubState,Job ${BROKER_SERVICE} 2>/dev/null)
  case $s in
    # Nothing runs between two attempts.
    *SubState=auto-restart*) return 1 ;;
    *ActiveState=activating*) return 0 ;;
    # The host itself is booting, and will start the broker.
    *ActiveState=inactive* | *ActiveState=failed*) case $s in *Job=[1-9]*) return 0 ;; esac ;;
  esac
  return 1
}
if booting; then
  ${defineBootChecks}
  if lone; then echo "$node is booting: waiting until it has finished" >&2; fi
  end=$(($(date +%s) + ${BOOT_SECONDS}))
  while booting && lone && ! stuck; do
    if [ "$(date +%s)" -ge "$end" ]; then
      # Without a data folder in the usual place it is unknown whether the node waits for others.
      if [ ! -d "$d" ]; then break; fi
      find_boot_log
      echo "$node is still booting after ${sh`${BOOT_SECONDS}`} s. It was not stopped, because a broker that is stopped while it boots may never boot again. Run this again when it is up. The last lines of $log:" >&2
      last_words >&2
      exit 1
    fi
    sleep 1
  done
fi )`;

/** A broker that somebody started without systemd: its service can't stop it, and can't start next to it. */
const stopByHand = sh`${refuseUnpackaged}
if ! systemctl is-active -q ${BROKER_SERVICE}; then
  ${writer.shutdown()} >/dev/null 2>&1 || :
fi`;

/** For a start that has failed: shows the reason from the broker's log, because systemd knows only the exit code, and fails. */
export const explainStart: Script = sh`{
  set +e
  ${defineBootChecks}
  # After a failed assertion, the log is from an earlier boot. A unit that was never started has no timestamp.
  case $(systemctl show -p AssertResult,AssertTimestampMonotonic ${BROKER_SERVICE} 2>/dev/null) in
    *Monotonic=0*) ;;
    *AssertResult=no*)
      echo "$node did not start, because its data disk is not mounted or \${d%/*} is missing. Mount the disk. If it is a new disk, run ts-play site.ts first" >&2
      exit 1 ;;
  esac
  find_boot_log
  echo "$node did not start. From $log:" >&2
  last_words >&2
  exit 1
}`;

/** Starts the broker. */
export const startUnit: Script = sh`systemctl start ${BROKER_SERVICE} || ${explainStart}`;

/** Stops the broker, but never while it boots. */
export const stopUnit: Script = lines(bootOver, stopByHand, sh`systemctl stop ${BROKER_SERVICE}`);

/** Restarts the broker, but never while it boots. */
export const restartUnit: Script = lines(bootOver, stopByHand, sh`systemctl restart ${BROKER_SERVICE}`);

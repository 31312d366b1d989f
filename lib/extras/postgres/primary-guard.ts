// Keeps systemd from starting a former primary, as when its host boots after a failover.
import { atomicWrite, lines, newPath, type Script, sh } from '../../index.ts';
import { locate, type PostgresInstance } from './instance.ts';
import { addressOf, ask, PASSWORD_FILE, type PostgresPeer } from './peer.ts';

/** Prints each replica that has the same cluster on a later timeline, which only a promotion begins. */
export function printSuccessors(replicas: readonly PostgresPeer[]): Script {
  return lines(
    sh`id=$(control_value 'Database system identifier') own=$(last_timeline)`,
    ...replicas.map(
      (peer) => sh`answer=$({ ${ask(peer)}; } 2>/dev/null) || true
case $answer in "$id|"*) answer=\${answer#*|}; [ "\${answer%%|*}" -le "$own" ] || printf '%s\n' ${addressOf(peer)} ;; esac`,
    ),
  );
}

function checkOf(instance: PostgresInstance, replicas: readonly PostgresPeer[]): string {
  return sh`# Written by ts-play. It fails if a replica has been promoted.
${locate(instance)}
[ -e "$data/PG_VERSION" ] && [ ! -e "$data/standby.signal" ] || exit 0
export PGPASSFILE="$data"/${PASSWORD_FILE}
successors=$(
${printSuccessors(replicas)}
)
[ -z "$successors" ] || die "this former primary does not start, because $successors has been promoted: make it a replica"
`.reveal();
}

const FILES = sh`directory=/etc/systemd/system/\${unit%.service}.service.d
check=$directory/ts-play-primary-1.sh drop_in=$directory/ts-play-primary-1.conf`;
const PRINT_DROP_IN = sh`printf '%s\n' '[Unit]' Wants=network-online.target After=network-online.target '[Service]' "ExecStartPre=/bin/sh $check"`;

/** Succeeds if the unit checks these replicas, or if no unit starts the server. */
export function hasGuard(instance: PostgresInstance, replicas: readonly PostgresPeer[]): Script {
  const matches =
    replicas.length === 0
      ? sh`[ ! -e "$drop_in" ]`
      : sh`printf %s ${checkOf(instance, replicas)} | cmp -s - "$check" && ${PRINT_DROP_IN} | cmp -s - "$drop_in"`;
  return sh`(
[ -n "$unit" ] || exit 0
${FILES}
[ "$(systemctl show --value --property NeedDaemonReload "$unit")" != yes ] || [ ! -e "$check" ] || exit 1
${matches}
)`;
}

export function writeGuard(instance: PostgresInstance, replicas: readonly PostgresPeer[]): Script {
  const mode = '0644';
  const write =
    replicas.length === 0
      ? sh`rm -f "$drop_in" "$check"`
      : lines(
          newPath(sh`"$directory"`),
          atomicWrite(sh`"$check"`, checkOf(instance, replicas), { mode }),
          atomicWrite(sh`"$drop_in"`, PRINT_DROP_IN, { mode }),
        );
  return lines(FILES, write, sh`systemctl daemon-reload`);
}

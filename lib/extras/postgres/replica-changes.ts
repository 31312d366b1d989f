// The scripts that make a server a replica.
import { lines, newPath, type Script, sh } from '../../index.ts';
import { type ClusterState, locate, requireOwnServer, START, STOP } from './instance.ts';
import { addressOf, conninfoOf, usePasswords, writePasswords } from './peer.ts';
import { defineAwaitStream, identify, type Link, setConninfo } from './replica-state.ts';
import { HAS_NO_TABLE, isUnused } from './replica-unused.ts';
import { printSql } from './server.ts';

/** Files of a plain data directory that belong to its host, and so outlast a new copy. */
const OWN_FILES = [
  ...['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf', 'conf.d'],
  ...['server.crt', 'server.key', 'postmaster.opts'],
];

/** Every change begins with a login at the primary. */
export function begin(link: Link): Script {
  return lines(
    locate(link),
    usePasswords([link.primary]),
    sh`${identify(link.primary)} || die ${`can't connect to the primary ${addressOf(link.primary)}:`} "$answer"`,
    defineAwaitStream(link),
  );
}

/** Writes the files of a standby that follows the primary. @param directory a shell word */
function configure({ primary }: Link, directory: Script): Script {
  return sh`${writePasswords([primary], directory)}
${setConninfo(primary)}
settings=$(sed '/^[[:space:]]*primary_conninfo[[:space:]=]/d' ${directory}/postgresql.auto.conf)
quoted=$(printf '%s\n' "$conninfo" | sed 's/[\\'"'"']/&&/g')
printf "%s\nprimary_conninfo = '%s'\n" "$settings" "$quoted" | write_file ${directory}/postgresql.auto.conf
write_file ${directory}/standby.signal </dev/null`;
}

/** A copy has the primary's port and socket. */
function ownAddress({ server: { host, port } = {} }: Link): readonly string[] {
  return [
    ...(port === undefined ? [] : [`port = ${port}`]),
    ...(host?.startsWith('/') ? [`unix_socket_directories = '${host.replaceAll(/['\\]/g, '$&$&')}'`] : []),
  ];
}

/** The data directory is replaced only by a complete copy, and stays under another name. */
export function copy(link: Link, old: Pick<ClusterState, 'role'> | undefined, wasUnused: boolean): Script {
  const directory = sh`"$copy"`;
  return lines(
    // A former primary must not accept further writes during the copy.
    old?.role === 'primary' && !wasUnused && STOP,
    sh`copy=$data.ts-play-copy
if [ -e "$data" ] || [ ! -e "$copy.complete" ]; then
  rm -rf "$copy" "$copy.complete"
${newPath(directory)}
  chmod 700 "$copy"
  [ "$(id -u)" != 0 ] || chown -h "$owner:" "$copy"
  as_owner "$bin/pg_basebackup" --no-password --checkpoint fast --pgdata "$copy" --dbname ${conninfoOf(link.primary)}
  as_owner rm -f "$copy/server.log"
  if [ -z "$cluster" ]; then
    printf '%s\n' '' ${ownAddress(link)} | as_owner tee -a "$copy/postgresql.conf" >/dev/null
    for name in ${OWN_FILES}; do [ ! -e "$data/$name" ] || as_owner cp -a "$data/$name" "$copy/"; done
  fi
${configure(link, directory)}
  mv "$copy" "$copy.complete"
fi`,
    wasUnused &&
      sh`${isUnused(link)} || die "the cluster in $data was used during the copy: run the task again"`,
    old && STOP,
    wasUnused &&
      sh`${HAS_NO_TABLE} || die "the cluster in $data was used during the copy, and is now stopped: run the task again"`,
    old
      ? sh`mv -T "$data" "$data.replaced-$(date -u +%Y%m%dT%H%M%S.%3NZ)"`
      : sh`[ ! -e "$data" ] || rmdir "$data"`,
    sh`mv -T "$copy.complete" "$data"`,
  );
}

/** Stops a primary, unless its successor is too far behind. A clean stop sends all remaining WAL. */
export function stopForSuccessor(link: Link): Script {
  const { primary } = link;
  const hasReached = printSql(["SELECT :'reached'::pg_lsn >= :'target'::pg_lsn;"]);
  return sh`if is_running; then
${requireOwnServer(link)}
  target=$(${printSql(['SELECT pg_current_wal_flush_lsn();'])} | pg) tries=0
  until ${identify(primary)} && reached=$(printf '%s\n' "$answer" | sed 1q | cut -d '|' -f 3) &&
    [ "$({ printf '\\set %s %s\n' reached "$reached" target "$target"; ${hasReached}; } | pg)" = t ]; do
    [ $((tries += 1)) -lt 30 ] || die ${`${addressOf(primary)} does not catch up with this primary, which keeps running: repair that replica first`}
    sleep 0.5
  done
fi
${STOP}`;
}

/** It ends when the server streams. */
export function follow(link: Link): Script {
  const failure = `the replica does not stream from ${addressOf(link.primary)}:`;
  return sh`${configure(link, sh`"$data"`)}
! is_running || as_owner "$bin/pg_ctl" reload --silent -D "$data"
${START}
reason=$(await_stream 120) || die ${failure} "\${reason:-see its log}"`;
}

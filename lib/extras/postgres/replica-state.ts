// Reads a replica and its primary.
import { type Fact, lines, type Script, sh } from '../../index.ts';
import {
  type ClusterState,
  clusterOf,
  FIND_LOG,
  locate,
  type PostgresInstance,
  READ_INSTANCE,
  requireOwnServer,
  section,
  sectionsOf,
} from './instance.ts';
import {
  ask,
  conninfoOf,
  hasPasswords,
  type Identity,
  identityIn,
  offsetOf,
  PASSWORD_FILE,
  type PostgresPeer,
  usePasswords,
} from './peer.ts';
import { isUnused } from './replica-unused.ts';
import { definePg, printSql } from './server.ts';
import { literal } from './sql.ts';

export interface Link extends PostgresInstance {
  readonly demote?: boolean | undefined;
  readonly primary: PostgresPeer;
}

/** It has no position in the WAL, so that a saved plan stays valid while clients write. */
export interface ReplicaState {
  readonly directory: string;
  readonly cluster: Omit<ClusterState, 'position'> | undefined;
  /** The error if it does not answer. */
  readonly primary: Omit<Identity, 'position'> | string;
  readonly version: number;
  /** Whether the directory has files but no cluster. */
  readonly hasOtherFiles: boolean;
  readonly isMountPoint: boolean;
  readonly isUnused: boolean;
  /** Whether the primary's history is known to include all data of this server. */
  readonly isInHistory: boolean;
  readonly hasPassword: boolean;
  readonly isConfigured: boolean;
  readonly isStreaming: boolean;
  readonly isPaused: boolean;
  /** The last error that the server has logged while it did not stream. */
  readonly logged: string;
}

/** Errors of a standby that only a new copy repairs. */
export const NEEDS_COPY = /WAL segment [0-9A-F]{24}|forked off|not in this server's history/;

/** Sets `$conninfo` to the wanted `primary_conninfo`. */
export function setConninfo(primary: PostgresPeer): Script {
  return sh`conninfo=$(printf '%s passfile=' ${conninfoOf(primary)}; printf '%s\n' "$data"/${PASSWORD_FILE} | sed 's/[\\ '"'"']/\\&/g')`;
}

/**
 * Defines the shell function `await_stream SECONDS`, which prints the server's errors if it fails. A WAL receiver calls itself
 * streaming from its start, so it must have survived a second.
 */
export function defineAwaitStream({ primary, server }: Link): Script {
  const query = `SELECT count(*) FROM pg_stat_wal_receiver JOIN pg_stat_activity USING (pid)
WHERE status = 'streaming' AND backend_start < now() - interval '1 s' AND received_tli = :timeline
  AND sender_host = ${literal(primary.host)} AND sender_port = ${primary.port ?? 5432};`;
  return sh`${definePg(server)}
is_streaming() { [ "$({ printf '\\set timeline %s\n' "$timeline"; ${printSql([query])}; } | pg 2>/dev/null || true)" = 1 ]; }
await_stream() {
  ! is_streaming || return 0
  began=$(date +%s) log=$(${FIND_LOG}) size=0 errors=
  [ -z "$log" ] || size=$(stat -c %s "$log")
  until is_streaming; do
    if [ -n "$log" ]; then errors=$(as_owner tail -c "+$((size + 1))" "$log")
    elif [ -n "$unit" ]; then errors=$(journalctl --unit "$unit" --since "@$began" --output cat) || true
    fi
    errors=$(printf '%s\n' "$errors" | sed -n -E '/database system is|administrator command/d; /FATAL|PANIC|forked off/p' | tail -n 3)
    if printf '%s\n' "$errors" | grep -Eq ${NEEDS_COPY.source} || ! is_running || [ $(($(date +%s) - began)) -ge "$1" ]; then
      printf '%s\n' "$errors" | tail -n 1
      return 1
    fi
    sleep 0.3
  done
}`;
}

/** Sets `$answer` and `$timeline`, or fails with the error in `$answer`. */
export function identify(primary: PostgresPeer): Script {
  return sh`{ answer=$({ ${ask(primary)}; } 2>&1) && timeline=$(printf '%s\n' "$answer" | sed -n 's/^[0-9]*|\([0-9]*\)|.*/\1/p'); }`;
}

function scriptOf(link: Link): Script {
  const { primary } = link;
  const standby = `SELECT pg_is_in_recovery() AS standby \\gset
\\if :standby
SELECT pg_is_wal_replay_paused(), pg_last_wal_replay_lsn(), current_setting('primary_conninfo');
\\endif`;
  return lines(
    locate(link),
    READ_INSTANCE,
    defineAwaitStream(link),
    usePasswords([primary]),
    sh`timeline=0; ${identify(primary)}`,
    section('primary', sh`printf '%s\n' "$answer"`),
    section('version', sh`"$bin/pg_ctl" --version`),
    sh`! ${hasPasswords([primary])} || echo '#password'
! mountpoint -q "$data" 2>/dev/null || echo '#mount'
[ -z "$(ls -A "$data" 2>/dev/null)" ] || echo '#files'
[ -e "$data/PG_VERSION" ] || exit 0
if [ "$(control_value 'Database cluster state')" = 'in archive recovery' ] && is_running; then
  ${requireOwnServer(link)}
  link=$(${printSql([standby])} | pg) || exit 1
  echo '#replay'; printf '%s\n' "$link" | cut -d '|' -f 1,2
  ${setConninfo(primary)}
  if [ "$timeline" != 0 ] && [ "\${link#*|*|}" = "$conninfo" ]; then
    echo '#configured'; echo '#logged'
    if await_stream 12; then echo '#streaming'; exit 0; fi
  fi
fi
! ${isUnused(link)} || echo '#unused'
[ "$timeline" -gt 1 ] || exit 0`,
    section('history', ask(primary, sh`"TIMELINE_HISTORY $timeline;"`)),
  );
}

/** A history has a line for each earlier timeline, with the position at which it ended. */
function isInHistory(cluster: ClusterState, primary: Identity, history: string, replayed?: string): boolean {
  if (cluster.systemId !== primary.systemId) return false;
  if (cluster.timeline === primary.timeline) return cluster.role === 'standby' || !primary.isWritable;
  const end = new RegExp(`(?:^|\\|)${cluster.timeline}\\t(\\S+)`, 'm').exec(history)?.[1];
  if (end === undefined) return false;
  return cluster.role === 'standby'
    ? offsetOf(replayed ?? cluster.position) <= offsetOf(end)
    : cluster.isShutDown && offsetOf(cluster.position) < offsetOf(end);
}

function withoutPosition<T extends { readonly position: string }>({
  position: _,
  ...rest
}: T): Omit<T, 'position'> {
  return rest;
}

export function replicaFact(link: Link): Fact<ReplicaState> {
  return {
    name: 'state of the PostgreSQL replica',
    script: scriptOf(link),
    isPrivate: true,
    exitCodes: [1],
    parse(reply) {
      const sections = sectionsOf(reply);
      const [cluster, primary] = [clusterOf(sections), identityIn(sections.get('primary'))];
      const [isPaused, replayed] = sections.get('replay')?.split('|') ?? [];
      // With a later history file, the replayed position may belong to another timeline than the control file names.
      const isSameTimeline = Number(sections.get('timeline')) <= (cluster?.timeline ?? 0);
      const history = sections.get('history') ?? '';
      const isStreaming = sections.has('streaming');
      return {
        directory: sections.get('directory') ?? '',
        cluster: cluster && withoutPosition(cluster),
        primary: typeof primary === 'string' ? primary : withoutPosition(primary),
        version: Number(/\) (\d+)/.exec(sections.get('version') ?? '')?.[1]),
        hasOtherFiles: !cluster && sections.has('files'),
        isMountPoint: sections.has('mount'),
        isUnused: sections.has('unused') && cluster?.role === 'primary' && !link.demote,
        isInHistory:
          isStreaming ||
          (cluster !== undefined &&
            typeof primary !== 'string' &&
            isInHistory(cluster, primary, history, isSameTimeline ? replayed : undefined)),
        hasPassword: sections.has('password'),
        isConfigured: sections.has('configured') && sections.has('standby'),
        isStreaming,
        isPaused: isPaused === 't',
        logged: sections.get('logged')?.replace(/^.*?(?:FATAL|PANIC|LOG): +/, '') ?? '',
      };
    },
  };
}

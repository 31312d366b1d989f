// Decides whether a standby may become the primary, and promotes it.
import { lines, type Script, sh } from '../../index.ts';
import { type ClusterState, type PostgresInstance, requireOwnServer, section } from './instance.ts';
import {
  addressOf,
  ask,
  IDENTIFY,
  identityIn,
  isUnreachable,
  offsetOf,
  type PostgresPeer,
  REPLICATION,
} from './peer.ts';
import { definePg, printSql } from './server.ts';
import { literal } from './sql.ts';

const RECEIVED = 'greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())';

/** Asks the server that the standby follows. `primary_conninfo` may hold a password, so it stays inside psql. */
const ASK_UPSTREAM = sh`${printSql([
  `SELECT setting <> '' AS follows, setting || ${literal(` ${REPLICATION}`)} AS conninfo FROM pg_catalog.pg_settings WHERE name = 'primary_conninfo' \\gset`,
  '\\if :follows',
  '\\connect -reuse-previous=off :conninfo',
  ...IDENTIFY,
  '\\else',
  '\\echo none',
  '\\endif',
])} | pg_alone`;

/** Prints the sections that {@link refusalOf} reads. */
export function readPromotion(instance: PostgresInstance, replicas: readonly PostgresPeer[]): Script {
  return lines(
    definePg(instance.server),
    requireOwnServer(instance),
    section('upstream', sh`${ASK_UPSTREAM} || true`),
    ...replicas.map((peer, i) => section(`replica${i}`, sh`${ask(peer)} || true`)),
    section('received', sh`${printSql([`SELECT ${RECEIVED};`])} | pg || exit 1`),
  );
}

/** Why the promotion would make two primaries, or lose rows that can be saved. */
export function refusalOf(
  kind: 'switchover' | 'failover',
  cluster: ClusterState,
  sections: ReadonlyMap<string, string>,
  replicas: readonly PostgresPeer[],
): string | undefined {
  const upstream = identityIn(sections.get('upstream'));
  if (typeof upstream === 'string') {
    if (upstream !== 'none' && !isUnreachable(upstream))
      return `its primary may still accept writes (${upstream}): repair the login, or stop that server`;
    if (kind === 'switchover')
      return `its primary does not answer (${upstream}): demote it with postgresReplica, or set promote: 'failover' if it is lost`;
  } else if (upstream.isWritable && upstream.systemId === cluster.systemId)
    return 'its primary still accepts writes: demote that server first, with postgresReplica and demote: true';
  for (const [i, peer] of replicas.entries()) {
    const other = identityIn(sections.get(`replica${i}`));
    if (typeof other === 'string' || other.systemId !== cluster.systemId) continue;
    if (other.isWritable) return `${addressOf(peer)} accepts writes: demote or stop that server first`;
    if (typeof upstream === 'string' && offsetOf(other.position) > offsetOf(sections.get('received') ?? ''))
      return `${addressOf(peer)} has received more of the primary's data: promote that server instead`;
  }
  return undefined;
}

/** Receives all that the demoted primary has, and promotes. @param needsUpstream whether that server must answer */
export function promote({ server }: PostgresInstance, needsUpstream: boolean): Script {
  const hasAll = printSql([`SELECT ${RECEIVED} >= :'target'::pg_lsn;`]);
  return lines(
    definePg(server),
    sh`answer=$({ ${ASK_UPSTREAM}; } 2>&1) || true
target=$(printf '%s\n' "$answer" | sed -n "s/^$(control_value 'Database system identifier')|[0-9]*|\([^|]*\)|.*/\1/p") tries=0`,
    sh`if [ -n "$target" ] && printf '%s\n' "$answer" | grep -qx off; then die 'the primary accepts writes again'; fi`,
    needsUpstream && sh`[ -n "$target" ] || die "the demoted primary does not answer: $answer"`,
    sh`until [ "$({ printf '\\set target %s\n' "\${target:-0/0}"; ${hasAll}; } | pg)" = t ]; do
  [ $((tries += 1)) -lt 240 ] || die 'this standby does not receive the last data of its primary: see its log'
  sleep 0.25
done
as_owner "$bin/pg_ctl" promote --silent --timeout 500 -D "$data"`,
  );
}

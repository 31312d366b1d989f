// Finds, reads, starts and stops the server on the task's host. Its files answer also while it is stopped.
import { lines, type Reply, type Script, sh } from '../../index.ts';
import {
  locationOf,
  type PostgresServer,
  printSql,
  SERVER,
  TEXT,
  UNSET_VARIABLES,
  validateServer,
} from './server.ts';

/** A server on the task's host. On Debian and Ubuntu, it needs none of these arguments. */
export interface PostgresInstance {
  /** The data directory. Default: that of Debian's only cluster, or of the cluster at `server.port`. */
  readonly dataDirectory?: string | undefined;
  /** The directory with `pg_ctl`. Default: that of Debian's cluster, of the last start or in the `PATH`. */
  readonly binDirectory?: string | undefined;
  /** The systemd unit that runs the server. Default: that of Debian's cluster; otherwise the task uses `pg_ctl`. */
  readonly unit?: string | undefined;
  /** How a superuser connects to this server. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

export const INSTANCE = { dataDirectory: TEXT, binDirectory: TEXT, unit: TEXT, server: SERVER } as const;
export const SERVER_KIND = 'PostgreSQL server';

/** @throws Error for a relative path, or a name that no unit can have */
export function validateInstance({ dataDirectory, binDirectory, unit, server }: PostgresInstance): void {
  validateServer(server);
  for (const [name, path] of Object.entries({ dataDirectory, binDirectory }))
    if (path !== undefined && !/^\/+[^/\0\n][^\0\n]*$/.test(path))
      throw new Error(`${name} ${JSON.stringify(path)} is not an absolute path: begin it with /`);
  if (unit !== undefined && !/^\w[\w@.:-]*$/.test(unit))
    throw new Error(`unit ${JSON.stringify(unit)} is not the name of a systemd unit: correct it`);
}

export function instanceId({ dataDirectory, server }: PostgresInstance): string {
  return `${dataDirectory ?? 'cluster'}${locationOf(server)}`;
}

const DEBIAN_CLUSTER = sh`while read -r version name number _ _ rest; do
  [ -n "$version" ] || continue
  rest=\${rest% *}; rest=\${rest%"\${rest##*[! ]}"}
  if [ -n "$data" ]; then [ "$(realpath -m "$rest")" = "$(realpath -m "$data")" ] || continue
  elif [ -n "$port" ]; then [ "$number" = "$port" ] || continue
  fi
  [ -z "$cluster" ] || die 'the host has several PostgreSQL clusters: set server.port or dataDirectory'
  cluster=$version-$name found=$rest bin=\${bin:-/usr/lib/postgresql/$version/bin}
done <<EOT
$(pg_lsclusters --no-header 2>/dev/null || true)
EOT`;

const FUNCTIONS = sh`as_owner() { if [ "$(id -u)" = 0 ]; then runuser -u "$owner" -- "$@"; else "$@"; fi; }
control() { as_owner env LC_ALL=C "$bin/pg_controldata" -D "$data"; }
control_value() { control | sed -n "s/^$1: *//p"; }
is_running() { as_owner "$bin/pg_ctl" status -D "$data" >/dev/null 2>&1; }
write_file() { as_owner sh -ec 'umask 077; rm -f "$1.new"; cat >"$1.new"; sync "$1.new"; mv "$1.new" "$1"; sync "\${1%/*}"' sh "$1"; }
last_timeline() {
  last=1
  for file in "$data"/pg_wal/????????.history; do [ ! -e "$file" ] || last=\${file##*/}; done
  echo $((0x\${last%.history}))
}`;

/** Sets `$data`, `$bin`, `$owner`, `$unit` and Debian's `$cluster`, and defines functions that read the server's files. */
export function locate({ dataDirectory, binDirectory, unit, server }: PostgresInstance): Script {
  return sh`cd /
die() { printf '%s\n' "$*" >&2; exit 1; }
${UNSET_VARIABLES}
data=${dataDirectory ?? ''} bin=${binDirectory ?? ''} unit=${unit ?? ''} port=${server?.port ?? ''} cluster= found=
${DEBIAN_CLUSTER}
[ -n "$data$found" ] || die "the host has no cluster of Debian's PostgreSQL: add packages({ names: ['postgresql'] }) before it, or set dataDirectory"
data=$(realpath -m "\${data:-$found}")
[ ! -e "$data" ] || [ -r "$data" ] || die "can't read $data: give the play become: true"
[ -z "$cluster" ] || [ ! -d /run/systemd/system ] || unit=\${unit:-postgresql@$cluster}
[ -n "$bin" ] || bin=$(sed -n '1s|/postgres\( ".*\)*$||p' "$data/postmaster.opts" 2>/dev/null) || true
[ -n "$bin" ] || bin=$(dirname "$(command -v pg_ctl || true)")
[ -x "$bin/pg_ctl" ] || die "can't find pg_ctl: install the PostgreSQL server, or set binDirectory"
owner=$(stat -c %U "$data" 2>/dev/null) && [ "$owner" != root ] || owner=postgres
${FUNCTIONS}`;
}

/** Fails if `server` reaches another server than that of the data directory. It needs `pg`. */
export function requireOwnServer({ server }: PostgresInstance): Script {
  return sh`running=$(${printSql(['SHOW data_directory;'])} | pg) || exit 1
[ "$(realpath -m "$running")" = "$data" ] || die ${`${server ? 'the argument server' : 'the local socket'} reaches the server of`} "$running, not that of $data: correct server.port or dataDirectory"`;
}

/** Prints the path of the running server's log, if that is a file. */
export const FIND_LOG = sh`file=$(sed -n 's/^stderr //p' "$data/current_logfiles" 2>/dev/null) || true
[ -n "$file" ] || file=$(as_owner readlink "/proc/$(sed 1q "$data/postmaster.pid" 2>/dev/null)/fd/2") || true
case $file in /*) ;; *) file=$data/$file ;; esac
[ ! -f "$file" ] || printf '%s\n' "$file"`;

/** Ends only when no process of the server is left. */
export const STOP = sh`if is_running; then
  [ -z "$unit" ] || systemctl stop "$unit"
  ! is_running || as_owner "$bin/pg_ctl" stop --silent --mode fast --timeout 600 -D "$data"
fi`;

/** Debian's unit succeeds even if the server fails to start, and stays active after a `pg_ctl stop`. */
export const START = sh`if ! is_running; then
  if [ -n "$unit" ]; then systemctl restart "$unit" || true
  elif [ -n "$cluster" ]; then pg_ctlcluster "$cluster" start </dev/null || true
  else
    # A restart keeps the options of the last start.
    verb=start; [ ! -e "$data/postmaster.opts" ] || verb=restart
    as_owner "$bin/pg_ctl" "$verb" --silent --timeout 600 -D "$data" -l "$data/server.log" </dev/null >/dev/null || true
  fi
  if ! is_running; then
    if [ -n "$unit" ]; then journalctl --unit "$unit" --lines 15 --output cat; else as_owner tail -n 8 "$data/server.log"; fi >&2 || true
    die 'PostgreSQL did not start'
  fi
fi`;

/** One part of a fact's output. */
export function section(name: string, script: Script): Script {
  return lines(sh`echo ${`#${name}`}`, sh`{`, script, sh`} 2>&1`);
}

/** The parts of a fact's output by name. @throws Error with the message of a script that has failed */
export function sectionsOf({ code, stdout, stderr }: Reply): ReadonlyMap<string, string> {
  if (code !== 0)
    throw new Error(
      stderr ||
        stdout
          .split(/^#\w+$/m)
          .at(-1)
          ?.trim(),
    );
  const parts = stdout.split(/^#(\w+)$/m);
  return new Map(parts.flatMap((name, i) => (i % 2 === 1 ? [[name, parts[i + 1]?.trim() ?? '']] : [])));
}

export const READ_INSTANCE = lines(
  section('directory', sh`printf '%s\n' "$data"`),
  sh`if [ -e "$data/PG_VERSION" ]; then`,
  section('control', sh`control || exit`),
  section('timeline', sh`last_timeline`),
  sh`fi`,
  sh`! is_running || echo '#running'
[ ! -e "$data/standby.signal" ] || echo '#standby'
[ ! -e "$data/recovery.signal" ] || echo '#recovery'`,
);

/** What the files of a data directory say. */
export interface ClusterState {
  readonly systemId: string;
  readonly role: 'primary' | 'standby';
  readonly isRunning: boolean;
  readonly timeline: number;
  /** A position that the data has reached on that timeline. */
  readonly position: string;
  /** Whether it is a primary that has written nothing after that position. */
  readonly isShutDown: boolean;
}

/** Reads the output of {@link READ_INSTANCE}. Undefined if the directory has no cluster. */
export function clusterOf(sections: ReadonlyMap<string, string>): ClusterState | undefined {
  const control = sections.get('control');
  if (control === undefined) return undefined;
  const value = (name: string) => new RegExp(`^${name}: *(.*)$`, 'm').exec(control)?.[1] ?? '';
  const [state, isRunning] = [value('Database cluster state'), sections.has('running')];
  const isStandby =
    isRunning && ['in production', 'in archive recovery'].includes(state)
      ? state !== 'in production' && (sections.has('standby') || !sections.has('recovery'))
      : sections.has('standby');
  const recovered = Number(value("Min recovery ending loc's timeline"));
  const checkpointed = Number(value("Latest checkpoint's TimeLineID"));
  return {
    systemId: value('Database system identifier'),
    role: isStandby ? 'standby' : 'primary',
    isRunning,
    // After a promotion, only the history file has the new timeline until the next checkpoint.
    timeline: isStandby
      ? recovered || checkpointed
      : Math.max(checkpointed, Number(sections.get('timeline'))),
    position: value(recovered ? 'Minimum recovery ending location' : 'Latest checkpoint location'),
    isShutDown: state === 'shut down',
  };
}

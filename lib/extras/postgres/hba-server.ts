// Reads pg_hba.conf through the server, and replaces it so that the server has loaded either the new rules or the old ones.
import { atomicWrite, type Fact, lines, type Script, sh } from '../../index.ts';
import { catalogFact, rowsOf } from './catalog.ts';
import type { Line } from './hba-file.ts';
import { type Entry, entriesOf, nameIn, type Scope } from './hba-match.ts';
import { definePg, type PostgresServer, printSql } from './server.ts';

/** A row of `pg_hba_file_rules`. It has no type if the server can't load the line. */
interface Row {
  readonly file_name?: string | null;
  readonly line_number: number;
  readonly type: string | null;
  readonly database: readonly string[];
  readonly user_name: readonly string[];
  readonly address: string | null;
  readonly netmask: string | null;
  readonly auth_method: string;
  readonly options: readonly string[] | null;
  readonly reason: string;
}

interface Catalog {
  readonly refusal?: string;
  readonly path: string;
  readonly realPath: string;
  readonly mode: string;
  /** In base64, by path. */
  readonly files: Readonly<Record<string, string>>;
  readonly rows: readonly Row[];
  readonly version: number;
  readonly hasTls: boolean;
  readonly loaded: string;
  readonly changed: string;
  readonly session: { readonly user: string; readonly database: string; readonly address: string };
}

export interface HbaState extends Pick<Catalog, 'path' | 'realPath' | 'version' | 'hasTls'> {
  readonly lines: readonly Line[];
  readonly isPublic: boolean;
  /** Whether the server has reloaded since the last change of the files. */
  readonly isLoaded: boolean;
  /** The administrator's connection, as the server sees it. */
  readonly connection: Scope;
}

const LOAD_SECONDS = 10;
const FILE = "pg_read_binary_file(current_setting('hba_file'))";
/** `file_name` exists since PostgreSQL 16. */
const FILE_NAME = "coalesce(to_jsonb(r) ->> 'file_name', current_setting('hba_file'))";
const PATHS = `SELECT current_setting('hba_file') AS path UNION SELECT ${FILE_NAME} FROM pg_hba_file_rules r`;
/** A message about an option may quote a part of a password. */
const ERROR = "regexp_replace(coalesce(error, 'invalid line'), '(?<=name=value format|option name).*', '')";
const utc = (time: string) => `to_char(${time} AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US')`;

export const RELOAD = 'SELECT pg_catalog.pg_reload_conf() \\gset';
/** A reload only sends a signal. */
export const PAUSE = 'SELECT pg_catalog.pg_sleep(0.2) \\gset';

/** Prints the lines that keep the server from loading its rules. */
export const BROKEN_LINES = `SELECT format('line %s of %s: %s', line_number, ${FILE_NAME}, ${ERROR})
  FROM pg_hba_file_rules r WHERE type IS NULL;`;

const QUERY = [
  `SELECT jsonb_build_object(
  'path', current_setting('hba_file'),
  'files', (SELECT jsonb_object_agg(path, encode(pg_read_binary_file(path), 'base64')) FROM (${PATHS}) paths),
  'rows', ${rowsOf(`SELECT *, ${ERROR} AS reason FROM pg_hba_file_rules`)},
  'version', current_setting('server_version_num')::int / 10000,
  'hasTls', current_setting('ssl')::bool,
  'loaded', ${utc('pg_conf_load_time()')},
  'session', jsonb_build_object('user', session_user, 'database', current_database(),
    'address', coalesce(inet_client_addr()::text, '')));`,
  `${PATHS};`,
];

/**
 * Sets `$file` to the path, and `$answer` to the output of the further SQL. Calls `refuse` unless the host has the server's file.
 * Another machine may have the same file at the same path, but not the same `postmaster.pid`.
 */
function locate(server: PostgresServer | undefined, further: readonly string[]): Script {
  const sql = printSql([
    "SELECT current_setting('is_superuser') AS superuser \\gset",
    '\\if :superuser',
    "SELECT current_setting('data_directory');",
    "SELECT current_setting('hba_file');",
    `SELECT encode(sha256(pg_read_binary_file('postmaster.pid') || ${FILE}), 'hex') || '  -';`,
    "SELECT pending_restart FROM pg_settings WHERE name = 'hba_file';",
    ...further,
    '\\endif',
  ]);
  return sh`${definePg(server)}
located=$(${sql} | pg) || exit
[ -n "$located" ] || refuse "only a superuser can change pg_hba.conf: set server.user, or use the settings of the server's provider"
field() { printf '%s\n' "$located" | sed -n "$1p"; }
file=$(field 2) answer=$(field '5,$')
[ "$({ cat -- "$(field 1)/postmaster.pid" "$file" 2>/dev/null || :; } | sha256sum)" = "$(field 3)" ] ||
  refuse "the server's pg_hba.conf is not on this host, or this user can't read the server's files: run the task on the server's host, with become"
[ "$(field 4)" = f ] || refuse "a new hba_file waits for a restart of PostgreSQL: restart it before this task"
file=$(readlink -f -- "$file")`;
}

function entriesOfRow(row: Row, text: string): readonly Entry[] {
  if (row.type === null) return [];
  // The view does not tell a keyword from a quoted name.
  const [, databases = '', users = ''] = text.match(/(?:"[^"]*"|,\s*|[^\s",])+/g) ?? [];
  const bits = row.netmask
    ?.split(/[.:]/)
    .map((part) => Number.parseInt(part, row.netmask?.includes(':') ? 16 : 10).toString(2))
    .join('')
    .replaceAll(/[^1]/g, '').length;
  const address = `${row.address ?? ''}${bits === undefined ? '' : `/${bits}`}`;
  // The method `cert` implies this option.
  const options = (row.options ?? []).filter(
    (each) => row.auth_method !== 'cert' || !each.startsWith('clientcert='),
  );
  return entriesOf(
    { type: row.type, address, method: row.auth_method, options },
    row.database.map((name) => nameIn('database', name, databases.includes(`"${name}"`))),
    row.user_name.map((name) => nameIn('user', name, users.includes(`"${name}"`))),
  );
}

function linesOf({ path, files, rows }: Catalog): readonly Line[] {
  const read = (file: string) =>
    (
      Buffer.from(files[file] ?? '', 'base64')
        .toString('latin1')
        .match(/[^\n]*\n|[^\n]+/g) ?? []
    ).map((bytes) => ({ bytes, text: Buffer.from(bytes, 'latin1').toString().trimEnd() }));
  const texts = new Map(Object.keys(files).map((file) => [file, read(file)]));
  const all: Line[] = read(path).map((line) => ({ ...line, entries: [] }));
  let last = -1;
  for (const row of rows) {
    const file = row.file_name ?? path;
    if (file === path) last = row.line_number - 1;
    const at = file === path ? last : all.findIndex(({ text }, i) => i > last && /^\s*include/.test(text));
    const line = all.at(at);
    if (!line) continue;
    all[all.indexOf(line)] = {
      ...line,
      entries: [...line.entries, ...entriesOfRow(row, texts.get(file)?.[row.line_number - 1]?.text ?? '')],
      error:
        line.error ?? (row.type === null ? `line ${row.line_number} of ${file} (${row.reason})` : undefined),
    };
  }
  return all;
}

/** All tasks of a server share the script. The time of the last status change also reveals an old file that was moved into place. */
export function hbaFact(server: PostgresServer | undefined): Fact<HbaState> {
  const script = sh`refuse() { printf '{"refusal": "%s"}\n' "$1"; exit 0; }
${locate(server, QUERY)}
printf '%s\n' "$answer" | sed -n 1p
changed=$(printf '%s\n' "$answer" | sed 1d | while IFS= read -r each; do TZ=UTC stat -L -c %z -- "$each"; done | sort | tail -n 1)
printf '{"changed": "%s", "mode": "%s", "realPath": "%s"}\n' "$changed" "$(stat -c %a -- "$file")" "$(printf %s "$file" | sed 's/[\\"]/\\&/g')"`;
  return catalogFact(server, script, (catalog: Catalog) => {
    if (catalog.refusal) throw new Error(catalog.refusal);
    const { path, realPath, version, hasTls, session } = catalog;
    return {
      path,
      realPath,
      version,
      hasTls,
      lines: linesOf(catalog),
      isPublic: /[4-7]$/.test(catalog.mode),
      isLoaded: catalog.loaded > catalog.changed,
      connection: {
        type: session.address ? 'host' : 'local',
        database: { kind: 'name', text: session.database },
        user: { kind: 'name', text: session.user },
        address: session.address,
      },
    };
  });
}

/**
 * Replaces the file, lets the server judge it, reloads, and waits until a new login has the new rules. The session that reloads
 * stays open, so that it can load the old file again after the administrator was locked out.
 * @param content prints the new content, and may read `$file`. Without it, the server only reloads.
 * @param isPrivate whether other users lose their access to the file
 */
export function install(
  server: PostgresServer | undefined,
  content: Script | undefined,
  isPrivate = false,
): Script {
  const write = (print: Script, mode: string) => atomicWrite(sh`"$file"`, print, { mode });
  const isCurrent = sh`printf "SELECT %s > '%s';\n" ${utc('pg_conf_load_time()')} "$began"`;
  return lines(
    sh`refuse() { printf '%s\n' "$1" >&2; exit 1; }`,
    locate(server, []),
    sh`if command -v flock >/dev/null; then exec 8<"\${file%/*}/"; flock 8; fi
old=$(base64 <"$file") mode=$(stat -c %a -- "$file")
restore() {
[ "$(base64 <"$file")" != "$old" ] || { chmod "$mode" "$file"; return; }
${write(sh`printf '%s\n' "$old" | base64 -d`, 'u+r')}
chmod "$mode" "$file"
}
take_back() { restore; ${printSql([RELOAD, PAUSE])} | pg 2>/dev/null || :; }
trap 'take_back; exit 143' HUP INT TERM`,
    content && write(content, isPrivate ? 'o=' : 'u+r'),
    sh`fail() { take_back; refuse "$1"; }
broken=$(${printSql([BROKEN_LINES])} | pg 2>&1) && [ -z "$broken" ] ||
  fail "PostgreSQL rejects the new rules, so the file is as it was: $broken"
[ "$(${printSql([`SELECT encode(sha256(${FILE}), 'hex') || '  -';`])} | pg)" = "$(sha256sum <"$file")" ] ||
  fail "the server does not see the new $file, so the file is as it was: mount its directory instead of the file"
began=$(${printSql([`SELECT ${utc('clock_timestamp()')};`])} | pg) || fail "PostgreSQL does not answer, so the file is as it was"
await_rules() {
  tries=0 reloaded=
  while [ $((tries += 1)) -le ${LOAD_SECONDS * 5} ]; do
    said=$(${isCurrent} | pg 2>&1) || { echo "the administrator can't log in with the new rules, so the old ones are back: $said"; return 1; }
    # A session that has logged in just before the reload reports it too, so only the next login is a proof.
    [ -z "$reloaded" ] || return 0
    if [ "$said" = t ]; then reloaded=1; else sleep 0.2; fi
  done
  echo "PostgreSQL has not reloaded its files, so pg_hba.conf is as it was: see its log for an error in postgresql.conf"; return 1
}
failure=$({ {
  set -e; ${printSql([RELOAD])}
  await_rules >&3 || { restore >&3; ${printSql([RELOAD, PAUSE])}; }
} | { pg_alone || echo 'the reload has failed: reload PostgreSQL'; }; } 3>&1)
[ -z "$failure" ] || refuse "$failure"`,
  );
}

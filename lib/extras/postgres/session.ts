// One psql for many tasks. The shell sends it SQL through a named pipe, and waits for each answer.
import { lines, type Script, sh } from '../../index.ts';
import { definePg, type PostgresServer } from './server.ts';
import type { Sql } from './sql.ts';

/** Where SQL runs. */
export interface Connection {
  readonly server?: PostgresServer | undefined;
  /** Default: the administrator's database. */
  readonly database?: string | undefined;
}

/** It is longer than any name, so no name with line breaks can imitate it. */
const END = '='.repeat(64);

/** Starts psql, and defines `ask LINE…`. When the shell ends, so does psql, and an open transaction is rolled back. */
const OPEN = sh`pipes=$(mktemp -d) || exit
mkfifo "$pipes/in" "$pipes/out" || { rm -r "$pipes"; exit 1; }
pg_alone <"$pipes/in" >"$pipes/out" &
exec 3>"$pipes/in" 4<"$pipes/out"; rm -r "$pipes"
trap '' PIPE; trap 'exec 3>&-; wait' EXIT
ask() {
  printf '%s\n' "$@" ${`\\echo ${END}`} >&3 || return
  while IFS= read -r row <&4; do [ "$row" != ${END} ] || return 0; printf '%s\n' "$row"; done
  return 1
}`;

/** In {@link sessions}: runs SQL, and prints its output. It fails if psql has ended, as after an error. */
export function ask(sql: Sql): Script {
  return sh`ask ${sql.flatMap((line) => line || [])}`;
}

/** Moves psql to another database of its server. Only a connection string can have any name. */
export function connectTo(database: string): Sql {
  const bytes = Buffer.from(`dbname='${database.replaceAll(/['\\]/g, '\\$&')}'`).toString('hex');
  return [`\\set target '${bytes.replaceAll(/../g, '\\x$&')}'`, '\\connect -reuse-previous=on :"target"'];
}

/**
 * Runs a script for each item, in order. Adjacent items of a server share one psql.
 * An item that `moves` leaves it in any database.
 * @param scriptOf gets the commands that move psql to the item's database
 */
export function sessions<Item extends Connection & { readonly moves?: boolean }>(
  items: readonly Item[],
  scriptOf: (item: Item, index: number, connect: Sql) => Script,
): Script {
  const scripts = byServer(items).map(({ define, entries }) => {
    let current: string | undefined = entries[0]?.[1].server?.database ?? 'postgres';
    const each = entries.map(([index, item]) => {
      const { database = item.server?.database ?? 'postgres' } = item;
      const connect = database === current ? [] : connectTo(database);
      current = item.moves ? undefined : database;
      return scriptOf(item, index, connect);
    });
    return lines(sh`(`, define, OPEN, ...each, sh`)`);
  });
  return lines(...scripts);
}

/** Groups adjacent items, with their indexes, by the script that defines `pg` for their server. */
export function byServer<Item extends Connection>(items: readonly Item[]) {
  const runs: { readonly define: Script; readonly entries: [number, Item][] }[] = [];
  for (const [index, item] of items.entries()) {
    const define = definePg(item.server);
    if (define.reveal() !== runs.at(-1)?.define.reveal()) runs.push({ define, entries: [] });
    runs.at(-1)?.entries.push([index, item]);
  }
  return runs;
}

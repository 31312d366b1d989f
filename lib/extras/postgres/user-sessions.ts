// One psql for the SQL of many tasks. Each text gets a new session, so that it sees nothing that another has left in its own.
import { lines, type Script, sh } from '../../index.ts';
import { byServer, connectTo } from './session.ts';
import type { Sql } from './sql.ts';
import type { Session } from './user-sql.ts';

/** Takes back what an earlier text has set in psql itself. */
const RESET = ['\\o', '\\set VERBOSITY default', '\\unset path'];

/**
 * Defines `in_session DATABASE CONNECT PRINT LINE…`, which passes each line of both streams to the command `PRINT`, and sets `$status`
 * to the exit code. After an error it starts another psql. The end of an answer is random, because a message may have any text.
 */
const DEFINE = sh`pipes=$(mktemp -d) || exit
pid= end=end-\${pipes##*/}
trap '' PIPE; trap 'exec 3>&-; rm -r "$pipes"; wait' EXIT
mkfifo "$pipes/in" "$pipes/out" || exit
exchange() {
  print=$1 status=0; shift
  printf '%s\n' "$@" "\\echo $end" >&3 2>/dev/null || :
  while IFS= read -r row <&4; do [ "$row" != "$end" ] || return 0; $print "$row"; done
  exec 3>&- 4<&-; wait "$pid" || status=$?
  pid=; [ "$status" != 0 ] || status=1
}
in_session() {
  [ -z "$pid" ] || exchange : "$2"
  if [ -z "$pid" ]; then
    pg_alone "$1" <"$pipes/in" >"$pipes/out" 2>&1 &
    pid=$!; exec 3>"$pipes/in" 4<"$pipes/out"
  fi
  shift 2; exchange "$@"
}`;

/** In {@link userSessions}: runs SQL, and sets `$status`. @param print a command that gets each line of the output */
export function inSession({ database }: Session, sql: Sql, print: string): Script {
  const connect = [...RESET, ...connectTo(database)].join('\n');
  return sh`in_session ${database} ${connect} ${print} ${sql.flatMap((line) => line || [])}`;
}

/** Runs a script for each item, in order. Adjacent items of a server share one psql. */
export function userSessions<Item extends Session>(
  items: readonly Item[],
  scriptOf: (item: Item, index: number) => Script,
): Script {
  return lines(
    ...byServer(items).map(({ define, entries }) =>
      lines(sh`(`, define, DEFINE, ...entries.map(([index, item]) => scriptOf(item, index)), sh`)`),
    ),
  );
}

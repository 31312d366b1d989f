import {
  defineTask,
  type Fact,
  type FactTaskType,
  type JointApply,
  sh,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { requirePrimary } from './catalog.ts';
import { neverPruned } from './never-pruned.ts';
import {
  locationOf,
  NO_CONNECTION,
  type PostgresServer,
  PROGRAMS,
  SERVER,
  TEXT,
  validateServer,
} from './server.ts';
import { literal, type Sql, validateNames } from './sql.ts';
import { jointGuard, jointSql } from './sql-joint.ts';
import { type PostgresValue, requireUsed, type Statement, statementsOf } from './statements.ts';
import {
  eachAlone,
  inTransaction,
  queryOf,
  reading,
  reasonOf,
  userScript,
  validateStatements,
} from './user-sql.ts';

/**
 * SQL that runs if a query says so. The query is read-only, also runs in check mode, and must give the other answer after the SQL.
 * It returns one boolean, or else counts as true if it has rows. `undo` does not cover the task.
 */
export interface PostgresSqlWant {
  /** The database to connect to. */
  readonly database: string;
  /** One or more statements, without commands of `psql`. */
  readonly sql: string;
  /** A query that is true if the SQL is not needed. */
  readonly unless?: string | undefined;
  /** A query that is true if the SQL is needed. */
  readonly onlyIf?: string | undefined;
  /** `true` replaces the query: the SQL runs every time, except in check mode, and counts as a change. */
  readonly always?: boolean | undefined;
  /** The values of `$1`, `$2` and so on, in the SQL and in the query. */
  readonly values?: readonly PostgresValue[] | undefined;
  /** The role to act as, which owns new objects. Default: the administrator. */
  readonly role?: string | undefined;
  /** `false` commits each statement alone, as `CREATE INDEX CONCURRENTLY` needs. Default: `true`. */
  readonly transaction?: boolean | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresSqlWant;

interface State {
  /** `true`, `false`, or why the result is ambiguous. */
  readonly answer?: string;
  readonly isStandby?: boolean;
  readonly error?: string;
}

const TITLE_LENGTH = 60;

const guardName = ({ onlyIf }: Want) => (onlyIf === undefined ? 'unless' : 'onlyIf');
/** The answer with which the SQL runs. */
const neededAt = ({ onlyIf }: Want) => String(onlyIf !== undefined);
const guardOf = (want: Want) =>
  queryOf(want.unless ?? want.onlyIf ?? 'SELECT false', want.values ?? [], guardName(want));
const sqlOf = ({ sql, values = [] }: Want) => statementsOf(sql, values, 'sql');

/** An expression for the answer. The rows stay on the server. A single `0` or `off` is a row, but hardly means true. */
function answerOf(guard: Statement): string {
  return `(SELECT CASE
  WHEN pg_catalog.count(*) = 0 THEN 'false'
  WHEN pg_catalog.bool_and(pg_catalog.jsonb_path_match(cells, '$.size() == 1 && $[0].type() == "boolean"')) THEN
    CASE WHEN pg_catalog.count(*) = 1 THEN pg_catalog.min(cells ->> 0) ELSE 'several booleans' END
  WHEN pg_catalog.bool_and(cells <@ '[null]') THEN 'NULL'
  WHEN pg_catalog.count(*) = 1 AND pg_catalog.bool_and(cells <@ '[null, false, 0, "", "0", "f", "false", "no", "off"]')
    THEN 'a row with nothing but 0, false, off or empty text'
  ELSE 'true' END
FROM (SELECT (SELECT pg_catalog.jsonb_agg(value) FROM pg_catalog.json_each(pg_catalog.row_to_json(ts_play_guard.*))) AS cells
  FROM (${guard.text}) AS ts_play_guard LIMIT 2) AS ts_play_rows)`;
}

/** The task's session, with the SQL that prints whether the server is a standby, and the answer. */
function withGuard(want: Want) {
  const guard = guardOf(want);
  const text = `SELECT pg_catalog.pg_is_in_recovery(), ${answerOf(guard)}`;
  return { ...want, guard: reading(want, { ...guard, text }) };
}

/** What that SQL prints. */
const lineOf = ({ isStandby, answer }: State) => `${isStandby ? 't' : 'f'}|${answer}`;
const lineAfter = ({ onlyIf }: Want) => lineOf({ answer: String(onlyIf === undefined) });

function guardFact(want: Want): Fact<State> {
  const session = withGuard(want);
  return {
    name: `answer of PostgreSQL${locationOf(want.server)}`,
    script: userScript(want, session.guard),
    joint: jointGuard(session),
    isPrivate: true,
    exitCodes: [1, NO_CONNECTION, 3],
    parse({ code, stdout, stderr }) {
      if (code === 0) return { isStandby: stdout.startsWith('t'), answer: stdout.slice(2) };
      const what =
        code === NO_CONNECTION || want.always
          ? `can't use the database ${want.database}`
          : `${guardName(want)} has failed`;
      return { error: `${what}: ${reasonOf(stderr).replaceAll(/^(?:LINE \d+:.*|\s*\^)$\n?/gm, '')}` };
    },
  };
}

/** Rolls back SQL that does not satisfy its guard, so that no rerun repeats it. Some guards, as on a new value of an enum, need the commit. */
function checkOf(want: Want): Pick<Statement, 'text' | 'hasSecret'> {
  const guard = guardOf(want);
  const body = `DECLARE answer text; BEGIN
  BEGIN EXECUTE ${literal(`SELECT ${answerOf(guard)}`)} INTO answer; EXCEPTION WHEN OTHERS THEN RETURN; END;
  IF answer <> '${want.onlyIf === undefined}' THEN
    RAISE '${guardName(want)} returns % after the SQL, which is therefore rolled back: correct one of them', answer;
  END IF; END`;
  return { text: `DO ${literal(body)};`, hasSecret: guard.hasSecret };
}

function changeOf(want: Want): Sql {
  if (want.transaction === false) return eachAlone(sqlOf(want));
  return inTransaction(want, sqlOf(want), want.always ? undefined : checkOf(want));
}

function jointOf(want: Want, state: State, sql?: Sql): JointApply | undefined {
  if (want.always) return undefined;
  return jointSql({
    ...withGuard(want),
    found: lineOf(state),
    change: sql && { sql, left: lineAfter(want) },
  });
}

function validate(want: Want): void {
  const { database, role, unless, onlyIf, always, values = [], transaction, server } = want;
  validateServer(server);
  validateNames({ database, role });
  if ([unless, onlyIf, always || undefined].filter((each) => each !== undefined).length !== 1)
    throw new Error('postgresSql needs exactly one of unless, onlyIf and always: true');
  if (transaction === false && role !== undefined)
    throw new Error('role needs a transaction: remove it, or log in as that role with server.user');
  const statements = sqlOf(want);
  validateStatements(statements, 'sql', transaction === false);
  requireUsed(values, [...statements, guardOf(want)]);
  const alone =
    /^(?:vacuum|alter system|(?:create|drop) (?:database|tablespace)|(?:create (?:unique )?index|drop index|reindex(?: \w+)*) concurrently)\b/;
  const at = statements.findIndex(({ words }) => alone.test(words));
  if (at >= 0 && transaction !== false)
    throw new Error(`statement ${at + 1} of sql can't run in a transaction: add transaction: false`);
}

const guardedType: FactTaskType<Want, State> = {
  name: 'postgresSql',
  argumentSchema: {
    type: 'object',
    required: ['database', 'sql'],
    properties: {
      database: TEXT,
      sql: TEXT,
      unless: TEXT,
      onlyIf: TEXT,
      always: { type: 'boolean' },
      values: { type: 'array' },
      role: TEXT,
      transaction: { type: 'boolean' },
      server: SERVER,
    },
  },
  validate,
  title({ sql, database, server }) {
    const line = sql.replaceAll(/\s+/g, ' ').trim();
    const start = line.length > TITLE_LENGTH ? `${line.slice(0, TITLE_LENGTH)}…` : line;
    return `SQL in ${database}${locationOf(server)}: ${start}`;
  },
  programs: () => PROGRAMS,
  sideEffects: () => 'anything',
  fact: guardFact,
  diff({ answer, error, isStandby = false }, want) {
    if (error !== undefined) throw new Error(error);
    if (answer !== 'true' && answer !== 'false')
      throw new Error(
        `${guardName(want)} returns ${answer}, which is ambiguous: write SELECT EXISTS (…), or a comparison that is never NULL`,
      );
    if (answer !== neededAt(want)) return [];
    return requirePrimary(isStandby, [
      { what: 'SQL', to: 'run', text: { before: '', after: `${want.sql.trim()}\n` } },
    ]);
  },
  expects: (want) => () => sh`${lineAfter(want)}`,
  assumes: (want, state) => ({
    test: sh`[ "$answer" = ${lineOf(state)} ]`,
    joint: jointOf(want, state),
  }),
  apply(want, _, state) {
    const sql = changeOf(want);
    return { script: userScript(want, sql), joint: jointOf(want, state, sql) };
  },
  judge: () => ({
    followsExitCode: true,
    failure: ({ code, stderr }) =>
      code === 0
        ? undefined
        : `the SQL has failed: ${reasonOf(stderr)
            .split('\n')
            .find((line) => !line.startsWith('WARNING'))}`,
  }),
  undo: () => ({ isPartial: true }),
};

const guardedTask = defineTask(guardedType);
const alwaysTask = defineTask({ ...guardedType, always: true });

/**
 * Runs SQL in a PostgreSQL database, unless a query shows that it is not needed.
 * @example
 * postgresSql({
 *   database: 'shop',
 *   sql: 'INSERT INTO plans (name, price) VALUES ($1, $2)',
 *   unless: 'SELECT FROM plans WHERE name = $1',
 *   values: ['basic', 9],
 * })
 */
export function postgresSql(want: PostgresSqlWant, options?: WithUndefined<WrittenTaskOptions>): Task {
  return neverPruned((want?.always ? alwaysTask : guardedTask)(want, options));
}

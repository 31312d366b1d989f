// Runs a user's statements with the usual search path, and leaves no state in the session, which a pooler may share.
import { lines, type Script, secret, sh } from '../../index.ts';
import { membershipSteps } from './membership.ts';
import { definePg, type PostgresServer, printSql } from './server.ts';
import { BEGIN, identifier, LOCAL_SETTINGS, literal, NO_LOG, type Sql, START } from './sql.ts';
import { type PostgresValue, type Statement, statementsOf } from './statements.ts';

/** Where and as whom SQL runs. */
export interface Session {
  readonly database: string;
  readonly role?: string | undefined;
  readonly server?: PostgresServer | undefined;
}

const REFUSED: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:begin|start|commit|end|abort|rollback(?!(?: \w+)? to))\b/,
    'controls the transaction: remove BEGIN and COMMIT, because the task makes the transaction',
  ],
  [
    /^(?:prepare|listen|load|discard|declare\b.* with hold)\b/,
    'changes the session beyond the task: remove it',
  ],
  [/\bpg_(?:try_)?advisory_lock(?:_shared)?\b/, 'takes a lock for the session: use pg_advisory_xact_lock'],
  [/^copy\b.* from stdin\b/, 'reads standard input: use INSERT with values'],
];
const TEMPORARY = /\b(?:temp|temporary|pg_temp)\b/i;
const CUSTOM_SETTING = /(?<=\bset_config\s*\(\s*E?'|\b(?:re)?set\s+(?:session\s+)?)\w+(?:\.\w+)+/gi;

/** @throws Error for a statement that would end the transaction, or leave something in the session */
export function validateStatements(
  statements: readonly Statement[],
  argument: string,
  isAlone = false,
): void {
  for (const [at, { words }] of statements.entries()) {
    const reason = REFUSED.find(([pattern]) => pattern.test(words))?.[1];
    if (reason) throw new Error(`statement ${at + 1} of ${argument} ${reason}`);
    if (isAlone && /^(?:set|reset|create (?:\w+ )?temp(?:orary)?)\b|\bset_config\b/.test(words))
      throw new Error(
        `statement ${at + 1} of ${argument} changes the session, which a pooler may share: remove it, or use a transaction`,
      );
  }
}

/** @throws Error unless the SQL is one query */
export function queryOf(sql: string, values: readonly PostgresValue[], argument: string): Statement {
  const statements = statementsOf(sql, values, argument);
  const [query] = statements;
  if (!query || statements.length > 1 || !/^(?:select|with|values|table)\b/.test(query.words))
    throw new Error(`${argument} must be one query: write a SELECT`);
  validateStatements(statements, argument);
  return query;
}

/** psql sends the result of a query to the server as it is, so it finds no command or variable in it. */
export function send({ text, hasSecret }: Pick<Statement, 'text' | 'hasSecret'>): Sql {
  const line = `SELECT ${literal(text)} \\gexec`;
  // An error may quote any part of a value.
  return hasSecret ? ['\\set VERBOSITY sqlstate', secret(line), '\\set VERBOSITY default'] : [line];
}

/** Gives the transaction the role, and the search path with which that role would log in. */
function actAs({ role }: Session, hasSecret: boolean): Sql {
  return [
    hasSecret && NO_LOG,
    'SET LOCAL standard_conforming_strings = on;',
    role !== undefined &&
      `SELECT (SELECT substr(each, 13) FROM pg_db_role_setting, unnest(setconfig) each
  WHERE setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = ${literal(role)})) AND starts_with(each, 'search_path=')
    AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
  ORDER BY setrole DESC, setdatabase DESC LIMIT 1) AS path \\gset
SET LOCAL ROLE ${identifier(role)};`,
    '\\if :{?path}',
    "SELECT pg_catalog.set_config('search_path', :'path', true) \\gset",
    '\\else',
    'SET LOCAL search_path TO DEFAULT;',
    '\\endif',
  ];
}

/** An administrator who is no superuser must be a member of the role. */
function lending({ role }: Session): { readonly grant: Sql; readonly revoke: Sql } {
  if (role === undefined) return { grant: [], revoke: [] };
  const { grant, revoke } = membershipSteps([role]);
  return {
    grant: ['SELECT current_user AS administrator \\gset', ...grant],
    revoke: ['SET LOCAL ROLE :"administrator";', ...revoke],
  };
}

/** A script that runs the SQL of this file's functions. */
export function userScript({ server, database }: Session, sql: Sql): Script {
  return lines(definePg(server), sh`${printSql(sql)} | pg_alone ${database}`);
}

/** Runs a query in a read-only transaction. The rollback also takes back its settings. */
export function reading(session: Session, query: Pick<Statement, 'text' | 'hasSecret'>): Sql {
  const start = [
    BEGIN,
    ...lending(session).grant,
    'SET TRANSACTION READ ONLY;',
    ...actAs(session, query.hasSecret),
  ];
  return [...start, ...send(query), 'ROLLBACK;'];
}

/**
 * Runs statements in one transaction, which ends with the session's earlier settings. `RESET ALL` would also drop those of a pooler.
 * @param check runs after them, and may fail
 */
export function inTransaction(
  session: Session,
  statements: readonly Statement[],
  check?: Pick<Statement, 'text' | 'hasSecret'>,
): Sql {
  const all = statements.map(({ text }) => text).join(';');
  const names = ['session_authorization', 'role', ...(all.match(CUSTOM_SETTING) ?? [])].map(literal);
  const settings = `SELECT name, pg_catalog.current_setting(name, true) AS value FROM (
  SELECT pg_catalog.unnest(ARRAY[${names}]) UNION SELECT name FROM pg_catalog.pg_settings
    WHERE source OPERATOR(pg_catalog.=) 'session' AND name OPERATOR(pg_catalog.!~) '^transaction_(iso|read|def)') AS names (name)`;
  const { grant, revoke } = lending(session);
  const hasSecret = [...statements, check].some((each) => each?.hasSecret);
  return [
    // Unlike the other tasks, users' SQL respects a read-only default.
    `${START};`,
    `SELECT pg_catalog.jsonb_object_agg(name, value) AS before FROM (${settings}) settings \\gset`,
    LOCAL_SETTINGS,
    ...grant,
    ...actAs(session, hasSecret),
    '\\o /dev/null',
    // A later statement may quote the secret of an earlier one, as may a deferred constraint.
    ...[...statements, { text: 'SET CONSTRAINTS ALL IMMEDIATE' }].flatMap(({ text }) =>
      send({ text, hasSecret }),
    ),
    '\\set VERBOSITY terse',
    check && (hasSecret ? secret(check.text) : check.text),
    'SET LOCAL search_path = pg_catalog, pg_temp;',
    TEMPORARY.test(all) && 'DISCARD TEMP;',
    "SELECT set_config('session_authorization', :'before'::jsonb ->> 'session_authorization', false), set_config('role', 'none', false);",
    ...revoke,
    `SELECT set_config(name, :'before'::jsonb ->> name, false) FROM (${settings}) settings
  WHERE name <> 'session_authorization' AND value IS NOT NULL ORDER BY name = 'role';`,
    'COMMIT;',
  ];
}

/** Runs each statement in its own transaction, with the session as it is. */
export function eachAlone(statements: readonly Statement[]): Sql {
  return [
    `DO $$ BEGIN IF NOT pg_catalog.current_setting('standard_conforming_strings')::bool THEN
  RAISE 'transaction: false needs standard_conforming_strings: switch it on for the administrator'; END IF; END $$;`,
    '\\o /dev/null',
    ...statements.flatMap(send),
  ];
}

/** The server's message, or what replaces it. */
export function reasonOf(stderr: string): string {
  return stderr
    .trim()
    .replace(/^ERROR: {2}(\w{5})$/m, 'SQLSTATE $1 (the message is hidden, because it may quote a secret)');
}

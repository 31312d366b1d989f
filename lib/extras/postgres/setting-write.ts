// Writes a setting with ALTER SYSTEM, and writes the previous value back unless the server works with the new one.
import { IS_PENDING, listedName, READ_FILES, type Setting, spellingsOf } from './setting-definitions.ts';
import { assignment, itemsOf, keyOf, textOf, type Value } from './setting-values.ts';
import { literal, outsideTransaction, type Sql } from './sql.ts';

export const RELOAD = 'SELECT pg_reload_conf() \\gset';

/** A query for a column of the setting's last entry in the files. */
function lastEntry(name: string, column: string): string {
  return `(SELECT ${column} FROM pg_file_settings WHERE ${listedName('name')} = ${listedName(literal(name))} ORDER BY seqno DESC LIMIT 1)`;
}

/** @param value undefined removes the setting from `postgresql.auto.conf` */
export function write({ name, list }: Pick<Setting, 'name' | 'list'>, value: Value | undefined): Sql {
  const alter = (action: string) => [
    // Before PostgreSQL 17, ALTER SYSTEM accepts a setting of a library that is not loaded only if the session knows its name.
    name.includes('.') &&
      `SELECT count(set_config(${literal(name)}, '', true)) WHERE current_setting(${literal(name)}, true) IS NULL \\gset`,
    ...outsideTransaction(`ALTER SYSTEM ${action};`),
  ];
  if (value === undefined)
    return [...spellingsOf(name).flatMap((each) => alter(`RESET ${keyOf(each)}`)), RELOAD];
  const set = (isQuoted: boolean) => alter(`SET ${assignment(name, value, isQuoted)}`);
  if (!list) return [...set(false), RELOAD];
  // The server quotes the text as one item if it wants the items one by one.
  return [
    ...set(false),
    `SELECT ${lastEntry(name, 'setting')} <> ${literal(textOf(value))} AS quoted \\gset`,
    '\\if :quoted',
    ...(itemsOf(name, value).length > 0 ? set(true) : alter(`RESET ${keyOf(name)}`)),
    '\\endif',
    RELOAD,
  ];
}

/** It runs between transactions, because a pool may have only one connection. */
const CONNECT =
  '\\set fault `said=$(psql -Xwqc \'SELECT 1\' 2>&1 </dev/null) || echo "a new session fails: $said"`';

/** @param previous the value in `postgresql.auto.conf` */
export function writeVerified(setting: Setting, value: Value | undefined, previous: string | undefined): Sql {
  const { name } = setting;
  const isPending = `EXISTS (SELECT FROM pg_settings s WHERE lower(name) = ${literal(name)} AND ${IS_PENDING})`;
  const fail = `BEGIN RAISE 'PostgreSQL has the previous % again, because %', ${literal(name)}, current_setting('ts_play.fault'); END`;
  return [
    ...write(setting, value),
    ...outsideTransaction(CONNECT),
    READ_FILES,
    `SELECT fault, fault <> '' AS failed FROM coalesce(nullif(:'fault', ''), CASE WHEN NOT ${isPending} THEN ${lastEntry(name, 'error')} END, '') fault \\gset`,
    '\\if :failed',
    ...write(setting, previous),
    '\\set VERBOSITY terse',
    "SELECT set_config('ts_play.fault', :'fault', true) \\gset",
    `DO ${literal(fail)};`,
    '\\endif',
  ];
}

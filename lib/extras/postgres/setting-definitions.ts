// Asks the server how it defines its settings.
import { didYouMean } from '../../index.ts';
import { rowsOf } from './catalog.ts';
import type { Definition } from './setting-values.ts';
import { literal, type Sql } from './sql.ts';

export interface Setting extends Definition {
  readonly context?: string;
  readonly source?: string;
  /** The value in a new session, in the setting's own unit. Undefined if the server has not loaded the setting's library. */
  readonly running?: string;
  readonly isFromAutoFile?: boolean;
  readonly isPending?: boolean;
}

/** A server with the new name still accepts the old one, but does not list it. */
const RENAMED: Readonly<Record<string, string>> = { ssl_ecdh_curve: 'ssl_groups' };

/** The listed name of a setting, and its former ones. */
export function spellingsOf(name: string): readonly string[] {
  return [name, ...Object.keys(RENAMED).filter((each) => RENAMED[each] === name)];
}

/** Reading the files updates `pending_restart` in this session, even without a reload. */
export const READ_FILES = 'SELECT count(*) FROM pg_file_settings \\gset';

/**
 * A condition on `pg_settings s`, after {@link READ_FILES}. The server keeps `pending_restart` after a
 * new value has left the files again.
 */
export const IS_PENDING = `s.pending_restart AND (s.source = 'configuration file'
  OR lower(s.name) IN (SELECT lower(name) FROM pg_file_settings))`;

/** The catalog does not mark lists. SET rejects two values for all other settings, before it checks anything else. */
const FIND_LISTS = `DECLARE setting text; lists jsonb = '{}'; BEGIN
  FOR setting IN SELECT name FROM pg_settings WHERE vartype = 'string' LOOP BEGIN
    EXECUTE format('SET LOCAL %I = %2$L, %2$L', setting, '');
    RAISE USING errcode = 'TS000', message = current_setting(setting);
    EXCEPTION WHEN OTHERS THEN IF SQLSTATE <> '22023' OR SQLERRM LIKE '%, %' THEN
      lists = lists || jsonb_build_object(setting, CASE SQLERRM WHEN '"", ""' THEN 'quoted' ELSE 'unknown' END); END IF;
  END; END LOOP;
  PERFORM set_config('ts_play.lists', lists::text, true); END`;

/** Prints `settings`, a list of {@link Setting}. @param isPending an expression for that field */
export function printSettings(isPending = 'false'): Sql {
  return [
    `DO ${literal(FIND_LISTS)};`,
    `SELECT jsonb_build_object('settings', ${rowsOf(`SELECT lower(name) AS name, vartype AS type, unit, min_val AS min, max_val AS max,
    enumvals AS choices, current_setting('ts_play.lists')::jsonb ->> name AS list, context, source, coalesce(reset_val, '') AS running,
    ${isPending} AS "isPending", sourcefile LIKE '%/postgresql.auto.conf' AS "isFromAutoFile" FROM pg_settings s`)});`,
  ];
}

/** @param isComplete whether the administrator sees all settings @throws Error for a name that the server does not know */
export function findSetting(settings: readonly Setting[], name: string, isComplete: boolean): Setting {
  const found = settings.find((each) => each.name === name || each.name === RENAMED[name]);
  if (found || !isComplete || name.includes('.')) return found ?? { name, type: 'string' };
  const names = settings.map((each) => each.name);
  throw new Error(`PostgreSQL has no setting ${name}: ${didYouMean(name, names) || 'correct the name'}`);
}

/** An expression for the name that `pg_settings` has for a name in a file, in lower case. */
export function listedName(expression: string): string {
  const renamed = `${literal(JSON.stringify(RENAMED))}::jsonb ->> lower(${expression})`;
  return `CASE WHEN current_setting(${renamed}, true) IS NULL THEN lower(${expression}) ELSE ${renamed} END`;
}

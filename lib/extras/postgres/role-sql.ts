// The SQL for a role's attributes and memberships. The queries expect the role's row of `pg_roles` as `r`.
import { type Secret, secret } from '../../index.ts';
import { identifier, literal, NO_LOG, type Sql } from './sql.ts';

/** By argument: the keyword, and the column of `pg_roles`. */
const FLAGS = {
  login: ['LOGIN', 'rolcanlogin'],
  superuser: ['SUPERUSER', 'rolsuper'],
  createDatabase: ['CREATEDB', 'rolcreatedb'],
  createRole: ['CREATEROLE', 'rolcreaterole'],
  replication: ['REPLICATION', 'rolreplication'],
  bypassRls: ['BYPASSRLS', 'rolbypassrls'],
  inherit: ['INHERIT', 'rolinherit'],
} as const;

export type Attributes = { readonly [Flag in keyof typeof FLAGS]?: boolean | undefined } & {
  readonly connectionLimit?: number | undefined;
  readonly expires?: string | undefined;
};

/** What `CREATE ROLE` gives a role. */
export const DEFAULTS: Required<Attributes> = {
  login: false,
  superuser: false,
  createDatabase: false,
  createRole: false,
  replication: false,
  bypassRls: false,
  inherit: true,
  connectionLimit: -1,
  expires: 'never',
};

/** The flags that are false if a task omits them. */
export const PRIVILEGES = ['superuser', 'createDatabase', 'createRole', 'replication', 'bypassRls'] as const;

export const ATTRIBUTE_NAMES = Object.keys(DEFAULTS) as readonly (keyof Attributes)[];

/** An expression for {@link Attributes}. */
export const ATTRIBUTES = `jsonb_build_object(${Object.entries(FLAGS).map(([name, [, column]]) => `'${name}', ${column}`)},
  'connectionLimit', rolconnlimit, 'expires', CASE coalesce(rolvaliduntil, 'infinity') WHEN 'infinity' THEN 'never'
    ELSE replace(to_jsonb(rolvaliduntil AT TIME ZONE 'UTC') #>> '{}', 'T00:00:00', '') END)`;

/** One grant of a role. Since PostgreSQL 16, each grantor has its own. */
export interface Membership {
  readonly name: string;
  /** The clauses of GRANT that repeat it. */
  readonly options: string;
  readonly grantedBy: string;
  readonly isAdmin: boolean;
  /** False for a grant that only permits the administration of a role, as its creator gets since PostgreSQL 16. */
  readonly isMember: boolean;
  /** The options INHERIT and SET, which are null before PostgreSQL 16. */
  readonly inherits: boolean | null;
  readonly canSet: boolean | null;
}

export const MEMBERSHIPS = `SELECT pg_get_userbyid(roleid) AS name,
    CASE WHEN fields ? 'set_option'
      THEN format('WITH ADMIN %s, INHERIT %s, SET %s', admin_option::text, fields -> 'inherit_option', fields -> 'set_option')
      WHEN admin_option THEN 'WITH ADMIN OPTION' ELSE '' END AS options,
    CASE WHEN fields ? 'set_option' THEN format('GRANTED BY %I', pg_get_userbyid(grantor)) ELSE '' END AS "grantedBy",
    admin_option AS "isAdmin", NOT fields @> '{"inherit_option": false, "set_option": false}' AS "isMember",
    fields -> 'inherit_option' AS inherits, fields -> 'set_option' AS "canSet"
  FROM pg_auth_members m, to_jsonb(m) fields
  WHERE member = r.oid ORDER BY 1, 3`;

/** What would be lost with the role, in all databases: its objects, its row security policies, and the memberships that it has granted. */
export const OWNED = `SELECT FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = r.oid
  AND (deptype IN ('o', 'r') AND classid <> 'pg_default_acl'::regclass OR classid = 'pg_auth_members'::regclass)`;

/** The clauses of `CREATE ROLE` and `ALTER ROLE`. Only a superuser may name some attributes, even to keep their values. */
export function clausesOf(attributes: Attributes, names: readonly (keyof Attributes)[]): string {
  const clauses = names.map((name) => {
    const value = attributes[name];
    if (name === 'connectionLimit') return `CONNECTION LIMIT ${value}`;
    if (name === 'expires') return `VALID UNTIL ${literal(value === 'never' ? 'infinity' : `${value} UTC`)}`;
    return `${value ? '' : 'NO'}${FLAGS[name][0]}`;
  });
  return clauses.join(' ');
}

/** The verifier is a constant of a query, which `pg_stat_statements` and `log_statement = ddl` omit for any administrator. */
export function setPassword(role: string, verifier: Secret): Sql {
  const alter = `BEGIN EXECUTE format('ALTER ROLE %I PASSWORD %L', ${literal(role)}, current_setting('ts_play.verifier')); END`;
  return [
    NO_LOG,
    '\\set VERBOSITY terse',
    secret(`SELECT set_config('ts_play.verifier', ${literal(verifier.reveal())}, true) \\gset`),
    `DO ${literal(alter)};`,
    '\\set VERBOSITY default',
  ];
}

export function changeMemberships(
  role: string,
  added: readonly Membership[],
  removed: readonly Membership[],
): Sql {
  return [
    ...removed.map(
      ({ name, grantedBy }) => `REVOKE ${identifier(name)} FROM ${identifier(role)} ${grantedBy};`,
    ),
    ...added.map(
      ({ name, options, grantedBy }) =>
        `GRANT ${identifier(name)} TO ${identifier(role)} ${options} ${grantedBy};`,
    ),
  ];
}

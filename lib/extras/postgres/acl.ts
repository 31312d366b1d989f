// Reads the privileges of all kinds of objects in the same way.
import { literal, roleOid } from './sql.ts';

/** The objects of one kind and place that differ only in their names. */
export interface Acl {
  readonly kind: string;
  /** The name of the database, or of the schema. Empty for future objects in all schemas. */
  readonly place: string;
  /** For future objects, the role that creates them. */
  readonly owner: string;
  /** A function has its argument types, and a column has the name of its table. */
  readonly names: readonly string[];
  /** The tables in the same schema of which they are partitions or children, at any depth. */
  readonly ancestors: readonly string[];
  readonly isInExtension: boolean;
  /** `public` is not a possible name of a role. */
  readonly grants: readonly (readonly [role: string, privilege: string, grantor: string])[];
  /** The privileges for which the administrator has the grant option. */
  readonly grantable: readonly string[];
}

/** The queries of this file have a row for each object. `prefix` and `object` are parts of GRANT and REVOKE. */
export const COLUMNS = 'objects (kind, place, owner, acl, prefix, object, name, ancestors, in_extension)';

/** A condition for the members of extensions. The constructors of a range type count too, because they belong to the system. */
export function isInExtension(classOid: string, oid: string): string {
  return `(${classOid}, ${oid}) IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e' OR deptype = 'i' AND classid = 'pg_proc'::regclass)`;
}

const TREE = `WITH RECURSIVE tree (child, parent) AS (
    SELECT inhrelid, inhparent FROM pg_inherits UNION SELECT child, inhparent FROM tree JOIN pg_inherits ON inhrelid = parent)`;

/** A grant on a partition that lies in another schema than its ancestor. */
export type RemoteGrant = Readonly<Record<'place' | 'ancestor' | 'schema' | 'name' | 'role', string>>;

export const REMOTE_GRANTS = `${TREE}
  SELECT DISTINCT pn.nspname AS place, p.relname AS ancestor, cn.nspname AS schema, c.relname AS name,
    CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END AS role
  FROM tree JOIN pg_class p ON p.oid = parent JOIN pg_class c ON c.oid = child AND c.relnamespace <> p.relnamespace
  JOIN pg_namespace pn ON pn.oid = p.relnamespace JOIN pg_namespace cn ON cn.oid = c.relnamespace,
  aclexplode(nullif(c.relacl, '{}')) WHERE grantee <> c.relowner ORDER BY 1, 2, 3, 4, 5`;

const ANCESTORS = `${TREE}
  SELECT child, array_agg(p.relname ORDER BY p.relname) AS ancestors FROM tree JOIN pg_class p ON p.oid = parent
  JOIN pg_class c ON c.oid = child AND c.relnamespace = p.relnamespace GROUP BY child`;

const RELATIONS = `SELECT c.oid, relname, relowner, relacl, nspname, relkind = 'S' AS is_sequence,
    coalesce(ancestors, '{}') AS ancestors, ${isInExtension('c.tableoid', 'c.oid')} AS in_extension
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN (${ANCESTORS}) a ON child = c.oid
  WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')`;

// A null ACL means the default.
export const DATABASE_ACLS = `SELECT 'database', datname, datdba, coalesce(datacl, acldefault('d', datdba)), '',
    format('ON DATABASE %I', datname), datname::text, '{}'::name[], false
  FROM pg_database`;

const OF_SCHEMAS = `SELECT 'schema', nspname, nspowner, coalesce(nspacl, acldefault('n', nspowner)), '', format('ON SCHEMA %I', nspname),
    nspname::text, '{}'::name[], false
  FROM pg_namespace`;

const OF_RELATIONS = `(WITH relations AS (${RELATIONS})
SELECT CASE WHEN is_sequence THEN 'sequences' ELSE 'tables' END, nspname, relowner,
    coalesce(relacl, acldefault(CASE WHEN is_sequence THEN 's' ELSE 'r' END::"char", relowner)), '',
    format('ON %s %I.%I', CASE WHEN is_sequence THEN 'SEQUENCE' ELSE 'TABLE' END, nspname, relname), relname::text, ancestors, in_extension
  FROM relations
UNION ALL SELECT CASE WHEN is_sequence THEN 'columns of sequences' ELSE 'columns of tables' END, nspname, relowner, attacl, '',
    format('(%I) ON TABLE %I.%I', attname, nspname, relname), relname::text, ancestors, in_extension
  FROM pg_attribute JOIN relations r ON r.oid = attrelid WHERE attacl IS NOT NULL AND NOT attisdropped)`;

const OF_FUNCTIONS = `SELECT 'functions', nspname, proowner, coalesce(proacl, acldefault('f', proowner)), '',
    format('ON ROUTINE %I.%I(%s)', nspname, proname, oidvectortypes(proargtypes)),
    format('%s(%s)', proname, oidvectortypes(proargtypes)), '{}'::name[], ${isInExtension('p.tableoid', 'p.oid')}
  FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace`;

const OF_FUTURE_OBJECTS = `SELECT 'future ' || plural, coalesce(nspname, ''), defaclrole, defaclacl,
    format('ALTER DEFAULT PRIVILEGES FOR ROLE %I%s ', pg_get_userbyid(defaclrole), ' IN SCHEMA ' || quote_ident(nspname)),
    'ON ' || plural, '', '{}'::name[], false
  FROM pg_default_acl LEFT JOIN pg_namespace n ON n.oid = defaclnamespace
  JOIN (VALUES ('r', 'tables'), ('S', 'sequences'), ('f', 'functions')) kinds (letter, plural) ON letter = defaclobjtype::text`;

export const SCHEMA_ACLS = [OF_SCHEMAS, OF_RELATIONS, OF_FUNCTIONS, OF_FUTURE_OBJECTS].join('\nUNION ALL ');

/** A query that includes the objects of this kind. Planning one for all kinds takes longer than most changes. */
export function aclsOf(kind: string, createdBy: string | undefined): string {
  if (createdBy !== undefined) return futureAclsOf(createdBy);
  return { database: DATABASE_ACLS, schema: OF_SCHEMAS, functions: OF_FUNCTIONS }[kind] ?? OF_RELATIONS;
}

/** Adds the built-in default for a role's future functions, which has no row in the catalog. */
function futureAclsOf(creator: string): string {
  return `${OF_FUTURE_OBJECTS}
UNION ALL SELECT 'future functions', '', r.oid, acldefault('f', r.oid), format('ALTER DEFAULT PRIVILEGES FOR ROLE %I ', rolname),
    'ON functions', '', '{}', false
  FROM pg_roles r WHERE rolname = ${literal(creator)}
    AND NOT EXISTS (SELECT FROM pg_default_acl WHERE (defaclrole, defaclnamespace, defaclobjtype) = (r.oid, 0, 'f'))`;
}

/** A condition for the thousands of built-in functions, which few tasks need. */
export const IS_BUILT_IN_FUNCTION = "(kind = 'functions' AND place = 'pg_catalog')";

/** A query for {@link Acl}. Each further table adds only its name to the result. */
export function aclSummary(objects: string, condition = `NOT ${IS_BUILT_IN_FUNCTION}`): string {
  return `SELECT kind, place, pg_get_userbyid(owner) AS owner, ancestors,
    ARRAY(SELECT unnest(array_agg(name)) COLLATE "C" ORDER BY 1) AS names,
    in_extension AS "isInExtension",
    ARRAY(SELECT jsonb_build_array(CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END, privilege_type,
      pg_get_userbyid(grantor)) FROM aclexplode(nullif(acl, '{}')) ORDER BY 1) AS grants,
    ARRAY(SELECT privilege_type FROM aclexplode(nullif(acl, '{}'))
      WHERE CASE WHEN is_grantable THEN pg_has_role(grantee, 'USAGE') END ORDER BY 1) AS grantable
  FROM (${objects}) ${COLUMNS} WHERE ${condition}
  GROUP BY kind, place, objects.owner, acl, ancestors, in_extension ORDER BY 1, 2, 3, 5`;
}

/** Fails if a role has passed a privilege on, which its removal would take from the other role. */
export function requireNoGrantor(role: string, objects: string): string {
  const error = 'the role has granted privileges % to others: revoke them, or let the owner grant them';
  return `DO ${literal(`DECLARE first text = (SELECT min(object) FROM (${objects}) ${COLUMNS}, aclexplode(nullif(acl, '{}'))
    WHERE grantor = ${roleOid(role)} AND grantor NOT IN (owner, grantee));
  BEGIN IF first IS NOT NULL THEN RAISE ${literal(error)}, first; END IF; END`)};`;
}

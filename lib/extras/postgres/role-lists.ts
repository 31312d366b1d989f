// The list of a `pruned` block is the comment of a role that exists only for it. So the list reaches standbys and `pg_dumpall`,
// needs no superuser, and the listed roles can't change it.
import type { Reply, ServerListState } from '../../index.ts';
import { MEMBERSHIPS, OWNED } from './role-sql.ts';
import { KIND as SETTING } from './setting-want.ts';
import { literal, type Sql } from './sql.ts';

const PREFIX = 'ts-play:pruned:';
const EMPTY = {
  version: 1,
  about: 'ts-play locks these roles when they leave their pruned block',
  roles: {},
};
const LISTS = `SELECT rolname, shobj_description(oid, 'pg_authid') AS comment FROM pg_roles WHERE starts_with(rolname, '${PREFIX}')`;
const ATTRIBUTES = `ARRAY[CASE WHEN rolcanlogin THEN 'LOGIN' END, CASE WHEN rolsuper THEN 'SUPERUSER' END,
  CASE WHEN rolcreaterole THEN 'CREATEROLE' END, CASE WHEN rolcreatedb THEN 'CREATEDB' END,
  CASE WHEN rolreplication THEN 'REPLICATION' END, CASE WHEN rolbypassrls THEN 'BYPASSRLS' END]`;

/** Expressions for what a locked role must not have. They expect its row of `pg_roles` as `r`. */
export const ACCESS = {
  attributes: ATTRIBUTES,
  summary: `array_to_string(${ATTRIBUTES} || ARRAY(SELECT 'its membership in ' || name FROM (${MEMBERSHIPS}) each WHERE "isMember"), ', ')`,
};

interface Lists {
  readonly comments: Readonly<Record<string, string | null>>;
  readonly instance: string;
  readonly isStandby: boolean;
  readonly isReadOnly: boolean;
  readonly roles: readonly {
    readonly name: string;
    readonly isLocked: boolean;
    readonly canRemove: boolean;
  }[];
}

const LINE = '{"prunedLists": ';

/** Prints a line of the server's catalog. A promotion starts a new timeline, which only a later checkpoint records. */
export const LISTS_QUERY: Sql = [
  `SELECT '' AS instance, bool_and(has_function_privilege(name, 'EXECUTE')) AS has_control
    FROM unnest('{pg_control_system(),pg_control_checkpoint(),pg_control_recovery()}'::text[]) name \\gset`,
  '\\if :has_control',
  `SELECT system_identifier || '/' || greatest(timeline_id, min_recovery_end_timeline) AS instance
    FROM pg_control_system(), pg_control_checkpoint(), pg_control_recovery() \\gset`,
  '\\endif',
  `SELECT jsonb_build_object('prunedLists', jsonb_build_object('instance', :'instance', 'isStandby', pg_is_in_recovery(),
    'comments', (SELECT coalesce(jsonb_object_agg(rolname, comment), '{}') FROM (${LISTS}) lists),
    'isReadOnly', pg_is_in_recovery() OR (SELECT NOT (rolsuper OR rolcreaterole) FROM pg_roles WHERE rolname = current_user),
    'roles', (SELECT jsonb_agg(jsonb_build_object('name', rolname, 'isLocked', ${ACCESS.summary} = '', 'canRemove', NOT EXISTS (${OWNED})))
      FROM pg_roles r)));`,
];

/** @param reply that of the server's catalog @throws Error if the list is damaged */
export function readList({ stdout }: Reply, key: string): ServerListState {
  const line = stdout.split('\n').find((each) => each.startsWith(LINE)) ?? '';
  const { comments, instance, isStandby, isReadOnly, roles }: Lists = JSON.parse(line).prunedLists;
  const byName = new Map(roles.map((role) => [role.name, role]));
  const entries = entriesIn(comments[PREFIX + key] ?? JSON.stringify(EMPTY));
  const [systemId, timeline = 0] = instance.split('/');
  const length = Number(timeline) - (isStandby ? 0 : 1);
  const predecessors = Array.from({ length }, (_, i) => `${systemId}/${i + 1}`);
  if (entries)
    return {
      entries,
      instance,
      predecessors,
      isReplicated,
      isReadOnly,
      statusOf: (name) => byName.get(name),
    };
  throw new Error(
    `the comment of the PostgreSQL role "${PREFIX}${key}" is damaged or from a newer ts-play: upgrade ts-play, or drop that role. The roles that have left its block may then stay`,
  );
}

/** Each server has its own client rules and settings, except for those of a role or database, whose ids have several words. */
function isReplicated(kind: string | undefined, localId: string): boolean {
  return kind === SETTING ? localId.includes(' ') : /^PostgreSQL (?:role$|privileges )/.test(kind ?? '');
}

function entriesIn(comment: string): ReadonlyMap<string, string> | undefined {
  try {
    const { version, roles } = JSON.parse(comment);
    return version === EMPTY.version ? new Map(Object.entries<string>(roles)) : undefined;
  } catch {
    return undefined;
  }
}

/** The hosts of a play may change a list at the same time. */
const LOCK = `PERFORM pg_advisory_xact_lock(hashtext('${PREFIX}'));`;

/** Stores the variable `list` as the comment of the role `holder`, without the roles that are gone. An empty list needs no role. */
const STORE = `list = jsonb_set(list, '{roles}', (SELECT coalesce(jsonb_object_agg(key, value), '{}')
    FROM jsonb_each(jsonb_strip_nulls(list -> 'roles')) JOIN pg_roles ON rolname = key));
  IF list -> 'roles' = '{}' THEN EXECUTE format('DROP ROLE IF EXISTS %I', holder);
  ELSE
    IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = holder) THEN EXECUTE format('CREATE ROLE %I', holder); END IF;
    EXECUTE format('COMMENT ON ROLE %I IS %L', holder, list);
  END IF;`;

/** Stores entries by the names of their roles, and deletes those without a text. */
export function writeList(key: string, changes: ReadonlyMap<string, string | undefined>): Sql {
  const patch = JSON.stringify(Object.fromEntries([...changes].map(([name, text]) => [name, text ?? null])));
  const body = `DECLARE holder text = ${literal(PREFIX + key)}; list jsonb; BEGIN ${LOCK}
  list = coalesce((SELECT comment FROM (${LISTS}) lists WHERE rolname = holder), ${literal(JSON.stringify(EMPTY))});
  list = jsonb_set(list, '{roles}', (list -> 'roles') || ${literal(patch)}::jsonb);
  ${STORE} END`;
  return [`DO ${literal(body)};`];
}

/** Takes a role that has been dropped off all lists, except those that the administrator may not change or can't read. */
export function unlist(name: string): string {
  return `DO ${literal(`DECLARE holder text; content text; list jsonb; BEGIN ${LOCK}
  FOR holder, content IN ${LISTS} LOOP BEGIN
    list = content;
    IF list -> 'version' = '${EMPTY.version}' AND list -> 'roles' ? ${literal(name)} THEN ${STORE} END IF;
  EXCEPTION WHEN insufficient_privilege OR invalid_text_representation THEN END; END LOOP; END`)};`;
}

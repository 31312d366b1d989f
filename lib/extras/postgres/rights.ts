// What an administrator who is no superuser needs in order to change the objects of other roles.
import { CAN_ACT_AS } from './membership.ts';
import { literal } from './sql.ts';

/** A query for the OID of the database's owner, if the administrator can't create schemas without it. */
export const DATABASE_CREATOR = `SELECT datdba FROM pg_database
  WHERE datname = current_database() AND NOT has_database_privilege(oid, 'CREATE')`;

/** An expression for the names of the roles whose privileges the administrator can't get. */
export const UNAVAILABLE_ROLES = `ARRAY(SELECT given.rolname FROM pg_roles given JOIN pg_roles r ON r.oid = CASE given.rolname
    WHEN 'pg_database_owner' THEN (SELECT datdba FROM pg_database WHERE datname = current_database()) ELSE given.oid END
  WHERE NOT (pg_has_role(r.oid, 'USAGE') OR ${CAN_ACT_AS}) ORDER BY 1)`;

/** A query for the OIDs of the owners of those schemas whose objects the administrator can't name. */
export function schemaUsers(schema?: string): string {
  return `SELECT nspowner FROM pg_namespace WHERE NOT has_schema_privilege(oid, 'USAGE')
    AND ${schema === undefined ? "nspname !~ '^pg_'" : `nspname = ${literal(schema)}`}`;
}

export interface Rights {
  readonly currentUser: string;
  readonly unavailableRoles: readonly string[];
}

/** A superuser can. */
export function canActAsAll({ unavailableRoles }: Rights): boolean {
  return unavailableRoles.length === 0;
}

export function rightsOf({ currentUser, unavailableRoles }: Rights): Rights {
  return { currentUser, unavailableRoles };
}

/**
 * @param action what the administrator can't do without the role, and why
 * @param alternative a further way out
 * @throws Error unless the administrator can act as the role
 */
export function requireRole(rights: Rights, role: string, action: string, alternative?: string): void {
  if (!rights.unavailableRoles.includes(role)) return;
  throw new Error(
    `the administrator ${rights.currentUser} can't ${action}: set server.user to a superuser or a member of ${role}${alternative === undefined ? '' : `, or ${alternative}`}`,
  );
}

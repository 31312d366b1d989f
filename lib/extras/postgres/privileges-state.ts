// What postgresPrivileges finds on a server, and what check mode expects there after earlier tasks.
import { type Fact, type Pending, predicted } from '../../index.ts';
import {
  type Acl,
  aclSummary,
  IS_BUILT_IN_FUNCTION,
  REMOTE_GRANTS,
  type RemoteGrant,
  SCHEMA_ACLS,
} from './acl.ts';
import { type Access, accessIn, predictAccess } from './administrator-access.ts';
import {
  type Catalog,
  type DatabaseCatalog,
  databaseFact,
  resourceOf,
  rowsOf,
  serverFact,
} from './catalog.ts';
import { type Ownership, ownershipIn, takes } from './ownership.ts';
import { type Rule, rulesIn } from './privileges-resources.ts';
import { divide } from './privileges-selection.ts';
import { KINDS, targetOf, type PostgresPrivilegesWant as Want } from './privileges-want.ts';
import { type Rights, rightsOf } from './rights.ts';
import { schemaIn, willExist } from './schema-catalog.ts';
import { templateOf } from './undo-reads.ts';

export interface State {
  /** The objects of the task's kind and place, with the grants to the role, to the owner and to PUBLIC. */
  readonly objects: readonly Acl[];
  readonly columns: readonly Acl[];
  /** The default privileges that were set without `IN SCHEMA`. */
  readonly inAllSchemas: readonly string[];
  /** The privileges that such objects have in the server's version. */
  readonly all: readonly string[];
  readonly missingRoles: readonly string[];
  readonly hasDatabase: boolean;
  readonly hasSchema: boolean;
  readonly rights: Rights;
  readonly isStandby: boolean;
  /** A grant to the role on a partition of an exception, which a task for another schema must revoke. */
  readonly exposed?: RemoteGrant | undefined;
  /** Only for the privileges of a database. */
  readonly access?: Access | undefined;
  /** The template of the database, if an earlier task creates that. */
  readonly template?: string | undefined;
  /** The names in the role's other tasks of the same list. */
  readonly elsewhere?: readonly string[] | undefined;
  /** Whether the list also sets the privileges of PUBLIC on such objects. */
  readonly hasTaskForPublic?: boolean | undefined;
}

export function rolesOf(want: Want): readonly string[] {
  const { role, createdBy } = targetOf(want);
  return [role === 'public' ? [] : role, createdBy ?? []].flat();
}

export function heldBy(role: string, { grants }: Acl): readonly string[] {
  return grants.flatMap(([grantee, privilege]) => (grantee === role ? privilege : []));
}

/** The privileges of a role that are not those of an object's owner can be revoked. */
export function isOwnedBy(role: string, { kind, owner }: Acl): boolean {
  return owner === role && !kind.startsWith('future');
}

/** The ACL of an object that has no row in the catalog yet. */
function initial(
  kind: string,
  place: string,
  owner: string,
  own: readonly string[],
  shared: readonly string[],
): Acl {
  const grantsTo = (role: string, names: readonly string[]) =>
    names.map((name) => [role, name, owner] as const);
  const grants = [...grantsTo(owner, own), ...grantsTo('public', shared)];
  return { kind, place, owner, names: [place], ancestors: [], isInExtension: false, grants, grantable: [] };
}

function stateOf(
  catalog: Catalog,
  want: Want,
  acls: readonly Acl[],
  exists: Pick<State, 'hasDatabase' | 'hasSchema'>,
): State {
  const { kind, place, role, createdBy } = targetOf(want);
  const all = catalog.allPrivileges[KINDS[want.objects]] ?? [];
  const found = (kind: string, place: string): readonly Acl[] => {
    const rows = acls
      .filter(
        (each) => each.kind === kind && each.place === place && (createdBy ?? each.owner) === each.owner,
      )
      .map((each) => ({
        ...each,
        grants: each.grants.filter(([to]) => [role, each.owner, 'public'].includes(to)),
      }));
    if (rows.length > 0 || createdBy === undefined || kind !== want.objects) return rows;
    const builtIn = kind === 'future functions' && place === '' ? all : [];
    return [initial(kind, place, createdBy, builtIn, builtIn)];
  };
  const isEverywhere = createdBy === undefined || role === createdBy || place === '';
  return {
    objects: found(kind, place),
    columns: found(`columns of ${kind}`, place),
    inAllSchemas: isEverywhere ? [] : found(kind, '').flatMap((each) => heldBy(role, each)),
    all,
    missingRoles: rolesOf(want).filter((name) => !catalog.roleNames.includes(name)),
    ...exists,
    rights: rightsOf(catalog),
    isStandby: catalog.isStandby,
  };
}

const BUILT_IN_FUNCTIONS = `SELECT jsonb_build_object('acls', ${rowsOf(aclSummary(SCHEMA_ACLS, IS_BUILT_IN_FUNCTION))});`;

const PARTITIONS = `SELECT jsonb_build_object('remoteGrants', ${rowsOf(REMOTE_GRANTS)});`;

export function privilegesFact(want: Want): Fact<State> {
  const { server, database, except = [] } = want;
  const { kind, place, role } = targetOf(want);
  if (kind === 'database')
    return serverFact(server, (catalog) => {
      const hasDatabase = catalog.databases.some(({ name }) => name === database);
      const all = catalog.allPrivileges['d'] ?? [];
      const acls = hasDatabase
        ? catalog.acls
        : [initial(kind, place, catalog.currentUser, all, ['CONNECT', 'TEMPORARY'])];
      return {
        ...stateOf(catalog, want, acls, { hasDatabase, hasSchema: true }),
        access: accessIn(catalog, database),
      };
    });
  return databaseFact(
    server,
    database,
    (catalog: DatabaseCatalog & { readonly remoteGrants?: readonly RemoteGrant[] }) => {
      const { isConnected, version, remoteGrants } = catalog;
      const schema = schemaIn(catalog, place);
      const all = catalog.allPrivileges['n'] ?? [];
      const inNewDatabase = [
        ...(place === 'public' && schema
          ? [initial('schema', place, schema.owner, all, version < 15 ? all : ['USAGE'])]
          : []),
      ];
      const exists = { hasDatabase: isConnected, hasSchema: place === '' || schema !== undefined };
      const exposed = remoteGrants?.find(
        (each) => isConnected && each.place === place && each.role === role && except.includes(each.ancestor),
      );
      return { ...stateOf(catalog, want, isConnected ? catalog.acls : inNewDatabase, exists), exposed };
    },
    [
      ...(kind === 'functions' && place === 'pg_catalog' ? [BUILT_IN_FUNCTIONS] : []),
      ...(kind === 'tables' && except.length > 0 ? [PARTITIONS] : []),
    ],
  );
}

/** The privileges of an owner pass to the next one. */
function withOwner(acl: Acl, owner: string): Acl {
  const renamed = (role: string) => (role === acl.owner ? owner : role);
  return {
    ...acl,
    owner,
    grants: acl.grants.map(([role, name, grantor]) => [renamed(role), name, renamed(grantor)]),
  };
}

function afterOwnership(acl: Acl, earlier: Ownership): Acl {
  const { kind, place, owner, isInExtension } = acl;
  const isFixed =
    isInExtension ||
    kind === 'database' ||
    kind.startsWith('future') ||
    /^pg_|^information_schema$/.test(place);
  const isCovered = earlier.isSchemaOnly
    ? kind === 'schema'
    : !isFixed && !(kind === 'schema' && place === 'public');
  return isCovered && takes(earlier, place, owner) ? withOwner(acl, earlier.owner) : acl;
}

function afterRule(acls: readonly Acl[], rule: Rule, role: string, all: readonly string[]): readonly Acl[] {
  return divide(acls, rule).map(({ treatment, ...acl }) => {
    // Another task may name an exception, and has its own rule.
    if (treatment !== 'listed') return acl;
    const wanted = rule.privileges.includes('ALL') ? all : rule.privileges;
    const kept = acl.grants.filter(
      ([to, name]) => to !== role || isOwnedBy(role, acl) || wanted.includes(name),
    );
    const added = acl.kind.startsWith('columns')
      ? []
      : wanted.map((name) => [role, name, acl.owner] as const);
    return { ...acl, grants: [...kept, ...added] };
  });
}

export function predictPrivileges(state: State, want: Want, pending: readonly Pending[]): State {
  const { kind, place, role } = targetOf(want);
  let { objects, columns, inAllSchemas } = state;
  if (kind === 'schema' && objects.length === 0 && willExist(place, false, want, pending))
    objects = [initial(kind, place, state.rights.currentUser, state.all, [])];
  const database = resourceOf('database', want.database, want.server);
  const owner = predicted(pending, database.kind, database.id)?.['owner'];
  if (kind === 'database' && typeof owner === 'string')
    objects = objects.map((each) => withOwner(each, owner));
  for (const resource of pending.flatMap(({ resources = [] }) => resources)) {
    const [ownership, [rule]] = [ownershipIn(resource, want), rulesIn([resource], want)];
    const after = (acls: readonly Acl[]) => {
      if (ownership) return acls.map((each) => afterOwnership(each, ownership));
      return rule ? afterRule(acls, rule, role, state.all) : acls;
    };
    [objects, columns] = [after(objects), after(columns)];
    const [everywhere] = inAllSchemas.length > 0 ? rulesIn([resource], { ...want, schema: undefined }) : [];
    if (everywhere && everywhere !== rule && targetOf({ ...want, schema: undefined }).place === '')
      inAllSchemas = everywhere.privileges.length > 0 ? inAllSchemas : [];
  }
  const access = state.access && predictAccess(state.access, want.database, want.server, pending);
  if (access?.isKept && role === access.login)
    objects = objects.map((each) => ({ ...each, grants: [...each.grants, [role, 'CONNECT', each.owner]] }));
  const template = state.hasDatabase ? undefined : templateOf(want, pending);
  return { ...state, objects, columns, inAllSchemas, access, template };
}

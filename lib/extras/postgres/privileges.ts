import { defineTask, type FactTaskType, lines, type Script, sh } from '../../index.ts';
import { keepingAccess } from './administrator-access.ts';
import { requirePrimary } from './catalog.ts';
import { type SqlChange, withJointChanges } from './joint-changes.ts';
import { membershipSteps, type Roles, withMembership } from './membership.ts';
import { fewOf } from './name-lists.ts';
import { conditionsOf } from './privileges-conditions.ts';
import { changesOf, isAccessKept, keptAccessOf, managedOf, wantedOf, warningsOf } from './privileges-diff.ts';
import { resourcesOf, rulesIn } from './privileges-resources.ts';
import { selectionOf, treatedAs } from './privileges-selection.ts';
import { grant, grantorsOf, printGrants, revoke } from './privileges-sql.ts';
import { heldBy, isOwnedBy, predictPrivileges, privilegesFact, type State } from './privileges-state.ts';
import {
  idOf,
  isAboutMany,
  KINDS,
  type PostgresPrivilegesWant,
  singularOf,
  targetOf,
  validatePrivileges,
} from './privileges-want.ts';
import { canActAsAll, schemaUsers } from './rights.ts';
import {
  definePg,
  identityOf,
  PROGRAMS,
  printSql,
  psql,
  SERVER,
  storedRemoval,
  storedUndo,
  TEXT,
} from './server.ts';
import { identifier, literal, type Sql } from './sql.ts';
import { ifDatabase, readIn, readOf } from './undo-reads.ts';

export type { PostgresPrivilegesWant };

type Want = PostgresPrivilegesWant;

/** The privileges of a database are read and changed from the administrator's database. */
const connectionOf = ({ objects, database }: Want) => (objects === 'database' ? undefined : database);

/** The roles whose privileges the administrator needs to revoke the present grants, and to act as these further roles. */
function rolesFor(want: Want, condition: string, further: readonly string[] = []): Roles {
  const target = targetOf(want);
  const queries = [
    grantorsOf(target, condition),
    `SELECT oid FROM pg_roles WHERE rolname = ANY (ARRAY[${[...new Set(further)].map(literal)}]::name[])`,
    ...(isAboutMany(want) ? [schemaUsers(target.place)] : []),
  ];
  return { oids: queries.join(' UNION ') };
}

/** The owners of the task's objects, and the roles that have granted their privileges. */
function actorsOf(want: Want, state: State): readonly string[] {
  return [...managedOf(state, want), ...managedOf(state, want, state.columns)].flatMap(
    ({ owner, grants }) => [owner, ...grants.map(([, , grantor]) => grantor)],
  );
}

/** Runs the statements of a change with the privileges of these roles. */
function changeAs(want: Want, roles: Roles, sql: Sql): Sql {
  const change = withMembership(roles, sql);
  return isAccessKept(want) ? keepingAccess(want.database, change) : change;
}

/** Revokes all privileges on the task's objects, except on those that the conditions in the script's arguments select. */
function removalScript(want: Want): Script {
  const { server, database } = want;
  const target = targetOf(want);
  const selection = selectionOf({ ...want, except: undefined });
  const condition = `${treatedAs(selection, 'listed')} AND NOT (:claimed)`;
  const start = sh`${printSql([`SELECT ${literal(idOf(want))} AS scope \\gset`, "SELECT concat_ws(' OR ', 'false'"])}
for claim; do printf ', %s\n' "$claim"; done
${printSql([') AS claimed \\gset'])}`;
  const run = (sql: Parameters<typeof printSql>[0]) =>
    sh`{ ${start}; ${printSql(sql)}; } | pg ${connectionOf(want) ?? []}`;
  return lines(
    definePg(server),
    sh`found=$(${printSql([`SELECT 1 FROM pg_database WHERE datname = ${literal(database)};`])} | pg)`,
    sh`[ -n "$found" ] || exit 0`,
    // A REVOKE without the right to make it only warns.
    sh`left=$(${run([...changeAs(want, rolesFor(want, condition), revoke(target, condition)), ...printGrants(target, condition)])})
[ -z "$left" ] || { echo "the administrator can't revoke: $left" >&2; exit 1; }`,
  );
}

/** For {@link removalScript}: an expression for the text of a condition. */
function claimOf(want: Want): string {
  const condition = treatedAs(selectionOf(want), 'listed');
  return `format('(%L = %L AND %s)', ${literal(idOf(want))}, :'scope', ${literal(condition)})`;
}

function statementsOf(want: Want, state: State): Sql {
  const [target, selection] = [targetOf(want), selectionOf(want, state.elsewhere)];
  const wanted = wantedOf(state, want);
  return [
    ...revoke(target, treatedAs(selection, 'listed'), wanted),
    ...(want.except ? revoke(target, treatedAs(selection, 'excepted')) : []),
    ...grant(target, treatedAs(selection, 'listed'), wanted),
  ];
}

/** The privileges that the role has, except as an owner. */
function grantedTo(role: string, { objects }: State): readonly string[] {
  return objects.flatMap((each) => (isOwnedBy(role, each) ? [] : heldBy(role, each)));
}

/** A new database has grants on itself and on its schema `public`. */
function readGrants(want: Want, state: State, sql: Sql) {
  const { kind, place, role } = targetOf(want);
  const initial = (state.template === undefined ? [] : grantedTo(role, state)).map(
    (each) => `SELECT ${literal(`GRANT ${each} ON ${kind} ${identifier(place)} TO ${identifier(role)};`)};`,
  );
  if (kind !== 'database') return readIn(want, state.template, sql, initial);
  return readOf({ server: want.server }, initial.length > 0 ? ifDatabase(place, sql, initial) : sql);
}

function jointChange(want: Want, state: State): SqlChange | undefined {
  const { place, role, createdBy } = targetOf(want);
  // A record can't have built-in grants before their database or role exists.
  const isBuiltIn =
    place === 'pg_catalog' ||
    place === 'information_schema' ||
    (createdBy !== undefined && grantedTo(role, state).length > 0);
  const isEarly = !state.hasDatabase || state.missingRoles.length > 0;
  if (!canActAsAll(state.rights) || (isBuiltIn && isEarly)) return undefined;
  const sql = statementsOf(want, state);
  return { server: want.server, database: connectionOf(want), sql, ...conditionsOf(want, state) };
}

const NAMES = { type: 'array', items: TEXT } as const;

const privilegesType: FactTaskType<Want, State> = {
  name: 'postgresPrivileges',
  argumentSchema: {
    type: 'object',
    required: ['role', 'database', 'objects', 'privileges'],
    properties: {
      role: TEXT,
      database: TEXT,
      objects: { type: 'string', enum: Object.keys(KINDS) },
      privileges: NAMES,
      schema: TEXT,
      names: NAMES,
      except: NAMES,
      createdBy: TEXT,
      server: SERVER,
    },
  },
  validate: validatePrivileges,
  title: (want) =>
    `PostgreSQL privileges ${idOf(want, want.names && `${want.objects} ${fewOf(want.names)}`)}`,
  programs: () => PROGRAMS,
  resources: resourcesOf,
  fact: privilegesFact,
  predict: predictPrivileges,
  beside(state, want, step) {
    if (!(want.except ?? want.names)) return state;
    const resources = step('all');
    return {
      ...state,
      elsewhere: want.except && rulesIn(resources, want).flatMap(({ names = [] }) => names),
      hasTaskForPublic: rulesIn(resources, { ...want, role: 'PUBLIC' }).length > 0,
    };
  },
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  warnings: warningsOf,
  apply: (want, _, state) =>
    psql(
      want.server,
      changeAs(want, rolesFor(want, 'false', actorsOf(want, state)), statementsOf(want, state)),
      connectionOf(want),
    ),
  undo(want, state) {
    const [target, database] = [targetOf(want), connectionOf(want)];
    const condition = treatedAs(selectionOf(want, state.elsewhere), 'listed', 'excepted');
    const membership = membershipSteps(rolesFor(want, condition, actorsOf(want, state)));
    const start = printSql([...membership.grant, ...revoke(target, condition)]);
    const value = {
      name: `the PostgreSQL privileges ${idOf(want, want.names && `${want.objects} ${want.names.join(', ')}`)}`,
      ...readGrants(want, state, printGrants(target, condition)),
      restore: lines(
        definePg(want.server),
        sh`{ ${start}; cat; ${printSql(membership.revoke)}; } | pg ${database ?? []}`,
      ),
    };
    const isPartial = managedOf(state, want).some(
      (each) =>
        isOwnedBy(target.role, each) && each.wanted.some((name) => !heldBy(target.role, each).includes(name)),
    );
    return storedUndo(want.server, {
      values: [value],
      isPartial: isPartial || keptAccessOf(state, want).length > 0,
    });
  },
  removal(want) {
    const { server } = want;
    const local = { ...want, server: undefined };
    return {
      kind: `PostgreSQL privileges on ${want.objects}`,
      result: 'revoked',
      server: identityOf(server, idOf(local)),
      script: storedRemoval(server, removalScript(want)),
      parts: selectionOf(want).names?.map((name) => ({
        script: removalScript({ ...want, names: [name] }),
        localId: idOf(local, `${singularOf(want)} ${name}`),
      })),
      claim: isAboutMany(want) ? claimOf(want) : undefined,
      // Later objects get their privileges without a change of this task.
      adopt: isAboutMany(want),
      exists: ({ objects }) => objects.some((each) => heldBy(targetOf(want).role, each).length > 0),
    };
  },
};

/**
 * Sets the privileges of a role in a PostgreSQL database.
 * @example postgresPrivileges({ role: 'reports', database: 'shop', objects: 'tables', privileges: ['SELECT'], except: ['api_tokens'] })
 */
export const postgresPrivileges = defineTask(withJointChanges(privilegesType, jointChange));

// The settings of a role or database, through ALTER ROLE and ALTER DATABASE.
import { type Change, type FactTaskType, type Pending, predicted } from '../../index.ts';
import { catalogFact, requireExisting, requirePrimary, resourceOf, rowsOf } from './catalog.ts';
import { hasRows, type SqlChange, withJointChanges } from './joint-changes.ts';
import { CAN_ACT_AS, withMembership } from './membership.ts';
import { identityOf, psql, storedRemoval, storedUndo } from './server.ts';
import { findSetting, printSettings, type Setting } from './setting-definitions.ts';
import { trialFact } from './setting-trial.ts';
import {
  assignment,
  isSame,
  isStored,
  itemsOf,
  keyOf,
  textOf,
  type Value,
  validateValue,
} from './setting-values.ts';
import { COMMON, idOf, KIND, localIdOf, nameOf, type PostgresSettingWant as Want } from './setting-want.ts';
import { identifier, literal, outsideTransaction, raising, roleOid, type Sql } from './sql.ts';
import { readOf } from './undo-reads.ts';

/** A role or database, and whether the administrator can change its settings. */
interface Target {
  readonly name: string;
  readonly canAlter: boolean;
}

interface Catalog {
  readonly settings: readonly Setting[];
  readonly isStandby: boolean;
  readonly isSuperuser: boolean;
  /** The settings that were granted to the administrator. */
  readonly granted?: readonly string[];
  readonly roles: readonly Target[];
  readonly databases: readonly Target[];
  readonly entries: readonly {
    role: string | null;
    database: string | null;
    name: string;
    text: string;
    isDenied: boolean | null;
  }[];
}

interface State extends Pick<Catalog, 'isStandby' | 'isSuperuser'> {
  readonly setting: Setting;
  readonly isGranted: boolean;
  readonly role: Target | undefined;
  readonly database: Target | undefined;
  readonly stored: string | undefined;
  /** For the setting `role`: whether the wanted role exists, and whether the stored one is no group of the task's role. */
  readonly hasValueRole: boolean;
  readonly isDenied: boolean;
}

const ENTRIES = `SELECT rolname AS role, datname AS database, lower(split_part(entry, '=', 1)) AS name, substr(entry, strpos(entry, '=') + 1) AS text,
    (SELECT NOT pg_has_role(r.oid, g.oid, 'MEMBER') FROM pg_roles g WHERE entry = 'role=' || g.rolname) AS "isDenied"
  FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) entry`;

const QUERY = [
  ...printSettings(),
  `SELECT jsonb_build_object('isStandby', pg_is_in_recovery(), 'isSuperuser', self.rolsuper, 'entries', ${rowsOf(ENTRIES)},
  'roles', ${rowsOf(`SELECT rolname AS name, self.rolsuper OR NOT r.rolsuper AND (r.oid = self.oid OR self.rolcreaterole
    AND (current_setting('server_version_num')::int < 160000 OR pg_has_role(r.oid, 'MEMBER WITH ADMIN OPTION'))) AS "canAlter" FROM pg_roles r`)},
  'databases', ${rowsOf(`SELECT datname AS name, ${CAN_ACT_AS} AS "canAlter" FROM pg_database JOIN pg_roles r ON r.oid = datdba`)})
  FROM pg_roles self WHERE rolname = current_user;`,
  "SELECT to_regclass('pg_parameter_acl') IS NOT NULL AS grants \\gset",
  '\\if :grants',
  "SELECT jsonb_build_object('granted', ARRAY(SELECT parname FROM pg_parameter_acl WHERE has_parameter_privilege(parname, 'SET')));",
  '\\endif',
];

/** `pg_settings` omits it. */
const ROLE: Setting = { name: 'role', type: 'string', context: 'user' };

function stateOf(catalog: Catalog, want: Want): State {
  const { isStandby, isSuperuser } = catalog;
  // A plan must not depend on the server's own value.
  const { running, source, isFromAutoFile, ...setting } = findSetting(
    [...catalog.settings, ROLE],
    nameOf(want),
    isSuperuser,
  );
  const { name } = setting;
  const entry = catalog.entries.find(
    (each) =>
      each.name === name && each.role === (want.role ?? null) && each.database === (want.database ?? null),
  );
  return {
    setting,
    isStandby,
    isSuperuser,
    isGranted: catalog.granted?.includes(name) ?? false,
    role: catalog.roles.find((each) => each.name === want.role),
    database: catalog.databases.find((each) => each.name === want.database),
    stored: entry?.text,
    hasValueRole: name === 'role' && catalog.roles.some((each) => each.name === want.value),
    isDenied: entry?.isDenied === true,
  };
}

/** @throws Error for a change that the server would reject */
function requirePossible(state: State, want: Want): void {
  const { name, context } = state.setting;
  if (context !== undefined && context !== 'user' && context !== 'superuser')
    throw new Error(`${name} can't be set for a role or database: remove role and database`);
  if (context !== 'user' && !state.isSuperuser && !state.isGranted)
    throw new Error(
      `only a superuser can set ${name}${context || name.includes('.') ? '' : ', if that is a setting'}: set server.user, or run GRANT SET ON PARAMETER ${name} for the administrator`,
    );
  const [what, target] = want.role === undefined ? ['database', state.database] : ['role', state.role];
  if (target?.canAlter === false)
    throw new Error(
      `the administrator can't change the settings of the ${what} ${target.name}: set server.user to a superuser, or to a role that ${what === 'role' ? 'administers' : 'owns'} it`,
    );
  if (want.value !== undefined) validateValue(state.setting, textOf(want.value));
}

function changesOf(state: State, want: Want, pending: readonly Pending[]): readonly Change[] {
  const { setting, stored } = state;
  const { value, server } = want;
  for (const what of ['role', 'database'] as const) {
    const name = want[what];
    if (name === undefined) continue;
    const { kind, id } = resourceOf(what, name, server);
    if (value !== undefined) requireExisting(what, name, state[what] !== undefined, server, pending);
    else if (predicted(pending, kind, id)?.['exists'] === false) return [];
  }
  // The server accepts any role here, and at a login only warns.
  if (setting.name === 'role' && value !== undefined && value !== 'none') {
    requireExisting('role', String(value), state.hasValueRole, server, pending);
    if (state.isDenied && value === stored)
      throw new Error(`${want.role} can't act as ${value}: add ${value} to its memberOf`);
  }
  if (value === undefined ? stored === undefined : isSame(setting, value, stored)) return [];
  requirePossible(state, want);
  const to = value === undefined ? 'absent' : textOf(value, setting.list === 'quoted');
  return [{ what: 'value', from: stored ?? 'absent', to }];
}

/** It does nothing if the role or database is gone, as it may be before a removal or an undo. */
function write(want: Want, value: Value | undefined, isQuoted = false): Sql {
  const { role, database } = want;
  const name = nameOf(want);
  const target = [
    role === undefined ? [] : `ROLE ${identifier(role)}`,
    database === undefined ? [] : `DATABASE ${identifier(database)}`,
  ].flat();
  const alter = `ALTER ${target.join(' IN ')}`;
  const owner = `SELECT datdba FROM pg_database WHERE datname = ${literal(database ?? '')}`;
  const exists = [
    role === undefined ? [] : `${roleOid(role)} IS NOT NULL`,
    database === undefined ? [] : `EXISTS (${owner})`,
  ].flat();
  const statements = (): Sql => {
    if (value === undefined) return [`${alter} RESET ${keyOf(name)};`];
    if (!isQuoted || itemsOf(name, value).length > 0)
      return [`${alter} SET ${assignment(name, value, isQuoted)};`];
    // SQL has no empty list.
    return [
      `SELECT set_config(${literal(name)}, '', true) \\gset`,
      `${alter} SET ${keyOf(name)} FROM CURRENT;`,
    ];
  };
  return [
    `SELECT ${exists.join(' AND ')} AS found \\gset`,
    '\\if :found',
    ...(role === undefined ? withMembership({ oids: owner }, statements()) : statements()),
    '\\endif',
  ];
}

/** With a library that the server can't load, no session could start. So one starts with the value first. */
function trialOf({ value }: Want, { setting: { name } }: State): Sql {
  const text = value === undefined ? '' : textOf(value, true);
  if (!name.endsWith('_preload_libraries') || text === '') return [];
  const fail = `BEGIN RAISE 'a session does not start with this %, so correct the value, install the library, or connect without a pooler (%)',
    ${literal(name)}, current_setting('ts_play.fault'); END`;
  return [
    `SELECT ${literal(`-c ${name}=${text.replaceAll(/[\\\s]/g, '\\$&')}`)} AS options \\gset`,
    '\\setenv PGOPTIONS :options',
    ...outsideTransaction(`\\set said \`psql -XwqAtc 'SHOW ${name}' 2>&1 </dev/null || true\``),
    `SELECT set_config('ts_play.fault', :'said', true) NOT LIKE '%' || ${literal(text.replaceAll(/[\\%_]/g, '\\$&'))} AS failed \\gset`,
    '\\if :failed',
    ...raising(fail),
    '\\endif',
  ];
}

/** A query for the setting's entry. */
function entryOf(want: Want, { name }: Setting): string {
  const [role, database] = [want.role, want.database].map((each) =>
    each === undefined ? 'IS NULL' : `= ${literal(each)}`,
  );
  return `SELECT name, text FROM (${ENTRIES}) each WHERE name = ${literal(name)} AND role ${role} AND database ${database}`;
}

/** A default role and libraries need further checks. */
function jointChange(want: Want, { setting, stored, isSuperuser }: State): SqlChange | undefined {
  const { name, list } = setting;
  const { value, server } = want;
  if (!isSuperuser || name === 'role' || name.endsWith('_preload_libraries')) return undefined;
  const entry = entryOf(want, setting);
  return {
    server,
    found: hasRows(entry, stored === undefined ? [] : [{ text: stored }]),
    sql: write(want, value, list === 'quoted'),
    left:
      value === undefined ? hasRows(entry, []) : hasRows(`${entry} AND ${isStored(setting, value)}`, [{}]),
  };
}

const settingType: FactTaskType<Want, State> = {
  ...COMMON,
  fact: (want) =>
    catalogFact(want.server, psql(want.server, QUERY), (catalog: Catalog) => stateOf(catalog, want)),
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  // In check mode, the library's package may be missing.
  consequences(want, _, state, pending) {
    const trial = pending.every(({ type }) => type?.startsWith('postgres')) ? trialOf(want, state) : [];
    return trial.length > 0 ? trialFact(want.server, trial) : undefined;
  },
  apply: (want, _, state) =>
    psql(want.server, [...trialOf(want, state), ...write(want, want.value, state.setting.list === 'quoted')]),
  undo(want, { setting, stored }) {
    const read = readOf({ server: want.server }, [`${entryOf(want, setting)};`]);
    const restore = psql(want.server, write(want, stored, setting.list === 'quoted'));
    return storedUndo(want.server, {
      values: [{ name: `the ${KIND} ${idOf(want)}`, ...read, restore }],
    });
  },
  removal: (want) => ({
    kind: KIND,
    server: identityOf(want.server, localIdOf(want)),
    script: storedRemoval(want.server, psql(want.server, write(want, undefined))),
    exists: ({ stored }) => stored !== undefined,
  }),
};

export const scopedSettingType = withJointChanges(settingType, jointChange);

// The arguments of postgresSetting, for a server and for a role or database.
import type { FactTaskType } from '../../index.ts';
import { locationOf, type PostgresServer, PROGRAMS, SERVER, STATE, TEXT, validateServer } from './server.ts';
import { textOf } from './setting-values.ts';
import { validateNames } from './sql.ts';

/**
 * A setting of a PostgreSQL server, role or database. A server's setting needs a superuser, and also works on a standby. The task
 * writes it with `ALTER SYSTEM`, reloads the server, and notifies its handlers only if the setting needs a restart.
 */
export interface PostgresSettingWant {
  /** The name of the setting. */
  readonly name: string;
  /** The value, such as `'4GB'`, `200`, `true` or a list. It is required unless the setting is absent. */
  readonly value?: string | number | boolean | readonly string[] | undefined;
  /** Sets the value only for new sessions of this role. Its members do not inherit the value. */
  readonly role?: string | undefined;
  /** Sets the value only for new sessions in this database; with `role`, only for that role's. */
  readonly database?: string | undefined;
  /** `'absent'` removes the value of `ALTER SYSTEM`, or that of the role or database. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

export const KIND = 'PostgreSQL setting';

export function nameOf({ name }: PostgresSettingWant): string {
  return name.toLowerCase();
}

/** The id within its server. */
export function localIdOf(want: PostgresSettingWant): string {
  const { role, database } = want;
  return `${nameOf(want)}${role === undefined ? '' : ` of ${role}`}${database === undefined ? '' : ` in ${database}`}`;
}

export function idOf(want: PostgresSettingWant): string {
  return `${localIdOf(want)}${locationOf(want.server)}`;
}

/** What the task types of all settings share. */
export const COMMON: Pick<
  FactTaskType<PostgresSettingWant, unknown>,
  'name' | 'argumentSchema' | 'validate' | 'title' | 'programs' | 'resources'
> = {
  name: 'postgresSetting',
  argumentSchema: {
    type: 'object',
    required: ['name'],
    properties: { name: TEXT, value: {}, role: TEXT, database: TEXT, state: STATE, server: SERVER },
  },
  validate({ name, value, role, database, state, server }) {
    validateServer(server);
    validateNames({ role, database });
    if (!/^[a-z_]\w{0,62}(?:\.[a-z_]\w{0,62})*$/i.test(name))
      throw new Error(`"${name}" is not the name of a setting: use letters, digits, _ and dots`);
    if ((value === undefined) !== (state === 'absent'))
      throw new Error("set either value or state: 'absent'");
    if (
      [value ?? []].flat().some((each) => typeof each === 'object' || /[\0\n]/.test(String(each))) ||
      value === null
    )
      throw new Error(
        'value must be one line of text, a number, a boolean or a list; the server would log a secret',
      );
  },
  title: (want) => `${KIND} ${idOf(want)}${want.state === 'absent' ? ' absent' : ''}`,
  programs: () => PROGRAMS,
  resources: (want) => [
    {
      kind: KIND,
      id: idOf(want),
      state: {
        exists: want.state !== 'absent',
        value: want.value === undefined ? undefined : textOf(want.value),
      },
    },
  ],
};

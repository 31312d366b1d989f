import {
  type Change,
  defineTask,
  type FactTaskType,
  type Handler,
  lines,
  type Pending,
  predicted,
  type Resource,
  sh,
  type Task,
  type TaskHandler,
  type Undo,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { NO_ANSWER, untilInEffect } from './restart.ts';
import {
  identityOf,
  locationOf,
  NO_CONNECTION,
  type PostgresServer,
  PROGRAMS,
  psql,
  SERVER,
  STATE,
  storedRemoval,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { probeAfterChange, type SettingState, settingFact } from './setting-catalog.ts';
import { requireKnownToOpenSsl, requireResettable, type Values } from './setting-files.ts';
import { isTls, requireStartable, trialFact } from './setting-tls.ts';
import { alterSystem, isRunning, itemsOf, normalize, textOf, validateValue } from './setting-values.ts';
import { literal, outsideTransaction, type Sql } from './sql.ts';

/**
 * A setting of a PostgreSQL server, which needs a superuser and also works on a standby. The task writes it with `ALTER SYSTEM`, and
 * reloads the server. It notifies its handlers only if the setting needs a restart.
 */
export interface PostgresSettingWant {
  /** The name of the setting. */
  readonly name: string;
  /** The value, such as `'4GB'`, `200`, `true` or a list. It is required unless the setting is absent. */
  readonly value?: string | number | boolean | readonly string[] | undefined;
  /** `'absent'` removes the value of `ALTER SYSTEM`, so that `postgresql.conf` applies again. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresSettingWant;

const KIND = 'PostgreSQL setting';
const RELOAD = 'SELECT pg_reload_conf() \\gset';
/** With these sources, the administrator's session hides the server's value. */
const SESSION_SOURCES = ['global', 'database', 'user', 'database user', 'client', 'session'];

const nameOf = ({ name }: Want) => name.toLowerCase();
const wantedText = (want: Want) => (want.value === undefined ? undefined : textOf(nameOf(want), want.value));
const idOf = (want: Want) => `${nameOf(want)}${locationOf(want.server)}`;

/** What the server needs for the wanted value. */
function needsOf(
  { setting, auto, other, isReloadDue }: SettingState,
  want: Want,
): Record<'write' | 'reload' | 'restart', boolean> {
  const { running, source = '', context, isPending = false, isFromAutoFile } = setting;
  const [value, configured] = [wantedText(want), auto ?? other];
  const isHidden = running === undefined || SESSION_SOURCES.includes(source);
  const runs = (text: string | undefined) =>
    text !== undefined && !isHidden && isRunning(setting, text, running);
  const isWritten = (text: string) =>
    configured === undefined ? runs(text) : normalize(setting, configured) === normalize(setting, text);
  const write = value === undefined ? auto !== undefined : !isWritten(value);
  if (source === 'command line' && value !== undefined && !runs(value))
    throw new Error(
      `the server's command line sets ${setting.name} to ${running}, which overrides all files: change it there`,
    );
  const isOutdated = value === undefined ? isFromAutoFile === true : !runs(value);
  if (context === 'postmaster')
    return { write, reload: false, restart: write ? isOutdated && !runs(value ?? other) : isPending };
  return {
    write,
    reload: !write && (isHidden ? auto !== undefined && isReloadDue : isOutdated),
    restart: false,
  };
}

/** @throws Error for a change that the server would reject, or that would keep it from starting */
function requirePossible({ setting, canChange, libraries }: SettingState, value: string | undefined): void {
  const { name, context } = setting;
  if (!canChange)
    throw new Error(
      `only a superuser can change ${name}: set server.user, or use the settings of the server's provider`,
    );
  if (context === 'internal') throw new Error(`${name} is read-only: remove the task`);
  if (name === 'port')
    throw new Error('the task would lose its connection with the port: set it in postgresql.conf');
  if (value === undefined) return;
  validateValue(setting, value);
  const items = itemsOf(name, value);
  if (items?.length === 0)
    throw new Error(`ALTER SYSTEM can't write an empty ${name}: write state: 'absent'`);
  for (const item of items ?? []) {
    const file = item.replace(/^\$libdir\//, '');
    if (
      libraries &&
      !file.includes('/') &&
      !libraries.some((each) => [each, each.replace(/\.\w+$/, '')].includes(file))
    )
      throw new Error(`the server has no library ${item}: install its package`);
  }
}

/** @throws Error for a file that the server can't use, unless check mode predicts a change of it or of its setting */
function requireFiles({ unusable }: SettingState, want: Want, pending: readonly Pending[]): void {
  for (const { name, path, reason } of unusable) {
    const file = predicted(pending, 'file', path);
    if ((file && file.exists !== false) || predicted(pending, KIND, idOf({ ...want, name }))) continue;
    throw new Error(
      `PostgreSQL can't use the ${name} ${path} (${reason}): provide the file, or set ${name} to another, before ${nameOf(want) === 'ssl' ? 'ssl is switched on' : 'this task'}`,
    );
  }
}

/** The values of TLS that these resources give the task's server. */
function tlsValues(resources: readonly Resource[], want: Want): Values {
  return Object.fromEntries(
    resources.flatMap(({ kind, id, state }) => {
      const [name = ''] = id.split(' ');
      if (kind !== KIND || !isTls(name) || id !== idOf({ ...want, name })) return [];
      return [[name, Object(state).value ?? null]];
    }),
  );
}

/** A key and its certificate have a task each, so a value may be usable only together with those of later tasks. */
function trialOf(want: Want, { later = {} }: SettingState, pending: readonly Pending[] = []): Sql {
  if (!isTls(nameOf(want))) return [];
  const earlier = tlsValues(
    pending.flatMap(({ resources = [] }) => resources),
    want,
  );
  const own = { ...earlier, [nameOf(want)]: wantedText(want) ?? null };
  return requireStartable(
    Object.keys(later).length > 0 ? [own, { ...own, ...later }] : [own],
    'correct the value; if it needs another setting, write the files first, and put both tasks into one list',
  );
}

function changesOf(state: SettingState, want: Want, hasHandler: boolean): readonly Change[] {
  const { setting, auto, other } = state;
  const { write, reload, restart } = needsOf(state, want);
  const [value, isAbsent] = [wantedText(want), want.state === 'absent'];
  if (write || (isAbsent && !state.canChange)) requirePossible(state, value);
  // A value is not checked while its library is not loaded.
  if (!write && value !== undefined && state.isRejected) {
    validateValue(setting, value);
    throw new Error(`PostgreSQL rejects the value of ${setting.name}: see its log, and correct the value`);
  }
  const running = setting.unit ? `${setting.running} (in ${setting.unit})` : setting.running;
  return [
    ...(write ? [{ what: 'value', from: auto ?? other ?? running, to: value ?? 'absent' }] : []),
    ...(reload ? [{ what: 'running value', from: running, to: value ?? other ?? 'default' }] : []),
    ...(restart && hasHandler && !state.isAfterChange ? [{ what: 'restart', to: 'pending' }] : []),
  ];
}

/** Before PostgreSQL 17, ALTER SYSTEM accepts a setting of a library that is not loaded only if the session knows its name. */
function write(name: string, text: string | undefined): Sql {
  const declare = `SELECT count(set_config(${literal(name)}, '', true)) WHERE current_setting(${literal(name)}, true) IS NULL \\gset`;
  return [name.includes('.') && declare, ...outsideTransaction(alterSystem(name, text)), RELOAD];
}

/** The statements for a setting that leaves `pruned`. */
function reset(name: string): Sql {
  const next = `keep the task for ${name}, or give it and those of the settings that it needs state: 'absent'`;
  const trial = isTls(name) ? requireStartable([{ [name]: null }], next) : [];
  return [...requireResettable(name), ...trial, ...write(name, undefined)];
}

function undoOf(want: Want, state: SettingState): Undo {
  const { auto, autoFile } = state;
  const { server } = want;
  // A file can also be restored if the setting keeps the server from starting.
  if (autoFile !== undefined)
    return {
      files: [{ kind: 'file', id: autoFile, state: { type: 'file' } }],
      repeat: {
        name: `reload PostgreSQL${locationOf(server)}`,
        script: sh`${psql(server, [RELOAD])} || [ $? = ${NO_CONNECTION} ]`,
      },
      check: {
        name: `PostgreSQL${locationOf(server)} answers`,
        script: sh`${psql(server, [])} || ${NO_ANSWER}`,
      },
    };
  const read = `SELECT setting FROM pg_file_settings WHERE lower(name) = ${literal(nameOf(want))} ORDER BY seqno;`;
  return {
    values: [
      {
        name: `the PostgreSQL setting ${idOf(want)}`,
        read: psql(server, [read]),
        restore: psql(server, write(nameOf(want), auto)),
      },
    ],
  };
}

function settingType(hasHandler: boolean): FactTaskType<Want, SettingState> {
  return {
    name: 'postgresSetting',
    argumentSchema: {
      type: 'object',
      required: ['name'],
      properties: { name: TEXT, value: {}, state: STATE, server: SERVER },
    },
    validate({ name, value, state, server }) {
      validateServer(server);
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
    title: (want) => `PostgreSQL setting ${idOf(want)}${want.state === 'absent' ? ' absent' : ''}`,
    programs: () => PROGRAMS,
    resources: (want) => [
      {
        kind: KIND,
        id: idOf(want),
        state: { exists: want.state !== 'absent', value: wantedText(want) },
      },
    ],
    fact: (want) => settingFact(want.server, nameOf(want), wantedText(want)),
    beside(state, want, step) {
      if (!isTls(nameOf(want))) return state;
      const all = step();
      const at = all.findIndex(({ kind, id }) => kind === KIND && id === idOf(want));
      return { ...state, later: tlsValues(all.slice(at + 1), want) };
    },
    diff(state, want, pending) {
      requireFiles(state, want, pending);
      return changesOf(state, want, hasHandler);
    },
    // In check mode, the files of other earlier tasks are missing.
    consequences: (want, _, state, pending) =>
      isTls(nameOf(want)) && pending.every(({ type }) => type?.startsWith('postgres'))
        ? trialFact(want.server, trialOf(want, state, pending))
        : undefined,
    notifies: (changes) => changes.some(({ what }) => what === 'restart'),
    warnings: (state, want) =>
      !hasHandler && needsOf(state, want).restart
        ? [
            `${idOf(want)} takes effect only after a restart of PostgreSQL: restart it, or notify a handler that does`,
          ]
        : [],
    apply: (want, _, state) => ({
      script: lines(
        requireKnownToOpenSsl(nameOf(want), wantedText(want)),
        psql(want.server, [
          ...trialOf(want, state),
          ...(needsOf(state, want).write ? write(nameOf(want), wantedText(want)) : [RELOAD]),
        ]),
      ),
      probe: probeAfterChange(want.server),
    }),
    undo: (want, state) => storedUndo(want.server, undoOf(want, state)),
    removal: (want) => ({
      kind: KIND,
      server: identityOf(want.server, nameOf(want)),
      script: storedRemoval(want.server, psql(want.server, reset(nameOf(want)))),
      exists: ({ auto }) => auto !== undefined,
    }),
  };
}

const withHandler = defineTask(settingType(true));
const withoutHandler = defineTask(settingType(false));

/**
 * Manages a setting of a PostgreSQL server.
 * @example postgresSetting({ name: 'work_mem', value: '16MB' })
 */
export function postgresSetting(
  want: PostgresSettingWant,
  options?: WithUndefined<WrittenTaskOptions>,
): Task {
  // This validates the arguments, which the handlers need.
  const task = withoutHandler(want, options);
  const notify = [options?.notify]
    .flat()
    .flatMap((handler) => (handler ? untilInEffect(handler as Handler | TaskHandler, want.server) : []));
  return notify.length === 0 ? task : withHandler(want, { ...options, notify });
}

// The settings of a whole server, through ALTER SYSTEM.
import {
  type Change,
  type FactTaskType,
  lines,
  type Pending,
  predicted,
  type Resource,
  reverted,
  sh,
  type Undo,
} from '../../index.ts';
import { hasRows, type SqlChange, withJointChanges } from './joint-changes.ts';
import { NO_ANSWER } from './restart.ts';
import { defineRecord } from './restart-record.ts';
import { identityOf, locationOf, NO_CONNECTION, psql, storedRemoval, storedUndo } from './server.ts';
import { linesOf } from './setting-auto-file.ts';
import { probeAfterChange, type SettingState, settingFact } from './setting-catalog.ts';
import { listedName, spellingsOf } from './setting-definitions.ts';
import { checkFiles, requireKnownToOpenSsl, type Values } from './setting-files.ts';
import { REQUIRE_RULES, requireReplayable, requireStartable, trialFact } from './setting-trial.ts';
import { isSame, isStored, itemsOf, textOf, type Value, validateValue } from './setting-values.ts';
import { COMMON, idOf, KIND, nameOf, type PostgresSettingWant as Want } from './setting-want.ts';
import { RELOAD, write, writeVerified } from './setting-write.ts';
import { literal, type Sql } from './sql.ts';

/** With these sources, the administrator's session hides the server's value. */
const SESSION_SOURCES = ['global', 'database', 'user', 'database user', 'client', 'session'];

/** The exit code of psql after a failed statement. */
const SQL_ERROR = 3;

const wantedText = ({ value }: Want) => (value === undefined ? undefined : textOf(value));

/** What the server needs for the wanted value. A value that the server has applied is in effect, however it respells that. */
function needsOf(
  { setting, auto, other, isReloadDue, isAfterChange }: SettingState,
  { value }: Want,
): Record<'write' | 'reload' | 'restart', boolean> {
  const { running, source = '', context, isPending = false, isFromAutoFile } = setting;
  const configured = auto ?? other;
  const isHidden = running === undefined || SESSION_SOURCES.includes(source);
  const runs = (each: Value | undefined) => each !== undefined && !isHidden && isSame(setting, each, running);
  const isWritten = (each: Value) =>
    configured === undefined ? runs(each) : isSame(setting, each, configured);
  const write = value === undefined ? auto !== undefined : !isWritten(value);
  if (source === 'command line' && value !== undefined && !runs(value))
    throw new Error(
      `the server's command line sets ${setting.name} to ${running}, which overrides all files: change it there`,
    );
  const isOutdated = value === undefined ? isFromAutoFile === true : !runs(value);
  if (context === 'postmaster')
    return {
      write,
      reload: false,
      restart: write ? (isOutdated || source === 'override') && !runs(value ?? other) : isPending,
    };
  return {
    write,
    reload: !write && !isAfterChange && isOutdated && (value === undefined || isReloadDue),
    restart: false,
  };
}

/** @throws Error for a change that the server would reject, or that would cut off its standbys */
function requirePossible(
  { setting, canChange, allowsAlterSystem, standbys }: SettingState,
  value: Value | undefined,
): void {
  const { name, context, list } = setting;
  if (!canChange)
    throw new Error(
      `only a superuser can change ${name}: set server.user, or use the settings of the server's provider`,
    );
  if (!allowsAlterSystem)
    throw new Error(
      `the server has allow_alter_system = off: set ${name} in its configuration files, or switch that on there`,
    );
  if (context === 'internal') throw new Error(`${name} is read-only: remove the task`);
  if (name === 'port')
    throw new Error('the task would lose its connection with the port: set it in postgresql.conf');
  if (value === undefined) return;
  validateValue(setting, textOf(value));
  if (
    (list === 'quoted' || (list && /_(?:libraries|directories)$/.test(name))) &&
    itemsOf(name, value).length === 0
  )
    throw new Error(`ALTER SYSTEM can't write an empty ${name}: write state: 'absent'`);
  if (Number(value) < standbys && standbys > 0)
    throw new Error(
      `the server streams to ${standbys} standbys: stop them first, or set ${name} to at least ${standbys}`,
    );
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

/** The values that these resources give the task's server. */
function valuesOf(resources: readonly Resource[], want: Want): Values {
  return Object.fromEntries(
    resources.flatMap(({ kind, id, state }) => {
      const [name = ''] = id.split(' ');
      return kind === KIND && id === idOf({ name, server: want.server })
        ? [[name, Object(state).value ?? null]]
        : [];
    }),
  );
}

/** A value may be usable only together with those of later tasks, like a key with its certificate. */
function trialOf(want: Want, state: SettingState, pending: readonly Pending[] = []): Sql {
  const { setting, later = {} } = state;
  const { name, context = 'sighup', list } = setting;
  const isReadAtStart =
    context === 'postmaster' || context === 'sighup' || name === 'session_preload_libraries';
  if (!isReadAtStart || !needsOf(state, want).write) return [];
  const own = { [name]: want.value === undefined ? null : textOf(want.value, list === 'quoted') };
  const trial = requireStartable(
    Object.keys(later).length > 0 ? [own, { ...own, ...later }] : [own],
    'correct the value; if it needs a package or a file, provide that first; if it needs another setting, put both tasks into one list',
    valuesOf(
      pending.flatMap(({ resources = [] }) => resources),
      want,
    ),
  );
  return context === 'postmaster' ? [...REQUIRE_RULES, ...trial] : trial;
}

function changesOf(state: SettingState, want: Want, hasHandler: boolean): readonly Change[] {
  const { setting, auto, other } = state;
  const { write, reload, restart } = needsOf(state, want);
  const value = want.value === undefined ? undefined : textOf(want.value, setting.list === 'quoted');
  if ((write || reload) && state.fileError)
    throw new Error(`PostgreSQL can't load its configuration (${state.fileError}): correct that line`);
  if (write || (want.state === 'absent' && !state.canChange)) requirePossible(state, want.value);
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

/** The statements for a setting that leaves `pruned`. Resets that need a restart may work only together, so the handler judges them. */
function reset(name: string): Sql {
  const next = `keep the task for ${name}, or give it and those of the settings that it needs state: 'absent'${name.startsWith('ssl_') ? ', or switch ssl off' : ''}`;
  return [
    `SELECT EXISTS (SELECT FROM pg_settings WHERE name = ${literal(name)} AND context = 'sighup') AS reloads \\gset`,
    '\\if :reloads',
    ...requireStartable([{ [name]: null }], next),
    '\\endif',
    ...requireReplayable(name, { [name]: null }),
    ...write({ name }, undefined),
  ];
}

function undoOf(want: Want, state: SettingState, isOtherUser: boolean): Undo {
  const { auto, autoFile } = state;
  const { server } = want;
  const name = `the ${KIND} ${idOf(want)}`;
  if (autoFile !== undefined)
    return {
      ...(isOtherUser
        ? { files: [{ kind: 'file', id: autoFile, state: { type: 'file' } }] }
        : { values: [{ name, ...linesOf(autoFile, spellingsOf(state.setting.name)) }] }),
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
        name,
        read: psql(server, [read]),
        restore: psql(server, write(state.setting, auto)),
      },
    ],
  };
}

function statementsOf(want: Want, state: SettingState): Sql {
  const { setting, auto, later } = state;
  const needs = needsOf(state, want);
  const values = { [setting.name]: wantedText(want) ?? null, ...later };
  return [
    ...trialOf(want, state),
    ...(needs.restart ? requireReplayable(setting.name, values) : []),
    ...(needs.write ? writeVerified(setting, want.value, auto) : [RELOAD]),
  ];
}

/** A setting is sent alone if it needs a restart or only a reload, or has checks outside the server. */
function jointChange(want: Want, state: SettingState): SqlChange | undefined {
  const { setting, auto, other } = state;
  const { name, context, running, source } = setting;
  const { value, server } = want;
  const hasChecks = name.startsWith('ssl') || checkFiles(name, wantedText(want)).length > 0;
  if (!state.canChange || context === 'postmaster' || hasChecks || needsOf(state, want).reload)
    return undefined;
  const last = (isAuto: boolean) => `SELECT * FROM (SELECT setting AS text, error FROM pg_file_settings
    WHERE ${listedName('name')} = ${literal(name)} AND (sourcefile LIKE '%/postgresql.auto.conf') = ${isAuto}
    ORDER BY seqno DESC LIMIT 1) entries`;
  const has = (isAuto: boolean, text: string | undefined) =>
    hasRows(last(isAuto), text === undefined ? [] : [{ text, error: null }]);
  const runs = `SELECT coalesce(reset_val, '') AS running, source FROM pg_settings WHERE lower(name) = ${literal(name)}`;
  const isLoadable = '(SELECT bool_or(applied) IS NOT FALSE FROM pg_file_settings)';
  return {
    server,
    found: [
      isLoadable,
      has(true, auto),
      has(false, other),
      hasRows(runs, running === undefined ? [] : [{ running, source }]),
    ].join(' AND '),
    sql: statementsOf(want, state),
    left:
      value === undefined
        ? has(true, undefined)
        : hasRows(`${last(true)} WHERE ${isStored(setting, value)}`, [{ error: null }]),
    commits: true,
  };
}

/**
 * @param hasHandler whether the task notifies a handler that restarts the server
 * @param isOtherUser whether the task has the option `as`, with which `undo` restores only files
 */
export function serverSettingType(
  hasHandler: boolean,
  isOtherUser: boolean,
): FactTaskType<Want, SettingState> {
  const type: FactTaskType<Want, SettingState> = {
    ...COMMON,
    fact: (want) => settingFact(want.server, nameOf(want), wantedText(want)),
    beside(state, want, step) {
      if (!needsOf(state, want).write && !state.setting.isPending) return state;
      const all = step();
      const at = all.findIndex(({ kind, id }) => kind === KIND && id === idOf(want));
      return { ...state, later: valuesOf(all.slice(at + 1), want) };
    },
    diff(state, want, pending) {
      requireFiles(state, want, pending);
      return changesOf(state, want, hasHandler);
    },
    consequences(want, _, state, pending) {
      // In check mode, the files and packages of other earlier tasks are missing.
      const trial = pending.every(({ type }) => type?.startsWith('postgres'))
        ? trialOf(want, state, pending)
        : [];
      return trial.length > 0 ? trialFact(want.server, trial) : undefined;
    },
    notifies: (changes) => changes.some(({ what }) => what === 'restart'),
    warnings: (state, want) =>
      !hasHandler && needsOf(state, want).restart
        ? [
            `${idOf(want)} takes effect only after a restart of PostgreSQL: restart it, or notify a handler that does`,
          ]
        : [],
    apply(want, _, state) {
      const [{ setting }, sql] = [state, statementsOf(want, state)];
      return {
        script: lines(
          requireKnownToOpenSsl(nameOf(want), wantedText(want)),
          sh`${psql(want.server, sql)} || { code=$?; [ $code != ${SQL_ERROR} ] || ${reverted}; exit $code; }`,
          // A handler can't log in with `server.password`.
          setting.context === 'postmaster' && hasHandler && lines(defineRecord(want.server), sh`record`),
        ),
        probe: probeAfterChange(want.server),
      };
    },
    undo: (want, state) => storedUndo(want.server, undoOf(want, state, isOtherUser)),
    removal: (want) => ({
      kind: KIND,
      server: identityOf(want.server, nameOf(want)),
      script: storedRemoval(want.server, psql(want.server, reset(nameOf(want)))),
      exists: ({ auto }) => auto !== undefined,
    }),
  };
  return withJointChanges(type, jointChange);
}

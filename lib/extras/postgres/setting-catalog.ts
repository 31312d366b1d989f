// Reads the settings of a server. Its tasks share one script.
import { type Fact, lines, type Script, sh } from '../../index.ts';
import { catalogFact, rowsOf } from './catalog.ts';
import { type PostgresServer, psql } from './server.ts';
import {
  findSetting,
  IS_PENDING,
  listedName,
  printSettings,
  READ_FILES,
  type Setting,
} from './setting-definitions.ts';
import { checkFiles, PRINT_UNUSABLE, type UnusableFile, type Values } from './setting-files.ts';

/** A line of a configuration file. */
interface Entry {
  readonly name: string;
  readonly text: string;
  readonly isAuto: boolean;
  readonly hasError: boolean;
  /** Whether its file has changed since the server last applied its files. */
  readonly isNew: boolean;
}

interface Catalog {
  readonly settings: readonly Setting[];
  /** These are missing without the privileges of a superuser. */
  readonly entries?: readonly Entry[];
  readonly fileError?: string | null;
  readonly standbys?: number;
  readonly autoFile?: string | null;
  readonly unusable?: readonly UnusableFile[];
  readonly isAfterChange?: boolean;
}

export interface SettingState {
  readonly setting: Setting;
  readonly canChange: boolean;
  readonly allowsAlterSystem: boolean;
  /** An error in the configuration files because of which the server applies none of them. */
  readonly fileError: string | undefined;
  /** The value in `postgresql.auto.conf`, and the last one in the other files. */
  readonly auto: string | undefined;
  readonly other: string | undefined;
  /** Whether the server can't apply the one that counts, even with a restart. */
  readonly isRejected: boolean;
  /** Whether the file with that value has changed since the server last applied its files. */
  readonly isReloadDue: boolean;
  /** For `max_wal_senders`: how many standbys are streaming. */
  readonly standbys: number;
  /** The path of `postgresql.auto.conf`, if the task's host has the file. */
  readonly autoFile: string | undefined;
  readonly unusable: readonly UnusableFile[];
  /** Whether the task has just reloaded the server, and notified its handlers. */
  readonly isAfterChange: boolean;
  /** The values of the later tasks in the step. */
  readonly later?: Values;
}

const QUERY = [
  "SELECT current_setting('is_superuser') AS superuser \\gset",
  '\\if :superuser',
  READ_FILES,
  // A server in a container or on another machine may have the same data directory, but not the same start time.
  "SELECT current_setting('data_directory') AS directory, split_part(pg_read_file('postmaster.pid'), E'\\n', 3) AS started \\gset",
  '\\setenv DIRECTORY :directory',
  '\\set found `sed -n 3p "$DIRECTORY/postmaster.pid" 2>/dev/null || true`',
  // SQL has the time of a file only in whole seconds.
  '\\set fraction `date -r "$DIRECTORY/postgresql.auto.conf" +.%N 2>/dev/null | grep -x "[.][0-9][0-9]*" || echo 0`',
  `SELECT jsonb_build_object(
  'autoFile', CASE WHEN :'found' = :'started' THEN :'directory' || '/postgresql.auto.conf' END,
  'fileError', (SELECT min(format('%s in %s:%s', error, sourcefile, sourceline)) FILTER (WHERE error IS NOT NULL)
    FROM pg_file_settings HAVING NOT bool_or(applied)),
  'standbys', (SELECT count(*) FROM pg_stat_replication WHERE state <> 'backup'),
  'entries', ${rowsOf(`SELECT ${listedName('name')} AS name, setting AS text, auto AS "isAuto", error IS NOT NULL AS "hasError",
    (pg_stat_file(sourcefile, true)).modification + (auto AND :'found' = :'started')::int * :fraction * interval '1s' > pg_conf_load_time() AS "isNew"
    FROM pg_file_settings, LATERAL (SELECT sourcefile LIKE '%/postgresql.auto.conf' AS auto) file ORDER BY seqno`)});`,
  ...printSettings(IS_PENDING),
  '\\else',
  ...printSettings('pending_restart'),
  '\\endif',
];

/** Reads the state directly after a change, when a restart is up to the handlers. */
export function probeAfterChange(server: PostgresServer | undefined): Script {
  return lines(sh`echo '{"isAfterChange": true}'`, psql(server, QUERY));
}

/** @param name in lower case @param text the wanted value */
export function settingFact(
  server: PostgresServer | undefined,
  name: string,
  text: string | undefined,
): Fact<SettingState> {
  const check = checkFiles(name, text);
  return catalogFact(
    server,
    psql(
      server,
      check.length === 0 ? QUERY : [...QUERY, '\\if :superuser', ...check, ...PRINT_UNUSABLE, '\\endif'],
    ),
    ({
      settings,
      entries,
      fileError,
      standbys = 0,
      autoFile,
      unusable = [],
      isAfterChange = false,
    }: Catalog) => {
      const setting = findSetting(settings, name, entries !== undefined);
      const own = entries?.filter((each) => each.name === setting.name) ?? [];
      return {
        setting,
        canChange: entries !== undefined,
        allowsAlterSystem: !settings.some(
          (each) => each.name === 'allow_alter_system' && each.running === 'off',
        ),
        fileError: fileError ?? undefined,
        auto: own.findLast(({ isAuto }) => isAuto)?.text,
        other: own.findLast(({ isAuto }) => !isAuto)?.text,
        isRejected: !setting.isPending && !!own.at(-1)?.hasError,
        isReloadDue: !!own.at(-1)?.isNew,
        standbys: name === 'max_wal_senders' ? standbys : 0,
        autoFile: autoFile ?? undefined,
        unusable,
        isAfterChange,
      };
    },
  );
}

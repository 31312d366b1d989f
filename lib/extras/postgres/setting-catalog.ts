// Reads the settings of a server. Its tasks share one script.
import { didYouMean, type Fact, lines, type Script, sh } from '../../index.ts';
import { catalogFact, rowsOf } from './catalog.ts';
import { READ_FILES } from './restart.ts';
import { type PostgresServer, psql } from './server.ts';
import { checkFiles, PRINT_UNUSABLE, type UnusableFile, type Values } from './setting-files.ts';
import type { Definition } from './setting-values.ts';

interface Setting extends Definition {
  readonly context?: string;
  readonly source?: string;
  /** The value in a new session, in the setting's own unit. Undefined if the server has not loaded the setting's library. */
  readonly running?: string;
  readonly isFromAutoFile?: boolean;
  readonly isPending?: boolean;
}

/** A line of a configuration file. */
interface Entry {
  readonly name: string;
  readonly text: string;
  readonly isAuto: boolean;
  readonly hasError: boolean;
}

interface Catalog {
  readonly settings: readonly Setting[];
  /** These are missing without the privileges of a superuser. */
  readonly entries?: readonly Entry[];
  readonly isReloadDue?: boolean;
  readonly libraries?: readonly string[];
  readonly autoFile?: string | null;
  readonly unusable?: readonly UnusableFile[];
  readonly isAfterChange?: boolean;
}

export interface SettingState {
  readonly setting: Setting;
  readonly canChange: boolean;
  /** The value in `postgresql.auto.conf`, and the last one in the other files. */
  readonly auto: string | undefined;
  readonly other: string | undefined;
  /** Whether the server can't apply that value, even with a restart. */
  readonly isRejected: boolean;
  /** Whether `postgresql.auto.conf` has changed since the server last applied its files. */
  readonly isReloadDue: boolean;
  /** For a list of libraries: the files that the server has, unless it searches several directories. */
  readonly libraries: readonly string[] | undefined;
  /** The path of `postgresql.auto.conf`, if the task's host has the file. */
  readonly autoFile: string | undefined;
  readonly unusable: readonly UnusableFile[];
  /** Whether the task has just notified its handlers. */
  readonly isAfterChange: boolean;
  /** For a setting of TLS: the values of the later tasks for TLS in the step. */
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
  `SELECT jsonb_build_object(
  'autoFile', CASE WHEN :'found' = :'started' THEN :'directory' || '/postgresql.auto.conf' END,
  'isReloadDue', (pg_stat_file('postgresql.auto.conf', true)).modification > pg_conf_load_time(),
  'entries', ${rowsOf(`SELECT lower(name) AS name, setting AS text, sourcefile LIKE '%/postgresql.auto.conf' AS "isAuto",
    error IS NOT NULL AS "hasError" FROM pg_file_settings ORDER BY seqno`)});`,
  `SELECT jsonb_build_object('libraries', ARRAY(SELECT pg_ls_dir(setting) FROM pg_config WHERE name = 'PKGLIBDIR' ORDER BY 1))
    WHERE current_setting('dynamic_library_path') = '$libdir';`,
  '\\endif',
  `SELECT jsonb_build_object('settings', ${rowsOf(`SELECT lower(name) AS name, vartype AS type, unit, min_val AS min, max_val AS max,
    enumvals AS choices, context, source, coalesce(reset_val, '') AS running, pending_restart AS "isPending",
    sourcefile LIKE '%/postgresql.auto.conf' AS "isFromAutoFile" FROM pg_settings`)});`,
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
      libraries,
      autoFile,
      isReloadDue,
      unusable = [],
      isAfterChange = false,
    }: Catalog) => {
      const setting = settings.find((each) => each.name === name);
      if (!setting && entries && !name.includes('.'))
        throw new Error(
          `PostgreSQL has no setting ${name}: ${
            didYouMean(
              name,
              settings.map((each) => each.name),
            ) || 'correct the name'
          }`,
        );
      const last = (isAuto: boolean) =>
        entries?.findLast((each) => each.name === name && each.isAuto === isAuto)?.text;
      return {
        setting: setting ?? { name, type: 'string' },
        canChange: entries !== undefined,
        auto: last(true),
        other: last(false),
        isRejected: !setting?.isPending && !!entries?.findLast((each) => each.name === name)?.hasError,
        isReloadDue: !!isReloadDue && !isAfterChange,
        libraries: /^(?:shared|session)_preload_libraries$/.test(name) ? libraries : undefined,
        autoFile: autoFile ?? undefined,
        unusable,
        isAfterChange,
      };
    },
  );
}

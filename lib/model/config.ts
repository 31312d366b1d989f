import type {
  NonEmptyString,
  NonEmptyStrings,
  NonNegativeNumber,
  PositiveInteger,
  UndoSetting,
} from '../util/shapes/scalars.ts';
import type { WithUndefined } from '../util/with-undefined.ts';

/** The defaults of a project. A setting has the name of the option that overrides it. */
export interface ProjectConfig {
  /** As for `-i`, one or several. Relative paths start in the folder of the configuration file. */
  readonly inventory?: NonEmptyStrings;
  /** The number of hosts to work on at the same time. */
  readonly forks?: PositiveInteger;
  /** The login user for hosts that have none in the inventory. */
  readonly user?: NonEmptyString;
  /** The login key for hosts that have none in the inventory: a path. */
  readonly privateKey?: NonEmptyString;
  /** Become another user with sudo. */
  readonly become?: boolean;
  /** The user to become. Default: root. */
  readonly becomeUser?: NonEmptyString;
  /** Vault identities, as for `--vault-id`: `NAME@FILE`, `NAME@prompt` or `FILE`. */
  readonly vaultId?: NonEmptyStrings;
  /** Variables that are not secret, although they are encrypted or have a credential's name, such as `db_user` or `users.name`. They are not masked and do not affect file modes. */
  readonly publicVars?: readonly string[];
  /** How a run is shown. */
  readonly output?: 'live' | 'plain' | 'json';
  /** Show the changes in text files. */
  readonly diff?: boolean;
  /** In the diff of a dry run, also show scripts and arguments. Default `true`. */
  readonly diffScripts?: boolean;
  /** Accept and save the host keys of new hosts. */
  readonly acceptNew?: boolean;
  /** How many seconds to retry the first login to each host, for example to a new machine. Default: no retries. */
  readonly waitForLogin?: NonNegativeNumber;
  /** The folder for the journals of runs, or false for none. */
  readonly journal?: NonEmptyString | false;
  /** False: hosts keep no records for `ts-play undo`. An absolute path: the folder for them on the hosts. */
  readonly undo?: UndoSetting;
}

/** Defines a project's defaults in `ts-play.config.ts`. `docs/reference/cli.md` describes them. */
export function defineConfig(config: WithUndefined<ProjectConfig>): ProjectConfig {
  return config as ProjectConfig;
}

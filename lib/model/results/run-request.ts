import type { Vars } from '../../inventory/inventory.ts';
import type {
  Count,
  NonEmptyString,
  NonEmptyStrings,
  NonNegativeNumber,
  UndoSetting,
} from '../../util/shapes/scalars.ts';

/**
 * What to run, as data that survives JSON. A field means the same as the option of the command line with its name. Missing ones
 * come from the project's configuration. Relative paths start in the working directory.
 */
export interface RunRequest {
  /** The version of this format. Default 1. */
  readonly version?: 1;
  /** The path of a playbook, or the name of a shipped one. */
  readonly playbook: string;
  readonly inventory?: NonEmptyStrings;
  /** True if a program has passed the inventory beside the request. The request runs only if an inventory is given again. */
  readonly ownInventory?: boolean;
  /** As for `-e`: `name=value`, `{json}` or `@file`. Templates in them are evaluated. */
  readonly extraVars?: readonly string[];
  /** Variables and parameters of the playbook as literal values. They override `extraVars`. */
  readonly vars?: Vars;
  /** True if secrets in the variables were replaced with `***`. The request runs only if they are given again. */
  readonly redacted?: boolean;
  /** For a YAML playbook: further playbooks, followed by options that only `ansible-playbook` has, such as `--force-handlers`. */
  readonly ansibleArgs?: readonly string[];
  readonly limit?: string;
  readonly roles?: readonly string[];
  readonly tags?: readonly string[];
  readonly skipTags?: readonly string[];
  readonly startAtTask?: NonEmptyString;
  /** The number or the journal of an earlier run, whose finished roles are skipped. */
  readonly resume?: NonEmptyString;
  readonly check?: boolean;
  /** Like `ts-play drift`. */
  readonly drift?: boolean;
  readonly diff?: boolean;
  /** In the diff of a dry run, also show scripts and arguments. Default `true`. */
  readonly diffScripts?: boolean;
  /** In a dry run, check each new content with its `validate` command, in a temporary directory. */
  readonly runValidators?: boolean;
  /** The `pruned` blocks that may exceed `maxRemoved`, and remove all of their resources, or those of another inventory host. */
  readonly confirmRemoval?: NonEmptyStrings;
  /** Emit the scripts that ran, like `-vvv`. */
  readonly scripts?: boolean;
  /** False is `--no-write`. */
  readonly write?: boolean;
  readonly forks?: Count;
  /** False: the playbook, the inventory and the configuration are loaded without a type check. */
  readonly typeCheck?: boolean;
  readonly wait?: boolean;
  readonly follow?: boolean;
  readonly user?: NonEmptyString;
  readonly privateKey?: NonEmptyString;
  readonly acceptNew?: boolean;
  /** How many seconds to retry the first login to each host, for example to a new machine. Default: no retries. */
  readonly waitForLogin?: NonNegativeNumber;
  readonly become?: boolean;
  readonly becomeUser?: NonEmptyString;
  readonly becomeMethod?: string;
  /** The run needs a login password: the command line asks for it, and a program passes `password`. */
  readonly askPass?: boolean;
  /** The same for `becomePassword`. */
  readonly askBecomePass?: boolean;
  readonly vaultId?: NonEmptyStrings;
  readonly vaultPasswordFile?: NonEmptyStrings;
  readonly askVaultPass?: boolean;
  /** The folder for the journal, or false for none. */
  readonly journal?: NonEmptyString | false;
  /** False: hosts keep no records for `ts-play undo`. An absolute path: the folder for them on the hosts. */
  readonly undo?: UndoSetting;
  /** The file for the HTML page of the run. */
  readonly report?: NonEmptyString;
  /** The file for its JUnit report. */
  readonly junit?: NonEmptyString;
}

import type { Connection } from '../connection/connection.ts';
import type { AskSecret, ConnectionType } from '../connection/definition.ts';
import type { Row } from '../inventory/define-inventory.ts';
import type { Inventory, InventoryHost } from '../inventory/inventory.ts';
import type { ExtraVars } from '../inventory/vars/extra-vars.ts';
import type { Basis, Listener, TaskRef } from '../model/results/events.ts';
import type { Change, Task } from '../model/task.ts';
import type { PlayError } from '../util/errors.ts';
import { userCacheDirectory } from '../util/files/cache-directory.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type {
  Count,
  NonEmptyStrings,
  NonNegativeNumber,
  Seconds,
  UndoSetting,
} from '../util/shapes/scalars.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import type { VaultOptions } from '../vault/identities.ts';
import type { PredictedChange } from './predict/basis.ts';

/** What a task would change on a host. */
export interface Proposal extends Omit<TaskRef, 'id'> {
  readonly changes: readonly Change[];
  /** Whether the task belongs to the `rescue` of a block. */
  readonly isRescue: boolean;
  /** For a task from `withResult`: the titles under which check mode reports it as unknown. */
  readonly follows?: readonly string[];
  /** @internal */ readonly isSelfContained?: boolean | undefined;
  /** @internal */ readonly resources?: Task['resources'];
}

/** The options of a run. They have the same names as on the command line. */
export interface RunOptions extends Selection, OmitOptions {
  readonly inventory: Inventory;
  /** The name of the run in its output. */
  readonly playbookName?: string;
  readonly tags?: readonly string[];
  readonly skipTags?: readonly string[];
  /** Check mode: predict changes, but make none. */
  readonly check?: boolean;
  /**
   * Only look for hosts that are not in their wanted state, and exit with 2 if there are any. Implies `check`. Tasks that run
   * every time have no state, so they are left out.
   */
  readonly drift?: boolean;
  /** Stop after all checks that are possible without contacting a host. */
  readonly syntaxCheck?: boolean;
  /** @internal With `check`: add to each predicted change what it rests on. */
  readonly basis?: boolean;
  /** @internal Adds to the hashes of `basis`, or replaces them, for a plan. */
  readonly basisOf?: ((change: PredictedChange) => Basis) | undefined;
  /** @internal Why a host must not be changed. It then fails at the start of each play. */
  readonly refuse?: (host: string) => PlayError | undefined;
  /** Called before a task changes a host. If the result is false, the task is skipped. If it throws, the task fails. */
  readonly confirm?: ((proposal: Proposal) => Promise<boolean>) & {
    /** Whether the result will be true. Such a change may be sent with earlier ones, before the call. */
    readonly isCertain?: (proposal: Proposal) => boolean;
  };
  /** False: hosts keep no records for `ts-play undo`. An absolute path: the folder for them on the hosts. Default: `TS_PLAY_UNDO`, or true. */
  readonly undo?: UndoSetting;
  /** Add unified diffs to `task` events. */
  readonly diff?: boolean;
  /** In the diff of a dry run, also show scripts and arguments. Default `true`. */
  readonly diffScripts?: boolean;
  /** In a dry run, check each new content with its `validate` command, in a temporary directory. */
  readonly runValidators?: boolean;
  /** The `pruned` blocks that may exceed `maxRemoved`, or remove the resources of another inventory host. */
  readonly confirmRemoval?: NonEmptyStrings;
  /** Emit a `script` event for each script that ran on a host. */
  readonly scripts?: boolean;
  /** False: don't write files on the controller, such as the inventory; show what would be written. */
  readonly write?: boolean;
  /** Extra variables (`-e`). They override all others. */
  readonly extraVars?: ExtraVars;
  /** The maximum number of hosts in parallel. Default 20. */
  readonly forks?: Count;
  /** Become this user (`true` is root) if neither the play nor the inventory sets one. */
  readonly become?: boolean | string;
  /** How to become another user if the inventory does not set it: `sudo` (default), `su` or `doas`. */
  readonly becomeMethod?: string;
  /** The password that sudo, su or doas ask for if the inventory sets none. */
  readonly becomePassword?: Secret;
  /** Log in as this user if the inventory sets none. */
  readonly user?: string;
  /** The vault passwords of this run. Default: those that the inventory was loaded with. */
  readonly vault?: VaultOptions | undefined;
  /** Gets every event. If it throws, the run stops, and its result has that error. */
  readonly onEvent?: Listener;
  /** Interrupts the run: no new task starts, and running ones are stopped. If the reason is a PlayError, an event has it. */
  readonly signal?: AbortSignal;
  /** Log in with this key if the inventory sets none. Default: the usual key files and those of the agent. */
  readonly privateKeyFile?: string;
  /** Log in with this password if the inventory sets none and no key works. */
  readonly password?: Secret;
  /** Asks for the passphrase of an encrypted key, before the first event. Without it, such a key is not used. */
  readonly ask?: AskSecret;
  /** Accept and save the host key of an unknown host. */
  readonly acceptNew?: boolean;
  /**
   * How long to try to connect again after a connection was lost, in seconds. Default 30. A change continues on its host
   * meanwhile, and the run then waits for its end.
   */
  readonly reconnectSeconds?: Seconds;
  /** How many seconds to retry the first login to each host, for example to a new machine. Default: no retries. */
  readonly waitForLogin?: NonNegativeNumber;
  /** If another run is changing a host, wait for its end. By default this run changes no host, unless that host is local. */
  readonly wait?: boolean;
  /** Like `wait`, and show the output of the other run's change meanwhile. */
  readonly follow?: boolean;
  /** Custom connection types, in addition to ssh, local and lab. A host selects one with `ansible_connection`. */
  readonly connections?: readonly ConnectionType[];
  /** Opens all connections instead, without regard to the inventory. */
  readonly connect?: Connect;
  /** The directory for files that are kept between runs, such as builds. Default `~/.cache/ts-play`. */
  readonly cacheDir?: string;
}

type InternalOption = 'basis' | 'basisOf' | 'refuse' | 'finished' | 'made' | 'hashKey';

/**
 * The options of a public function, with the `@internal` ones accepted but absent from completion. The compiler allows the
 * properties of every member of a union, while editors skip a callable member.
 */
export type Offered<Options> =
  WithUndefined<Omit<Options, InternalOption>, Row> | (WithUndefined<Options, Row> & (() => never));

/** The default directory for files that are kept between runs. */
export function defaultCacheDir(): string {
  return process.env['TS_PLAY_CACHE'] ?? userCacheDirectory();
}

/** Which part of a playbook to run. */
export interface Selection {
  /** A host pattern. Other hosts are excluded. */
  readonly limit?: string | undefined;
  /** The names of the roles to run. Default: all. */
  readonly roles?: readonly string[] | undefined;
  /** Only check the design: files that a run needs may be missing on this machine. */
  readonly designOnly?: boolean;
}

/** The options of a run that omit tasks, apart from tags. */
export interface OmitOptions {
  /** Omit all tasks before the first one with this title. `*` is a wildcard. */
  readonly startAtTask?: string | undefined;
  /** @internal How many uses of a role in a play an earlier run finished on a host. Their tasks are omitted. */
  readonly finished?: ((play: string, host: string, role: string) => number) | undefined;
  /** @internal With `finished`: the field `made` of that run's `role-end` events. A warning names omitted tasks that need other changes. */
  readonly made?: ((play: string, host: string, role: string) => ReadonlySet<string> | undefined) | undefined;
  /** @internal Returns the key with which secrets are hashed for `basis` and `made`. Keep it apart from the events. */
  readonly hashKey?: (() => string | undefined) | undefined;
}

/** Opens a connection to a host of the inventory. */
export type Connect = (host: InventoryHost, signal: AbortSignal | undefined) => Promise<Connection>;

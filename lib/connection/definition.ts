import type { Secret } from '../util/secrets/secret.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import type { Connection } from './connection.ts';
import type { HostKeyChecking } from './ssh/target.ts';
import type { VarReader } from './var-reader.ts';

/** Defaults for settings that the inventory lacks. They come from the command line. */
export interface ConnectionDefaults {
  /** `-u`: the user to log in as. */
  readonly user?: string | undefined;
  /** `--private-key`. */
  readonly privateKeyFile?: string | undefined;
  readonly password?: Secret | undefined;
  /** `--accept-new` is `accept-new`. Default `strict`. */
  readonly hostKeyChecking?: HostKeyChecking | undefined;
  /** No host will be contacted, so a missing key is only a warning. */
  readonly designOnly?: boolean | undefined;
  /** Milliseconds. Default 10000. */
  readonly connectTimeoutMs?: number | undefined;
}

/** Asks the person at the terminal for a secret. Resolves with `undefined` when nothing was typed. */
export type AskSecret = (question: string) => Promise<Secret | undefined>;

/** How long to retry the first login. The run gives up when it has reached both limits. */
export interface LoginWait {
  readonly seconds: number;
  readonly attempts: number;
}

/** The route to one host. Its variables are checked, but nothing has been contacted yet. */
export interface Route {
  /** The user that runs commands without become; empty if that is known only when connecting. */
  readonly user: string;
  /** Warnings about settings without effect, one clause each. */
  readonly warnings?: readonly string[];
  /**
   * Connects. @throws PlayError `unreachable` with why and what to type next; the signal's reason when it aborts
   */
  open(signal: AbortSignal | undefined): Promise<Connection>;
  /** The wait that the host's settings ask for. Called after the first login has failed, unless the run has `waitForLogin`. */
  loginWait?(): Promise<LoginWait>;
  /** Asks for secrets that connecting needs, such as the passphrase of a key. Called before the run's first event. */
  unlock?(ask: AskSecret): Promise<void>;
}

/** A connection type: the implementation of a value of `ansible_connection`. */
export interface ConnectionType {
  /** The values of `ansible_connection` that select this type. Messages use the first one. */
  readonly names: readonly [string, ...string[]];
  /** Variables of Ansible that only this type uses. Without it, some of them cause a warning or an error. */
  readonly uses?: readonly string[];
  /**
   * Reads a host's variables. Contacts nothing, and is called for each host before the run begins.
   * @throws PlayError `input` with the place of an invalid variable
   */
  prepare(vars: VarReader, defaults: ConnectionDefaults): Route;
}

/**
 * Defines your own connection type. Pass it to a run, `run(playbook, { connections: [multipass] })`, or add it to a
 * playbook, `definePlaybook({ connections: [multipass], … })`. The command line uses those of the playbook.
 */
export function defineConnection(type: WithUndefined<ConnectionType>): ConnectionType {
  return type as ConnectionType;
}

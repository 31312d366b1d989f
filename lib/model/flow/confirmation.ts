import type { Secret } from '../../util/secrets/secret.ts';

/** In what a login differs from that of the inventory. */
export interface Login {
  readonly user?: string | undefined;
  readonly address?: string | undefined;
  readonly port?: number | undefined;
  /** A path on the controller. */
  readonly privateKeyFile?: string | undefined;
  readonly password?: Secret | undefined;
  readonly becomePassword?: Secret | undefined;
}

/** The terms of one call of `confirmed`. Its tasks share this object. */
export interface Confirmation {
  /** In seconds. */
  readonly within: number;
  readonly login: Login | undefined;
}

/** The place of a task in `confirmed`: `flush` follows the last task, and `decide` runs in any case. */
export interface ConfirmedPart {
  readonly of: Confirmation;
  readonly part: 'task' | 'flush' | 'decide';
}

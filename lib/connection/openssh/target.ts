import type { Secret } from '../../util/secrets/secret.ts';

/** How to reach one host with the system's `ssh`. */
export interface OpensshTarget {
  /** The name in the inventory, for messages. */
  readonly host: string;
  readonly address: string;
  /** The path or name of the program. */
  readonly program: string;
  /** Its options, in order: of an option that is given twice, ssh uses the first. */
  readonly options: readonly string[];
  readonly password?: Secret | undefined;
  /** For encrypted private keys. */
  readonly passphrase?: Secret | undefined;
  /** From the start of ssh to the end of the login. It includes the time to touch a security key. */
  readonly loginTimeoutMs: number;
}

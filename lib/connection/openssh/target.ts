import { spawnSync } from 'node:child_process';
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

/** The values of an option for an address. `ssh -G` contacts nothing. */
export function configuredValues(
  name: string,
  { program, options, address }: Pick<OpensshTarget, 'program' | 'options' | 'address'>,
): readonly string[] {
  const { stdout } = spawnSync(program, [...options, '-G', '--', address], {
    encoding: 'utf8',
    timeout: 5000,
  });
  return stdout?.match(new RegExp(`(?<=^${name} ).+`, 'gm')) ?? [];
}

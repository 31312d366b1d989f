import type { Secret } from '../../util/secrets/secret.ts';
import type { ConnectionDefaults } from '../definition.ts';
import { SshConfig } from './config/config.ts';

/** What the SSH connections of one run share. */
export interface SshRun {
  readonly defaults: ConnectionDefaults;
  /** The ssh_config files that were read, by the value of `-F`. */
  readonly configs: Map<string | undefined, SshConfig>;
  /** What OpenSSH's client answered, by its arguments. */
  readonly answers: Map<string, Promise<string>>;
  /** Passphrases that were asked for, by key file. */
  readonly passphrases: Map<string, Secret>;
  /** Ends when no passphrase is being asked for. */
  asking: Promise<void>;
  /** Key files whose passphrase was not given. */
  readonly refused: Set<string>;
  readonly keyStates: Map<string, 'open' | 'locked' | 'unusable'>;
}

const runs = new WeakMap<ConnectionDefaults, SshRun>();

/** The context of the run that has these defaults. */
export function sshRun(defaults: ConnectionDefaults): SshRun {
  return runs.getOrInsertComputed(defaults, () => ({
    defaults,
    configs: new Map(),
    answers: new Map(),
    passphrases: new Map(),
    asking: Promise.resolve(),
    refused: new Set(),
    keyStates: new Map(),
  }));
}

/** Reads an ssh_config file once in a run. @throws Error, or PlayError `input` with the place of an invalid line */
export function configOf(run: SshRun, file: string | undefined): SshConfig {
  return run.configs.getOrInsertComputed(file, () => new SshConfig(file));
}

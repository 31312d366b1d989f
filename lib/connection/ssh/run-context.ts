import type { Secret } from '../../util/secrets/secret.ts';
import type { ConnectionDefaults } from '../definition.ts';
import { SshConfig } from './config/config.ts';

/** What the SSH connections of one run share. */
export type SshRun = ReturnType<typeof newRun>;

const newRun = (defaults: ConnectionDefaults) => ({
  defaults,
  /** The ssh_config files that were read, by the value of `-F`. */
  configs: new Map<string | undefined, SshConfig>(),
  /** What OpenSSH's client answered, by its arguments. */
  answers: new Map<string, Promise<string>>(),
  /** Passphrases that were asked for, by key file. */
  passphrases: new Map<string, Secret>(),
  /** Ends when no passphrase is being asked for. */
  asking: Promise.resolve(),
  /** Key files whose passphrase was not given. */
  refused: new Set<string>(),
});

const runs = new WeakMap<ConnectionDefaults, SshRun>();

/** The context of the run that has these defaults. */
export function sshRun(defaults: ConnectionDefaults): SshRun {
  return runs.getOrInsertComputed(defaults, newRun);
}

/** Reads an ssh_config file once in a run. @throws Error, or PlayError `input` with the place of an invalid line */
export function configOf(run: SshRun, file: string | undefined): SshConfig {
  return run.configs.getOrInsertComputed(file, () => new SshConfig(file));
}
